"""Defects in a stored run for the checkers under "data (RPO)"."""

from dataclasses import replace
from datetime import datetime, timedelta
from decimal import Decimal

from lab.results.checkers.data.commits import BURSTS
from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.results.history import ClientRequestState
from lab.results.run_data import RunData
from lab.results.run_state import TableCounts
from lab.results.timeline import Kind
from tests.mutants.copies import with_difference
from tests.mutants.mutant import mutant
from tests.mutants.mutations import (
    acknowledged_row,
    acknowledged_state_row,
    changed_data,
    changed_mark,
    changed_row,
    data,
    last,
    record_of,
    step,
    with_answers,
    with_data,
    with_records,
    with_rows,
    with_state,
    without_data,
    without_row,
)
from tests.stored_values import make_entry


@mutant("right-data")
def another_drug_prescribed(run: RunData) -> RunData:
    """A prescription has another drug than the doctor wrote."""
    row = acknowledged_state_row(run, "prescription_lines")
    return changed_data(run, "prescription_lines", row, drug_id=row["drug_id"] + 1)


MISSING = ["PATIENTS: 5000 rows in the database, 0 in the backup", "DRUGS: 60 rows in the database, 0 in the backup"]


@mutant("proved-backup")
def backup_lacks_two_tables(run: RunData) -> RunData:
    """The backup has no rows of two tables; restored, it is equal to itself."""
    taken = step(run, lambda mark: mark.detail.backup)
    return changed_mark(run, taken, backup={**taken.detail.to_json()["backup"], "missing": MISSING})


@mutant("proved-backup")
def backup_restored_otherwise(run: RunData) -> RunData:
    """What was restored from the backup is not what was exported."""
    taken = step(run, lambda mark: mark.detail.backup)
    return changed_mark(run, taken, backup={**taken.detail.to_json()["backup"], "checksums_equal": False})


@mutant("right-data")
def charge_line_lost(run: RunData) -> RunData:
    """An invoice has lost one of its lines."""
    return without_data(run, "charges", acknowledged_state_row(run, "charges"))


@mutant("right-data")
def charged_twice(run: RunData) -> RunData:
    """A prescription is on two invoices."""
    row = acknowledged_state_row(run, "charges", lambda row: row["prescription_id"])
    other = last(candidate for candidate in data(run, "invoices") if candidate["id"] != row["invoice_id"])
    again = {**row, "id": row["id"] + 1_000_000, "op_key": "again", "invoice_id": other["id"]}
    return with_data(run, "charges", (*data(run, "charges"), again))


@mutant("nightly-copy", "3.2.1-nightly-copy")
def copy_that_a_bad_night_replaced(run: RunData) -> RunData:
    """A nightly copy failed, and left another copy in use than before it."""
    bad = last(mark for mark in run.timeline_entries(Kind.NIGHT) if mark.detail.failed)
    return changed_mark(run, bad, after="COPY9 of nobody knows when")


@mutant("copy-contents", "3.2.1-nightly-copy")
def copy_with_other_values(run: RunData) -> RunData:
    """The nightly copy has other values than the main database, and reports success."""
    return with_difference(run, "night", part="people", problem="changed", count=5069, columns=["name"])


@mutant("right-data")
def dearer_prescription(run: RunData) -> RunData:
    """A prescription costs a hundred yuan more than the doctor was told."""
    row = acknowledged_state_row(run, "prescriptions")
    return changed_data(run, "prescriptions", row, total=str(Decimal(row["total"]) + 100))


FEN = Decimal("0.01")


@mutant("right-data")
def dearer_than_the_receipt(run: RunData) -> RunData:
    """An invoice and one of its lines are 0.01 yuan higher in the database than on the receipt."""
    row = acknowledged_state_row(run, "invoices")
    line = last(candidate for candidate in data(run, "charges") if candidate["invoice_id"] == row["id"])
    dearer = {name: str(Decimal(row[name]) + FEN) for name in ("total", "patient_share")}
    run = changed_data(run, "invoices", row, **dearer)
    return changed_data(run, "charges", line, amount=str(Decimal(line["amount"]) + FEN))


