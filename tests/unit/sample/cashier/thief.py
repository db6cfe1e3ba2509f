"""A thief with a shell on a PC and one cashier's password."""

import json
from collections.abc import Callable
from dataclasses import asdict, replace
from decimal import Decimal
from pathlib import Path
from typing import Any

from lab.sample.cashier.audit import AuditTrail, AuditTrailEntry, hash_transaction_record
from lab.sample.cashier.collection import KIND, export_transaction_file
from lab.sample.cashier.identity import read_pc_settings
from lab.sample.cashier.keyring import PerUserDatabaseKeyFile
from lab.sample.cashier.keys import parse_private_key
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.records import TRANSACTION_KINDS
from lab.sample.cashier.signed import compress_and_sign, verify_and_parse
from tests.unit.sample.cashier.world import PASSWORD

Records = list[dict[str, Any]]


class Thief:
    """Opens the store of a PC whose program does not run, and signs what he likes with its key."""

    def __init__(self, directory: Path, user: str = "li") -> None:
        self.identity = read_pc_settings(directory)
        self.store = EncryptedSqliteStore(
            directory / "store.db",
            PerUserDatabaseKeyFile(directory / "keyring.json").decrypt_database_key(user, PASSWORD),
        )
        self.key = parse_private_key(self.store.read_secret("pc_key"))

    def file(self, change: Callable[[Records], Records], **head: Any) -> bytes:
        """The PC's file with other charges, voids and refunds; shift reports and audit trail fit them perfectly."""
        honest = verify_and_parse(
            export_transaction_file(self.store, self.identity, AuditTrail(self.store), "li"),
            KIND,
            self.key.public_key(),
        )
        rows = {kind: [row for row in honest.rows if row["record"] == kind] for kind in ("shift", "audit")}
        business = change([row for row in honest.rows if row["record"] in TRANSACTION_KINDS])
        cash = sum((Decimal(record["patient_share"]) for record in business), Decimal(0))
        shifts = [{**shift, "cash": f"{cash if place == 0 else 0:.2f}"} for place, shift in enumerate(rows["shift"])]
        trail = _retold(
            [AuditTrailEntry(**{k: v for k, v in row.items() if k != "record"}) for row in rows["audit"]], business
        )
        details = [{"record": "audit", **asdict(entry)} for entry in trail]
        changed = {**honest.head, "audit_entries": len(trail), "audit_head": trail[-1].hash, **head}
        self.store.close()
        return compress_and_sign(KIND, changed, [*business, *shifts, *details], self.key)


def adding(**record: Any) -> Callable[[Records], Records]:
    """Add one forged record."""
    return lambda records: [*records, record]


def _retold(trail: list[AuditTrailEntry], business: Records) -> list[AuditTrailEntry]:
    """Rebuild the audit trail without the records that the file lacks."""
    remaining = {record["op_key"]: record for record in business}
    kept = [
        entry for entry in trail if entry.action not in TRANSACTION_KINDS or remaining.pop(entry.details["op_key"], {})
    ]
    kept += [replace(trail[-1], action=record["record"]) for record in remaining.values()]
    records = iter(business)
    details = list[AuditTrailEntry]()
    for seq, entry in enumerate(kept, 1):
        if entry.action in TRANSACTION_KINDS:
            record = next(records)
            if entry.details.get("record") != hash_transaction_record(record):
                detail = {
                    "record": hash_transaction_record(record),
                    "op_key": record["op_key"],
                    "invoice_no": record["invoice_no"],
                }
                entry = replace(entry, detail=json.dumps(detail))
        entry = replace(entry, seq=seq)
        details.append(replace(entry, hash=entry.compute_hash(details[-1].hash if details else "")))
    return details
