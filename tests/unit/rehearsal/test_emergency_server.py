"""A rehearsal discards what an aborted run left on the emergency server."""

import json
from typing import Any

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import LabSettings
from lab.rehearsal.systems.emergency.server import EmergencyServer
from lab.replica.docker.execution import CompletedCommand


class FakeLab:
    """Answers `lab-emergency status` with this opening, and writes down what else is run."""

    settings = LabSettings()

    def __init__(self, opening: dict[str, Any] | None, status: int = 0) -> None:
        self.opening, self.status, self.done = opening, status, []
        self.topology = self

    def group(self, name: str) -> list[Any]:
        return [type("Host", (), {"name": "emergency-server"})]

    def exec(self, host: str, argv: list[str], **_: Any) -> CompletedCommand:
        if argv[0] == "lab-emergency":
            return CompletedCommand(
                self.status, json.dumps({"opening": self.opening}), "lab-emergency: it is broken. Mend it"
            )
        self.done.append(argv)
        return CompletedCommand(0, "", "")


def server(lab: FakeLab) -> EmergencyServer:
    record = type("Record", (), {"say": staticmethod(lambda _: None)})
    return EmergencyServer(lab, record)  # type: ignore[arg-type]


@pytest.mark.parametrize("opening", [None, {"merged": "2026-11-23T09:00:00+00:00"}])
def test_a_day_that_was_merged_or_never_begun_is_left_alone(opening: dict[str, Any] | None) -> None:
    lab = FakeLab(opening)
    assert not server(lab).deactivate_without_merging_data()
    assert lab.done == []


def test_a_day_that_is_open_is_closed_and_forgotten() -> None:
    lab = FakeLab({"merged": ""})
    assert server(lab).deactivate_without_merging_data()
    assert [words[:2] for words in lab.done] == [["systemctl", "stop"], ["rm", "-f"], ["lab-emergency-firewall"]]
    assert any(path.endswith("/opening.json") for path in lab.done[1])


def test_a_command_that_fails_gives_a_one_line_error() -> None:
    with pytest.raises(StepFailed, match="it is broken"):
        server(FakeLab(None, status=2)).status()


def test_failed_nights_of_an_aborted_rehearsal_are_cleared() -> None:
    lab = FakeLab(None)
    server(lab).reset_failed_units()
    assert lab.done == [["systemctl", "reset-failed", "emergency-nightly.service", "emergency-watch.service"]]
