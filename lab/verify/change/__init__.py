"""Reading, applying and rolling back a change."""
