"""What the sample hospital's application has to keep, by the names of its own tables."""
