"""The figures of stored rehearsals as Markdown, for `lab bench rehearsals`."""

from __future__ import annotations

from collections.abc import Iterable

from lab.core.errors import BadInput
from lab.results.report.table import format_outage_times
from lab.results.store import StoredRun
from lab.results.verdict import Verdict
from tests.bench.recording import format_conditions, format_version

HEADING = "| procedure | trigger | verdict | outage (RTO) | planned stop | lost (RPO) | operations | CPU pressure |"


def format_newest_runs(runs: Iterable[StoredRun]) -> str:
    """Return a table of each rehearsal's newest finished run, passed or not. `runs` must be sorted oldest first.

    Only the sample's runs from a suite count: those of benchmarks and drills have no `wanted`.
    Raises BadInput if there is no such run.
    """
    newest = {
        (verdict.procedure, verdict.trigger, verdict.target): (stored.run, verdict)
        for stored in runs
        if (verdict := stored.verdict) and stored.run.wanted and not stored.run.site
    }
    if not newest:
        raise BadInput("No finished rehearsal of the sample hospital is stored", todo="Run `lab rehearse`")
    metadata = [run for run, _ in newest.values()]
    if len({run.engine for run in metadata}) > 1:
        raise BadInput("The runs used several database engines", todo="Keep only one engine's runs in runs/")
    conditions = format_conditions(
        dates=[run.started[:10] for run in metadata],
        versions=[format_version(run.versions, run.git.to_json() if run.git else {}) for run in metadata],
        engines=[run.engine for run in metadata],
        machines=[run.machine or "not recorded" for run in metadata],
    )
    return "\n".join([conditions, "", HEADING, "|---" * 8 + "|", *(_format_row(newest[k][1]) for k in sorted(newest))])


def _format_row(verdict: Verdict) -> str:
    figures = verdict.figures
    pressure = figures.get("cpu_pressure")
    cells = [
        verdict.procedure,
        ", ".join(filter(None, (verdict.trigger, verdict.target))),
        verdict.verdict,
        *(seconds.replace("*", r"\*") for seconds in format_outage_times(figures)),
        figures.get("lost"),
        figures.get("operations"),
        None if pressure is None else f"{pressure:.0%}",
    ]
    return f"| {' | '.join('-' if cell is None else str(cell) for cell in cells)} |"
