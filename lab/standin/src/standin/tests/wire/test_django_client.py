"""Django's Oracle backend against the stand-in: standin/tests/wire/django_client."""

from __future__ import annotations

import subprocess
import sys

import pytest

from standin.tests.paths import SOURCE

from .server_thread import ServerThread

pytestmark = pytest.mark.thorough


def django(*account: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "standin.tests.wire.django_client", *account]
    return subprocess.run(command, cwd=SOURCE, capture_output=True, text=True, timeout=240)


def test_an_application_migrates_writes_reads_and_is_introspected(standin: ServerThread) -> None:
    done = django(standin.dsn, "his", "secret")
    failed = [line for line in done.stdout.splitlines() if line.startswith("FAILED")]
    assert (done.returncode, failed) == (0, []), done.stderr
    assert done.stdout.count("passed") == 9


def test_a_check_that_fails_is_told(standin: ServerThread) -> None:
    done = django(standin.dsn, "nobody", "none")
    assert done.returncode == 1 and "FAILED  tables_are_migrated" in done.stdout
