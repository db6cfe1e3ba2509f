"""Print jobs: kept before anything is sent, so that a printer failure or a power cut loses no invoice and doubles none.

waiting → sending → printed, or failed (nothing came out). A job that is still `sending`, after a restart or a printer
that hung, may have come out: it is never sent again as an original. A person looks at the paper, and another print is
marked as a reprint.
"""

from __future__ import annotations

import json
import os
import subprocess
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from lab.core.atomic import write_atomically
from lab.core.errors import wrap_unexpected_error
from lab.core.text import _
from lab.sample.cashier.audit import AuditTrail
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.refusal import BusinessRuleError

LP_TIMEOUT_S = 20.0
UNPRINTED = """
SELECT j.id, j.sale, j.reprint, j.state, j.problem, s.invoice_no FROM print_job j JOIN sale s ON s.op_key = j.sale
WHERE j.state <> 'printed' ORDER BY j.id"""


class PrinterFailed(Exception):
    """The printer did not accept the job, so it is safe to send it again."""


class PrinterHung(Exception):
    """The printer gave no answer, so the job may have come out. Look at the paper."""


class Printer(Protocol):
    """Something that prints a PDF."""

    def send(self, name: str, pdf: bytes) -> None:
        """Print a PDF. Raises PrinterFailed only if it is certain that nothing was printed."""


class SaveToFolderPrinter:
    """A substitute for a printer that saves each PDF as a file in a folder."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def send(self, name: str, pdf: bytes) -> None:
        """Write the PDF atomically to a new file."""
        try:
            self._folder.mkdir(mode=0o700, exist_ok=True)
            write_atomically(self._folder / f"{name}.pdf", pdf, publish=os.link)
        except OSError as error:
            raise PrinterFailed(f"{error.strerror}: {error.filename}") from None


class SystemQueuePrinter:
    """A print queue of the operating system, through `lp`."""

    def __init__(self, queue: str) -> None:
        self._queue = queue

    def send(self, name: str, pdf: bytes) -> None:
        """Send the PDF to the operating system's print queue with `lp`."""
        command = ["lp", "-d", self._queue, "-t", name]
        try:
            result = subprocess.run(command, input=pdf, capture_output=True, timeout=LP_TIMEOUT_S)
        except OSError as error:
            raise PrinterFailed(f"lp: {error.strerror}") from None
        except subprocess.TimeoutExpired:
            raise PrinterHung(f"lp: no answer in {LP_TIMEOUT_S:g} s") from None
        if result.returncode:
            raise PrinterFailed(result.stderr.decode(errors="replace").strip() or "lp failed")


class InvoiceRenderer(Protocol):
    """A function that renders an invoice as a PDF."""

    def __call__(self, record: dict[str, Any], is_reprint: bool) -> bytes:
        """Render the invoice of a sale's record."""


@dataclass(frozen=True)
class PrintJob:
    """A print job for an invoice. `problem` is the printer's error message if the job failed."""

    id: int
    sale: str
    reprint: bool
    state: str
    problem: str
    invoice_no: int


