"""Seals: a signature over a finished run, and what it reveals about later changes. See docs/how-to/training.md."""
