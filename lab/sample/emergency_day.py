"""The sample's outpatient departments on the emergency server (plan 3.2.1)."""

from dataclasses import dataclass, field
from typing import Any

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import SEMICOLON, _
from lab.provision.connections import connect_as_schema_owner
from lab.rehearsal.run.clients import app_server_url
from lab.rehearsal.run.record import Rows
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.run.targets import Target
from lab.rehearsal.systems.emergency.day import EmergencyServerPeriod
from lab.results.checkers.data.operations import MAIN_BEFORE_MERGE
from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.results.history import load_write_request_records
from lab.sample.orders import read_patients
from lab.sample.outpatients import SimulatedStaffAndOutpatients, next_invoice_numbers

PHARMACIST = "Qian, head of the pharmacy"
EMERGENCY_OPERATIONS = "SELECT op_key FROM operations WHERE source = :mark"
PATIENT_COUNT = 8  # existing patients to use: this many insured, and as many uninsured


@dataclass
class OutpatientSimulation(EmergencyServerPeriod):
    """Simulated outpatient work on the emergency server. `spoiled` lists the discarded invoice forms."""

    spoiled: list[dict[str, int]] = field(default_factory=list)
    people: SimulatedStaffAndOutpatients = field(init=False)

    def staff_actions_by_clause(self) -> Steps:
        """Map each step id of the emergency plan to the function that simulates the staff's work in that step."""
        return {
            **super().staff_actions_by_clause(),
            "3.2.1-J": self._register_patients_on_emergency_server,
            "3.2.1-K": self._set_invoice_numbers,
            "3.2.1-L": self.people.call_waiting_patients,
            "3.2.1-N": self.people.enter_paper_prescriptions,
            "3.2.1-O": self.people.dispense_by_hand,
            "3.2.1-Q": self._reconcile_manual_dispensing,
        }

    def _begin_work(self) -> None:
        steps = self.staff_actions_by_clause()
        for clause in ("3.2.1-K", "3.2.1-L", "3.2.1-M"):
            self.context.record.say(steps[clause]())

    def _prepare_before_fault(self) -> None:
        context = self.context
        try:
            with connect_as_schema_owner(context.replica) as connection:
                patients = read_patients(connection, PATIENT_COUNT, PATIENT_COUNT)
            self.record_earlier_emergency_ops()
        except oracledb.Error as error:
            raise StepFailed(_("The main system's patients cannot be read"), where=str(error)) from None
        main = str(Target.OUTPATIENT)
        places = (main, app_server_url(context.replica, main)), (self.server.name, self.server.url)
        self.people = SimulatedStaffAndOutpatients(
            *places, context.record.new_key_prefix(), context.staff_ledger, patients, context.record.now
        )
        context.record.say(self.people.create_visits_before_outage())

    def record_earlier_emergency_ops(self) -> None:
        """Record which operations in the main database come from earlier emergencies. Raises oracledb.Error."""
        with connect_as_schema_owner(self.context.replica) as connection, connection.cursor() as cursor:
            keys = [key for (key,) in cursor.execute(EMERGENCY_OPERATIONS, mark=EMERGENCY_SOURCE)]
        self.rows.append({"record": "before", "marked_before": keys})

    def _collect_checker_data(self) -> Rows:
        """Return the data that the checkers need to verify the staff's work on the emergency server."""
        rows = [*self.rows, *self.people.records_for_checkers()]
        if any(row["record"] == "merged again" for row in rows):
            rows.append({"record": "takings", **self.server.command("takings", allowed=(0, 1))})
        return {"emergency": rows, "spoiled_invoices": self.spoiled, MAIN_BEFORE_MERGE: self.main_rows}

    def _register_patients_on_emergency_server(self) -> str:
        if f"{self.server.url}/" not in (instruction := self.context.runbook.asked["3.2.1-J"]):
            raise StepFailed(_("The desks were not given the emergency system's address"), where=instruction)
        self._record_database_after_activation()
        return self.people.register_patients_on_emergency_system()

    def _set_invoice_numbers(self) -> str:
        cashiers = self.people.desks["cashiers"]
        history = load_write_request_records(self.context.record.folder.ledger_path)
        worked = {(r.response or {}).get("cashier_id") for r in history if r.phase == "ok" and r.operation == "charge"}
        numbers = next_invoice_numbers(history, [cashier for cashier in cashiers if cashier in worked])
        for cashier, (number, spoiled) in numbers.items():
            self.server.command("invoice-number", "--cashier", str(cashier), "--number", str(number))
            self.spoiled += [{"cashier": cashier, "invoice_no": invoice_no} for invoice_no in spoiled]
            self.rows.append({"record": "cashier", "cashier": cashier, "set_to": number})
        return _("{} cashiers set their numbers; {} forms spoiled").format(len(numbers), len(self.spoiled))

    def _run_emergency_workload(self) -> str:
        summaries = [
            self.people.simulate_doctors_prescribing(),
            self.people.try_admission_on_emergency_system(),
            self.people.record_page_banner_timestamps(),
        ]
        self._start_clients()
        return SEMICOLON.join(summaries)

    def _reconcile_manual_dispensing(self) -> str:
        self._repeat_merge()
        before, settled = self._compare_manual_dispensing(), self.people.enter_manual_dispensing()
        signed = self._compare_manual_dispensing("--signed-by", PHARMACIST)
        self.rows.append({"record": "reconciliation", "open_before": len(before["differences"]), **signed})
        return _("{}; signed by {}").format(settled, signed["signed"] or "-")

    def _compare_manual_dispensing(self, *options: str) -> dict[str, Any]:
        """Compare the prescriptions dispensed by hand with the main system."""
        return self.server.command("reconcile", *options, allowed=(0, 1), stdin=self.people.manual_dispensing_csv())
