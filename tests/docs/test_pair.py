"""The incidents in docs/pair.md are those that are rehearsed. `python -m tests.docs.test_pair` rewrites their table
from the latest runs in `runs/`, after `lab rehearse --all -k pair_incidents`."""

from __future__ import annotations

import re

from lab.core.settings import PROJECT
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import rehearsals
from lab.results.store import stored_runs

PAGE = PROJECT / "docs" / "pair.md"
HEAD = "| rehearsal | what must hold | longest outage | verdict |\n|---|---|---|---|\n"
TABLE = re.compile(re.escape(HEAD) + r"(?:\|.*\n)*")


def incidents() -> list[Rehearsal]:
    return [one for one in rehearsals() if "test_pair_incidents" in one.test]


def beginning(one: Rehearsal) -> str:
    return f"| {one.label} | {one.function.__name__.removeprefix('test_').replace('_', ' ')} |"


def row(one: Rehearsal) -> str:
    runs = [run for run in stored_runs() if one.matches([run.run["procedure"]], run.run["trigger"], run.run["target"])]
    verdict = max((run for run in runs if run.verdict), key=lambda run: run.path.name).verdict
    assert verdict is not None
    return f"{beginning(one)} {verdict.figures['outage_s']:.1f} s | {verdict.verdict} |\n"


def test_every_incident_has_its_row_and_there_is_no_other() -> None:
    (table,) = TABLE.findall(PAGE.read_text(encoding="utf-8"))
    rows = [line.rsplit("|", 3)[0] + "|" for line in table.splitlines()[2:]]
    assert rows == [beginning(one) for one in incidents()]


if __name__ == "__main__":
    PAGE.write_text(TABLE.sub(HEAD + "".join(map(row, incidents())), PAGE.read_text(encoding="utf-8")), "utf-8")
