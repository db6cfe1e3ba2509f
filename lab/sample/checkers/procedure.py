"""Procedure: checkers for the departments' rules on the emergency system and on paper."""

from collections import defaultdict
from collections.abc import Iterator
from decimal import Decimal

from lab.core.errors import RunDataIncomplete
from lab.core.terms import translate_status_word
from lab.core.text import COMMA, Text, _
from lab.results.checkers.checker import (
    CheckerCategory,
    checker,
    run_uses_offline_pcs_and_paper,
    uses_the_emergency_system,
)
from lab.results.checkers.procedure import EMERGENCY_DECISION, EMERGENCY_SOURCE
from lab.results.history import EMERGENCY_SERVER, ClientRequestState, first_success_per_operation
from lab.results.run_data import Row, RunData
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.books import parse_amount
from lab.sample.paper_rules import list_rule_violations
from lab.sample.sheets import PaperRecords, paper_records_from_dict

INPATIENT_REFUSAL = "emergency_outpatients_only"
REQUIRED_RECORDS = ("opening", "queue", "free", "by-hand", "reconciliation", "inpatient", "banner", "cashier")


@checker(
    CheckerCategory.PROCEDURE,
    _("Did the departments keep the emergency system's rules?"),
    "3.2.1",
    uses_the_emergency_system,
)
def check_emergency_day(evidence: RunData) -> Finding:
    """Check that each department followed its rules while it used the emergency system.

    The result is unknown if that work was not recorded. The rules are:

    - Patients are called in the order of the times on their registration slips.
    - Each cashier's first invoice has the number that the cashier set.
    - A patient who registers again pays no fee and keeps the same card number.
    - Requests for inpatients are rejected.
    - Each web page shows when its data was copied from the main database.
    - Drugs dispensed by hand are entered later with the same quantities, and their list is signed.
    """
    day: dict[str, list[Row]] = {}
    for row in evidence.final_rows("emergency"):
        day.setdefault(str(row["record"]), []).append(row)
    missing = [name for name in REQUIRED_RECORDS if name not in day]
    if missing:
        raise RunDataIncomplete(_("The record of the day on the emergency system lacks {}").format(", ".join(missing)))
    problems = [
        *_find_queue_order_problems(day["queue"][0]),
        *_find_wrong_first_invoice_numbers(evidence, day["cashier"]),
        *_find_re_registration_problems(day["free"][0]),
        *_manual_dispensing_problems(day["by-hand"][0]),
        *_find_unrejected_inpatient_requests(day["inpatient"][0]),
        *_find_pages_with_wrong_data_timestamp(day["banner"][0], day["opening"][0]),
        *_find_drug_reconciliation_problems(day["by-hand"][0], day["reconciliation"][0]),
    ]
    return Finding(
        "emergency-day",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} rules broken").format(len(problems)),
        details=tuple(problems),
    )


def _find_queue_order_problems(observation: Row) -> list[Text]:
    called = sorted(observation["called"], key=lambda pair: pair[1])
    slips = [slip for slip, _ in called]
    problems = [] if slips else [_("no patient was called")]
    return problems if slips == sorted(slips) else [*problems, _("patients were not called by the time on their slips")]


def _find_wrong_first_invoice_numbers(run_data: RunData, rows: list[Row]) -> list[Text]:
    charges = [
        r
        for r in first_success_per_operation(run_data.history)
        if r.server == EMERGENCY_SERVER and r.operation == "charge"
    ]
    problems = []
    for row in rows:
        numbers = [
            int((r.response or {})["invoice_no"])
            for r in charges
            if (r.response or {}).get("cashier_id") == row["cashier"]
        ]
        if numbers and min(numbers) != row["set_to"]:
            problems.append(
                _("cashier {} set invoice number {} but began with {}").format(
                    row["cashier"], row["set_to"], min(numbers)
                )
            )
    cashiers = {row["cashier"] for row in rows}
    return problems + [
        _("cashier {} charged without setting a number").format(number)
        for number in sorted({(r.response or {}).get("cashier_id", 0) for r in charges} - cashiers)
    ]


def _find_re_registration_problems(observation: Row) -> list[Text]:
    visits = observation["registrations"]
    problems = [] if visits else [_("no patient was registered again")]
    problems += [
        _("registration {} cost {} yuan instead of nothing").format(visit["id"], visit["fee"])
        for visit in visits
        if float(visit["fee"]) != 0
    ]
    return problems + [
        _("registration {} is under card {}, the paper says {}").format(
            visit["id"], visit["card_no"], visit["card_on_paper"]
        )
        for visit in visits
        if visit["card_no"] != visit["card_on_paper"]
    ]


