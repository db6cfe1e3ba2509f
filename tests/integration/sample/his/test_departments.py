"""The whole hospital at work: the simulated desks' own requests, carried out by the application on the stand-in."""

import asyncio
import time
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC
from decimal import Decimal
from pathlib import Path
from random import Random
from typing import Any

import pytest

from lab.plan.areas import HospitalArea
from lab.plan.limits import Limits
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.metadata import parse_metadata
from lab.results.run_data import RunData
from lab.sample.checkers.data.model_comparison import check_right_data
from lab.sample.clients.inpatients import InpatientClientPool
from lab.sample.clients.outpatients import OutpatientClientPool
from lab.sample.clients.patients import RandomRequestBodyBuilder
from lab.sample.emergency.activation import activate_emergency_system
from lab.sample.emergency.merge import merge_emergency_rows_into_main
from lab.sample.his.audit import diff_snapshots_with_related_rows, rows_for_final_state_file
from lab.sample.operations import PATHS
from lab.schema.tables.snapshot import read_snapshot
from lab.schema.tables.table_snapshot import Snapshot
from lab.workload.client_pool import ClientPool, PatientVisitStep, Visit
from lab.workload.config import RateAndTimeouts
from tests.stored_values import make_state

from .hospital import Hospital, hospital_of_its_own

VISITS = 15


