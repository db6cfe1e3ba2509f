"""The backend itself: what it answers when a command fails, hangs or its server restarts."""

from contextlib import nullcontext

import pytest
import testinfra

import lab.replica.docker.backend as lab_backend

pytestmark = pytest.mark.lab


@pytest.fixture(params=["a shell each", "one shell"])
def bmc(request: pytest.FixtureRequest):
    host = testinfra.get_host("lab://bmc-appserver-2")
    with host.backend.reusing_one_shell() if request.param == "one shell" else nullcontext():
        yield host


def test_status_output_and_errors_come_back(bmc) -> None:
    done = bmc.run("echo out; echo err >&2; exit 3")
    assert (done.rc, done.stdout, done.stderr) == (3, "out\n", "err\n")


def test_a_hanging_command_is_ended(bmc, monkeypatch) -> None:
    monkeypatch.setattr(lab_backend, "TIMEOUT_S", 0.2)
    assert bmc.run("sleep 30").rc == 124
    monkeypatch.undo()
    assert bmc.run("pgrep -f 'sleep 30'").rc == 1


def test_a_command_does_not_affect_the_next_one(bmc) -> None:
    assert bmc.run("cd /etc; name=value; cat; seq 100000").stdout.count("\n") == 100_000
    assert bmc.run("echo 'unclosed").rc == 2
    assert bmc.check_output("echo $PWD$name") == "/"


def test_a_server_that_is_not_there_is_an_error_not_a_pass() -> None:
    done = testinfra.get_host("lab://no-such-server").run("true")
    assert done.rc == 255