@mutant("right-data")
def deposit_for_nobody(run: RunData) -> RunData:
    """A deposit refers to an admission that does not exist."""
    row = acknowledged_state_row(run, "deposits")
    stray = {**row, "id": row["id"] + 1_000_000, "op_key": "stray", "admission_id": 999_999_999}
    return with_data(run, "deposits", (*data(run, "deposits"), stray))


@mutant("right-data")
def deposit_lost(run: RunData) -> RunData:
    """What an inpatient paid in advance is gone."""
    settled = {row["admission_id"] for row in data(run, "settlements")}
    return without_data(
        run, "deposits", acknowledged_state_row(run, "deposits", lambda row: row["admission_id"] in settled)
    )


@mutant("copy-contents", "3.1.1-array")
def disks_differ_unnoticed(run: RunData) -> RunData:
    """The array's disks differ, and its own scrub reports nothing."""
    return with_difference(run, "mirror", part="array-disk-2", problem="blocks", count=1)


@mutant("right-answers")
def empty_work_list(run: RunData) -> RunData:
    """The doctors' work lists are empty."""
    return with_answers(run, "worklist", lambda read: replace(read, response={"json": []}))


@mutant("forms-entered", "3.2.1-emergency-server", exercise=True)
def form_never_entered(run: RunData) -> RunData:
    """In an exercise, a paper form is written, and never entered."""
    return replace(
        run, timeline=(*run.timeline, make_entry(run.end, "written", "cashier-1", detail={"form": "H03000999"}))
    )


@mutant("right-data")
def insurance_ignored(run: RunData) -> RunData:
    """Insured patients paid the full price, as with a copy that lacks the insurance data."""
    uninsured = acknowledged_state_row(run, "invoices", lambda row: row["insurance_share"] != "0.00")
    return changed_data(run, "invoices", uninsured, insurance_share="0.00", patient_share=uninsured["total"])


FREE = {"total": "0.00", "insurance_share": "0.00", "patient_share": "0.00", "status": "PAID"}


@mutant("invoice-numbers")
def invoice_number_skipped(run: RunData) -> RunData:
    """A number of a roll of printed invoices was never used: an empty invoice took the one after it."""
    row = max(run.final_rows("invoices"), key=lambda candidate: str(candidate["invoice_no"]))
    skipped = {"op_key": "skipped", "invoice_no": _second_after(row["invoice_no"])}
    return with_rows(run, "invoices", (*run.final_rows("invoices"), {**row, **FREE, **skipped}))


def _second_after(number: int | str) -> int | str:
    return number + 2 if isinstance(number, int) else f"{number[:1]}{int(number[1:]) + 2:0{len(number) - 1}}"


@mutant("main-untouched", "3.2.1-emergency-server")
def merge_renumbered_a_movement(run: RunData) -> RunData:
    """The merge gave a movement of the main system's own stock another number."""
    earlier_ids = {(row["table"], row["id"]) for row in run.final_rows("main_before_merge") if "id" in row}
    movements = (row for row in run.final_rows("stock_movements") if ("stock_movements", row["id"]) in earlier_ids)
    row = last(candidate for candidate in movements if candidate["source"] != EMERGENCY_SOURCE)
    return changed_row(run, "stock_movements", row, id=row["id"] + 1_000_000_000)


@mutant("emergency-merged", "3.2.1-emergency-server")
def second_merge_added_rows(run: RunData) -> RunData:
    """The merge is not safe to repeat."""
    row = last(row for row in run.final_rows("emergency") if row["record"] == "merged again")
    return changed_row(run, "emergency", row, new=1)


@mutant("emergency-marks", "3.2.1-emergency-server")
def merged_charge_line_unmarked(run: RunData) -> RunData:
    """A merged line of an invoice does not say that it comes from the emergency system."""
    row = acknowledged_row(run, "charges", lambda candidate: candidate["source"] == EMERGENCY_SOURCE)
    return changed_row(run, "charges", row, source="MAIN")


@mutant("emergency-marks", "3.2.1-emergency-server")
def merged_dispensing_line_unmarked(run: RunData) -> RunData:
    """A merged line of a dispensing does not say that it comes from the emergency system."""
    row = acknowledged_row(run, "dispensing_lines", lambda candidate: candidate["source"] == EMERGENCY_SOURCE)
    return changed_row(run, "dispensing_lines", row, source="MAIN")


