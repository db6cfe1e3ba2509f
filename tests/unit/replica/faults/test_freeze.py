"""Freezing a server whose processes the engine cannot stop at once."""

from types import SimpleNamespace
from typing import cast

import pytest
from docker.errors import APIError

from lab.core.errors import StepFailed, TimedOut
from lab.replica.faults import freeze
from lab.replica.handle import Replica

BUSY = "Cannot pause container 8e0b: OCI runtime pause failed: unable to freeze: unknown"


class Server:
    """A container that answers each attempt with the next of these errors; the last one for good."""

    def __init__(self, *answers: str) -> None:
        self._answers = list(answers)
        self.tries = 0

    def pause(self) -> None:
        self.tries += 1
        answer = self._answers.pop(0) if len(self._answers) > 1 else self._answers[0]
        if answer:
            raise APIError(answer)


def lab_with(server: Server) -> Replica:
    return cast(Replica, SimpleNamespace(container=lambda host: server))


def test_a_server_that_is_busy_at_that_moment_is_frozen_a_moment_later() -> None:
    server = Server(BUSY, BUSY, "")
    freeze.FAULT.inject(lab_with(server), "dbserver-a")
    assert server.tries == 3


def test_a_server_that_never_freezes_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(freeze, "FREEZE_SECONDS", 0.2)
    with pytest.raises(TimedOut, match="dbserver-a to freeze"):
        freeze.FAULT.inject(lab_with(Server(BUSY)), "dbserver-a")


def test_any_other_refusal_is_reported_at_once() -> None:
    server = Server("Container 8e0b is not running")
    with pytest.raises(StepFailed, match="not running"):
        freeze.FAULT.inject(lab_with(server), "dbserver-a")
    assert server.tries == 1


def test_a_frozen_server_stays_frozen() -> None:
    server = Server("Container 8e0b is already paused")
    freeze.FAULT.inject(lab_with(server), "dbserver-a")
    assert server.tries == 1
