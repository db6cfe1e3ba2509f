"""The reference model's tables, the operations that its rules perform on them, and exact amounts of money."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from decimal import ROUND_HALF_UP, Decimal, InvalidOperation
from typing import Any, NamedTuple

from lab.core.errors import RunDataIncomplete
from lab.core.text import _
from lab.results.run_data import Row

Cells = dict[str, Any]
KEYS = {
    "operations": ("op_key",),
    "merged_operations": ("op_key",),
    "insured_persons": ("patient_id",),
    "insurance_rules": ("insurance_type_id", "insurance_class"),
    "stock": ("pharmacy_id", "drug_id"),
    "queue_numbers": ("schedule_id", "visit_on"),
}  # of every other table: id


class BusinessRuleViolation(Exception):
    """An executed operation breaks the hospital's rules, or refers to a row that does not exist."""


class RowStatusChange(NamedTuple):
    """A change of a row's status from `old` to `new`. `key` identifies the operation that made it."""

    key: str
    old: str
    new: str


class InMemoryTables:
    """A copy of database tables in memory, in which rows can be found by column values.

    Callers must search only by columns whose values never change, because the indexes are not updated.
    `status_changes` maps (table name, row id) to the history of that row's `status` column.
    """

    def __init__(self, rows: Mapping[str, Iterable[Row]]) -> None:
        self.rows = defaultdict(list, {table: [dict(row) for row in table_rows] for table, table_rows in rows.items()})
        self.status_changes: dict[tuple[str, Any], list[RowStatusChange]] = defaultdict(list)
        self._indexes: dict[str, dict[tuple[str, ...], dict[Any, list[Cells]]]] = defaultdict(dict)

    def find_rows(self, table: str, **where: Any) -> list[Cells]:
        """Return the rows with these column values."""
        indexes, columns = self._indexes[table], tuple(where)
        if columns not in indexes:
            indexes[columns] = defaultdict(list)
            for row in self.rows[table]:
                indexes[columns][tuple(map(row.get, columns))].append(row)
        return indexes[columns].get(tuple(where.values()), [])

    def require_row(self, table: str, **where: Any) -> Cells:
        """Return the first row with these column values. Raises BusinessRuleViolation if there is none."""
        for row in self.find_rows(table, **where):
            return row
        raise BusinessRuleViolation(
            _("{} has no row with {}").format(table, ", ".join((f"{name} {value}" for name, value in where.items())))
        )

    def add_row(self, table: str, row: Cells) -> Cells:
        """Add the row, and return it."""
        self.rows[table].append(row)
        for columns, index in self._indexes[table].items():
            index[tuple(map(row.get, columns))].append(row)
        return row


@dataclass(frozen=True)
class ExecutedOperation:
    """A business operation, such as a registration, that the application executed.

    Attributes:
        answer: The response to the client; empty if the client received no response.
        source: The system that executed the operation, such as MAIN or EMERGENCY.
        earliest: The earliest possible execution time by the database's clock, as sortable text.
        latest: The latest possible execution time, in the same format.
    """

    key: str
    kind: str
    request: Row
    answer: Row
    source: str
    earliest: str
    latest: str


