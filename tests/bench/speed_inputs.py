"""The inputs of `lab bench commands`, generated from a seed."""

import os
import random
import shutil
from datetime import UTC, datetime, timedelta
from pathlib import Path

from lab.core.errors import BadInput
from lab.results.report.trend import key_for_grouping_runs
from lab.results.seal.runs import SEAL, SEALED_FILES
from lab.results.store import LATEST, stored_runs
from lab.results.verdict import Outcome
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site

EDITED_SHARE = 0.002
LEFT_OUT_SHARE = 0.05
TYPES = ("VARCHAR2(40)", "NUMBER(10,2)", "DATE", "CHAR(1) DEFAULT 'N'", "TIMESTAMP(6)", "NUMBER(9) NOT NULL")


def write_runs(folder: Path, count: int, chance: random.Random) -> None:
    """Write copies of each rehearsal's newest passed run, one of each for every night. A few are edited.

    The large files are hard links, to save gigabytes. run.json is not, so each copy needs its own verification.
    """
    passed = (run for run in stored_runs() if run.verdict and run.verdict.verdict is Outcome.PASS)
    newest = list({key_for_grouping_runs(run): run.path for run in passed}.values())
    if not newest:
        raise BadInput("No stored run has passed", todo="Run `lab rehearse` first")
    originals = [shutil.copytree(path, folder / path.parent.name / path.name) for path in newest]
    for link, original in (*((path.parent, path) for path in originals), (folder, originals[-1])):
        (link / LATEST).unlink(missing_ok=True)
        (link / LATEST).symlink_to(original)
    for number in range(len(originals), count):
        original = originals[number % len(originals)]
        start = datetime.now(UTC) - timedelta(days=1 + number // len(originals), seconds=chance.randrange(86_400))
        copy = original.with_name(f"{start:%Y%m%dT%H%M%SZ}-{number}")
        copy.mkdir()
        for name in {*SEALED_FILES, SEAL, f"{SEAL}.sig"} & set(os.listdir(original)) - {"run.json"}:
            os.link(original / name, copy / name)
        edit = b"\n" * (chance.random() < EDITED_SHARE)
        (copy / "run.json").write_bytes((original / "run.json").read_bytes() + edit)


def write_file_per_table(folder: Path, count: int, chance: random.Random) -> None:
    """Write a site whose script calls a file for each table."""
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    (folder / "schema/tables").mkdir()
    for number in range(count):
        (folder / f"schema/tables/t{number}.sql").write_text(_make_table(number, chance))
    (folder / "schema/030.sql").write_text("".join(f"@@tables/t{number}.sql\n" for number in range(count)))


def write_one_script(folder: Path, count: int, chance: random.Random) -> None:
    """Write a site with all tables in one script. The stand-in refuses some."""
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    tables = (_make_table(number, chance, is_refused=chance.random() < LEFT_OUT_SHARE) for number in range(count))
    (folder / "schema/030.sql").write_text("".join(tables))


def _make_table(number: int, chance: random.Random, *, is_refused: bool = False) -> str:
    types = [*chance.choices(TYPES, k=chance.randint(4, 20)), *["BFILE"] * is_refused]
    columns = "".join(f",\n  c{position} {name}" for position, name in enumerate(types))
    return f"""CREATE TABLE t{number} (\n  id NUMBER(12){columns}\n);
ALTER TABLE t{number} ADD CONSTRAINT t{number}_key PRIMARY KEY (id);
CREATE INDEX t{number}_index ON t{number} (c{chance.randrange(4)});
COMMENT ON TABLE t{number} IS 'number {number}';
"""
