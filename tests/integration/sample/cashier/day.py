"""A cashier's day at a PC, and the hospital it is handed over to."""

from collections.abc import Callable
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import Any

from lab.sample.cashier.audit import invoice_check_code
from lab.sample.cashier.collection import TransactionFile, export_transaction_file, verify_and_parse_transaction_file
from lab.sample.cashier.desk import CashierApplication, CashierServices
from lab.sample.cashier.export import export_reference_data
from lab.sample.cashier.importer import ImportResult, ValuesFromPaperPrintouts, import_transactions
from lab.sample.cashier.matching import op_key_for_paper_form
from lab.sample.cashier.reference_data import parse_signed_reference_file
from lab.sample.cashier.settling import parse_decisions
from lab.sample.cashier.shiftreport import shift_report
from lab.sample.cashier.shifts import Shift, current_shift
from lab.sample.cashier.users import PcUser
from tests.integration.sample.his.hospital import Hospital
from tests.unit.sample.cashier.world import CENTRE, PASSWORD, World, sale


@dataclass
class Day:
    """A cashier's PC during a full outage, and the hospital that imports its data."""

    hospital: Hospital
    world: World
    parts: CashierServices
    cashier: PcUser
    desk: CashierApplication
    sold: int = 0
    reports: list[str] = field(default_factory=list)
    copies: dict[int, str] = field(default_factory=dict)

    def papers(self, *settled: tuple[int, str]) -> ValuesFromPaperPrintouts:
        """Return every report and invoice that was printed until now, and the values of `--settle`."""
        return ValuesFromPaperPrintouts(tuple(self.reports), (), dict(self.copies), parse_decisions(settled))

    def settled(self, *decisions: tuple[int, str]) -> ImportResult:
        """Import the file with these values of `--settle`."""
        return self.imported(self.collected(), self.papers(*decisions))

    def sell(self, number: str, *drugs: int, **more: Any) -> dict[str, Any]:
        """Charge two of each drug on the PC."""
        by_drug = {item.drug_id: item.id for item in self.parts.require_reference_data().items}
        pharmacist = next(
            employee.staff_no
            for employee in self.parts.require_reference_data().employees
            if employee.duty == "PHARMACIST"
        )
        lines = more.pop("lines", tuple((by_drug[drug], 2) for drug in drugs))
        paper: dict[str, Any] = {
            "prescription_no": number,
            "pharmacist": pharmacist,
            "tendered": Decimal(10**6),
            "patient_name": self.asked(f"SELECT name FROM patients WHERE id = {self.hospital.desks['patients'][0]}")[0][
                0
            ],
            **more,
        }
        self.sold += 1
        sold = self.parts.sales_service.charge(self.cashier, sale(self.sold, self.shift().next_no, lines, **paper))
        self.copies[sold["invoice_no"]] = invoice_check_code(sold)
        return sold

    def take_back(self, kept: dict[str, Any], kind: str = "void") -> None:
        """Void or refund one of the PC's invoices."""
        self.shift()
        witness = next(
            employee
            for employee in self.parts.require_reference_data().employees
            if employee.id != self.cashier.employee_id
        )
        self.parts.reversals.void_or_refund(self.cashier, kind, kept["invoice_no"], "wrong patient", witness.staff_no)

    def entered(self, number: str, *drugs: int) -> int:
        """Enter a paper prescription in the main system after recovery."""
        lines = [{"drug_id": drug, "quantity": 2} for drug in drugs]
        body = {"registration_id": self.hospital.registered()["id"], "lines": lines}
        return int(self.hospital.post("/api/prescriptions", body, key=op_key_for_paper_form(number)).json()["id"])

    def collected(self) -> TransactionFile:
        """Return the PC's file, after its shift was closed and the report printed."""
        if shift := current_shift(self.parts.store, self.cashier):
            self.parts.shifts.close(self.cashier, Decimal(0))
            self.reports.append(shift_report(self.parts.store, shift.id).trail or "")
        content = export_transaction_file(self.parts.store, self.parts.identity, self.parts.audit, "centre")
        return verify_and_parse_transaction_file(content, self.world.public)

    def imported(
        self, collected: TransactionFile | None = None, papers: ValuesFromPaperPrintouts | None = None
    ) -> ImportResult:
        """Import the file (step H) with the day's price list and all printed reports."""
        day = collected or self.collected()
        prices = {self.parts.require_reference_data().version: self.parts.require_reference_data()}
        with self.hospital.connect() as connection:
            return import_transactions(connection, day, prices, papers or self.papers())

    def shift(self) -> Shift:
        """Return the cashier's shift; another one where the last was closed."""
        if (shift := current_shift(self.parts.store, self.cashier)) is None:
            ((next_no,),) = self.parts.store.rows("SELECT next_no FROM shift ORDER BY id DESC LIMIT 1")
            shift = self.parts.shifts.open(self.cashier, self.parts.require_reference_data(), next_no, Decimal(0))
        return shift

    def asked(self, question: str) -> list[tuple[Any, ...]]:
        with self.hospital.connect() as connection, connection.cursor() as cursor:
            cursor.execute(question)
            return list(cursor)


BeginDay = Callable[..., Day]


def day_of(hospital: Hospital, directory: Path, pc: int, first_no: int = 0, cashier_no: int = 0) -> Day:
    """Return a PC whose cashier (the n-th of those with rolls) begins with this number, or with the next free one."""
    world = World(directory, pc_no=pc)
    with hospital.connect() as connection:
        made = export_reference_data(connection.cursor(), world.key, world.source)
    desk = world.desk()
    desk.log_on("centre", PASSWORD)
    data = parse_signed_reference_file(world.source.read_bytes(), world.key.public_key())
    staff = {employee.id for employee in data.employees}  # the rolls of a stored PC belong to none of them
    first_of = {roll.cashier_id: roll for roll in reversed(data.rolls) if roll.cashier_id in staff}
    cashier = PcUser("main", "cashier", sorted(first_of)[cashier_no])
    desk.add_user(CENTRE, cashier, PASSWORD)
    parts = desk.get_services_or_raise_if_locked()
    parts.approval.verify_code_and_allow_charging("main", parts.base, world.code(made.version, f"PC{pc:03d}"), "Zhao")
    parts.shifts.open(
        cashier, parts.require_reference_data(), first_no or first_of[cashier.employee_id].next_no, Decimal(0)
    )
    return Day(hospital, world, parts, cashier, desk)
