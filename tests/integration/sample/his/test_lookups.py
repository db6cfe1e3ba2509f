"""The workload's clients read from the real application on the stand-in, and a broken release fails the run."""

import asyncio
import re
import time
from collections.abc import Callable, Coroutine, Iterator
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from random import Random
from typing import Any
from uuid import uuid4

import httpx
import pytest
from jinja2 import DictLoader

from lab.plan.limits import Limits
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import READ, filter_write_request_records, read_ledger
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData
from lab.results.verdict import Outcome, Verdict
from lab.sample.clients import lookups
from lab.sample.clients.inpatients import InpatientClientPool
from lab.sample.clients.outpatients import OutpatientClientPool
from lab.sample.clients.patients import RandomRequestBodyBuilder
from lab.sample.emergency.activation import activate_emergency_system
from lab.sample.emergency.merge import merge_emergency_rows_into_main
from lab.sample.his.audit import diff_snapshots_with_related_rows
from lab.sample.his.pages import routes
from lab.sample.his.worklists import LISTS, ReadOnlyQueries
from lab.sample.operations import PATHS
from lab.schema.tables.snapshot import read_snapshot
from lab.services.dbclient.refusals import RetryableNotExecutedError
from lab.workload.client_pool import ClientPool
from lab.workload.config import RateAndTimeouts
from lab.workload.executor import RequestExecutor
from lab.workload.ledger import ClientRequestLogWriter
from tests.stored_values import make_state

from .hospital import Hospital, hospital_of_its_own

pytestmark = pytest.mark.thorough
Breakage = Callable[[pytest.MonkeyPatch], None]
PACE = RateAndTimeouts(request_timeout=60, retry_after=0.01)


def query(name: str, right: str, wrong: str) -> Breakage:
    assert right in LISTS[name]
    return lambda patch: patch.setitem(LISTS, name, LISTS[name].replace(right, wrong))


def page(right: str, wrong: str) -> Breakage:
    loader = DictLoader({"desk.html": (routes.HERE / "desk.html").read_text().replace(right, wrong)})
    return lambda patch: patch.setattr(routes, "PAGES", routes.PAGES.overlay(loader=loader))


def cached(patch: pytest.MonkeyPatch) -> None:
    read, cache = ReadOnlyQueries._run_queries, dict[str, Any]()

    async def stale(self: ReadOnlyQueries, queries: Any) -> Any:
        return cache.setdefault(str(queries), await read(self, queries))

    patch.setattr(ReadOnlyQueries, "_run_queries", stale)


def unavailable(patch: pytest.MonkeyPatch) -> None:
    async def refuse(*_: Any, **__: Any) -> Any:
        raise RetryableNotExecutedError("no connection")

    patch.setattr(ReadOnlyQueries, "query_many", refuse)


# name: the breakage, and a pattern for the reason
BREAKAGES: dict[str, tuple[Breakage, str]] = {
    "another's record": (query("person", ":patient_id", "MOD(:patient_id, 100) + 1"), r"record.*patient \d+ must not"),
    "another's visits": (query("visits", "= :patient_id", "<> :patient_id"), r"record.*visits \d+ must not"),
    "no earlier visits": (query("visits", "FIRST 100", "FIRST 1"), r"record.*visits \d+ is missing"),
    "oldest visit first": (query("visits", " DESC", ""), "record.*visits: wrong order"),
    "no findings": (query("examined", "x.findings", "NULL AS findings"), "findings None instead of"),
    "stale answers": (cached, "status WRITTEN instead of DISPENSED"),
    "empty work list": (query("worklist", "(SYSDATE)", "(SYSDATE) + 1"), "worklist.*is missing"),
    "wrong amount": (query("prescription", "l.amount", "l.amount + 0.01 AS amount"), "amount .* instead of"),
    "wrong deposit": (query("stay", "SUM(d.amount)", "SUM(-d.amount)"), "deposited -.* instead of"),
    "reported, still listed": (query("examinations", "'ACCEPTED'", "'REPORTED'"), "examinations.*must not"),
    "discharged, still listed": (query("inpatients", "AND a.status = 'ADMITTED'", ""), "inpatients.*must not"),
    "listed twice": (query("patients", "FROM patients", "FROM patients, (SELECT 1 n FROM drugs)"), "more than once"),
    "not found": (query("prescription", "= :id", "= -:id"), "prescriptions.*404"),
    "view dropped": (query("worklist", "v_doctor_worklist", "v_gone"), "worklist.*500"),
    "always unavailable": (unavailable, "record.*503"),
    "page without forms": (page("in desk.forms", "in ()"), "desks/doctor.*no form for /api/prescriptions"),
    "page without script": (page("desk.js", "gone.js"), "does not refer to /pages/desk.js"),
}


