"""The health checks as a testinfra suite: `pytest lab/health/suite --inventory FOLDER`."""
