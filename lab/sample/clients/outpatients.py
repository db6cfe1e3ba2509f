"""The outpatient workload: registration, triage, doctor, laboratory, cashier, pharmacy, and some refunds."""

from dataclasses import dataclass

from lab.sample.clients.patients import RandomRequestBodyBuilder
from lab.workload.client_pool import END_OF_VISIT, ClientPool, PatientVisitStep, SendRequestCallback, Visit

EXAMINE_EVERY = 3  # every third patient is sent to an examination first
REFUND_EVERY = 5  # every fifth brings the drugs back and gets the money back


@dataclass
class OutpatientClientPool(ClientPool):
    """A group of simulated clients that send the requests of outpatient visits.

    A visit includes registration, triage, the doctor, the cashier and the pharmacy.
    """

    patients: RandomRequestBodyBuilder
    payment_line: str = "cashier"

    def __post_init__(self) -> None:
        self.visit_steps = (
            PatientVisitStep("registration", self._register_patient),
            PatientVisitStep("triage", self._send_triage_request),
            PatientVisitStep("doctor", self._request_exam_or_prescribe),
            PatientVisitStep("cashier", self._charge_exam_or_drugs),
            PatientVisitStep("examination", self._perform_examination),
            PatientVisitStep("pharmacy", self._send_dispense_drugs_request),
            PatientVisitStep("drug return", self._return_drugs, 1),
            PatientVisitStep("refund", self._refund_invoice, 1),
        )

    async def _register_patient(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        response = await send_request("register", self.patients.build_registration())
        if not response:
            return END_OF_VISIT
        visit["registration"] = response["id"]
        return "triage"

    async def _send_triage_request(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        return (
            "doctor"
            if await send_request("triage", self.patients.build_triage(visit["registration"]))
            else END_OF_VISIT
        )

    async def _request_exam_or_prescribe(
        self, visit: Visit, client_number: int, send_request: SendRequestCallback
    ) -> str:
        if visit["number"] % EXAMINE_EVERY == 0 and "examination" not in visit:
            response = await send_request("request_exam", self.patients.build_exam_request(visit["registration"]))
            if not response:
                return END_OF_VISIT
            visit |= {"examination": response["id"], "department": response["department_id"]}
            return "cashier"
        response = await send_request("prescribe", self.patients.build_prescription(visit["registration"]))
        if not response:
            return END_OF_VISIT
        visit["prescription"] = response["id"]
        return "cashier"

    async def _charge_exam_or_drugs(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        cashier = self.patients.employee_id_for_client("cashiers", client_number)
        if "prescription" not in visit:
            body = self.patients.build_exam_charge(visit["examination"], cashier)
            return "examination" if await send_request("charge", body, "-examination") else END_OF_VISIT
        response = await send_request("charge", self.patients.build_prescription_charge(visit["prescription"], cashier))
        if not response:
            return END_OF_VISIT
        visit["invoice_no"] = response["invoice_no"]
        return "pharmacy"

    async def _perform_examination(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        accepted = self.patients.build_exam_acceptance(visit["examination"], visit["department"])
        if not await send_request("accept_exam", accepted):
            return END_OF_VISIT
        return (
            "doctor" if await send_request("report_exam", self.patients.build_exam_result(accepted)) else END_OF_VISIT
        )

    async def _send_dispense_drugs_request(
        self, visit: Visit, client_number: int, send_request: SendRequestCallback
    ) -> str:
        body = self.patients.build_dispensing(visit["prescription"])
        visit["pharmacist"] = body["pharmacist_id"]
        response = await send_request("dispense", body)
        return "drug return" if response and visit["number"] % REFUND_EVERY == 0 else END_OF_VISIT

    async def _return_drugs(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        body = {"prescription_id": visit["prescription"], "pharmacist_id": visit["pharmacist"]}
        return "refund" if await send_request("return_drugs", body) else END_OF_VISIT

    async def _refund_invoice(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        cashier = self.patients.employee_id_for_client("cashiers", client_number)
        await send_request("refund", {"invoice_no": visit["invoice_no"], "cashier_id": cashier})
        return END_OF_VISIT
