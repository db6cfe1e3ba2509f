"""Data (RPO): checkers for the sample hospital's tables."""
