"""Shared assertions, and the steps of the two longest rehearsals."""
