"""Measurements with a budget each. docs/measurements.md has their recorded figures."""
