"""Random request bodies for the simulated clients, reproducible from a seed."""

from dataclasses import dataclass
from typing import Any

from lab.workload.arrivals import PatientArrivalGenerator

SURNAMES = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何林高罗"
GIVEN_NAMES = "伟芳娜敏静丽强磊军洋勇艳杰娟涛明超英玉兰"


@dataclass
class RandomRequestBodyBuilder(PatientArrivalGenerator):
    """A builder of random request bodies, using the application's lists of staff, drugs and patients."""

    known_share: float

    def build_registration(self) -> dict[str, Any]:
        """Build a registration request for an existing or new patient."""
        body: dict[str, Any] = {
            "schedule_id": self._arriving.choice(self.lists["schedules"])["id"],
            "registrar_id": self._arriving.choice(self.lists["registrars"]),
        }
        if self.lists["patients"] and self._arriving.random() < self.known_share:
            return {**body, "patient_id": self._arriving.choice(self.lists["patients"])}
        name = self._arriving.choice(SURNAMES) + "".join(self._arriving.sample(GIVEN_NAMES, k=2))
        return {**body, "patient": {"name": name, "sex": self._arriving.choice("MF")}}

    def employee_id_for_client(self, staff_group: str, client_number: int) -> int:
        """Return the id of the employee who works at the simulated client number `client_number` (from 1).

        `staff_group` names the group of employees, for example "cashiers".
        """
        people: list[int] = self.lists[staff_group]
        return people[(client_number - 1) % len(people)]

    def build_triage(self, registration_id: int) -> dict[str, Any]:
        """Build a triage request with a random nurse and urgency."""
        nurse, urgency = self.random.choice(self.lists["nurses"]), self.random.randint(1, 4)
        return {"registration_id": registration_id, "nurse_id": nurse, "urgency": urgency}

    def build_exam_request(self, registration_id: int) -> dict[str, Any]:
        """Build a request for a random examination."""
        return {"registration_id": registration_id, "item_id": self.random.choice(self.lists["examinations"])}

    def build_exam_acceptance(self, examination_id: int, department_id: int) -> dict[str, Any]:
        """Build a request body saying that a technician has received a patient for a medical examination.

        The technician is chosen at random from the department.
        """
        technicians = [row["id"] for row in self.lists["technicians"] if row["department_id"] == department_id]
        return {"examination_id": examination_id, "technician_id": self.random.choice(technicians)}

    def build_exam_result(self, acceptance: dict[str, Any]) -> dict[str, Any]:
        """Build the request body that saves a random result for a medical examination.

        `acceptance` holds the ids of the examination and of the technician.
        """
        return {**acceptance, "findings": self.random.choice(("正常", "轻度异常", "建议复查"))}

    def build_prescription(self, registration_id: int) -> dict[str, Any]:
        """Build a prescription request with one to three drugs."""
        drugs = self.random.sample(self.lists["drugs"], k=min(len(self.lists["drugs"]), self.random.randint(1, 3)))
        lines = [{"drug_id": drug["id"], "quantity": self.random.randint(1, 3)} for drug in drugs]
        return {"registration_id": registration_id, "lines": lines}

    def build_prescription_charge(self, prescription_id: int, cashier_id: int) -> dict[str, Any]:
        """Build a request to charge a prescription."""
        return {"prescription_id": prescription_id, "cashier_id": cashier_id}

    def build_exam_charge(self, examination_id: int, cashier_id: int) -> dict[str, Any]:
        """Build a request to charge an examination."""
        return {"examination_id": examination_id, "cashier_id": cashier_id}

    def build_dispensing(self, prescription_id: int) -> dict[str, Any]:
        """Build a request to dispense a prescription."""
        return {"prescription_id": prescription_id, "pharmacist_id": self.random.choice(self.lists["pharmacists"])}

    def build_admission(self, patient_id: int) -> dict[str, Any]:
        """Build a request to admit a patient to a random ward."""
        ward, clerk = (self.random.choice(self.lists[name]) for name in ("wards", "registrars"))
        return {"patient_id": patient_id, "ward_id": ward, "clerk_id": clerk}

    def build_deposit(self, admission_id: int, cashier_id: int) -> dict[str, Any]:
        """Build the request body for an inpatient's advance payment of a random amount (100 to 2,000 yuan)."""
        amount = f"{self.random.randint(1, 20) * 100}.00"
        return {"admission_id": admission_id, "cashier_id": cashier_id, "amount": amount}

    def build_ward_order(self, admission_id: int, term: str) -> dict[str, Any]:
        """Build a request body in which a doctor orders a random medical examination for an inpatient.

        `term` is "DAILY" if the order repeats every day, or "ONCE" if it does not repeat.
        """
        item, doctor = (self.random.choice(self.lists[name]) for name in ("examinations", "doctors"))
        body = {"admission_id": admission_id, "doctor_id": doctor, "item_id": item}
        return {**body, "quantity": self.random.randint(1, 3), "term": term}
