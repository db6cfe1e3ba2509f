"""Rehearsals of the outpatient emergency server (plan 3.2.1): nightly copies, activation and merge."""
