"""Compute what each lookup must show from the reference model's tables, without the application's code."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from lab.results.run_data import Row
from lab.sample.checkers.books import Cells, InMemoryTables, sum_money_column

# Name -> rows in order. A row's first cell identifies it. ROW names the top level of an answer.
Sections = dict[str, list[Cells]]
ROW = "row"
PAGE_FILES = {"/pages/desk.js": "javascript", "/pages/desk.css": "css"}  # and a word of the media type
SEARCH, RECORD = "patients find", "patients/{patient_id}/record patient_id"
PRESCRIPTION, STAY = "prescriptions/{prescription_id} prescription_id", "admissions/{admission_id} admission_id"
# Desk -> the forms that its page needs: the path below /api/, then the inputs.
FORMS = {
    "registration": (
        "registrations card_no schedule_id registrar_id",
        "registrations patient.name patient.sex schedule_id registrar_id",
        SEARCH,
    ),
    "triage": ("triages registration_id nurse_id urgency", RECORD),
    "doctor": (
        "doctors/{doctor_id}/worklist doctor_id",
        "prescriptions registration_id lines.0.drug_id lines.0.quantity",
        "examinations registration_id item_id",
        RECORD,
    ),
    "cashier": (
        "charges prescription_id cashier_id",
        "charges examination_id cashier_id",
        "refunds invoice_no cashier_id",
        PRESCRIPTION,
    ),
    "pharmacy": (
        "dispensings prescription_id pharmacist_id",
        "drug-returns prescription_id pharmacist_id",
        PRESCRIPTION,
    ),
    "examination": (
        "departments/{department_id}/examinations department_id",
        "examination-acceptances examination_id technician_id",
        "examination-results examination_id technician_id findings",
    ),
    "records": (RECORD, SEARCH),
    "admission": ("admissions patient_id ward_id clerk_id", SEARCH),
    "ward": (
        "wards/{ward_id}/inpatients ward_id",
        "ward-orders admission_id doctor_id item_id quantity term",
        "daily-charges admission_id",
    ),
    "inpatient-cashier": ("deposits admission_id cashier_id amount", "settlements admission_id cashier_id", STAY),
}


@dataclass(frozen=True)
class ExpectedDataAtMoment:
    """The expected contents of the database at one moment of a run.

    Attributes:
        expected: The expected tables after all operations of the run.
        done: Takes an operation's key, and returns whether that operation had happened by this moment.
        today: The date by the database's clock.
        emergency: Whether the database is the one on the emergency server.
    """

    expected: InMemoryTables
    done: Callable[[str], bool]
    today: str
    emergency: bool

    def rows(self, table: str, **where: Any) -> list[Cells]:
        """Return the matching rows as they were at this moment of the run, sorted by id."""
        rows = [dict(row) for row in self.expected.find_rows(table, **where) if self.done(row["op_key"])]
        for row in rows:
            changes = self.expected.status_changes.get((table, row["id"]), ())
            if changes:
                row["status"] = [changes[0].old, *(change.new for change in changes if self.done(change.key))][-1]
        return sorted(rows, key=lambda row: row["id"] or 0)

    def look_up_name(self, table: str, row_id: int) -> str:
        """Return the `name` column of the row whose id is `row_id`."""
        return str(self.expected.require_row(table, id=row_id)["name"])

    def card_and_name_of_row_patient(self, row: Row, *columns: str) -> Cells:
        """Return the card number, name and given columns of the patient to whom `row` refers."""
        patient = self.expected.require_row("patients", id=row["patient_id"])
        return _pick_columns(patient, "card_no", *columns, patient=patient["name"])

    def columns_of_first_match_or_nulls(self, table: str, *columns: str, **where: Any) -> Cells:
        """Return the given columns of the first matching row. If no row matches, each value is None."""
        return _pick_columns(next(iter(self.rows(table, **where)), dict.fromkeys(columns)), *columns)


def _pick_columns(row: Row, *columns: str, **extra_values: Any) -> Cells:
    return {column: row[column] for column in columns} | extra_values


def _pick_patient_columns(rows: Iterable[Row]) -> list[Cells]:
    return [
        _pick_columns(row, "id", "card_no", "name", "sex", born_on=row["born_on"] and row["born_on"][:10])
        for row in rows
    ]


def _expected_view_search(expected_data: ExpectedDataAtMoment, request: Row) -> Sections:
    return {ROW: _pick_patient_columns(expected_data.expected.find_rows("patients", card_no=request["card_no"]))}


def _expected_view_record(expected_data: ExpectedDataAtMoment, request: Row) -> Sections:
    def latest_first(table: str) -> list[Cells]:
        return expected_data.rows(table, patient_id=request["patient_id"])[::-1]

    return {
        "patient": _pick_patient_columns(expected_data.expected.find_rows("patients", id=request["patient_id"])),
        "visits": [
            _pick_columns(row, "id", "doctor_id", "status", visit_on=row["visit_on"][:10])
            | {"department": expected_data.look_up_name("departments", row["department_id"])}
            | expected_data.columns_of_first_match_or_nulls(
                "triages", "urgency", "temperature", "complaint", registration_id=row["id"]
            )
            for row in latest_first("registrations")
        ],
        "prescriptions": [
            _pick_columns(row, "id", "registration_id", "status", "total", "note")
            for row in latest_first("prescriptions")
        ],
        "examinations": [
            _pick_columns(
                row, "id", "registration_id", "status", item=expected_data.look_up_name("price_list", row["item_id"])
            )
            | expected_data.columns_of_first_match_or_nulls("exam_results", "findings", examination_id=row["id"])
            for row in latest_first("examinations")
        ],
    }


def _expected_view_prescription(expected_data: ExpectedDataAtMoment, request: Row) -> Sections:
    lines = [
        _pick_columns(line, "line_no", "drug_id", "quantity", "unit_price", "amount")
        | _pick_columns(row, "id", "registration_id", "patient_id", "doctor_id", "total", "status")
        for row in expected_data.rows("prescriptions", id=request["prescription_id"])
        for line in expected_data.rows("prescription_lines", prescription_id=row["id"])
    ]
    return {ROW: sorted(lines, key=lambda line: line["line_no"])}


def _expected_view_worklist(expected_data: ExpectedDataAtMoment, request: Row) -> Sections:
    visits = expected_data.rows("registrations", doctor_id=request["doctor_id"])
    number = () if expected_data.emergency else ("queue_no",)  # the model has the new one that the merge gave
    return {
        ROW: [
            {"registration_id": row["id"]}
            | _pick_columns(row, *number)
            | expected_data.card_and_name_of_row_patient(row, "sex")
            for row in sorted(visits, key=lambda row: (row["schedule_id"], *(row[name] or 0 for name in number)))
            if row["status"] == "WAITING" and row["visit_on"].startswith(expected_data.today)
        ]
    }


def _expected_view_examinations(expected_data: ExpectedDataAtMoment, request: Row) -> Sections:
    return {
        ROW: [
            _pick_columns(row, "id", "status", "note", item=expected_data.look_up_name("price_list", row["item_id"]))
            | expected_data.card_and_name_of_row_patient(row)
            for row in expected_data.rows("examinations", department_id=request["department_id"])
            if row["status"] in ("REQUESTED", "ACCEPTED")
        ]
    }


def _expected_view_inpatients(expected_data: ExpectedDataAtMoment, request: Row) -> Sections:
    return {
        ROW: [
            _pick_columns(row, "id", admitted_on=row["created_at"][:10])
            | expected_data.card_and_name_of_row_patient(row, "sex")
            for row in expected_data.rows("admissions", ward_id=request["ward_id"])
            if row["status"] == "ADMITTED"
        ]
    }


def _expected_view_stay(expected_data: ExpectedDataAtMoment, request: Row) -> Sections:
    stay = {"admission_id": request["admission_id"]}
    money = {
        "charged": sum_money_column(expected_data.rows("daily_charges", **stay)),
        "deposited": sum_money_column(expected_data.rows("deposits", **stay)),
    }
    return {
        ROW: [
            _pick_columns(row, "id", "patient_id", "ward_id", "status", **money)
            for row in expected_data.rows("admissions", id=request["admission_id"])
        ],
        "orders": [
            _pick_columns(
                row,
                "id",
                "item_id",
                "quantity",
                "term",
                "status",
                item=expected_data.look_up_name("price_list", row["item_id"]),
            )
            for row in expected_data.rows("ward_orders", **stay)
        ],
    }


VIEWS: dict[str, Callable[[ExpectedDataAtMoment, Row], Sections]] = {
    view.__name__.removeprefix("_expected_view_"): view
    for view in (
        _expected_view_search,
        _expected_view_record,
        _expected_view_prescription,
        _expected_view_worklist,
        _expected_view_examinations,
        _expected_view_inpatients,
        _expected_view_stay,
    )
}
