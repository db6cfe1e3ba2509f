"""Measurements with a budget each. docs/measurements.md has the figures that a reader decides by."""
