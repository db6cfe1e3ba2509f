"""Where the main system is lost for today: what counts as solved, and what does not."""

from collections import Counter
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from click.testing import CliRunner

from lab.cli import cli
from lab.core.errors import BadInput, StepFailed, TimedOut
from lab.sample.cashier.approval import compute_offline_approval_code, derive_pc_secret
from lab.sample.cashier.audit import utc_now
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.keys import public_key_to_text
from lab.sample.drills import (
    PAPER_SUPPLY_HOURS,
    PRICES,
    OfflineCashierPcDrillTask,
    PaperFormsDrillTask,
)
from lab.sample.emergency_day import OutpatientSimulation
from lab.sample.forms import FORMS
from lab.sample.pc import SimulatedCashierPc
from lab.training.drills import words
from lab.training.drills.emergency_day import EmergencyServerDrillTask
from tests.sample_site import SAMPLE
from tests.unit.sample.cashier.world import SECRET, World, base_data

pytestmark = pytest.mark.slow
USED = 4711


def told(missing: dict[str, Any]) -> list[str]:
    """Return what `lab drill check` says."""
    return words.describe_remaining_problems(
        {"desks": [], "lamps": [], "missing": [], "solved": not any(missing.values()), **missing}
    )


class FakeServer:
    """An emergency server whose application answers or does not."""

    name, url = "emergency-server", "http://emergency"

    def __init__(self, *, answers: bool) -> None:
        self.is_application_working = lambda: answers


def on_emergency_server(served: int = 0, *, answers: bool = True) -> tuple[EmergencyServerDrillTask, list[str]]:
    done: list[str] = []
    clients = SimpleNamespace(
        count_acknowledged=lambda since: Counter({("emergency-server", "charge"): served} if served else {})
    )
    steps = {f"3.2.1-{letter}": lambda letter=letter: done.append(letter) for letter in "JKLMNOQ"}
    record = SimpleNamespace(now=lambda: 100.0, say=lambda _: None)
    config = SimpleNamespace(client_group=lambda _server: "outpatient")
    context = SimpleNamespace(
        record=record,
        replica=SimpleNamespace(site=SAMPLE, topology=SAMPLE.topology),
        clients=SimpleNamespace(process=SimpleNamespace(config=config)),
    )

    class Day(OutpatientSimulation):
        server = FakeServer(answers=answers)

        def staff_actions_by_clause(self):
            return steps

    day = Day(context, clients=clients if served else None)
    return EmergencyServerDrillTask(context, day), done  # type: ignore[arg-type]


def test_an_unused_emergency_server_does_not_solve_the_drill() -> None:
    assert told(on_emergency_server()[0].find_unmet_requirements()) == ["Outpatients: no service"]
    assert told(on_emergency_server(served=3)[0].find_unmet_requirements()) == []


def test_only_outpatients_move_to_the_emergency_server_with_their_invoice_numbers() -> None:
    place, done = on_emergency_server()
    assert place.handle_tell_command("appserver-1", "appserver-2") is None
    with pytest.raises(BadInput, match="outpatients only"):
        place.handle_tell_command("appserver-2", "emergency-server")
    assert done == []
    assert place.handle_tell_command("appserver-1", "emergency-server")
    assert done == ["K", "L", "M"]


def test_the_outpatients_do_not_move_to_a_server_that_does_not_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lab.rehearsal.systems.emergency.day.RESPONSE_TIMEOUT_S", 0.2)
    place, done = on_emergency_server(answers=False)
    with pytest.raises(TimedOut, match="a response from"):
        place.handle_tell_command("appserver-1", "emergency-server")
    assert done == []


def test_an_old_price_list_is_no_solution_though_it_is_approved(tmp_path: Path) -> None:
    world = World(tmp_path)
    identity = PcIdentity(8, public_key_to_text(world.key.public_key()), str(world.source))
    ledger: Any = None
    pc = SimulatedCashierPc(tmp_path / identity.name, identity, 11, ledger, world.data)
    place = OfflineCashierPcDrillTask(SimpleNamespace(centre=SimpleNamespace(pcs=[pc], newest_export_version=2)))  # type: ignore[arg-type]
    secret = derive_pc_secret(SECRET, pc.name)
    today = utc_now().astimezone().date()
    try:
        pc.set_up(secret)
        world.publish(base_data(2))
        assert "not approved (price list 1 " in told(place.find_unmet_requirements())[0]
        with pytest.raises(StepFailed, match="wrong"):
            place.handle_tell_command("PC008", compute_offline_approval_code(secret, 2, today))
        place.handle_tell_command("PC008", compute_offline_approval_code(secret, 1, today))
        assert "not the newest" in told(place.find_unmet_requirements())[0]
        assert place.handle_tell_command("PC008", PRICES) == {"name": "PC008", "version": 2, "approved": False}
        assert "not approved (price list 2 " in told(place.find_unmet_requirements())[0]
        assert place.handle_tell_command("PC008", compute_offline_approval_code(secret, 2, today))["approved"]
        assert told(place.find_unmet_requirements()) == []
        assert place.handle_tell_command("appserver-1", "appserver-2") is None
    finally:
        pc.stop_cashier_program()


@pytest.mark.parametrize(
    ("hours", "first", "lacking"),
    [
        (PAPER_SUPPLY_HOURS, USED + 1, set()),
        (PAPER_SUPPLY_HOURS - 1, USED + 1, {name for name, forms in FORMS.items() if forms}),
        (PAPER_SUPPLY_HOURS, USED, {name for name, forms in FORMS.items() if forms}),
    ],
    ids=["right", "too few", "used before"],
)
def test_a_department_needs_enough_unused_forms(tmp_path: Path, hours: int, first: int, lacking: set[str]) -> None:
    day: Any = SimpleNamespace(centre=SimpleNamespace(directory=tmp_path), paper=SimpleNamespace(first=USED + 1))
    place = PaperFormsDrillTask(day)
    assert len(told(place.find_unmet_requirements())) == len(FORMS), "no pack at all"
    words_ = ["plan", "paper", "--hours", str(hours), "--first", str(first), "--out", str(place.folder)]
    assert CliRunner().invoke(cli, words_).exit_code == 0
    assert {missing["name"] for missing in place.find_unmet_requirements()["missing"]} == lacking
