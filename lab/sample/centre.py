"""The information centre in a rehearsal: it exports, sets PCs up, approves, collects and imports."""

import secrets
import shutil
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import oracledb

from lab.core.errors import BadInput, StepFailed
from lab.core.installation import require_sample_extra
from lab.core.text import SEMICOLON, _, labelled
from lab.core.wait import wait_until
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.people import StaffLedger
from lab.rehearsal.systems.offline import ANNOUNCER
from lab.sample.cashier.approval import compute_offline_approval_code, derive_pc_secret
from lab.sample.cashier.audit import utc_now
from lab.sample.cashier.collection import verify_and_parse_transaction_file
from lab.sample.cashier.export import export_reference_data
from lab.sample.cashier.identity import FIRST_ID, IDS_PER_PC, PcIdentity
from lab.sample.cashier.importer import ImportResult, ValuesFromPaperPrintouts, import_transactions
from lab.sample.cashier.keys import generate_key_pair_files, parse_private_key, public_key_to_text, read_key_text
from lab.sample.cashier.reference_data import OfflineReferenceData, parse_signed_reference_file
from lab.sample.pc import SimulatedCashierPc

Row = dict[str, Any]


@dataclass
class SimulatedItDepartment:
    """The simulated IT department, which sets up the cashier PCs and imports their offline charges.

    `directory` holds the files of the department and of the PCs. `rows` collects the PCs' records and
    the import results, which the checkers read.
    """

    replica: SiteReplica
    directory: Path
    exported: list[int] = field(default_factory=list)
    rows: list[Row] = field(default_factory=list)
    pcs: list[SimulatedCashierPc] = field(default_factory=list)
    _approval: str = field(default_factory=lambda: secrets.token_urlsafe(24))

    def __post_init__(self) -> None:
        require_sample_extra()

    @property
    def newest_export_version(self) -> int:
        """The version number of the latest export of reference data (such as prices) for the cashier PCs."""
        return self.exported[-1]

    @property
    def reference_data_file(self) -> Path:
        """The file from which the cashier PCs load their reference data, such as prices.

        During a simulated outage, reading this file stands for copying the data from a USB stick.
        """
        return self.directory / "base.data"

    def reset_directory_and_create_keys(self) -> None:
        """Empty the directory, and create the signing key and the secret for approval codes."""
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.mkdir(parents=True, mode=0o700)
        (self.directory / "secret").write_text(f"{self._approval}\n")
        generate_key_pair_files(self.directory / "centre.key")

    def run_nightly_export(self) -> OfflineReferenceData:
        """Run the nightly export of reference data from the main database. Raises StepFailed."""
        key = parse_private_key(read_key_text(self.directory / "centre.key"))
        former = self.exported[-1] if self.exported else 0
        wait_until(
            lambda: int(utc_now().timestamp()) > former, 5, _("the next second, for a new version"), interval=0.1
        )
        try:
            with connect_as_schema_owner(self.replica) as connection:
                self.exported.append(export_reference_data(connection.cursor(), key, self.reference_data_file).version)
        except oracledb.Error as error:
            raise StepFailed(_("The nightly export failed"), where=str(error)) from None
        return parse_signed_reference_file(self.reference_data_file.read_bytes(), key.public_key())

    def set_up_pcs(self, count: int, reference_data: OfflineReferenceData, ledger: StaffLedger) -> None:
        """Set up `count` cashier PCs and log on to them. Use PC numbers that are new to the main database."""
        key = public_key_to_text(parse_private_key(read_key_text(self.directory / "centre.key")).public_key())
        cashiers = sorted({roll.cashier_id for roll in reference_data.rolls})[:count]
        if len(cashiers) < count:
            raise StepFailed(
                _("There are invoice rolls for {} cashiers").format(len(cashiers)),
                todo=_("{} are needed").format(count),
            )
        for number, cashier in enumerate(cashiers, self._highest_used_pc_number() + 1):
            identity = PcIdentity(number, key, str(self.reference_data_file))
            pc = SimulatedCashierPc(self.directory / identity.name, identity, cashier, ledger, reference_data)
            self.pcs.append(pc)
            pc.set_up(derive_pc_secret(self._approval, pc.name))

    def _highest_used_pc_number(self) -> int:
        """Return the highest number of a PC whose charges are in the main database; 0 where there are none."""
        with connect_as_schema_owner(self.replica) as connection, connection.cursor() as cursor:
            ((newest,),) = cursor.execute("SELECT MAX(id) FROM invoices")
        return max(0, (int(newest or 0) - FIRST_ID) // IDS_PER_PC)

    def approve_reference_data_on_pcs(self) -> str:
        """Enter the approval code on every cashier PC, so that it can charge offline (step A).

        A PC with outdated reference data (such as prices) loads the newest export first. Returns a one-line summary.
        """
        late = []
        for pc in self.pcs:
            if pc.versions["on the screen"] != self.newest_export_version:
                late.append(pc.name)
                pc.reload_reference_data()
            day = utc_now().astimezone().date()
            pc.enter_approval_code(
                compute_offline_approval_code(
                    derive_pc_secret(self._approval, pc.name), self.newest_export_version, day
                ),
                ANNOUNCER,
            )
        return _("version {} approved on {} PCs; copied by hand to {}").format(
            self.newest_export_version, len(self.pcs), ", ".join(late) or _("none")
        )

    def import_charges_from_all_pcs(self) -> str:
        """Import the offline charges of all cashier PCs into the main database, and return a summary.

        Raises StepFailed if a record has a conflict or the cash totals differ. See step H of plan 3.3.1.
        """
        results = [self._close_shift_and_import_twice(pc) for pc in self.pcs]
        conflicts = [labelled(result.pc, conflict.why) for result in results for conflict in result.conflicts]
        if not all(result.totals_match_without_conflicts for result in results):
            raise StepFailed(
                _("The import left something to settle by hand"), where=SEMICOLON.join(conflicts) or _("takings differ")
            )
        return _("{} charges of {} PCs were imported").format(sum(result.new for result in results), len(results))

    def _close_shift_and_import_twice(self, pc: SimulatedCashierPc) -> ImportResult:
        path = self.directory / f"{pc.name}.transactions"
        path.write_bytes(pc.close_shift_and_export_offline_sales())
        try:
            collected = verify_and_parse_transaction_file(path.read_bytes(), pc.public, str(path))
            prices, papers = {pc.data.version: pc.data}, ValuesFromPaperPrintouts(tuple(pc.reports), invoices=pc.copies)
            with connect_as_schema_owner(self.replica) as connection:
                result = import_transactions(connection, collected, prices, papers)
                again = import_transactions(connection, collected, prices, papers)
        except (BadInput, oracledb.Error) as error:
            raise StepFailed(_("{} could not be imported").format(pc.name), where=str(error)) from None
        about_pc = {"pc": pc.name, "versions": dict(pc.versions), "exported": list(self.exported)}
        twice = {
            "new": result.new,
            "new_when_imported_again": again.new,
            "conflicts": [c.why for c in result.conflicts],
        }
        audit = {"audit_problems": collected.head["audit_problems"]}
        self.rows += [
            {"record": "pc", **about_pc, **twice, **audit},
            *({**record, "pc": pc.name} for record in collected.records),
        ]
        return result

    def close(self, pcs: Sequence[SimulatedCashierPc] | None = None) -> None:
        """Stop the simulated cashier PCs and delete their files.

        The records that were already collected for the checkers stay available.
        """
        for pc in self.pcs if pcs is None else pcs:
            pc.stop_cashier_program()
        shutil.rmtree(self.directory, ignore_errors=True)