@pytest.fixture(scope="module")
def hospital(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with hospital_of_its_own(tmp_path_factory.mktemp("his") / "password") as hospital:
        hospital.prescribed()
        hospital.registered()
        replace(hospital, desks=hospital.desks | {"patients": hospital.desks["patients"][1:]}).registered()
        yield hospital


@pytest.fixture(autouse=True)
def independent_of_time(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lookups, "INTERVAL_S", 0.0)
    monkeypatch.setattr(lookups, "BUSY_S", 60.0)
    monkeypatch.setattr(lookups, "PAGE_INTERVAL_S", 600.0)
    monkeypatch.setattr(lookups, "LIST_WAIT_S", 60.0)
    monkeypatch.setattr("lab.results.checkers.outage.HANGING_S", 60.0)


async def serve(
    hospital: Hospital,
    ledger: ClientRequestLogWriter,
    *areas: type[ClientPool],
    together: bool = False,
    server: str = "appserver-1",
) -> None:
    """Send patients through these areas; every outpatient is examined."""

    async def forward(request: httpx.Request) -> httpx.Response:
        sent: dict[str, Any] = {"content": request.content, "headers": dict(request.headers)}
        answer = await asyncio.to_thread(hospital.programs[0].request, request.method, str(request.url), **sent)
        return httpx.Response(answer.status_code, headers=dict(answer.headers), content=answer.content)

    async def walk(pool: ClientPool, number: int) -> None:
        visit, line = {"visit": uuid4().hex, "number": 3 * number}, pool.visit_steps[0].line

        async def carry(operation: str, body: dict[str, Any], part: str = "") -> dict[str, Any] | None:
            answer = await counter.execute(line, operation, f"{visit['visit']}-{operation}{part}", body)
            await reader.start_due_lookups(counter, "run", operation, answer or {})
            if not together:
                await asyncio.gather(*reader.tasks)
            return answer

        while line:
            line = await next(station for station in pool.visit_steps if station.line == line).work(visit, 1, carry)

    client = httpx.AsyncClient(transport=httpx.MockTransport(forward), base_url="http://testserver")
    counter, reader = RequestExecutor(server, client, ledger, PACE, PATHS), lookups.LookupClient(server)
    few = hospital.desks | {name: hospital.desks[name][:1] for name in ("patients", "schedules", "wards")}
    for area in areas:
        pool = area(server, "run", RandomRequestBodyBuilder(few, Random(1), 0.5 if together else 1), PACE, [])
        walks = [walk(pool, number) for number in ((1, 2, 5) if together else (1, 2))]
        for waiting in [asyncio.gather(*walks)] if together else walks:
            await waiting
    await asyncio.gather(*reader.tasks)


def rehearse(
    hospital: Hospital, path: Path, work: Callable[[ClientRequestLogWriter], Coroutine[Any, Any, None]]
) -> Verdict:
    with hospital.connect() as session:
        before, started = read_snapshot(session), datetime.now(UTC)
        ((clock,),) = session.cursor().execute("SELECT SYSDATE FROM dual")
        ledger = ClientRequestLogWriter(str(path), time.monotonic())
        asyncio.run(work(ledger))
        ledger.close()
        records = read_ledger(path)
        tables = diff_snapshots_with_related_rows(
            before, read_snapshot(session), [record.request for record in records]
        )
    zone = round((clock.replace(tzinfo=UTC) - started).total_seconds() / 900) * 900
    state = make_state(run="run", time=ledger.elapsed_seconds(), unix=time.time(), zone=zone, tables=tables)
    reads = tuple(record for record in records if record.operation == READ)
    run = RunData(
        RunMetadata(started=started.isoformat()),
        Limits(),
        tuple(filter_write_request_records(records)),
        state=state,
        reads=reads,
    )
    return compute_run_verdict(run, checkers=["right-answers", "reads-answered", "right-data"])


def test_answers_during_concurrent_writes_pass(hospital: Hospital, tmp_path: Path) -> None:
    findings = rehearse(
        hospital,
        tmp_path / "ledger",
        lambda ledger: serve(hospital, ledger, OutpatientClientPool, InpatientClientPool, together=True),
    ).findings
    assert [finding for finding in findings if finding.verdict is not Outcome.PASS] == []


def test_answers_of_the_emergency_server_and_after_the_merge_pass(hospital: Hospital, tmp_path: Path) -> None:
    async def day(ledger: ClientRequestLogWriter) -> None:
        await serve(copy, ledger, OutpatientClientPool, server="emergency-server")
        assert not merge_emergency_rows_into_main(emergency, main, "day").conflicts
        await serve(hospital, ledger, OutpatientClientPool)

    with hospital_of_its_own(tmp_path / "password") as copy, copy.connect() as emergency, hospital.connect() as main:
        activate_emergency_system(emergency, "Zhao")
        rolls = main.cursor().execute("SELECT next_no, id FROM invoice_rolls").fetchall()
        emergency.cursor().executemany("UPDATE invoice_rolls SET next_no = :1 WHERE id = :2", rolls)
        emergency.commit()
        findings = rehearse(hospital, tmp_path / "ledger", day).findings
    assert [finding for finding in findings if finding.verdict is not Outcome.PASS] == []


def test_a_new_column_and_a_new_footer_pass(
    hospital: Hospital, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    query("person", "sex,", "sex, phone,")(monkeypatch)
    page("<footer>", "<footer>Version 2")(monkeypatch)
    assert (
        rehearse(hospital, tmp_path / "ledger", lambda ledger: serve(hospital, ledger, OutpatientClientPool)).verdict
        is Outcome.PASS
    )


@pytest.mark.parametrize("name", BREAKAGES)
def test_a_broken_release_fails(name: str, hospital: Hospital, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    breakage, reason = BREAKAGES[name]
    breakage(monkeypatch)
    area = InpatientClientPool if name in ("wrong deposit", "discharged, still listed") else OutpatientClientPool
    verdict = rehearse(hospital, tmp_path / "ledger", lambda ledger: serve(hospital, ledger, area))
    (finding,) = (finding for finding in verdict.findings if finding.prevents_pass)
    assert finding.verdict is Outcome.FAIL
    assert re.search(reason, "\n".join(finding.details))
