"""The replica's containers and images, the faults that break them, and the guard that keeps playbooks inside."""
