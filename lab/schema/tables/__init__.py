"""Snapshots of tables, and the comparison of a copy with its source."""
