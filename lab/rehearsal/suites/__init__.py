"""Collect rehearsals from pytest tests, and run them as a suite."""
