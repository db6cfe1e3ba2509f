"""The change `narrow-names` on the sample's data, without a replica."""

from pathlib import Path

import oracledb
import pytest

from lab.core.errors import StepFailed
from lab.core.privacy import mask_data_in_error
from lab.core.settings import PROJECT
from lab.schema.scripts.export_runner import run_statements_strictly
from lab.verify.change.planned import read_planned_change_file
from lab.verify.findings import Kind
from lab.verify.steps.apply import judge_error

from .hospital import hospital_of_its_own


@pytest.mark.thorough
def test_eight_characters_hold_the_names_but_eight_bytes_are_no_go(tmp_path: Path) -> None:
    change = read_planned_change_file(PROJECT / "tests/replica/changes/narrow-names.yml")
    assert change.sql
    with (
        hospital_of_its_own(tmp_path / "password") as hospital,
        oracledb.connect(user="his", password=hospital.settings.password, dsn=hospital.settings.dsn) as connection,
    ):
        connection.cursor().execute("ALTER TABLE patients MODIFY (name VARCHAR2(8 CHAR))")
        with pytest.raises(StepFailed) as failure:
            run_statements_strictly(connection, change.sql.statements)
    error = mask_data_in_error(failure.value.format_one_line())
    assert judge_error(error).kind is Kind.HARM
    assert judge_error(error).message.startswith("a column is too narrow for the data: ORA-01441")
    assert judge_error("ORA-00942: table or view does not exist").is_refusal
