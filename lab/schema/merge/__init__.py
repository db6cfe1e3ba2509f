"""The comparison by which a site's `merge.sql` is judged."""
