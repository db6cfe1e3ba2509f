"""Build, inspect and break the replica's servers, and drive the workload."""
