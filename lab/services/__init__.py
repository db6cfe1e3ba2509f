"""The programs that run inside the containers. Each is installed there without the rest of the lab."""
