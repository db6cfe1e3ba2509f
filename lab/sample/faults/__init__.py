"""Faults of what only the sample hospital has."""
