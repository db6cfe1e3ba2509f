"""Docker images of the replica, rebuilt when their content changes."""
