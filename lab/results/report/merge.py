"""The merge of runs from several machines into one `runs/` folder."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from lab.core.errors import BadInput, RunDataIncomplete
from lab.core.ownership import copy_folder, read_file
from lab.core.text import _
from lab.results.metadata import GitState
from lab.results.report.page import write_report
from lab.results.report.trend import key_for_grouping_runs, name_of_rehearsal
from lab.results.store import FINISHED, StoredRun, ensure_private_runs_folder, list_runs_in_folder
from lab.results.verdict import Outcome


def import_runs_and_pick_per_rehearsal(folders: Sequence[Path]) -> tuple[list[StoredRun], list[str]]:
    """Copy the stored runs from these folders into `runs/`, and select one run for each rehearsal.

    The newest run is selected, unless an earlier run did not pass.

    Returns:
        The selected runs in suite order, and the names of the rehearsals that have no finished run.

    Raises:
        BadInput: A folder contains no run.
    """
    if not folders:
        raise BadInput(_("Nothing to merge"), todo=_("Name the folders: lab report --merge part-1 part-2"))
    counted: dict[tuple[str, ...], StoredRun | None] = {}
    for run in sorted(
        (run for folder in folders for run in _find_runs_or_raise(folder)), key=lambda run: run.run.started
    ):
        engine = key_for_grouping_runs(run)[-1]
        build = (engine, run.run.plan_hash, (run.run.git or GitState()).commit)
        for name in run.run.wanted:
            counted.setdefault((name, *build), None)
        key, imported = (name_of_rehearsal(run), *build), _copy_run_unless_tampered(run)
        before = counted.get(key)
        if not (before and before.verdict) or before.verdict.verdict is Outcome.PASS:
            counted[key] = imported if run.finished_or_unfinished == FINISHED else None
    return [run for run in counted.values() if run], [name for (name, *_), run in counted.items() if run is None]


def _find_runs_or_raise(folder: Path) -> list[StoredRun]:
    if runs := list_runs_in_folder(folder):
        return runs
    raise BadInput(_("No finished run"), where=str(folder), todo=_("Name a folder `runs` of `lab rehearse`"))


def _copy_run_unless_tampered(run: StoredRun) -> StoredRun:
    """Copy a run's folder into `runs/`, unless its files were changed after they were signed.

    The signature does not cover the HTML report, so the report is generated again.
    """
    if run.seal.changes:
        return run
    destination = ensure_private_runs_folder() / run.path.parent.name / run.path.name
    number = 1
    while destination.exists() and read_file(destination / "run.json") != read_file(run.path / "run.json"):
        number += 1
        destination = destination.with_name(f"{run.path.name}-{number}")
    if not destination.exists():
        copy_folder(run.path, destination, skipped=("report.html", ".*"))
        with suppress(RunDataIncomplete):
            write_report(destination)
    return replace(run, path=destination)
