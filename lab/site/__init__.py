"""A site: a folder with your hospital's addresses, limits, schema and operations. See docs/how-to/site.md."""
