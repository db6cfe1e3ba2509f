"""The information centre of a rehearsal, over a PC's program and a hospital without a replica: export to import."""

from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from lab.rehearsal.run.people import StaffLedger
from lab.results.history import LedgerFileWriter
from lab.sample import centre
from lab.sample.orders import PaperPrescriptionOrExam, read_patients
from tests.integration.sample.his.hospital import Hospital


def test_from_the_nights_export_to_a_clean_import(
    hospital: Hospital, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(centre, "connect_as_schema_owner", lambda _: hospital.connect())
    lab: Any = None
    office = centre.SimulatedItDepartment(lab, tmp_path / "desktop")
    office.reset_directory_and_create_keys()
    with closing(LedgerFileWriter(tmp_path / "history.jsonl")) as history, closing(office):
        data = office.run_nightly_export()
        office.set_up_pcs(1, data, StaffLedger(history, lambda: 0.0))
        office.approve_reference_data_on_pcs()
        (pc,) = office.pcs
        pc.pharmacist = next(employee.staff_no for employee in data.employees if employee.duty == "PHARMACIST")
        pc.open_shift()
        with hospital.connect() as connection:
            (patient,) = read_patients(connection, 1, 0)
        pc.charge(
            PaperPrescriptionOrExam(
                patient, "", 0.0, ((1, 2), (2, 2)), prescription_id=prescribed(hospital, patient.card_no)
            )
        )
        assert "1 charges of 1 PCs" in office.import_charges_from_all_pcs()


def prescribed(hospital: Hospital, card_no: str) -> int:
    """Two of the drugs 1 and 2, printed for the patient with this card."""
    desks = hospital.desks["schedules"][0]["id"], hospital.desks["registrars"][0]
    visit = dict(zip(("schedule_id", "registrar_id"), desks, strict=True), card_no=card_no)
    body = {"registration_id": hospital.post("/api/registrations", visit).json()["id"]}
    lines = [{"drug_id": drug, "quantity": 2} for drug in (1, 2)]
    return int(hospital.post("/api/prescriptions", {**body, "lines": lines}).json()["id"])
