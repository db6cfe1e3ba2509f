"""A PC's store of the first format: its charges can be collected and its trail checked, but nothing is written to it.

It is not migrated. It holds the hospital's secret for step A, and neither its trail nor its printed reports prove
its records, so a trail of today's format would vouch for records that nothing has checked.
"""

from __future__ import annotations

import hashlib
import hmac
import json
from collections.abc import Mapping
from dataclasses import astuple
from typing import Any

from lab.sample.cashier.audit import AuditTrail, AuditTrailEntry
from lab.sample.cashier.records import TRANSACTION_KINDS


class FirstFormatTrail(AuditTrail):
    """The audit trail of the first format. Its hashes are keyed, and name no record's digest."""

    def compute_hash(self, entry: AuditTrailEntry, previous_hash: str) -> str:
        """Compute an entry's hash under the PC's own key."""
        text = json.dumps([*astuple(entry)[:-1], previous_hash], ensure_ascii=False)
        key = bytes.fromhex(self._store.read_secret("audit_key"))
        return hmac.new(key, text.encode(), hashlib.sha256).hexdigest()

    def find_tampering(self) -> list[str]:
        """List the signs of tampering. No import compares these records with their trail, so that is done here."""
        logged = set()
        for entry in self.entries():
            if entry.action in TRANSACTION_KINDS:
                logged.add(_summarise(entry.action, entry.details))
        stored = set()
        for (text,) in self._store.rows("SELECT record FROM sale UNION ALL SELECT record FROM reversal"):
            record = json.loads(text)
            stored.add(_summarise(record["record"], record))
        different = sorted({invoice_no for invoice_no, _kind, _total in logged ^ stored})
        return [*super().find_tampering(), *(f"invoice {number} is not as the trail has it" for number in different)]


def _summarise(kind: str, values: Mapping[str, Any]) -> tuple[int, str, str]:
    """Return what both the trail and the record say of a transaction: the invoice, the kind, and a charge's total."""
    return values["invoice_no"], kind, values["total"] if kind == "charge" else ""
