"""The cashiers' takings before, during and after the use of the emergency system, kept apart (plan 3.2.1-P, 4.2.3)."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from decimal import Decimal

import oracledb

from lab.sample.emergency.activation import EMERGENCY_SOURCE
from lab.services.emergency.copies import utc_now

DURING = "during"
PERIODS = ("before", DURING, "after")
QUARTER = timedelta(minutes=15)  # every time zone offset is a multiple of this
NOW = "SELECT TO_CHAR(SYSTIMESTAMP, 'YYYY-MM-DD HH24:MI:SS') FROM dual"
TAKEN = """
SELECT cashier_id, CASE WHEN source = :mark THEN 'during' WHEN created_at < :declared THEN 'before' ELSE 'after' END,
       {sign}patient_share
FROM {table}
WHERE (source = :mark AND created_at >= :declared) OR (source <> :mark AND created_at >= TRUNC(:declared))"""
MONEY = (("invoices", ""), ("refunds", "-"))
Sums = dict[int, dict[str, Decimal]]


@dataclass(frozen=True)
class DailyPaymentTotals:
    """One day's payments by patients, minus refunds.

    Attributes:
        since: When the emergency was declared, by the main database's clock.
        cashiers: Cashier id -> period or `total` -> yuan.
        differences: Mismatches between the emergency system and the main system.
    """

    since: str
    cashiers: dict[str, dict[str, str]]
    differences: tuple[str, ...] = field(default_factory=tuple)


def sum_emergency_day_payments(
    emergency_db: oracledb.Connection, main_db: oracledb.Connection, declared_at: str
) -> DailyPaymentTotals:
    """Sum the day's payments to each cashier before, during and after the emergency.

    `declared_at` is the time at which the emergency was declared, in ISO format. Raises oracledb.Error.
    """
    (_, source), (since, merged) = (
        _sum_payments_by_cashier(emergency_db, declared_at),
        _sum_payments_by_cashier(main_db, declared_at),
    )
    differences = [
        f"cashier {cashier} took {_total_during_emergency(source, cashier)} on the emergency system, "
        f"{_total_during_emergency(merged, cashier)} of it arrived"
        for cashier in sorted(source.keys() | merged.keys())
        if _total_during_emergency(source, cashier) != _total_during_emergency(merged, cashier)
    ]
    cashiers = {
        str(cashier): {
            **{period: f"{by_period.get(period, Decimal(0)):.2f}" for period in PERIODS},
            "total": f"{sum(by_period.values(), Decimal(0)):.2f}",
        }
        for cashier, by_period in sorted(merged.items())
    }
    return DailyPaymentTotals(f"{since:%Y-%m-%d %H:%M:%S.%f}", cashiers, tuple(differences))


def _sum_payments_by_cashier(connection: oracledb.Connection, declared_at: str) -> tuple[datetime, Sums]:
    """Return the emergency's start in the database's local time, and each cashier's payment totals.

    The totals are split into the periods before, during and after the emergency.
    """
    sums: Sums = {}
    with connection.cursor() as cursor:
        moment = _to_database_local_time(cursor, declared_at)
        for table, sign in MONEY:
            cursor.setinputsizes(declared=oracledb.DB_TYPE_TIMESTAMP)
            cursor.execute(TAKEN.format(table=table, sign=sign), mark=EMERGENCY_SOURCE, declared=moment)
            for cashier, period, share in cursor:
                by_period = sums.setdefault(int(cashier), {})
                by_period[period] = by_period.get(period, Decimal(0)) + Decimal(str(share))
    return moment, sums


def _to_database_local_time(cursor: oracledb.Cursor, declared_at: str) -> datetime:
    """Convert an ISO time in UTC to the database's local time, without a time zone."""
    cursor.execute(NOW)
    (now,) = cursor.fetchone() or ("",)
    zone = QUARTER * round((datetime.fromisoformat(now) - utc_now().replace(tzinfo=None)) / QUARTER)
    return datetime.fromisoformat(declared_at).replace(tzinfo=None) + zone


def _total_during_emergency(totals_by_cashier: Sums, cashier_id: int) -> Decimal:
    return totals_by_cashier.get(cashier_id, {}).get(DURING, Decimal(0))
