"""SQL scripts, and the comparison of tables."""
