"""Plan 3.3.1: no server is reachable, so the hospital uses the cashiers' PCs and paper, and enters the data later."""

import time
from dataclasses import asdict, dataclass, field
from functools import partial

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import SEMICOLON, _
from lab.core.wait import wait_until
from lab.provision.connections import connect_as_schema_owner
from lab.rehearsal.run.clients import app_server_url
from lab.rehearsal.run.record import Rows
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.run.targets import Target
from lab.rehearsal.systems.copies.audit import TIMEOUT_S, get_copy_audit
from lab.rehearsal.systems.offline import OfflineWorkSimulation
from lab.sample.centre import SimulatedItDepartment
from lab.sample.hospital_on_paper import PaperWorkSimulation
from lab.sample.orders import read_patients
from lab.sample.reference_data import compare_pc_data_with_database, read_expected_reference_data
from lab.schema.tables.comparison import Contents

PCS = 2
INSURED, OTHERS = 6, 3
FORM_NUMBERS = 900_000


@dataclass
class CashierPcSimulation(OfflineWorkSimulation):
    """A simulation of staff who work with offline cashier PCs and paper forms during an outage.

    `patients_to_skip` is the number of patients to skip when patients are chosen from the database.
    """

    patients_to_skip: int = 0
    centre: SimulatedItDepartment = field(init=False)
    paper: PaperWorkSimulation = field(init=False)
    _before: Contents = field(init=False)
    _after: Contents = field(init=False)

    def set_up_before_outage(self) -> None:
        """Set up the cashier PCs and create an unpaid prescription before the outage. Raises StepFailed.

        The first PC is left with an outdated price list on purpose.
        """
        context = self.context
        context.record.say(_("the night before: base data for the cashiers' PCs"))
        self.centre = centre = SimulatedItDepartment(context.replica, context.replica.settings.state / "desktop")
        context.cleanups.callback(centre.close)
        centre.reset_directory_and_create_keys()
        data = centre.run_nightly_export()
        centre.set_up_pcs(PCS, data, context.staff_ledger)
        self._before = self._read_main_reference_data()
        newer = centre.run_nightly_export()
        self._after = self._read_main_reference_data()
        for pc in centre.pcs[1:]:  # the first one was off that night, and no cashier has logged on since
            pc.download_data_and_log_on()
        for pc in centre.pcs:
            pc.data = newer
        try:
            with connect_as_schema_owner(context.replica) as connection:
                patients = read_patients(connection, INSURED, OTHERS, self.patients_to_skip)
        except oracledb.Error as error:
            raise StepFailed(_("The main system's patients cannot be read"), where=str(error)) from None
        first = int(time.time()) % FORM_NUMBERS + 1
        main = str(Target.OUTPATIENT)
        url = app_server_url(context.replica, main)
        self.paper = PaperWorkSimulation(url, main, context.staff_ledger, newer, patients, first, context.record.now)
        context.reads.append(self._read_pc_and_paper_records)
        self.paper.create_prescription_before_outage()

    def staff_actions_by_clause(self) -> Steps:
        """Map each step id of the emergency plan to the function that simulates the staff's work in that step."""
        centre, paper = self.centre, self.paper
        return {
            **super().staff_actions_by_clause(),
            "3.3.1-A": self._approve_and_verify_pc_data,
            "3.3.1-B": paper.write_registration_slips,
            "3.3.1-C": paper.write_orders_by_hand,
            "3.3.1-D": lambda: paper.assign_pharmacists_to_cashier_pcs(centre.pcs),
            "3.3.1-E": lambda: paper.charge_paper_orders_at_pcs(centre.pcs),
            "3.3.1-F": lambda: paper.dispense_paper_prescriptions(centre.pcs),
            "3.3.1-G": paper.examine_paid_patients,
            "3.3.1-H": lambda: SEMICOLON.join(
                (paper.enter_paper_records(), centre.import_charges_from_all_pcs(), paper.enter_dispensing_log())
            ),
        }

    def _read_main_reference_data(self) -> Contents:
        def read() -> Contents:
            with connect_as_schema_owner(self.context.replica) as connection:
                return read_expected_reference_data(connection)

        return wait_until(read, TIMEOUT_S, _("the data to compare"), interval=1)

    def _approve_and_verify_pc_data(self) -> str:
        answer = self.centre.approve_reference_data_on_pcs()
        for pc in self.centre.pcs:
            get_copy_audit(self.context).record_comparison(
                "base-data", pc.name, partial(compare_pc_data_with_database, self._before, pc, self._after)
            )
        return answer

    def _read_pc_and_paper_records(self) -> Rows:
        """Return the records of the PCs and paper forms, for the checkers."""
        return {"desktop": self.centre.rows, "paper": [asdict(self.paper.collect_paper_records())]}
