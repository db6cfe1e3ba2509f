"""After status 5 the comparison decides, so it has to notice every table that an import left incomplete."""

import json
import runpy
from pathlib import Path

import pytest

from lab.replica.images.engines.oracle import IMAGE_SOURCE
from lab.services.emergency.datapump import matches_dump


@pytest.mark.parametrize(
    ("line", "status"),
    [
        ('ORA-31684: Object type USER:"COPY" already exists', 0),
        ('ORA-31693: Table data object "COPY"."DRUGS" failed to load/unload and is being skipped due to error:', 1),
        ('ORA-39083: Object type TABLE:"COPY"."DRUGS" failed to create with error:', 1),
        ('. . imported "COPY"."DRUGS"      5.1 KB       3 out of 4 rows', 1),
        ("ORA-39127: unexpected error from call", 0),
    ],
)
def test_a_table_that_lost_rows_is_a_difference(
    tmp_path: Path, line: str, status: int, capsys: pytest.CaptureFixture[str]
) -> None:
    log = tmp_path / "import.log"
    log.write_text(f'. . imported "COPY"."BEDS"      5.1 KB       3 rows\n{line}\n')
    main = runpy.run_path(str(IMAGE_SOURCE / "bin" / "lab-dumpcheck"))["main"]
    main.__globals__.update(LOG=log, count=lambda _, tables: dict.fromkeys(tables, 3))
    assert main(["remap_schema=HIS:COPY"]) == status
    answer = json.loads(capsys.readouterr().out)
    assert answer["checksums_equal"] is None
    assert matches_dump(answer) == (status == 0)
    assert main(["remap_schema=HIS:EMPTY"]) == 1
    assert not matches_dump(json.loads(capsys.readouterr().out))