@pytest.fixture(scope="module")
def hospital(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with hospital_of_its_own(tmp_path_factory.mktemp("his") / "password") as hospital:
        yield hospital


@pytest.fixture(scope="module")
def before(hospital: Hospital) -> Snapshot:
    """Provide the state before the run, including some earlier transactions."""
    hospital.dispense(hospital.charge(hospital.prescribed()["id"]).json()["prescription_id"])
    with hospital.connect() as session:
        return read_snapshot(session)


@pytest.fixture(scope="module")
def history(hospital: Hospital, before: Snapshot) -> list[LedgerRecord]:
    """Fifteen patients of each area, one after the other, from desk to desk."""
    return served(hospital, OutpatientClientPool, InpatientClientPool)


def served(hospital: Hospital, *areas: type[ClientPool]) -> list[LedgerRecord]:
    records: list[LedgerRecord] = []
    for kind in areas:
        patients = RandomRequestBodyBuilder(hospital.desks, Random(1), 0.5)
        pool: ClientPool = kind("appserver-1", "run", patients, RateAndTimeouts(), [])
        stations = {station.line: station for station in pool.visit_steps}
        for number in range(1, VISITS + 1):
            visit = {"visit": f"{kind.__name__}-{number}", "number": number}
            asyncio.run(_walk(hospital, stations, visit, pool.visit_steps[0].line, records))
    return records


async def _walk(
    hospital: Hospital, stations: dict[str, PatientVisitStep], visit: Visit, line: str, history: list[LedgerRecord]
) -> None:
    async def carry(operation: str, body: dict[str, Any], part: str = "") -> dict[str, Any]:
        key = f"{visit['visit']}-{operation}{part}"
        sent = LedgerRecord(time.time(), ClientRequestState.INVOKE, line, operation, key, 1, "appserver-1", body)
        answer = hospital.post(PATHS[operation], body, key=key)
        assert answer.status_code == 201, f"{operation} {answer.text}"
        response = dict(answer.json())
        history.extend(
            (sent, replace(sent, time=time.time(), phase=ClientRequestState.OK, request={}, response=response))
        )
        return response

    while line:
        line = await stations[line].work(visit, 1, carry)


def test_every_department_is_served(hospital: Hospital, history: list[LedgerRecord]) -> None:
    assert {record.operation for record in history} == set(PATHS)
    assert {record.operation for record in history if record.key.startswith(InpatientClientPool.__name__)} == {
        "admit", "deposit", "order", "charge_day", "settle",
    }  # fmt: skip
    assert set(HospitalArea) == {"outpatient", "inpatient"}


def judged(hospital: Hospital, before: Snapshot, history: list[LedgerRecord], forged: str = "", **run: str) -> str:
    """Return what the reference model says of the database now; the run's times are Unix times.

    forged: the table whose oldest row is changed in the final reads alone.
    """
    with hospital.connect() as session:
        ((clock,),) = session.cursor().execute("SELECT SYSDATE FROM dual")
        now = time.time()
        after = read_snapshot(session)
    tables, final = (
        diff_snapshots_with_related_rows(before, after, [record.request for record in history]),
        rows_for_final_state_file(after, before),
    )
    if forged:
        min(final[forged], key=lambda row: row["id"])["source"] = "forged"
    zone = round((clock.replace(tzinfo=UTC).timestamp() - now) / 900) * 900
    state = make_state(run="run", time=now, unix=now, zone=zone, tables=tables)
    run_data = RunData(
        parse_metadata({"started": "1970-01-01T00:00:00+00:00", **run}),
        Limits(),
        tuple(history),
        final=final,
        state=state,
    )
    return "\n".join(check_right_data(run_data).details)


def test_the_application_and_the_reference_model_agree(
    hospital: Hospital, before: Snapshot, history: list[LedgerRecord]
) -> None:
    assert judged(hospital, before, history) == ""
    assert (
        judged(hospital, before, [record for record in history if record.phase is ClientRequestState.INVOKE]) == ""
    ), "all in doubt"
    assert judged(hospital, before, [], purpose="drill") == "", "all entered by a trainee"
    assert "made by no operation" in judged(hospital, before, [])


def test_the_final_reads_are_bound_to_the_rows_from_before(
    hospital: Hospital, before: Snapshot, history: list[LedgerRecord]
) -> None:
    assert "earlier rows in the final reads of invoices" in judged(hospital, before, history, "invoices")
    assert "the final reads of triages are not of this run" in judged(hospital, before, history, "triages")


def test_the_final_reads_do_not_grow_with_earlier_business(
    hospital: Hospital, before: Snapshot, history: list[LedgerRecord]
) -> None:
    with hospital.connect() as session:
        now = read_snapshot(session)
    assert {row["op_key"] for row in rows_for_final_state_file(now, before)["operations"]} == {
        record.key for record in history
    }
    assert {name for name, rows in rows_for_final_state_file(now, now).items() if rows} == {"invoices", "refunds"}


@pytest.mark.thorough
def test_a_merged_day_and_the_reference_model_agree(tmp_path: Path) -> None:
    with (
        hospital_of_its_own(tmp_path / "main") as main,
        hospital_of_its_own(tmp_path / "copy") as copy,
        main.connect() as ours,
        copy.connect() as theirs,
    ):
        main.registered()
        before = read_snapshot(ours)
        activate_emergency_system(theirs, "Zhao")
        history = [replace(record, server="emergency-server") for record in served(copy, OutpatientClientPool)]
        merge_emergency_rows_into_main(theirs, ours, "day")
        assert judged(main, before, history) == ""


def test_damage_to_untouched_rows_is_reported(
    hospital: Hospital, before: Snapshot, history: list[LedgerRecord]
) -> None:
    damages = {
        "UPDATE patients SET name = 'Li' WHERE id = 199": "name Li instead of",
        "UPDATE drugs SET strength = '1 kg' WHERE id = 3": "drug 3: strength 1 kg",
        "UPDATE employees SET title = 'none' WHERE id = (SELECT MAX(id) FROM employees)": "title none",
        "DELETE FROM dispensing_lines WHERE id = (SELECT MIN(id) FROM dispensing_lines)": "is missing",
        "INSERT INTO insurance_types VALUES (99, 'X', 'x', 'x')": "insurance type 99 was made by no operation",
    }
    with hospital.connect() as session:
        for statement in damages:
            session.cursor().execute(statement)
        session.commit()
    judgement = judged(hospital, before, history)
    assert [text for text in damages.values() if text not in judgement] == []
    assert judged(hospital, before, history, purpose="change").endswith(": gone"), "a change may alter master data"


def test_an_examination_is_charged_once_and_refundable_until_it_begins(hospital: Hospital) -> None:
    cashier = hospital.desks["cashiers"][0]
    items = hospital.programs[0].get("/api/examination-items").json()

    def asked() -> dict[str, Any]:
        body = {"registration_id": hospital.registered()["id"], "item_id": items[0]["id"]}
        return dict(hospital.post("/api/examinations", body).json())

    def answer(path: str, **body: Any) -> tuple[int, str]:
        response = hospital.post(path, body)
        return response.status_code, response.json().get("error", {}).get("code", "")

    first, second = asked(), asked()
    paid = hospital.post("/api/charges", {"examination_id": first["id"], "cashier_id": cashier}).json()
    assert paid["examination_id"] == first["id"]
    assert Decimal(paid["total"]) == Decimal(first["price"])
    assert answer("/api/charges", examination_id=first["id"], cashier_id=cashier) == (409, "already_charged")
    assert answer("/api/charges", examination_id=999_999, cashier_id=cashier) == (404, "not_found")
    assert answer("/api/charges", cashier_id=cashier)[0] == 422
    assert answer("/api/charges", examination_id=1, prescription_id=1, cashier_id=cashier)[0] == 422
    own = [
        technician["id"]
        for technician in hospital.desks["technicians"]
        if technician["department_id"] == first["department_id"]
    ]
    work = {"examination_id": first["id"], "technician_id": own[0]}
    assert answer("/api/examination-acceptances", **work) == (201, "")
    assert answer("/api/refunds", invoice_no=paid["invoice_no"], cashier_id=cashier) == (409, "examined")
    paid = hospital.post("/api/charges", {"examination_id": second["id"], "cashier_id": cashier}).json()
    assert answer("/api/refunds", invoice_no=paid["invoice_no"], cashier_id=cashier) == (201, "")
    cancelled = {**work, "examination_id": second["id"]}
    assert answer("/api/examination-acceptances", **cancelled) == (409, "examination_cancelled")
