"""What a run keeps of a row that a site's check returns."""

import pytest

from lab.provision.binds import format_masked_row, make_alias
from lab.training.dossier.pseudonyms import PersonalDataPseudonymiser

OPERATION = "477255aa-database-7-hire"


def test_keys_are_hashed_like_binds_and_the_rest_is_hidden() -> None:
    row = {"name": "王芳", "patient_id": 41, "zyh": "ZY0042", "age": 68, "file_no": OPERATION}
    assert format_masked_row(row, {"zyh"}, {OPERATION}) == (
        f"patient_id {make_alias(41)}, zyh {make_alias('ZY0042')}, file_no {OPERATION}, name ***, age ***"
    )


@pytest.mark.parametrize("value", ["550e8400-e29b-4114-a716-44665544abcd", "20270109-zy-0042-1"])
def test_a_value_that_only_looks_like_an_operations_key_is_hidden(value: str) -> None:
    assert format_masked_row({"visit": value}, (), {OPERATION}) == "visit ***"


def test_a_dossier_hashes_the_keys_that_release_3_0_stored() -> None:
    names = PersonalDataPseudonymiser()
    row = names.pseudonymise_fields({"first": f"id 41, file_no {OPERATION}, name ***, zyh ZY0042"})
    assert row["first"] == f"id {names.known['41']}, file_no {OPERATION}, name ***, zyh {names.known['ZY0042']}"
