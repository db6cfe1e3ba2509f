"""Verify a change before production: measure a replica before the change, with it, and after its rollback."""