def _manual_dispensing_problems(observation: Row) -> list[Text]:
    handed = {visit["prescription_id"] for visit in observation["handed_out"]}
    settled = {settlement["prescription_id"]: settlement for settlement in observation["settled"]}
    problems = [] if handed else [_("nothing was dispensed by hand")]
    problems += [
        _("prescription {} was dispensed by hand and not settled").format(number)
        for number in sorted(handed - settled.keys())
    ]
    problems += [
        _("prescription {} had no stamp").format(visit["prescription_id"])
        for visit in observation["handed_out"]
        if not visit["invoice_no"]
    ]
    return problems + [
        _("prescription {}: the quantities dispensed by hand differ").format(number)
        for number, settlement in settled.items()
        if not settlement["equal"]
    ]


def _find_drug_reconciliation_problems(paper_record: Row, observation: Row) -> list[Text]:
    """Return the problems in the pharmacy's list of drugs that were dispensed without the computer.

    The list (`observation`) must be signed. Its quantities must match the paper records (`paper_record`) and the
    main database. It must also have shown differences before the paper records were typed in.
    """
    pieces: dict[str, int] = {}
    for visit in paper_record["handed_out"]:
        for drug, quantity in visit.get("lines", ()):
            pieces[str(drug)] = pieces.get(str(drug), 0) + quantity
    problems = [] if observation.get("signed") else [_("the list of what was dispensed by hand is unsigned")]
    problems += [] if observation.get("open_before") else [_("the list showed no difference before it was settled")]
    problems += (
        []
        if observation["drugs"].keys() == pieces.keys()
        else [_("the drugs on the list are not those that were handed out")]
    )
    return problems + [
        _("drug {}: {} on the list, {} by hand, {} in the system").format(
            drug, counts["by_hand"], pieces.get(drug, 0), counts["in_system"]
        )
        for drug, counts in observation["drugs"].items()
        if not counts["by_hand"] == counts["in_system"] == pieces.get(drug, 0)
    ]


def _find_unrejected_inpatient_requests(observation: Row) -> list[Text]:
    problems = [] if observation["answers"] else [_("no inpatient was refused")]
    return problems + [
        _("an inpatient's request was answered {}").format(answer)
        for answer in observation["answers"]
        if answer != INPATIENT_REFUSAL
    ]


def _find_pages_with_wrong_data_timestamp(observation: Row, activation_record: Row) -> list[Text]:
    problems = [] if observation["pages"] else [_("no page was checked")]
    return problems + [
        _("the page {} dates its data {}; they are of {}").format(
            path, moment or _("not at all"), activation_record["moment"]
        )
        for path, moment in observation["pages"].items()
        if moment != activation_record["moment"]
    ]


PERIODS = ("before", "during", "after")
MONEY_TABLE_SIGNS = (("invoices", 1), ("refunds", -1))


@checker(
    CheckerCategory.PROCEDURE,
    _("Were the takings of each period kept apart?"),
    "3.2.1-P",
    uses_the_emergency_system,
    name="takings",
)
def check_cashier_income_report(evidence: RunData) -> Finding:
    """Check the report of the money that each cashier received before, during and after the emergency.

    The three sums must match the main database and add up to the cashier's total. They must include
    all payments made on the emergency system. Each payment must be counted in the period in which the
    client recorded it. The result is unknown if there is no report.
    """
    reports = [row for row in evidence.final_rows("emergency") if row.get("record") == "takings"]
    if not reports:
        raise RunDataIncomplete(_("The takings were not calculated"))
    report = reports[-1]
    declared = str(report["since"])
    problems = [
        *report["differences"],
        *_find_wrong_reported_payment_totals(evidence, report, declared),
        *_payments_in_wrong_period(evidence, declared),
    ]
    problems += [
        _("cashier {}: the periods do not add up to {}").format(cashier, reported["total"])
        for cashier, reported in report["cashiers"].items()
        if sum((parse_amount(reported[period]) for period in PERIODS), Decimal(0)) != parse_amount(reported["total"])
    ]
    sums = {
        period: sum((parse_amount(reported[period]) for reported in report["cashiers"].values()), Decimal(0))
        for period in PERIODS
    }
    return Finding(
        "takings",
        Outcome.FAIL if problems else Outcome.PASS,
        COMMA.join(_("{} {} yuan").format(translate_status_word(period), total) for period, total in sums.items())
        + _(", {} problems").format(len(problems)),
        {period: str(total) for period, total in sums.items()},
        tuple(problems[:50]),
    )


def _classify_payment_period(payment: Row, declared_at: str) -> str:
    if payment["source"] == EMERGENCY_SOURCE:
        return "during"
    return "before" if payment["taken_at"] < declared_at else "after"