class PrintSpooler:
    """The queue of print jobs, which are sent one at a time."""

    def __init__(self, store: EncryptedSqliteStore, audit: AuditTrail, printer: Printer, make: InvoiceRenderer) -> None:
        self._store, self._audit, self._printer, self._make = store, audit, printer, make
        self._sending = threading.RLock()

    def unprinted_jobs(self) -> list[PrintJob]:
        """Return every job that is not printed, oldest first."""
        return [PrintJob(row[0], row[1], bool(row[2]), *row[3:]) for row in self._store.rows(UNPRINTED)]

    def print_pending_invoice(self, sale_key: str) -> PrintJob | None:
        """Print the invoice of the sale with this key, if its first print job is waiting or has failed.

        Returns the print job if printing fails now. Otherwise returns None.
        """
        sql = "SELECT id FROM print_job WHERE sale = ? AND reprint = 0 AND state IN ('waiting', 'failed')"
        with self._sending:
            row = self._store.row(sql, sale_key)
            return self.send(row[0]) if row else None

    def send(self, job_id: int) -> PrintJob | None:
        """Send the job with this id to the printer. Return None on success, or the job if printing failed.

        Raises BusinessRuleError unless the job's state is `waiting` or `failed`.
        """
        with self._sending:
            record, reprint = self._mark_job_sending(job_id)
            name = f"{record['invoice_no']}{f'-reprint-{job_id}' if reprint else ''}"
            self._record_job_result(job_id, *self._print(name, lambda: self._make(record, reprint)))
        return next((job for job in self.unprinted_jobs() if job.id == job_id), None)

    def print_shift_report(self, name: str, render: Callable[[], bytes]) -> str:
        """Print a shift report and return the printer's error, or ""."""
        with self._sending:
            _state, problem = self._print(name, render)
        return problem

    def _print(self, name: str, render: Callable[[], bytes]) -> tuple[str, str]:
        """Render and send a PDF. Return the job's new state and its problem.

        Never raises: the sale or the shift is already committed, and an error would hide that from the cashier.
        """
        state = "failed"
        try:
            pdf = render()
            state = "sending"
            self._printer.send(name, pdf)
        except PrinterFailed as error:
            return "failed", str(error)
        except PrinterHung as error:
            return "sending", str(error)
        except Exception as error:
            return state, str(wrap_unexpected_error(error))
        return "printed", ""

    def resolve_interrupted_job(self, user_name: str, job_id: int, was_printed: bool) -> None:
        """Record the user's answer to whether an interrupted print job produced a paper invoice.

        `job_id` is the job's id. If `was_printed` is False, queue a new copy with a REPRINT watermark.
        """
        with self._sending, self._store.transaction():
            sql = "UPDATE print_job SET state = 'printed' WHERE id = ? AND state = 'sending' RETURNING sale"
            row = self._store.row(sql, job_id)
            if not row:
                raise BusinessRuleError("no_question", _("This job needs no answer"))
            self._audit.write(user_name, "print-answer", job=job_id, came_out=was_printed)
            if not was_printed:
                self._queue_reprint_job(row[0])

    def reprint(self, user_name: str, invoice_no: int, reason: str) -> PrintJob | None:
        """Print an invoice again with a REPRINT watermark. Return the job if printing failed.

        Raises BusinessRuleError if the reason is empty, or the invoice is unknown or has an unfinished print job.
        """
        if not reason.strip():
            raise BusinessRuleError("no_reason", _("Say why it is printed again"))
        with self._store.transaction():
            row = self._store.row("SELECT op_key FROM sale WHERE invoice_no = ?", invoice_no)
            if not row:
                raise BusinessRuleError("unknown_invoice", _("Invoice {} was not made on this PC").format(invoice_no))
            open_ = "SELECT 1 FROM print_job WHERE sale = ? AND state <> 'printed'"
            if self._store.row(open_, row[0]):
                raise BusinessRuleError("not_printed", _("Its last print is not finished: see the print jobs"))
            identity = self._queue_reprint_job(row[0])
            self._audit.write(user_name, "reprint", invoice_no=invoice_no, reason=reason)
        return self.send(identity)

    def _queue_reprint_job(self, sale_key: str) -> int:
        row = self._store.row(
            "INSERT INTO print_job (sale, reprint, state) VALUES (?, 1, 'waiting') RETURNING id", sale_key
        )
        assert row
        return int(row[0])

    def _mark_job_sending(self, job_id: int) -> tuple[dict[str, Any], bool]:
        with self._store.transaction():
            sql = "UPDATE print_job SET state = 'sending' WHERE id = ? AND state IN ('waiting', 'failed') "
            row = self._store.row(sql + "RETURNING sale, reprint", job_id)
            if not row:
                raise BusinessRuleError("not_waiting", _("This job is not waiting: check if it was printed"))
            sale = self._store.row("SELECT record FROM sale WHERE op_key = ?", row[0])
            assert sale
        return json.loads(sale[0]), bool(row[1])

    def _record_job_result(self, job_id: int, state: str, error_message: str) -> None:
        with self._store.transaction():
            self._store.execute(
                "UPDATE print_job SET state = ?, problem = ? WHERE id = ?", state, error_message, job_id
            )
