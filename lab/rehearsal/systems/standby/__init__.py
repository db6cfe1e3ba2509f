"""The second site during a rehearsal."""