@mutant("emergency-marks", "3.2.1-emergency-server")
def merged_stock_movement_unmarked(run: RunData) -> RunData:
    """A merged movement of the stock does not say that it comes from the emergency system."""
    row = acknowledged_row(run, "stock_movements", lambda candidate: candidate["source"] == EMERGENCY_SOURCE)
    return changed_row(run, "stock_movements", row, source="MAIN")


@mutant("copies-equal", "3.1.1-array")
def mirror_that_differs(run: RunData) -> RunData:
    """The two copies of the data are not the same."""
    return changed_mark(run, last(run.timeline_entries(Kind.SCRUB)), corrected=4096)


@mutant("desktop-charging", "3.3.1-desktop")
def old_price_list(run: RunData) -> RunData:
    """A cashier's PC charged by an outdated price list."""
    pc = record_of(run, "desktop", "pc")
    return changed_row(run, "desktop", pc, versions={**pc["versions"], "approved": pc["exported"][0] - 1})


@mutant("operations-wrote", site=True)
def operation_without_effect(run: RunData) -> RunData:
    """A site's operation is acknowledged, and never changes a row."""
    return changed_row(run, "effects", last((run.final or {}).get("effects", ())), runs=110, wrote=False)


@mutant("own-checks", site=True)
def own_check_finds_something(run: RunData) -> RunData:
    """A site's check, which must return no row, returns the row of an operation."""
    result = last(run.final_rows("questions"))
    return changed_row(
        run, "questions", result, rows=1, first=f"file_no {acknowledged_row(run, 'operations')['op_key']}"
    )


@mutant("nothing-doubled", site=True)
def own_operation_done_twice(run: RunData) -> RunData:
    """An operation of your application was done twice."""
    return with_rows(run, "operations", (*run.final_rows("operations"), acknowledged_row(run, "operations")))


@mutant("lost-operations", site=True)
def own_operation_lost(run: RunData) -> RunData:
    """An operation of your application was acknowledged, and is not in the database."""
    return without_row(run, "operations", acknowledged_row(run, "operations"))


@mutant("data-kept", site=True)
def own_rows_gone(run: RunData) -> RunData:
    """A table of a site has lost rows, and none of its operations deletes any."""
    table = last(
        name
        for name, candidate in run.states_before_and_after.tables_as(TableCounts).items()
        if "gone" not in candidate.explain
    )
    return with_state(run, ("tables", table, "gone"), 7)


@mutant("right-answers")
def page_without_forms(run: RunData) -> RunData:
    """The doctor's page has no forms."""
    return with_answers(
        run, "/desks/doctor", lambda read: replace(read, response={**(read.response or {}), "forms": []})
    )


@mutant("right-data")
def patients_deleted(run: RunData) -> RunData:
    """Half of the patients are gone."""
    return with_data(run, "patients", data(run, "patients")[::2])


@mutant("right-data")
def piece_missing_on_the_shelf(run: RunData) -> RunData:
    """One piece of a drug is missing on the shelf, and was never dispensed."""
    row = last(data(run, "stock"))
    return changed_data(run, "stock", row, on_hand=int(row["on_hand"]) - 1)


@mutant("right-data")
def prescription_of_another_patient(run: RunData) -> RunData:
    """A prescription was moved to another patient."""
    row = acknowledged_state_row(run, "prescriptions")
    return changed_data(run, "prescriptions", row, patient_id=row["patient_id"] + 1)


@mutant("right-data")
def prices_halved(run: RunData) -> RunData:
    """Every price is halved."""
    return with_data(
        run, "price_list", ({**row, "price": f"{Decimal(row['price']) / 2:.2f}"} for row in data(run, "price_list"))
    )


@mutant("right-answers")
def record_of_another_patient(run: RunData) -> RunData:
    """Every patient is shown the same patient's record."""
    other = last(read.response for read in run.reads if "visits" in (read.response or {}).get("json", ()))
    return with_answers(run, "record", lambda read: replace(read, response=other))


