"""The settings and the schema of a replica at one moment, and what differs between two such snapshots."""
