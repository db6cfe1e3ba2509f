"""Verify a change before production: compare two replicas that differ only in that change."""
