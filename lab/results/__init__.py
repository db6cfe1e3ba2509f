"""Store runs, check them and report on them. Nothing here needs a replica."""
