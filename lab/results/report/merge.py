"""The runs of several machines brought together, as if one had made them all."""

from __future__ import annotations

import shutil
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from lab.core.errors import BadInput, CannotJudge
from lab.core.text import Text
from lab.results.checkers.judge import time_may_explain
from lab.results.report.page import write_report
from lab.results.report.trend import rehearsal_of
from lab.results.store import FINISHED, StoredRun, private_runs, runs_below


def merged(folders: Sequence[Path]) -> tuple[list[StoredRun], list[str]]:
    """Copy the runs below these folders into `runs/`. Returns the run that counts of each rehearsal, in the day's
    order, and the names of those that were wanted but have no finished run. The last run counts, unless an earlier one
    failed for good. Raises BadInput where a folder has no run."""
    if not folders:
        raise BadInput(
            Text("Nothing to merge", "没有可合并的内容"),
            todo=Text(
                "Name the folders: lab report --merge part-1 part-2", "请指定目录：lab report --merge part-1 part-2"
            ),
        )
    counted: dict[tuple[str, ...], StoredRun | None] = {}
    for run in sorted((run for folder in folders for run in _runs(folder)), key=lambda run: run.run.get("started", "")):
        procedure, trigger, target, engine = rehearsal_of(run)
        build = (engine, str(run.run.get("plan_hash")), str((run.run.get("git") or {}).get("commit")))
        for name in run.run.get("wanted", ()):
            counted.setdefault((name, *build), None)
        key, here = (f"{procedure}: {trigger}, {target}".removesuffix(", "), *build), _brought(run)
        before = counted.get(key)
        if not (before and before.verdict) or time_may_explain(before.verdict):
            counted[key] = here if run.state == FINISHED else None
    return [run for run in counted.values() if run], [name for (name, *_), run in counted.items() if run is None]


def _runs(folder: Path) -> list[StoredRun]:
    if runs := runs_below(folder):
        return runs
    raise BadInput(
        Text("No finished run", "没有已完成的演练"),
        where=str(folder),
        todo=Text("Name a folder `runs` of `lab rehearse`", "请指定 `lab rehearse` 生成的 `runs` 目录"),
    )


def _brought(run: StoredRun) -> StoredRun:
    """Copy a run here, unless it was changed. Its report has no seal, and is made again."""
    if run.seal.changes:
        return run
    place = private_runs() / run.path.parent.name / run.path.name
    number = 1
    while place.exists() and (place / "run.json").read_bytes() != (run.path / "run.json").read_bytes():
        number += 1
        place = place.with_name(f"{run.path.name}-{number}")
    if not place.exists():
        part = place.with_name(f".{place.name}.part")
        shutil.rmtree(part, ignore_errors=True)
        shutil.copytree(run.path, part, symlinks=True, ignore=shutil.ignore_patterns("report.html", ".*"))
        part.rename(place)
        with suppress(CannotJudge):
            write_report(place)
    return replace(run, path=place)
