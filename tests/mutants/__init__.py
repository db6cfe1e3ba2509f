"""Mutants: deliberate defects that must make a rehearsal fail, and for the right reason."""
