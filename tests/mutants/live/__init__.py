"""Mutants of the running replica, under the heading of the checker that must report them."""
