"""Data (RPO): checkers for the main database and its copies."""
