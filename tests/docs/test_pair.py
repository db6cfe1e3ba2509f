"""The incidents in docs/design/pair.md are those that are rehearsed. `python -m tests.docs.test_pair` rewrites
their table from the latest runs in `runs/`, after `lab rehearse --all -k pair_incidents`."""

from __future__ import annotations

import re

from lab.core.settings import PROJECT
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import collect_rehearsals
from lab.results.store import stored_runs

PAGE = PROJECT / "docs/design/pair.md"
HEAD = "| rehearsal | what must hold | longest outage | verdict |\n|---|---|---|---|\n"
TABLE = re.compile(re.escape(HEAD) + r"(?:\|.*\n)*")


def incidents() -> list[Rehearsal]:
    return [scenario for scenario in collect_rehearsals() if "test_pair_incidents" in scenario.test]


def beginning(incident: Rehearsal) -> str:
    return f"| {incident.label} | {incident.function.__name__.removeprefix('test_').replace('_', ' ')} |"


def row(incident: Rehearsal) -> str:
    runs = [
        run
        for run in stored_runs()
        if incident.matches_filters([run.run["procedure"]], run.run["trigger"], run.run["target"])
    ]
    verdict = max((run for run in runs if run.verdict), key=lambda run: run.path.name).verdict
    assert verdict is not None
    return f"{beginning(incident)} {verdict.figures['outage_s']:.1f} s | {verdict.verdict} |\n"


def test_incident_table_matches_the_rehearsals() -> None:
    (table,) = TABLE.findall(PAGE.read_text(encoding="utf-8"))
    rows = [line.rsplit("|", 3)[0] + "|" for line in table.splitlines()[2:]]
    assert rows == [beginning(incident) for incident in incidents()]


if __name__ == "__main__":
    PAGE.write_text(TABLE.sub(HEAD + "".join(map(row, incidents())), PAGE.read_text(encoding="utf-8")), "utf-8")
