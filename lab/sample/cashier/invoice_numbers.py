"""What the import checks of a PC's invoice numbers: those that were mistyped, and forms that no sale has."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

import oracledb

from lab.sample.cashier.collection import TransactionFile
from lab.sample.cashier.matching import Record
from lab.sample.cashier.reference_data import OfflineReferenceData
from lab.sample.cashier.shiftreport import group_consecutive_numbers

NUMBERS = "SELECT invoice_no FROM invoices WHERE roll_id = :roll AND invoice_no BETWEEN :first_no AND :last_no"


def find_corrected_numbers(transaction_file: TransactionFile) -> dict[str, int]:
    """Map the key of each charge after which the cashier went back on its roll to that lower number.

    Such a charge was probably printed on another form than the PC has recorded.
    """
    charges = {record["op_key"]: record for record in transaction_file.records if record["record"] == "charge"}
    earlier_by_roll = defaultdict[int, list[Record]](list)  # their numbers ascend
    corrected = {}
    for entry in transaction_file.trail:
        details = entry.details if entry.action in ("charge", "set-number") else {}
        charge = charges.get(details.get("op_key"))
        if charge:
            roll_id, number = charge["roll_id"], charge["invoice_no"]
        elif "roll" in details:
            roll_id, number = details["roll"], details["new"]
        else:
            continue
        earlier = earlier_by_roll[roll_id]
        while earlier and earlier[-1]["invoice_no"] > number:
            corrected[earlier.pop()["op_key"]] = number
        earlier += [charge] if charge else []
    return corrected


def find_number_gaps(
    connection: oracledb.Connection,
    transaction_file: TransactionFile,
    valid_records: Sequence[Record],
    answers: Mapping[str, Record],
    reference_by_version: Mapping[int, OfflineReferenceData],
    explained_numbers: set[int],
) -> Iterator[str]:
    """Yield a message for each range of invoice numbers that was skipped without an explanation.

    Args:
        answers: By a record's key, what its import has noted, such as the number under which it was booked.
        explained_numbers: Those of the PC's transactions and of the discarded paper forms.
    """
    rolls = {roll.id: roll for _, data in sorted(reference_by_version.items(), reverse=True) for roll in data.rolls}
    unsettled = find_corrected_numbers(transaction_file).keys() - answers.keys()
    last: dict[int, int] = defaultdict(int)
    for record in valid_records:
        if record["record"] == "charge" and record["op_key"] not in unsettled and record["roll_id"] in rolls:
            number = answers.get(record["op_key"], record)["invoice_no"]
            if number <= rolls[record["roll_id"]].last_no:  # --settle may have moved it to another roll
                last[record["roll_id"]] = max(last[record["roll_id"]], number)
    with connection.cursor() as cursor:
        for roll_id, last_no in last.items():
            first_no = rolls[roll_id].next_no
            cursor.execute(NUMBERS, roll=roll_id, first_no=first_no, last_no=last_no)
            used = explained_numbers.union(int(number) for (number,) in cursor)
            missing = [number for number in range(first_no, last_no) if number not in used]
            for begin, end in group_consecutive_numbers(missing):
                yield f"invoice {begin if begin == end else f'{begin} to {end}'}: no sale has it; ask for the form"
