"""Patients and doctors' orders, as written on paper."""

from dataclasses import dataclass
from typing import Any

import oracledb

INSURED = """
SELECT c.card_no, c.name, t.code, i.insurance_no, NVL(i.unit_no, '0') FROM patients c
JOIN insured_persons i ON i.patient_id = c.id JOIN insurance_types t ON t.id = i.insurance_type_id
WHERE i.valid_to IS NULL OR i.valid_to >= TRUNC(SYSDATE)
ORDER BY c.id OFFSET {skip} ROWS FETCH NEXT {count} ROWS ONLY"""
UNINSURED = """
SELECT card_no, name, '', '', '' FROM patients c
WHERE NOT EXISTS (SELECT 1 FROM insured_persons i WHERE i.patient_id = c.id)
ORDER BY c.id OFFSET {skip} ROWS FETCH NEXT {count} ROWS ONLY"""


@dataclass(frozen=True)
class Patient:
    """A patient's name, hospital card number and insurance details.

    The insurance fields are empty if the patient has no insurance.
    """

    card_no: str
    name: str
    insurance_type: str = ""
    insurance_no: str = ""
    unit_no: str = ""


@dataclass(frozen=True)
class PaperPrescriptionOrExam:
    """A prescription or an examination request on paper.

    Attributes:
        number: The serial number of the paper form.
        drugs: (drug id, quantity) pairs. An examination request uses `item_id` and `department` instead.
        prescription_id: The database id of a prescription printed before the outage; 0 if handwritten.
    """

    patient: Patient
    number: str
    written_at: float
    drugs: tuple[tuple[int, int], ...] = ()
    item_id: int = 0
    department: str = ""
    prescription_id: int = 0

    @property
    def printed(self) -> bool:
        """Whether this is a prescription that was printed before the outage, and not written by hand."""
        return self.prescription_id > 0

    @property
    def kind(self) -> str:
        """The type of the order: a "printed" or "handwritten" prescription, or an examination "request"."""
        return "printed" if self.printed else "handwritten" if self.drugs else "request"

    @property
    def number_on_paper(self) -> str:
        """The number that identifies this paper prescription or examination request.

        A printed prescription uses its database id. A handwritten form uses its serial number.
        """
        return str(self.prescription_id) if self.printed else self.number


def read_patients(
    connection: oracledb.Connection, insured_count: int, uninsured_count: int, skip: int = 0
) -> list[Patient]:
    """Read `insured_count` patients with insurance and `uninsured_count` patients without insurance from the database.

    The first `skip` patients of each group are skipped. Raises oracledb.Error.
    """
    rows: list[tuple[Any, ...]] = []
    with connection.cursor() as cursor:
        for query, count in ((INSURED, insured_count), (UNINSURED, uninsured_count)):
            cursor.execute(query.format(count=count, skip=skip))
            rows += cursor.fetchall()
    return [Patient(*(str(value or "") for value in row)) for row in rows]
