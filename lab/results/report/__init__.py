"""Reports of stored runs: the HTML page, terminal tables and trends."""
