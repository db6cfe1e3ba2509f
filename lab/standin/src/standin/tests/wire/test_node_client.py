"""node-oracledb in its thin mode against the stand-in: standin/tests/wire/node_client/checks.js, each check in a
session."""

from __future__ import annotations

from pathlib import Path

import pytest

from .node_packages import installed, run
from .server_thread import ServerThread


@pytest.fixture(scope="session")
def checks() -> Path:
    """The checks beside the driver."""
    return installed(Path(__file__).with_name("node_client")) / "checks.js"


def test_node_oracledb_gets_what_it_asks_for(checks: Path, standin: ServerThread) -> None:
    answers = run(checks, "his", "secret", standin.dsn)
    assert len(answers) > 15
    assert not {name: error for name, error in answers.items() if error}


def test_a_check_that_fails_is_told(checks: Path, standin: ServerThread) -> None:
    answers = run(checks, "nobody", "none", standin.dsn)
    assert answers
    assert all("ORA-01017" in str(error) for error in answers.values())
