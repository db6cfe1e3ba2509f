"""Comparing two commits, of this project or of a site: `--against` and `--changed-since`."""
