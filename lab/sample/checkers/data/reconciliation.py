"""Data (RPO): checkers for invoice numbers, and for the data merged or imported from a fallback system."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from itertools import pairwise

from lab.core.errors import RunDataIncomplete
from lab.core.terms import translate_status_word
from lab.core.text import Text, _, labelled
from lab.results.checkers.checker import (
    CheckerCategory,
    checker,
    run_uses_offline_pcs_and_paper,
    uses_the_emergency_system,
)
from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.results.failovers import is_site_failover_run, list_operations_lost_in_failovers
from lab.results.history import EMERGENCY_SERVER, first_success_per_operation
from lab.results.run_data import Row, RunData
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.books import parse_amount
from lab.sample.operations import OPERATION_TABLES

RUN_KEY_PREFIX = re.compile("[0-9a-f]{8}-")  # what the keys of a rehearsal's operations begin with


@checker(CheckerCategory.DATA, _("Is no invoice number repeated or skipped?"), drills=True)
def check_invoice_numbers(evidence: RunData) -> Finding:
    """Check that no invoice number is repeated or skipped.

    A gap is allowed if its paper forms were recorded as discarded (`spoiled_invoices`), or were
    printed for charges that a failover lost. Gaps from earlier runs are ignored. The result is unknown
    if the invoices were not read after the run, or if an invoice number does not end in digits.
    """
    rows = evidence.final_rows("invoices")
    run_prefix = evidence.run.key_prefix or ""
    problems = [
        *_find_duplicate_invoices(rows),
        *_find_invoice_number_gaps(rows, _discarded_invoice_form_numbers(evidence), run_prefix),
    ]
    return Finding(
        "invoice-numbers",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} numbers on {} rolls, {} problems").format(len(rows), len({row["roll"] for row in rows}), len(problems)),
        {"numbers": len(rows), "faults": len(problems)},
        tuple(problems[:50]),
    )


def _find_duplicate_invoices(rows: Iterable[Row]) -> list[str]:
    counts = Counter(str(row["invoice_no"]) for row in rows)
    return [_("invoice {} is used {} times").format(number, n) for number, n in counts.items() if n > 1]


def _discarded_invoice_form_numbers(run_data: RunData) -> set[int]:
    lost = (r.response or {} for r in list_operations_lost_in_failovers(run_data) if r.operation == "charge")
    return {int(row["invoice_no"]) for row in (*(run_data.final or {}).get("spoiled_invoices", ()), *lost)}


def _find_invoice_number_gaps(rows: Iterable[Row], discarded_numbers: set[int], run_key_prefix: str) -> list[str]:
    """Return messages about the invoice numbers that were skipped during this run.

    `discarded_numbers` has the numbers of discarded paper forms, which may be skipped. `run_key_prefix` is the prefix
    of this run's operation keys.
    """
    rolls: dict[str, dict[int, bool]] = defaultdict(dict)
    for row in rows:
        key = str(row.get("op_key", ""))
        rolls[str(row["roll"])][_trailing_digits_of_invoice_number(row["invoice_no"])] = key.startswith(
            run_key_prefix
        ) or not RUN_KEY_PREFIX.match(key)
    return [
        _("roll {}: {} is skipped").format(roll, number)
        for roll, used in rolls.items()
        for before, after in pairwise(sorted(used))
        if used[after]
        for number in sorted(set(range(before + 1, after)) - discarded_numbers)[:20]
    ]


def _trailing_digits_of_invoice_number(invoice_no: object) -> int:
    digits = re.search(r"\d+$", str(invoice_no))
    if not digits:
        raise RunDataIncomplete(_("Invoice number {!r} does not end in digits").format(invoice_no))
    return int(digits.group())


@checker(CheckerCategory.DATA, _("Was no number handed out twice?"), when=is_site_failover_run, drills=True)
def check_numbers_unique(evidence: RunData) -> Finding:
    """Check that no two operations were answered with the same new invoice number, card number or id.

    The database cannot show this after a failover, because it has lost the first of the two.
    """
    new_patients = {record.key for record in evidence.history if record.request.get("patient")}
    holders = defaultdict(list)
    for record in first_success_per_operation(evidence.history):
        answer = record.response or {}
        holders[f"{OPERATION_TABLES[record.operation]}.id", answer.get("id")].append(record.key)
        if record.operation == "charge":
            holders["invoice_no", answer["invoice_no"]].append(record.key)
        if record.key in new_patients:
            for name in ("card_no", "patient_id"):
                holders[name, answer[name]].append(record.key)
    numbers = {(name, number): keys for (name, number), keys in holders.items() if number is not None}
    if not numbers:
        raise RunDataIncomplete(_("The ledger is empty"))
    problems = [
        _("{} {} was handed out more than once: {}").format(name, number, ", ".join(numbers[name, number]))
        for name, number in sorted(numbers, key=lambda entry: entry[0].endswith("id"))  # those on paper first
        if len(numbers[name, number]) > 1
    ]
    return Finding(
        "numbers-unique",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} numbers handed out, {} of them more than once").format(len(numbers), len(problems)),
        {"numbers": len(numbers), "repeated": len(problems)},
        tuple(problems[:50]),
    )


@checker(
    CheckerCategory.DATA, _("Was all emergency business merged once, and marked?"), "3.2.1-P", uses_the_emergency_system
)
def check_emergency_marks(evidence: RunData) -> Finding:
    """Check that each operation confirmed by the emergency system is in the main database exactly once.

    All rows of these operations, and no rows of other systems, must have EMERGENCY in the column
    `source`. The id ranges of the two systems must not overlap. A second merge must
    report no conflict. Rows from earlier emergencies are ignored. The result is unknown if the
    emergency system confirmed no operation, or if the merge was not run a second time.
    """
    records = [record for record in first_success_per_operation(evidence.history) if record.server == EMERGENCY_SERVER]
    if not records:
        raise RunDataIncomplete(_("The emergency system acknowledged nothing"))
    again = [row for row in evidence.final_rows("emergency") if row.get("record") == "merged again"]
    if not again:
        raise RunDataIncomplete(_("The day was not merged a second time"))
    keys = {record.key for record in records}
    before = {key for row in evidence.final_rows("emergency") for key in row.get("marked_before", ())}
    requested = {record.key for record in evidence.history if record.server == EMERGENCY_SERVER}
    problems = [
        *_rows_not_marked_emergency(evidence, keys),
        *_rows_wrongly_marked_emergency(evidence, requested | before),
    ]
    for operation, table in OPERATION_TABLES.items():
        rows = [row for row in evidence.final_rows(table) if row["op_key"] not in before]
        marked = [row["op_key"] for row in rows if row["source"] == EMERGENCY_SOURCE]
        wanted = {record.key for record in records if record.operation == operation}
        problems += [
            _("{0} is not in {1} with the emergency mark").format(key, table) for key in sorted(wanted - set(marked))
        ]
        problems += [
            _("{} is in {} {} times").format(key, table, marked.count(key))
            for key in set(marked)
            if marked.count(key) > 1
        ]
        problems += _find_main_ids_in_emergency_range(table, rows)
    for row in again:
        problems += [
            _("left to settle: {}: {}").format(conflict["op_key"], conflict["why"]) for conflict in row["conflicts"]
        ]
    return Finding(
        "emergency-marks",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} operations of the emergency system, {} problems").format(len(records), len(problems)),
        {"operations": len(records), "faults": len(problems)},
        tuple(problems[:50]),
    )


def _rows_not_marked_emergency(run_data: RunData, keys: set[str]) -> Iterator[str]:
    for table, rows in (run_data.final or {}).items():
        for row in rows:
            if row.get("op_key") in keys and row.get("source", EMERGENCY_SOURCE) != EMERGENCY_SOURCE:
                yield _("{} in {} lacks the emergency mark").format(row["op_key"], table)


def _rows_wrongly_marked_emergency(run_data: RunData, emergency_keys: set[str]) -> Iterator[str]:
    for table, rows in (run_data.final or {}).items():
        for row in rows:
            if row.get("source") == EMERGENCY_SOURCE and row["op_key"] not in emergency_keys:
                yield _("{} in {} has the emergency mark but is not from the emergency system").format(
                    row["op_key"], table
                )


def _find_main_ids_in_emergency_range(table: str, rows: object) -> list[str]:
    """Report whether the main system generated ids inside the id range that the emergency system used."""
    own_rows = list(rows) if isinstance(rows, tuple | list) else []
    marked = [row["id"] for row in own_rows if row["source"] == EMERGENCY_SOURCE]
    main = [row["id"] for row in own_rows if row["source"] == "MAIN"]
    if not marked or not main:
        return []
    inside = [row_id for row_id in main if min(marked) <= row_id <= max(marked)]
    return (
        [_("{}: {} ids of the main system lie in the emergency system's range").format(table, len(inside))]
        if inside
        else []
    )


PRESCRIPTION_KINDS = {"printed", "handwritten"}
MONEY_COLUMNS = ("total", "insurance_share", "patient_share")


@checker(
    CheckerCategory.DATA, _("Were the PCs' charges right, and all imported?"), "3.3.1", run_uses_offline_pcs_and_paper
)
def check_desktop_charging(evidence: RunData) -> Finding:
    """Check that the offline charges on the cashier PCs were correct and were all imported.

    The result is unknown if the PCs' records are missing. To pass, all of this must be true:

    - Each PC loaded prices at logon, and used the newest prices for charging.
    - Each drug sale names a pharmacist.
    - Each insured patient has a card number and a unit number. Each other patient has a name.
    - Both printed and handwritten prescriptions were charged.
    - The counted cash of each shift is correct, and cash from before the outage was kept separate.
    - No invoice number was used twice.
    - The main database has each charge exactly once, with the same amounts.
    """
    rows = evidence.final_rows("desktop")
    charges = [row for row in rows if row["record"] == "charge"]
    pcs = [row for row in rows if row["record"] == "pc"]
    problems = [
        *(problem for pc in pcs for problem in _find_cashier_pc_problems(pc)),
        *(problem for charge in charges for problem in _find_missing_fields_in_charge(charge)),
        *_find_untested_kinds_of_charge(charges),
        *_cash_drawer_problems([row for row in rows if row["record"] == "shift"]),
        *_find_duplicate_pc_invoices(charges),
        *_find_wrongly_imported_charges(charges, evidence.final_rows("invoices")),
    ]
    problems += [] if charges else [_("nothing was charged on a PC")]
    yuan = sum((parse_amount(row["total"]) for row in charges), Decimal(0))
    return Finding(
        "desktop-charging",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} charges on {} PCs, {} yuan, {} problems").format(len(charges), len(pcs), yuan, len(problems)),
        {"charges": len(charges), "pcs": len(pcs), "yuan": str(yuan), "faults": len(problems)},
        tuple(problems[:50]),
    )


def _find_cashier_pc_problems(pc: Row) -> Iterator[Text]:
    name, versions, exported = pc["pc"], pc["versions"], pc["exported"]
    if versions.get("log-on") != exported[0]:
        yield _("{}: log-on loaded version {}, but {} was exported").format(name, versions.get("log-on"), exported[0])
    if versions.get("approved") != exported[-1]:
        yield _("{}: version {} was approved, but the newest is {}").format(
            name, versions.get("approved"), exported[-1]
        )
    if pc["new_when_imported_again"]:
        yield _("{}: the second import added {} charges again").format(name, pc["new_when_imported_again"])
    yield from (labelled(name, problem) for problem in [*pc["conflicts"], *pc["audit_problems"]])


def _find_missing_fields_in_charge(charge: Row) -> Iterator[Text]:
    name = _("invoice {}").format(charge["invoice_no"])
    if any(line["drug_id"] for line in charge["lines"]) and not charge["pharmacist_id"]:
        yield _("{}: drugs were priced without the pharmacy").format(name)
    if charge["insurance_type"] and not (charge["insurance_no"] and charge["unit_no"]):
        yield _("{}: an insured patient without card and unit number").format(name)
    if not charge["insurance_type"] and not charge["patient_name"]:
        yield _("{}: a patient without a name").format(name)


def _find_untested_kinds_of_charge(charges: Sequence[Row]) -> list[Text]:
    missing = PRESCRIPTION_KINDS - {row["prescription_kind"] for row in charges}
    insured = {bool(row["insurance_type"]) for row in charges}
    problems = [_("no {} prescription was charged").format(translate_status_word(kind)) for kind in sorted(missing)]
    return problems + (
        [] if len(insured) == 2 or not charges else [_("insured and uninsured patients were not both charged")]
    )


def _cash_drawer_problems(shifts: Sequence[Row]) -> Iterator[Text]:
    for shift in shifts:
        name = _("{} shift {}").format(shift["pc"], shift["shift"])
        if shift["closed_at"] is None:
            yield _("{} was never closed").format(name)
        elif parse_amount(shift["difference"]) != 0:
            yield _("{}: the drawer is off by {} yuan").format(name, shift["difference"])
        if shift["cash_before"] is None:
            yield _("{}: the takings from before the switch were not kept apart").format(name)


def _find_duplicate_pc_invoices(charges: Sequence[Row]) -> Iterator[Text]:
    used = Counter(row["invoice_no"] for row in charges)
    yield from (_("invoice {} was used {} times").format(number, times) for number, times in used.items() if times > 1)


def _find_wrongly_imported_charges(charges: Sequence[Row], invoices: Sequence[Row]) -> Iterator[Text]:
    stored: dict[str, list[Row]] = {}
    for row in invoices:
        stored.setdefault(row["op_key"], []).append(row)
    for charge in charges:
        rows = stored.get(charge["op_key"], [])
        if len(rows) != 1:
            yield _("invoice {} is {} times in the main system instead of once").format(charge["invoice_no"], len(rows))
        elif any(parse_amount(rows[0][name]) != parse_amount(charge[name]) for name in MONEY_COLUMNS):
            yield _("invoice {}: the amounts in the main system differ").format(charge["invoice_no"])
