"""Mutants of a stored run, under the heading of the checker that must report them."""
