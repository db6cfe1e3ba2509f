"""The signed transaction file that is collected from a PC after recovery: its records and audit trail.

records.py defines the records. Collecting twice is safe: the import recognises them by op_key.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from decimal import Decimal
from typing import Any

from lab.core.text import _
from lab.sample.cashier.audit import AuditTrail, AuditTrailEntry, utc_now
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.keys import find_pc_public_key, parse_private_key, parse_public_key, public_key_to_text
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.records import require_trail_names_records, validate_and_split_file_rows
from lab.sample.cashier.shiftreport import shift_report
from lab.sample.cashier.signed import BadSignature, compress_and_sign, verify_and_parse

KIND = "desktop-transactions-2"
FIRST_KIND = "desktop-transactions"  # no trail proves its records, so it is read, but never imported


@dataclass(frozen=True)
class TransactionFile:
    """The verified contents of the file in which a cashier PC exports its offline transactions.

    Attributes:
        head: The file header. Its keys are pc, pc_no, source, made_at, batches, audit_entries,
            audit_head and audit_problems.
        records: The charges, voids, refunds and shift reports.
        installation: The start of the PC's public key. It differs after the PC was set up again under its number.
    """

    head: dict[str, Any]
    records: list[dict[str, Any]]
    trail: list[AuditTrailEntry]
    digest: str
    installation: str

    @property
    def pc(self) -> PcIdentity:
        """The PC that wrote the file."""
        return PcIdentity(self.head["pc_no"], "")


def export_transaction_file(
    store: EncryptedSqliteStore, identity: PcIdentity, audit: AuditTrail, user_name: str
) -> bytes:
    """Return the signed file with everything that this PC charged. Raises BadInput if the PC has no key."""
    problems = audit.find_tampering()
    if store.is_first_format:
        kind, rows = FIRST_KIND, _read_rows(store, audit)
    else:
        with store.transaction():
            audit.write(user_name, "collect", problems=problems)
            kind, rows = KIND, _read_rows(store, audit)
        audit.save_last_hash()
    entries, last = audit.last_number_and_hash()
    head = {
        "pc": identity.name, "pc_no": identity.pc_no, "source": identity.source_column_value,
        "made_at": utc_now().isoformat(),
        "batches": [row[0] for row in store.rows("SELECT id FROM batch ORDER BY opened_at")],
        "audit_entries": entries, "audit_head": last, "audit_problems": problems,
    }  # fmt: skip
    return compress_and_sign(kind, head, rows, parse_private_key(store.read_secret("pc_key")))


def verify_and_parse_transaction_file(
    content: bytes, public_keys_text: str, source_name: str = "", *, accept_first_format: bool = False
) -> TransactionFile:
    """Verify and parse the transaction file of a cashier PC.

    `public_keys_text` has one line per PC, with the name and the public key of that PC.

    Raises:
        BadInput: The PC is not in `public_keys_text`.
        BadSignature: The file was changed, was signed by another PC, or is inconsistent. Or its format is not accepted.
    """
    kind, pc = _read_unverified_kind_and_pc(content, source_name)
    if kind == FIRST_KIND and not accept_first_format:
        raise BadSignature(
            _("A file of the first format is not imported: no report can prove that its sales are complete"),
            where=source_name,
            todo=_("Print it with `read`, compare it with the invoices' copies, and enter the sales by hand"),
        )
    if kind == FIRST_KIND and len(public_keys_text.split()) == 1:  # such a PC's pc.pub has the key without a name
        key = parse_public_key(public_keys_text, pc)
    else:
        key = find_pc_public_key(public_keys_text, pc)
    signed = verify_and_parse(content, kind, key, source_name)
    try:
        identity = PcIdentity(signed.head["pc_no"], "")
        if (identity.name, identity.source_column_value) != (signed.head["pc"], signed.head["source"]):
            raise ValueError(f"{signed.head['pc']} speaks for {identity.name}, {signed.head['source']}")
        if not all(isinstance(problem, str) for problem in signed.head["audit_problems"]):
            raise ValueError("its own problems cannot be read")
        records, trail = validate_and_split_file_rows(signed.rows)
        if kind == KIND:
            require_trail_names_records(trail)
        _require_cash_matches_shift_reports(records)
    except (KeyError, TypeError, ValueError, ArithmeticError) as error:
        raise BadSignature(f"A PC's file is invalid: {error}", where=source_name, todo="Collect it again") from None
    return TransactionFile(signed.head, records, trail, signed.digest, public_key_to_text(key)[:16])


def _read_unverified_kind_and_pc(content: bytes, source_name: str) -> tuple[str, str]:
    """Return the kind and the PC's name in a file's header, before the signature is verified."""
    try:
        head = json.loads(content.split(b"\n", 1)[0])
        kind, pc = head["kind"], str(head["pc"])
    except (ValueError, KeyError, TypeError):
        kind, pc = "", ""
    if kind not in (KIND, FIRST_KIND):
        todo = "Use the file that `collect` wrote. If a newer version wrote it, update the program"
        raise BadSignature("This is not a transaction file of this version", where=source_name, todo=todo)
    return kind, pc


def _read_rows(store: EncryptedSqliteStore, audit: AuditTrail) -> list[dict[str, Any]]:
    return [*_read_transaction_records(store), *({"record": "audit", **asdict(entry)} for entry in audit.entries())]


def _read_transaction_records(store: EncryptedSqliteStore) -> Iterator[dict[str, Any]]:
    for table in ("sale", "reversal"):
        for (text,) in store.rows(f"SELECT record FROM {table} ORDER BY id"):
            yield json.loads(text)
    for (shift,) in store.rows("SELECT id FROM shift ORDER BY id"):
        report = asdict(shift_report(store, shift))
        plain = {name: f"{value:.2f}" if isinstance(value, Decimal) else value for name, value in report.items()}
        yield {"record": "shift", **plain}


def _require_cash_matches_shift_reports(records: list[dict[str, Any]]) -> None:
    cash = sum((Decimal(row["patient_share"]) for row in records if row["record"] != "shift"), Decimal(0))
    reported = sum((Decimal(row["cash"]) for row in records if row["record"] == "shift"), Decimal(0))
    if cash != reported:
        raise ValueError(f"charges give {cash} yuan, shift reports {reported}")
