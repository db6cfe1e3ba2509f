"""The figures of stored rehearsals as Markdown, for `lab bench rehearsals`."""

from collections.abc import Iterable, Sequence
from itertools import groupby

from lab.core.errors import BadInput
from lab.results.report.table import format_outage_times, name_rehearsal
from lab.results.store import StoredRun
from lab.results.verdict import Outcome, Verdict
from tests.bench.figures import markdown_table
from tests.bench.recording import format_conditions, format_version

TITLES = ("procedure", "passed", "longest outage", "closest to its limit", "longest planned stop", "lost", "operations")


def format_newest_runs(runs: Iterable[StoredRun]) -> str:
    """Summarise each rehearsal's newest finished run, passed or not. `runs` must be sorted oldest first.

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
    return f"{conditions}\n\n{format_section([newest[key][1] for key in sorted(newest)])}"


def format_section(verdicts: Sequence[Verdict]) -> str:
    """Return a row for each procedure, and name each run that did not pass. `verdicts` must be sorted by procedure."""
    rows = [_format_row(list(group)) for _, group in groupby(verdicts, key=lambda verdict: verdict.procedure)]
    others = [verdict for verdict in verdicts if verdict.verdict is not Outcome.PASS]
    simulated = sum("*" in "".join(format_outage_times(verdict.figures)) for verdict in verdicts)
    summary = (
        f"{len(verdicts) - len(others)} of {len(verdicts)} passed, and {simulated} have a time with simulated steps."
    )
    if pressures := _list_figures(verdicts, "cpu_pressure"):
        summary += f" The CPU pressure was {min(pressures):.0%} to {max(pressures):.0%}."
    listed = "\n".join(f"- **{verdict.verdict}**: `{name_rehearsal(verdict)}`" for verdict in others)
    return "\n\n".join(filter(None, [markdown_table(TITLES, rows), summary, listed]))


def _format_row(verdicts: Sequence[Verdict]) -> list[str]:
    """Return the cells of one procedure. A figure that one of its runs lacks is marked, and never counted as zero."""
    longest = max(verdicts, key=lambda verdict: verdict.figures.get("outage_s") or 0)
    closest = max(verdicts, key=_share_of_limit)
    planned = max(verdicts, key=lambda v: v.figures.get("planned_longest_s") or v.figures.get("planned_s") or 0)
    closest_name = name_rehearsal(closest).partition(": ")[2]
    cells = [
        f"`{verdicts[0].procedure}`",
        f"{sum(verdict.verdict is Outcome.PASS for verdict in verdicts)}/{len(verdicts)}",
        format_outage_times(longest.figures)[0] + _mark_missing(verdicts, "outage_s"),
        f"{format_outage_times(closest.figures)[0]} ({closest_name})" if _share_of_limit(closest) else "-",
        format_outage_times(planned.figures)[1],
        _format_sum(verdicts, "lost"),
        _format_sum(verdicts, "operations"),
    ]
    return [cell.replace("*", r"\*") for cell in cells]


def _share_of_limit(verdict: Verdict) -> float:
    outage_s, limit_s = verdict.figures.get("outage_s"), verdict.figures.get("outage_limit_s")
    return float(outage_s / limit_s) if outage_s and limit_s else 0.0


def _list_figures(verdicts: Sequence[Verdict], name: str) -> list[float]:
    return [verdict.figures[name] for verdict in verdicts if verdict.figures.get(name) is not None]


def _format_sum(verdicts: Sequence[Verdict], name: str) -> str:
    values = _list_figures(verdicts, name)
    return (f"{sum(values):,}" if values else "-") + _mark_missing(verdicts, name)


def _mark_missing(verdicts: Sequence[Verdict], name: str) -> str:
    missing = len(verdicts) - len(_list_figures(verdicts, name))
    return f" ({missing} not measured)" if missing else ""
