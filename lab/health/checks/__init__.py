"""The health checks. Each yields the problems of one server, and changes nothing on it."""
