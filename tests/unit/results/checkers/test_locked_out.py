"""A wait for the locks of a hung program is named and not judged. Every other wait keeps its limit."""

from dataclasses import replace

import pytest

from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.sample_site import CHECKERS
from tests.stored_values import make_entry
from tests.unit.results.checkers.sound_run import sound_run, visit

HANG_AT, HEAL_AT = 10.0, 40.0
TIMED = ("added-latency", "no-failures", "outage")


def blocked_charge(
    sent: float = 9.99, server: str = "appserver-1", served: float = HEAL_AT + 0.1
) -> list[LedgerRecord]:
    """Return a charge that HAProxy gives up after 2.5 s, and whose retries fail after 2 s each until it is served."""
    request = LedgerRecord(sent, ClientRequestState.INVOKE, "desk-9", "charge", f"blocked-{sent}", 1, server)
    records = [request, replace(request, time=sent + 2.5, phase=ClientRequestState.INFO, error="504")]
    while (time := records[-1].time + 0.1) < served:
        retry = replace(request, time=time, attempt=records[-1].attempt + 1)
        answer = replace(retry, time=time + 2, phase=ClientRequestState.FAIL, error="503")
        records += [retry, answer]
    records[-1] = replace(records[-1], time=served, phase=ClientRequestState.OK, error=None, response={})
    return records


def hung_program(waits: list[LedgerRecord], locked_tables: tuple[str, ...] = ("HIS.INVOICES",)) -> RunData:
    """Return a run in which CE01 hangs for 30 s, and everything but `waits` is answered at once."""
    run = sound_run()
    history = list(waits)
    for number in range(150):
        history += visit(2 * number, 0.4 * number, "appserver-1") + visit(2 * number + 1, 0.4 * number, "appserver-2")
    fault = {"fault": "hang-ce01", "host": "appserver-1"}
    timeline = (
        *(entry for entry in run.timeline if entry.kind == "workload"),
        make_entry(HANG_AT, "fault", "hang-ce01", until=HANG_AT + 0.01, detail=fault),
        make_entry(HEAL_AT, "heal", "hang-ce01", until=HEAL_AT + 0.01, detail=fault | {"locked_tables": locked_tables}),
    )
    limits = replace(run.limits, added_latency_s=3, failed_attempts=12)
    return replace(run, history=tuple(sorted(history, key=lambda r: r.time)), timeline=timeline, limits=limits)


def test_a_wait_for_the_hung_programs_locks_is_named_and_passes() -> None:
    verdict = compute_run_verdict(hung_program(blocked_charge() + blocked_charge(9.98)), checkers=TIMED)
    assert [finding.verdict for finding in verdict.findings] == [Outcome.PASS] * len(TIMED)
    named = [caveat for caveat in verdict.caveats if "HIS.INVOICES" in caveat and "waited 30.1 s" in caveat]
    assert len(named) == 2


@pytest.mark.parametrize(
    "run",
    [
        pytest.param(hung_program(blocked_charge(), locked_tables=()), id="no lock was seen"),
        pytest.param(hung_program(blocked_charge(sent=10.5)), id="another patient, who came after the hang"),
        pytest.param(hung_program(blocked_charge(server="appserver-2")), id="a patient of the other server"),
        pytest.param(hung_program(blocked_charge(served=HEAL_AT + 5)), id="it waits on when the locks are gone"),
        pytest.param(hung_program(blocked_charge()[:-1]), id="it is never served"),
    ],
)
@pytest.mark.parametrize("checker", TIMED)
def test_any_other_wait_keeps_its_limit(checker: str, run: RunData) -> None:
    if checker == "added-latency":  # one wait among so many is no 99th percentile
        run = replace(run, history=tuple(r for r in run.history if r.desk == "desk-9" or r.operation == "charge"))
    assert CHECKERS[checker](run).verdict is Outcome.FAIL
