"""The inpatient workload: admission, deposit, orders, the day's charges, settlement."""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass, field

from lab.replica.workload.client_pool import END_OF_VISIT, ClientPool, ExecuteOperation, Station, Visit
from lab.sample.workload.patients import PatientRequests


@dataclass
class Inpatients(ClientPool):
    """The inpatient client pool. `at_home` has the ids of patients who can be admitted."""

    patients: PatientRequests

    at_home: deque[int] = field(default_factory=deque)

    def __post_init__(self) -> None:
        self.at_home = deque(self.patients.lists["at_home"])
        self.stations = (
            Station("admission", self._admit),
            Station("deposit", self._deposit),
            Station("ward", self._order),
            Station("daily charges", self._charge),
            Station("settlement", self._settle),
        )

    async def _admit(self, visit: Visit, window: int, carry: ExecuteOperation) -> str:
        if not self.at_home:
            return END_OF_VISIT
        visit["patient"] = self.at_home.popleft()
        response = await carry("admit", self.patients.admission(visit["patient"]))
        if not response:
            return END_OF_VISIT
        visit["admission"] = response["id"]
        return "deposit"

    async def _deposit(self, visit: Visit, window: int, carry: ExecuteOperation) -> str:
        body = self.patients.deposit(visit["admission"], self.patients.staff_at_window("cashiers", window))
        return "ward" if await carry("deposit", body) else END_OF_VISIT

    async def _order(self, visit: Visit, window: int, carry: ExecuteOperation) -> str:
        """Write one daily order and one one-time order."""
        for place, term in enumerate(("DAILY", "ONCE"), 1):
            if not await carry("order", self.patients.order(visit["admission"], term), f"-{place}"):
                return END_OF_VISIT
        return "daily charges"

    async def _charge(self, visit: Visit, window: int, carry: ExecuteOperation) -> str:
        return "settlement" if await carry("charge_day", {"admission_id": visit["admission"]}) else END_OF_VISIT

    async def _settle(self, visit: Visit, window: int, carry: ExecuteOperation) -> str:
        cashier = self.patients.staff_at_window("cashiers", window)
        if await carry("settle", {"admission_id": visit["admission"], "cashier_id": cashier}):
            self.at_home.append(visit["patient"])
        return END_OF_VISIT
