from dataclasses import replace
from datetime import UTC, date, datetime
from pathlib import Path

import pytest
from icalendar import Calendar

from lab.cli import main
from lab.core.settings import make_settings
from lab.plan.catalogue import read_emergency_plan
from lab.results.seal.signature import local_signing_key_fingerprint, signing_key_path
from lab.training.dossier.due import ClauseRehearsalStatus, ValidRunCriteria
from tests.unit.results.checkers.sound_run import sound_run
from tests.unit.results.checkers.stored_run import write
from tests.unit.training.dossier.conftest import ended, recording
from tests.unit.training.dossier.forgeries import squeezed

CLAUSE = "3.1-one-automatic"
FRESH = ValidRunCriteria(make_settings(), now=datetime(2030, 6, 1, tzinfo=UTC))


def rehearsed(started: str = "2030-01-01T08:00:00+00:00", **values) -> Path:
    return ended(write(sound_run()), started=started, **{"clauses": [CLAUSE], **values})


def proof(**changed) -> ClauseRehearsalStatus:
    return next(proof for proof in replace(FRESH, **changed).overdue_status_per_clause() if proof.clause.id == CLAUSE)


def test_a_proof_is_valid_for_one_year_configuration_and_key(monkeypatch) -> None:
    assert proof().why == "never"
    run, key = rehearsed(), local_signing_key_fingerprint()
    assert (proof().why, proof().until) == ("", date(2031, 1, 1))
    assert proof(now=datetime(2031, 1, 2, tzinfo=UTC)).why == proof(now=datetime(2029, 1, 1, tzinfo=UTC)).why == "old"
    assert proof(settings=make_settings(engine="oracle-xe")).why == "engine"
    assert proof(settings=replace(FRESH.settings, variables={"dbservers": {"token": 6}})).why == "configuration"
    signing_key_path().unlink()
    assert proof().why == "key"
    monkeypatch.setenv("LAB_TRUST", key)
    assert proof().why == ""
    squeezed(run)
    assert proof().why == "changed"


@pytest.mark.parametrize(
    ("why", "values"), [("plan", {"plan_hash": "other"}), ("limits", {"plan_limits": {"rto_s": 1}})]
)
def test_another_plan_or_wider_limits_prove_nothing(why: str, values: dict) -> None:
    rehearsed(**values)
    assert proof().why == why


def test_a_later_failure_revokes_the_proof() -> None:
    rehearsed()
    rehearsed("2030-02-01T08:00:00+00:00", assertion="no")
    assert proof().why == "fail"


def test_metrics_calendar_and_exit_status(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = tmp_path / "due.ics"
    assert main(["due", "--calendar", str(file)]) == main(["due", "--metrics", "--calendar", str(file)]) == 1
    assert (
        f'lab_clause_due{{clause="{CLAUSE}",engine="standin",procedure="3.1-one-node"}} 1.0\n'
        in capsys.readouterr().out
    )
    assert len(Calendar.from_ical(file.read_bytes()).walk("VEVENT")) == len(read_emergency_plan().procedures)
    file.write_text("my own dates")
    assert main(["due", "--calendar", str(file)]) == 2
    assert file.read_text() == "my own dates"


def test_metrics_include_the_outage_of_a_sealed_run(capsys: pytest.CaptureFixture[str]) -> None:
    ended(recording())
    main(["due", "--metrics"])
    assert 'lab_rehearsal_outage_seconds{engine="standin",procedure="3.1-one-node",' in capsys.readouterr().out
