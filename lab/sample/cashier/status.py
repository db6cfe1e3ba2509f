"""What the page shows at its top at all times."""

from __future__ import annotations

import json
from dataclasses import asdict
from datetime import timedelta
from typing import Any

from lab.sample.cashier.approval import find_open_emergency_charging_batch
from lab.sample.cashier.desk import CashierServices
from lab.sample.cashier.reversals import find_reversal_kind
from lab.sample.cashier.shifts import Shift, current_shift
from lab.sample.cashier.users import PcUser


def build_page_header_status(services: CashierServices, user: PcUser) -> dict[str, Any]:
    """Return the status information that is shown at the top of the cashier's web page.

    It covers the user, the PC, the price list, the approval to charge, the shift with its last sale,
    the closed shifts, and unfinished print jobs.
    """
    batch, shift = find_open_emergency_charging_batch(services.store), current_shift(services.store, user)
    return {
        "pc": services.identity.name,
        "user": asdict(user),
        "base": _summarise_reference_data(services),
        "problem": "" if batch and services.base else services.problem,  # an open batch needs no download
        "batch": asdict(batch) if batch else None,
        "shift": asdict(shift) if shift else None,
        "last_sale": _summarise_last_sale(services, shift) if shift else None,
        "closed_shifts": _list_closed_shifts(services, user),
        "jobs": [asdict(job) for job in services.printing.unprinted_jobs()],
    }


def _summarise_last_sale(services: CashierServices, shift: Shift) -> dict[str, Any] | None:
    row = services.store.row("SELECT record FROM sale WHERE shift = ? ORDER BY id DESC LIMIT 1", shift.id)
    if row is None:
        return None
    record = json.loads(row[0])
    shown = {name: record[name] for name in ("invoice_no", "at", "patient_share", "change")}
    return {**shown, "reversal": find_reversal_kind(services.store, record["op_key"])}


def _list_closed_shifts(services: CashierServices, user: PcUser) -> list[dict[str, Any]]:
    """List a cashier's own closed shifts, or all for the information centre; the newest first."""
    sql = "SELECT id, user, closed_at FROM shift WHERE closed_at IS NOT NULL AND (user = ? OR ?) ORDER BY id DESC"
    rows = services.store.rows(sql, user.name, user.role == "centre")
    return [{"id": shift, "user": name, "closed_at": closed_at} for shift, name, closed_at in rows]


def _summarise_reference_data(services: CashierServices) -> dict[str, Any] | None:
    if services.base is None:
        return None
    age_hours = services.base.age(services.clock()) / timedelta(hours=1)
    insurances = {rate.type_code: rate.type_name for rate in services.base.rates}
    return {
        "version": services.base.version,
        "made_at": services.base.made_at.isoformat(),
        "age_hours": round(age_hours, 1),
        "old": age_hours > services.identity.max_age_hours,
        "items": len(services.base.items),
        "insurances": insurances,
    }
