"""The outage and the data of runs whose workload is a locustfile."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from lab.plan.limits import FailoverExpectation, Limits
from lab.results.checkers.judge import compute_run_verdict, run_checker
from lab.results.history import LOCUST_USER, UNKEYED, ClientRequestState, LedgerRecord
from lab.results.metadata import parse_metadata
from lab.results.run_data import RunData
from lab.results.verdict import Finding
from tests.sample_site import CHECKERS

from .sound_run import END, FAULT_AT, sound_run

OK, FAIL, INFO = ClientRequestState.OK, ClientRequestState.FAIL, ClientRequestState.INFO
Behaviour = Callable[[int, float], tuple[ClientRequestState, float]]


def simulate(answer_payment: Behaviour, *, has_keys: bool = True) -> RunData:
    """Let two users open a menu, which always works, and pay. The function gets the user and the fault's age."""
    records: list[LedgerRecord] = []
    for user in (0, 1):
        now, client = user / 10, f"server{LOCUST_USER}{user}"
        while now < END:
            for name in ("GET /menu", *["GET /image"] * 3, "POST /pay"):
                phase, seconds = answer_payment(user, now - FAULT_AT) if name == "POST /pay" else (OK, 0.3)
                key = str(len(records)) + ("" if has_keys and name == "POST /pay" else UNKEYED)
                sent = LedgerRecord(now, ClientRequestState.INVOKE, client, name, key, 1, "server")
                now += seconds
                records += [sent, replace(sent, time=now, phase=phase, error=None if phase is OK else "HTTP 401")]
    stored = [{"op_key": r.key} for r in records if r.phase in (OK, INFO) and not r.key.endswith(UNKEYED)]
    return RunData(
        parse_metadata({"site": "clinic", "locustfile": {"has_keys": has_keys}}),
        Limits(operations=(), servers=("server",), takeover=FailoverExpectation.REQUIRED),
        history=tuple(sorted(records, key=lambda record: record.time)),
        timeline=tuple(entry for entry in sound_run().timeline if entry.kind in ("fault", "workload")),
        final={"operations": tuple(stored)},
    )


def judge(name: str, run: RunData) -> Finding:
    return run_checker(name, CHECKERS[name], run)


@pytest.mark.parametrize(
    "behaviour",
    [
        lambda user, age: (FAIL if 0 < age < 12 else OK, 0.05),
        lambda user, age: (FAIL if user and 0 < age < 12 else OK, 0.05),
        lambda user, age: (OK, 12 if user and 0 < age < 12 else 0.05),
    ],
    ids=["all fail", "one fails", "one waits"],
)
def test_other_answers_do_not_shorten_the_outage(behaviour: Behaviour) -> None:
    finding = judge("outage", simulate(behaviour))
    assert finding.verdict == "fail"
    assert finding.figures["outage_s"] == pytest.approx(12, abs=1.3)


def test_a_user_who_stays_logged_out_has_not_recovered() -> None:
    finding = judge("outage", simulate(lambda user, age: (FAIL if user and age > 0 else OK, 0.05)))
    assert (finding.verdict, finding.figures["outage_s"]) == ("fail", None)


def test_users_who_are_slow_at_the_end_have_recovered() -> None:
    run = simulate(lambda user, age: (OK, 1.8 + user if age > END - FAULT_AT - 12 else 0.05))
    assert judge("outage", run).figures["outage_s"] is not None


def test_a_user_who_never_gets_an_answer_has_not_recovered() -> None:
    run = simulate(lambda user, age: (OK, 9999 if user and age > 0 else 0.05))
    assert judge("outage", replace(run, history=run.history[:-1])).figures["outage_s"] is None


def test_without_keys_and_failures_nothing_is_proved() -> None:
    run = simulate(lambda user, age: (OK, 0.05), has_keys=False)
    assert judge("outage", run).verdict == "unknown"
    for name in ("lost-operations", "nothing-doubled", "refused-stayed-out"):
        assert judge(name, run).verdict == "unknown"


def test_keys_reveal_lost_doubled_refused_and_doubtful_requests() -> None:
    run = simulate(lambda user, age: ((FAIL, INFO)[user] if 0 < age < 3 else OK, 0.05))
    rows, refused = run.final_rows("operations"), next(r.key for r in run.history if r.phase is FAIL)
    for name, wrong_rows in {
        "lost-operations": rows[1:],
        "nothing-doubled": (*rows, rows[0]),
        "refused-stayed-out": (*rows, {"op_key": refused}),
    }.items():
        assert judge(name, run).verdict == "pass"
        assert judge(name, replace(run, final={"operations": wrong_rows})).verdict == "fail"
    doubts = judge("refused-stayed-out", run)
    assert doubts.figures["stored"] == len(doubts.details) == sum(r.phase is INFO for r in run.history) > 0


def test_the_verdict_names_requests_in_doubt_and_the_users_own_time_out() -> None:
    run = simulate(lambda user, age: (INFO, 8) if 0 < age < 3 else (OK, 0.05))
    caveats = str(compute_run_verdict(run).caveats)
    assert "2 requests in doubt: 2 are stored" in caveats
    assert "time-out" not in caveats
    run = replace(run, history=tuple(replace(r, error=r.error and "timeout ReadTimeout") for r in run.history))
    assert "own time-out ended 2 waits, after up to 8 s" in str(compute_run_verdict(run).caveats)