@dataclass
class ExpectedRowsContext:
    """The data needed to compute which rows one operation should have written.

    Attributes:
        expected: The expected rows, which the reference model computes.
        stored: The actual rows in the database. The model copies only generated values from them,
            such as ids and timestamps.
    """

    expected: InMemoryTables
    stored: InMemoryTables
    operation: ExecutedOperation

    def value_chosen_by_database(self, table: str, column: str, **line: int) -> Any:
        """Return a generated value, such as an id, from the row that this operation stored, or None."""
        rows = self.stored.find_rows(table, op_key=self.operation.key, **line)
        return rows[0].get(column) if rows else None

    def expected_timestamp(self, stored_value: str | None) -> str:
        """Return the timestamp that a row written by this operation should have.

        `stored_value` is the timestamp found in the database. It is returned if the operation could have run at
        that time. Otherwise the operation's earliest possible time is returned.
        """
        return (
            stored_value
            if stored_value and self.operation.earliest <= stored_value <= self.operation.latest
            else self.operation.earliest
        )

    def expected_date(self, stored_value: str | None) -> str:
        """Return the date that a row written by this operation should have.

        `stored_value` is the date found in the database. It is returned if the operation could have run on that
        date. Otherwise the operation's earliest possible date is returned.
        """
        possible = [f"{end[:10]} 00:00:00.000000" for end in (self.operation.earliest, self.operation.latest)]
        return stored_value if stored_value and stored_value in possible else possible[0]

    def add_expected_row(self, table: str, *request_fields: str, **cells: Any) -> Cells:
        """Add a row that this operation should have written to the model of the expected data.

        `request_fields` names the columns to copy from the client's request. `cells` gives further values.
        """
        operation, line = self.operation, {"line_no": cells["line_no"]} if "line_no" in cells else {}
        row = {
            "id": self.value_chosen_by_database(table, "id", **line),
            "op_key": operation.key,
            "source": operation.source,
        }
        if row["id"] is None and not line:
            row["id"] = operation.answer.get("id")
        if not table.endswith("_lines"):
            row["created_at"] = self.expected_timestamp(self.value_chosen_by_database(table, "created_at", **line))
        return self.expected.add_row(
            table, {**row, **{name: operation.request.get(name) for name in request_fields}, **cells}
        )

    def require_and_update_row_status(
        self, table: str, row_id: Any, *allowed_statuses: str, new_status: str = ""
    ) -> Cells:
        """Return the expected row whose id is `row_id`, and set its status to `new_status` if `new_status` is given.

        Raises BusinessRuleViolation if the row's current status is not in `allowed_statuses`.
        """
        row = self.expected.require_row(table, id=row_id)
        if row["status"] not in allowed_statuses:
            raise BusinessRuleViolation(
                _("{} {} was {}, not {}").format(table[:-1], row_id, row["status"], _(" or ").join(allowed_statuses))
            )
        if new_status:
            self.expected.status_changes[table, row_id].append(
                RowStatusChange(self.operation.key, row["status"], new_status)
            )
            row["status"] = new_status
        return row

    def calculate_item_price(self, item: Row, quantity: int, patient_id: int) -> Cells:
        """Compute the price of a quantity of an item, and the share that the patient's insurance pays."""
        amount, rate = quantity * Decimal(item["price"]), Decimal(0)
        today = self.expected_timestamp(self.value_chosen_by_database("operations", "created_at"))[:10]
        for person in self.expected.find_rows("insured_persons", patient_id=patient_id):
            kind = {"insurance_type_id": person["insurance_type_id"], "insurance_class": item["insurance_class"]}
            if (person["valid_to"] or today) >= today:
                rate = sum(
                    (Decimal(rule["paid_rate"]) for rule in self.expected.find_rows("insurance_rules", **kind)), rate
                )
        return {
            "quantity": quantity,
            "unit_price": item["price"],
            "amount": format_yuan(amount),
            "insurance_share": format_yuan(amount * rate),
        }


def format_yuan(amount: Decimal) -> str:
    """Format an amount as it is stored, rounded to 0.01 yuan."""
    return str(amount.quantize(Decimal("0.01"), ROUND_HALF_UP))


def sum_money_column(rows: Iterable[Row], column: str = "amount") -> str:
    """Sum a column of money."""
    return format_yuan(sum((Decimal(row[column]) for row in rows), Decimal(0)))


def op_key_for_paper_form(form_number: str) -> str:
    """Return the idempotency key that is used when this paper form is typed in after the outage.

    `form_number` is the number printed on the form. docs/contracts.md defines the key's format.
    """
    return f"PAPER-{form_number}"


def parse_amount(value: Any) -> Decimal:
    """Parse an exact amount in yuan. Raises RunDataIncomplete for a float or a value that is not a number."""
    if isinstance(value, float) or value is None:
        raise RunDataIncomplete(
            _("{!r} is not an exact amount").format(value), todo=_("Money is stored as decimal strings")
        )
    try:
        return Decimal(str(value))
    except InvalidOperation:
        raise RunDataIncomplete(_("{!r} is not an amount").format(value)) from None
