"""Faults specific to the sample hospital."""