@mutant("right-data")
def refunded_and_still_paid(run: RunData) -> RunData:
    """Money was given back, and the invoice still counts as paid."""
    row = acknowledged_state_row(run, "invoices", lambda candidate: candidate["status"] == "REFUNDED")
    return changed_data(run, "invoices", row, status="PAID")


@mutant("refused-stayed-out")
def refused_and_done(run: RunData) -> RunData:
    """A nurse was told that a triage was not done, and it is stored."""
    key = acknowledged_row(run, "triages")["op_key"]
    sent = [record for record in run.history if record.key == key and record.phase is ClientRequestState.INVOKE]
    # Every attempt is refused: after one whose outcome nobody learned, the row may well be there.
    refused = [replace(record, phase=ClientRequestState.FAIL, error="503 rolled back") for record in sent]
    return with_records(run, [*(record for record in run.history if record.key != key), *sent, *refused])


@mutant("lost-operations")
def registration_lost(run: RunData) -> RunData:
    """A registration is gone, and the visit that rests on it is not."""
    return without_row(run, "registrations", acknowledged_row(run, "registrations"))


@mutant("right-data")
def settled_and_still_there(run: RunData) -> RunData:
    """An inpatient has settled, and still has the bed."""
    row = acknowledged_state_row(run, "admissions", lambda row: row["status"] == "DISCHARGED")
    return changed_data(run, "admissions", row, status="ADMITTED")


@mutant("nightly-copy", "3.2.1-nightly-copy")
def silent_bad_night(run: RunData) -> RunData:
    """A nightly copy failed without an alert."""
    bad = last(mark for mark in run.timeline_entries(Kind.NIGHT) if mark.detail.failed)
    return changed_mark(run, bad, alarm=None, concerns=[], notice="")


@mutant("right-answers")
def stale_after_failover(run: RunData) -> RunData:
    """After the failover, answers come from a cache that is never refreshed."""
    paths = {read.key: read.request["path"] for read in run.reads if read.request}
    cache = {paths.get(read.key): read.response for read in reversed(run.reads) if read.response}
    return with_answers(
        run,
        None,
        lambda read: replace(read, response=cache[paths[read.key]]),
        last(run.timeline_entries(Kind.FAULT)).end,
    )


@mutant("right-data")
def stock_movement_lost(run: RunData) -> RunData:
    """The stock movement of a dispensing is missing."""
    return without_data(run, "stock_movements", acknowledged_state_row(run, "stock_movements"))


@mutant("lost-operations")
def triage_lost(run: RunData) -> RunData:
    """A triage that a nurse was told is stored is not in the database."""
    return without_row(run, "triages", acknowledged_row(run, "triages"))


@mutant("right-data")
def triaged_twice(run: RunData) -> RunData:
    """A nurse saw a patient once, and the database has two triages."""
    row = acknowledged_state_row(run, "triages")
    again = {**row, "id": row["id"] + 1_000_000, "op_key": "again"}
    return with_data(run, "triages", (*data(run, "triages"), again))


@mutant("right-data")
def visit_of_another_patient(run: RunData) -> RunData:
    """A visit was moved to another patient."""
    row = acknowledged_state_row(run, "registrations")
    return changed_data(run, "registrations", row, patient_id=row["patient_id"] + 1)


@mutant("nightly-copy", "3.2.1-nightly-copy")
def yesterdays_dump(run: RunData) -> RunData:
    """A nightly copy loaded yesterday's dump under today's name."""
    good = last(
        mark
        for mark in run.timeline_entries(Kind.NIGHT)
        if not mark.detail.failed and mark.detail.copy and mark.detail.copy.newest
    )
    copy = good.detail.to_json()["copy"]
    yesterday = datetime.fromisoformat(copy["newest"]) - timedelta(days=1)
    return changed_mark(run, good, copy={**copy, "newest": str(yesterday)})


@mutant("lost-commits")
def last_commit_lost(run: RunData) -> RunData:
    """The last commit that was acknowledged before the crash is not in the database."""
    burst = last(burst for burst in run.final_rows(BURSTS) if burst["acknowledged"])
    return changed_row(run, BURSTS, burst, missing=[len(burst["acknowledged"]) - 1])
