"""Test the stand-in: `sql` needs only Python, `wire` runs real clients against a server."""
