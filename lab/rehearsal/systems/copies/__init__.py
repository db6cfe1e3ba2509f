"""The rehearsal's own comparison of every second copy of the data with its source (docs/verdicts.md)."""