def _is_payment_from_date_of_emergency(payment: Row, declared_at: str) -> bool:
    return str(payment["taken_at"]) >= (declared_at if payment["source"] == EMERGENCY_SOURCE else declared_at[:10])


def _find_wrong_reported_payment_totals(run_data: RunData, report: Row, declared_at: str) -> Iterator[str]:
    books: dict[tuple[str, str], Decimal] = defaultdict(Decimal)
    for table, sign in MONEY_TABLE_SIGNS:
        for row in run_data.final_rows(table):
            if _is_payment_from_date_of_emergency(row, declared_at):
                books[str(row["cashier"]), _classify_payment_period(row, declared_at)] += sign * parse_amount(
                    row["patient_share"]
                )
    for cashier in sorted({name for name, _unused in books} | report["cashiers"].keys()):
        reported = report["cashiers"].get(cashier, {})
        for period in PERIODS:
            if parse_amount(reported.get(period, "0.00")) != books[cashier, period]:
                yield _("cashier {}, {}: {} reported, {} in the books").format(
                    cashier, translate_status_word(period), reported.get(period), books[cashier, period]
                )


def _payments_in_wrong_period(run_data: RunData, declared_at: str) -> Iterator[str]:
    """Report payments that are counted in the wrong period: before, during or after the emergency.

    The times and the server that the client recorded decide which period is correct.
    """
    decisions = [mark.time for mark in run_data.timeline_entries(Kind.DECISION) if mark.name == EMERGENCY_DECISION]
    if not decisions:
        return
    of_the_day = (
        row
        for table, _ in MONEY_TABLE_SIGNS
        for row in run_data.final_rows(table)
        if _is_payment_from_date_of_emergency(row, declared_at)
    )
    rows = {row["op_key"]: _classify_payment_period(row, declared_at) for row in of_the_day}
    sent_at = {
        record.key: record.time for record in reversed(run_data.history) if record.phase is ClientRequestState.INVOKE
    }
    for record in run_data.history:
        if record.phase is not ClientRequestState.OK or record.key not in rows:
            continue
        possible = {"during"} if record.server == EMERGENCY_SERVER else {"before", "after"}
        possible -= {"after"} if record.time < decisions[0] else set()
        possible -= {"before"} if sent_at.get(record.key, record.time) > decisions[-1] else set()
        if rows[record.key] not in possible:
            yield _("{} is counted in the takings {}, but was done at {:.1f} s").format(
                record.key, translate_status_word(rows[record.key]), record.time
            )


@checker(
    CheckerCategory.PROCEDURE, _("Did the departments keep the rules for paper?"), "4.2", run_uses_offline_pcs_and_paper
)
def check_paper_rules(evidence: RunData) -> Finding:
    """Check that the departments followed the rules for working on paper during an outage.

    The check fails if a rule of `lab.sample.paper_rules` was broken, or if the main system was used
    before its repair. It also fails if the paper records lack registrations, pharmacy visits or
    examinations. The result is unknown if the run has no paper records.
    """
    rows = evidence.final_rows("paper")
    if not rows:
        raise RunDataIncomplete(_("The run has no record of the paper"))
    day = paper_records_from_dict(rows[0])
    problems = [*list_rule_violations(day), *_find_system_use_during_paper_work(evidence, day)]
    papers = {
        _("slips"): day.slips,
        _("pharmacy visits"): day.visits,
        _("examinations"): day.examinations,
    }
    problems += [_("there were no {}").format(name) for name, sheets in papers.items() if not sheets]
    problems += [] if day.settlements else [_("no inpatient asked to settle")]
    counts: dict[str, int] = {name: len(sheets) for name, sheets in papers.items()}
    counts |= {_("record numbers"): len(day.records)}
    return Finding(
        "paper-rules",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{}, {} rules broken").format(
            COMMA.join((_("{} {}", context="checkers").format(count, name) for name, count in counts.items())),
            len(problems),
        ),
        {**counts, "minutes on paper": round((day.ended - day.began) / 60, 1)},
        tuple(problems[:50]),
    )


def _find_system_use_during_paper_work(run_data: RunData, paper_records: PaperRecords) -> list[str]:
    """Return a message for each operation that the main system confirmed while staff had to use paper.

    Clause 4.2.10-2 of the emergency plan forbids using the main system during that time.
    """
    until = min(
        [
            paper_records.ended,
            *(mark.time for mark in run_data.timeline_entries(Kind.HEAL) if mark.time >= paper_records.began),
        ]
    )
    servers = run_data.limits.servers
    used = [
        r
        for r in first_success_per_operation(run_data.history)
        if r.server in servers and paper_records.began <= r.time < until
    ]
    return [_("4.2.10-2 the system was used: {} at {:.1f} s on {}").format(r.operation, r.time, r.server) for r in used]
