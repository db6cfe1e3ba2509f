"""Patients with orders of their own in the main system, and what the books say of a PC's invoice."""

from dataclasses import dataclass
from itertools import count

from tests.integration.sample.cashier.day import Day

NUMBERS = count(1)


@dataclass
class Visitor:
    day: Day
    name: str
    id: int
    card: str
    registration: int

    def prescribe(self, *drugs, quantity=2, key=None):
        lines = [{"drug_id": drug, "quantity": quantity} for drug in drugs]
        return self._order("prescriptions", {"lines": lines}, key)

    def request(self, item, key=None):
        return self._order("examinations", {"item_id": item}, key)

    def insure(self, unit=None):
        """Return the insurance's fields of a sale."""
        ((kind, code),) = self.day.asked("SELECT id, code FROM insurance_types ORDER BY id FETCH FIRST 1 ROW ONLY")
        with self.day.hospital.connect() as connection:
            sql = "INSERT INTO insured_persons (patient_id, insurance_type_id, insurance_no, unit_no) VALUES "
            connection.cursor().execute(f"{sql}(:1, :2, :3, :4)", [self.id, kind, f"Y{self.id}", unit])
            connection.commit()
        return {"insurance_type": code, "insurance_no": f"Y{self.id}", "unit_no": unit or "U1"}

    def _order(self, path, body, key):
        answer = self.day.hospital.post(f"/api/{path}", {"registration_id": self.registration, **body}, key=key)
        return answer.raise_for_status().json()["id"]


def new_visitor(day, name=""):
    name, desks = name or f"Anna 欧阳{next(NUMBERS)}", day.hospital.desks
    body = {"schedule_id": desks["schedules"][1]["id"], "registrar_id": desks["registrars"][0]}
    visit = day.hospital.post("/api/registrations", {**body, "patient": {"name": name, "sex": "F"}}).json()
    return Visitor(day, name, visit["patient_id"], visit["card_no"], visit["id"])


def examination_items(day):
    return [item.id for item in day.parts.require_reference_data().items if item.category in ("LAB", "IMAGING")]


def booked_on(day, sale):
    """Return the card and the name of the patient who has this invoice in the main system."""
    join = "SELECT card_no, name FROM invoices i JOIN patients p ON p.id = i.patient_id"
    return next(iter(day.asked(f"{join} WHERE i.op_key = '{sale['op_key']}'")), None)


def charge_in_main(day, **order):
    """Return the code of the main system's refusal, or "" if it has charged the order."""
    answer = day.hospital.post("/api/charges", {**order, "cashier_id": day.hospital.desks["cashiers"][-1]})
    return answer.json().get("error", {}).get("code", "")
