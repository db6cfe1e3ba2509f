"""Whether the files and scheduled jobs of a change were used on the replica."""
