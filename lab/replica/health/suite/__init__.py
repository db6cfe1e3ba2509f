"""The health checks as a testinfra suite: `pytest lab/replica/health/suite --inventory FOLDER`."""
