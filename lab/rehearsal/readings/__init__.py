"""What is read from the replica and the machine, and stored with a run."""
