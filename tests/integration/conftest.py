"""Borrow the stand-in's fixtures: servers on loopback ports."""

from standin.tests.wire.conftest import collected_between_tests, fake, his, postgres_dsn, server, standin, start_server

__all__ = ["collected_between_tests", "fake", "his", "postgres_dsn", "server", "standin", "start_server"]
