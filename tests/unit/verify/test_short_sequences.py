"""What `lab verify` does at a site with a short sequence, on a fake replica."""

from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.rehearsal.suites.session import collect_rehearsals
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example
from lab.verify.answer.text_report import format_report_for_terminal
from lab.verify.change.sql import SqlScript
from lab.verify.comparison.measurement import FailureKind, Measurement
from lab.verify.selection.programme import RehearsalPlan
from tests.unit.verify.fake_replica import PLAN, FakeReplica, replace_everywhere

EMERGENCY = "3.2.1-emergency-server"
SHORT, LONG = 9_999, 99_999_999


class Clinic:
    """A site whose emergency server opens only if all sequences are long. `ends` has their MAXVALUE."""

    def __init__(self, replica: FakeReplica, monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
        create_site_folder_from_example(folder, {}, ["operations"])
        (folder / "site.yml").write_text("name: clinic\nowner: STAFF\n")
        (folder / "schema").mkdir(exist_ok=True)
        (folder / "schema" / "wards.sql").write_text(f"CREATE SEQUENCE wards_seq MAXVALUE {SHORT};")
        self.replica, self.ends, self.ends_at_rollback, self.breaks_merge = replica, {}, {}, False
        self.emergency = next(item for item in collect_rehearsals() if item.procedure == EMERGENCY)
        replica.site = read_site(folder)
        replica.on_build = self._build
        replica.on_rollback = lambda: self.ends_at_rollback.update(self.ends)
        replica.rehearse = self._rehearse
        session = MagicMock()
        session.return_value.__enter__.return_value.cursor.return_value.execute = self._execute
        replace_everywhere(monkeypatch, open_session=session, read_site=lambda _folder: replica.site)

    def answer(self, ends: dict[str, int], plan: RehearsalPlan | None = None, **fields: object) -> str:
        self.replica.on_apply = lambda: (self.ends.update(ends), setattr(self, "is_changed", True))
        plan = plan or replace(PLAN, fallbacks=[self.emergency])
        report = self.replica.verify(plan, playbook=None, sql=SqlScript(Path("a.sql")), **fields)
        return "\n".join(format_report_for_terminal(report))

    def _build(self) -> None:
        self.ends, self.is_changed = {"WARDS_SEQ": SHORT}, False

    def _execute(self, sql: str) -> list[tuple]:
        if sql.startswith("ALTER"):
            self.ends[sql.split('"')[1]] = LONG
        return [(*item, "NOMAXVALUE") if "NOMAXVALUE" in sql else item for item in self.ends.items()]

    def _rehearse(self, rehearsal, _active_node: str = "") -> Measurement:
        if rehearsal.procedure == EMERGENCY and min(self.ends.values()) < LONG:
            return Measurement(failures={"completed": (FailureKind.TIME, "ORA-08004: exceeds")}, failed_step="3.2.1-H")
        if rehearsal.procedure == EMERGENCY and self.breaks_merge and self.is_changed:
            return Measurement(failures={"completed": (FailureKind.TIME, "ORA-01400: NULL")}, failed_step="3.2.1-P")
        return Measurement(outage_s=5)


@pytest.fixture
def clinic(replica: FakeReplica, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Clinic:
    return Clinic(replica, monkeypatch, tmp_path / "clinic")


def test_a_change_that_widens_the_sequence_is_tried(clinic: Clinic) -> None:
    answer = clinic.answer({"WARDS_SEQ": LONG})
    assert answer.startswith("GO  ")
    assert "WARDS_SEQ" not in answer


@pytest.mark.parametrize("ends", [{}, {"WARDS_SEQ": 50_000}], ids=["untouched", "widened too little"])
def test_a_sequence_that_stays_short_is_named_and_stops_nothing(clinic: Clinic, ends: dict) -> None:
    answer = clinic.answer(ends)
    assert answer.startswith(f"GO  the sequence WARDS_SEQ is too short for {EMERGENCY}")
    assert "the lab widened the sequence WARDS_SEQ" in answer
    assert clinic.ends_at_rollback == {"WARDS_SEQ": SHORT} | ends


def test_a_short_sequence_hides_no_harm_to_the_emergency_server(clinic: Clinic) -> None:
    clinic.breaks_merge = True
    assert clinic.answer({}).startswith("NO-GO  step 3.2.1-P fails: ORA-01400")


@pytest.mark.parametrize("ends", [{"WARDS_SEQ": 999}, {"BEDS_SEQ": SHORT}], ids=["narrowed", "new"])
def test_a_change_that_makes_a_sequence_short_is_harm(clinic: Clinic, ends: dict) -> None:
    assert clinic.answer(ends).startswith("NO-GO  step 3.2.1-H fails: ORA-08004")


def test_a_further_rehearsal_that_cannot_pass_needs_acceptance(clinic: Clinic) -> None:
    plan = replace(PLAN, once=[clinic.emergency], offered=collect_rehearsals())
    answer = clinic.answer({}, plan)
    assert answer.startswith(f"CANNOT TELL  not tried: {EMERGENCY}\n")
    assert "roll back" in clinic.replica.events
    assert clinic.answer({}, plan, accepted=(EMERGENCY,)).startswith("GO  ")
