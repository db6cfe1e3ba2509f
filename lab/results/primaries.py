"""Which databases were the primary during a run of `lab measure`, and whose loss the final primary cannot show.

A database is known by its DB_UNIQUE_NAME. A RAC's instances share it, and so does a copy of the storage.
"""

from collections.abc import Container, Iterable, Sequence
from dataclasses import dataclass, field

from lab.results.history import LedgerRecord


@dataclass(frozen=True)
class PrimaryPeriod:
    """A time in which the primary had one name. `rows` are the records of the rows that it acknowledged."""

    database: str
    rows: list[LedgerRecord] = field(default_factory=list)


def list_primary_periods(attempts: Iterable[LedgerRecord], final_database: str | None) -> list[PrimaryPeriod]:
    """Return the periods in their order. `final_database` is the primary that was read after the end, if any."""
    periods: list[PrimaryPeriod] = []
    by_session: dict[tuple[str, str, int], PrimaryPeriod] = {}
    for record in attempts:
        if record.error:
            continue
        session = record.server, record.operation, record.request.get("session", 0)
        if record.response:
            by_session[session] = _continue_or_add_period(periods, record.response["database"])
        if record.key:
            by_session[session].rows.append(record)
    if final_database:
        _continue_or_add_period(periods, final_database)
    return periods


def find_discarded_primary(periods: Sequence[PrimaryPeriod], kept: Container[str]) -> str | None:
    """Name a primary of which the final one has no row, or return None. `kept` has the final primary's row numbers.

    Only the final primary is read. It shows what an earlier one lacked only if it has received that one's redo.
    """
    for period in periods:
        is_final = period is periods[-1]
        if not is_final and not any(row.key in kept for row in period.rows):
            return period.database
        # Unless the move to the next name explains it, a session that lost even its first row may have been on a copy.
        has_lost_session = any(row.response and row.key not in kept for row in period.rows)
        if has_lost_session and (is_final or period.rows[-1].key in kept):
            return period.database
    return None


def _continue_or_add_period(periods: list[PrimaryPeriod], database: str) -> PrimaryPeriod:
    if not periods or periods[-1].database != database:
        periods.append(PrimaryPeriod(database))
    return periods[-1]
