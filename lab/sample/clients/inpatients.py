"""The inpatient workload: admission, deposit, orders, the day's charges, settlement."""

from collections import deque
from dataclasses import dataclass, field

from lab.sample.clients.patients import RandomRequestBodyBuilder
from lab.workload.client_pool import END_OF_VISIT, ClientPool, PatientVisitStep, SendRequestCallback, Visit


@dataclass
class InpatientClientPool(ClientPool):
    """A group of simulated clients that send the requests of inpatient stays, from admission to discharge.

    `at_home` holds the ids of the patients who are not in the hospital and so can be admitted.
    """

    patients: RandomRequestBodyBuilder

    at_home: deque[int] = field(default_factory=deque)

    def __post_init__(self) -> None:
        self.at_home = deque(self.patients.lists["at_home"])
        self.visit_steps = (
            PatientVisitStep("admission", self._admit_patient),
            PatientVisitStep("deposit", self._pay_deposit),
            PatientVisitStep("ward", self._write_ward_orders),
            PatientVisitStep("daily charges", self._charge_daily_orders),
            PatientVisitStep("settlement", self._pay_final_bill_and_discharge),
        )

    async def _admit_patient(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        if not self.at_home:
            return END_OF_VISIT
        visit["patient"] = self.at_home.popleft()
        response = await send_request("admit", self.patients.build_admission(visit["patient"]))
        if not response:
            return END_OF_VISIT
        visit["admission"] = response["id"]
        return "deposit"

    async def _pay_deposit(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        body = self.patients.build_deposit(
            visit["admission"], self.patients.employee_id_for_client("cashiers", client_number)
        )
        return "ward" if await send_request("deposit", body) else END_OF_VISIT

    async def _write_ward_orders(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        """Send two doctor's orders for an inpatient: one that repeats daily, and one that does not repeat.

        Return the name of the visit's next step, or END_OF_VISIT if a request fails.
        """
        for place, term in enumerate(("DAILY", "ONCE"), 1):
            if not await send_request("order", self.patients.build_ward_order(visit["admission"], term), f"-{place}"):
                return END_OF_VISIT
        return "daily charges"

    async def _charge_daily_orders(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        return "settlement" if await send_request("charge_day", {"admission_id": visit["admission"]}) else END_OF_VISIT

    async def _pay_final_bill_and_discharge(
        self, visit: Visit, client_number: int, send_request: SendRequestCallback
    ) -> str:
        cashier = self.patients.employee_id_for_client("cashiers", client_number)
        if await send_request("settle", {"admission_id": visit["admission"], "cashier_id": cashier}):
            self.at_home.append(visit["patient"])
        return END_OF_VISIT
