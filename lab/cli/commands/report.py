"""`lab report`."""

import json
from collections.abc import Sequence
from pathlib import Path

import click

from lab.cli.bilingual import echo, option
from lab.cli.commands import check
from lab.cli.commands.check import warn_about_untrusted_signatures
from lab.cli.progress import progress
from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.installation import require_linux
from lab.core.settings import runs_root_folder
from lab.core.terms import translate_status_word
from lab.core.text import _, escaped, labelled
from lab.results.metadata import RunMetadata
from lab.results.report.merge import import_runs_and_pick_per_rehearsal
from lab.results.report.page import write_report
from lab.results.report.table import print_runs, print_trends, print_verdicts
from lab.results.report.trend import name_of_rehearsal, trends_by_rehearsal
from lab.results.seal.runs import verify_run_signature
from lab.results.store import (
    StoredRun,
    find_run,
    list_runs_in_folder,
    read_verdict_checking_signature,
    stored_measurements,
    stored_runs,
)
from lab.results.verdict import EXIT_STATUS, Outcome, worst_outcome


@click.command(
    help=_(
        "Rebuild a stored run's HTML report, and print its path.\n\n"
        "RUN is a folder, PROCEDURE/TIME, or a procedure, which means its newest run. Default: the newest run of "
        "all.\n\n"
        "Seals are always checked first: the exit status is 1 for a changed run, and 2 for one without a trusted seal. "
        "Exit status with --check, --index or --merge: 0 all passed, 1 one failed, 2 one could not be judged or is "
        "missing."
    ),
    epilog="\b\nExample:\n  lab report 3.1-one-node --lang zh\n  lab report --check\n  lab report --trend "
    "3.1-one-node\n  lab report --merge part-1",
)
@click.argument("runs", nargs=-1, metavar="[RUN]")
@option("--check", "checking", is_flag=True, help=_("Check the run's seal and judge it again."))
@option("--list", "listing", is_flag=True, help=_("List the stored runs."))
@option("--trend", is_flag=True, help=_("Show how the outages have changed from run to run."))
@option("--index", is_flag=True, help=_("Rebuild runs/index.html from the newest run of each rehearsal."))
@option("--merge", is_flag=True, help=_("Copy other machines' `runs` folders here, and sum them up."))
@option("--json", "as_json", is_flag=True, help=_("Print the answer as JSON."))
@check.TRUST
def command(
    runs: tuple[str, ...], checking: bool, listing: bool, trend: bool, index: bool, merge: bool, as_json: bool
) -> int:
    """Rebuild a run's report, or check, list, compare or merge stored runs."""
    if checking + listing + trend + index + merge > 1:
        raise BadInput(
            _("These options exclude each other"),
            todo=format_valid_choices_hint(["--check", "--list", "--trend", "--index", "--merge"]),
        )
    if index:
        return _rebuild_overview(runs, as_json)
    if merge:
        return _merge_runs_and_print_verdicts([Path(folder) for folder in runs], as_json)
    if len(runs) > 1:
        raise BadInput(_("More than one run"), where=" ".join(runs), todo=_("Name one, or add --merge"))
    run = next(iter(runs), None)
    if checking:
        return check.check_run(run, as_json)
    if listing or trend:
        stored = [*stored_runs(run), *stored_measurements(run)]
        (_print_run_list if listing else _print_outage_trends)(stored, as_json)
        return EXIT_STATUS[warn_about_untrusted_signatures(stored)]
    path = find_run(run)
    page = write_report(path)
    echo(json.dumps({"run": str(path), "report": str(page)}) if as_json else str(page))
    return EXIT_STATUS[
        warn_about_untrusted_signatures(
            [StoredRun(path, RunMetadata(), read_verdict_checking_signature(path), verify_run_signature(path))]
        )
    ]


def _rebuild_overview(runs: Sequence[str], as_json: bool) -> int:
    require_linux("report --index")
    from lab.rehearsal.suites.overview import write_newest_overview

    if runs:
        raise BadInput(_("--index takes no RUN"), where=" ".join(runs), todo=_("Run `lab report --index`"))
    with progress(_("writing the overview"), quiet=as_json):
        page, outcome, _over_limit = write_newest_overview()
    line = labelled(translate_status_word(outcome), page)
    echo(json.dumps({"index": str(page), "verdict": outcome}) if as_json else line)
    return EXIT_STATUS[outcome]


def _merge_runs_and_print_verdicts(folders: Sequence[Path], as_json: bool) -> int:
    require_linux("report --merge")
    from lab.rehearsal.suites.overview import write_overview

    with progress(_("copying the runs"), quiet=as_json):
        runs, missing = import_runs_and_pick_per_rehearsal(folders)
    seals = warn_about_untrusted_signatures([run for folder in folders for run in list_runs_in_folder(folder)])
    verdicts = [run.verdict for run in runs if run.verdict]
    if as_json:
        rows = [{"run": str(run.path), **run.verdict.as_dict()} for run in runs if run.verdict]
        echo(json.dumps(rows, ensure_ascii=False, indent=1, default=str))
    else:
        print_verdicts(verdicts)
    for name in missing:
        echo(_("not rehearsed: {}").format(escaped(name)), err=as_json)
    rehearsals = [*((name_of_rehearsal(run), run.path) for run in runs), *((name, None) for name in missing)]
    errors = [] if seals is Outcome.PASS else [_("A run in the merged folders has no trusted seal")]
    with progress(_("writing the overview"), quiet=as_json):
        page = write_overview(rehearsals, errors).path
    echo(_("overview: {}").format(page), err=as_json)
    return EXIT_STATUS[
        worst_outcome(
            [
                seals,
                *(verdict.verdict for verdict in verdicts),
                Outcome.UNKNOWN if missing or not runs else Outcome.PASS,
            ]
        )
    ]


def _print_outage_trends(runs: Sequence[StoredRun], as_json: bool) -> None:
    trend = trends_by_rehearsal(runs)
    if not trend:
        raise BadInput(_("No finished run"), where=str(runs_root_folder()), todo=_("Rehearse first"))
    if as_json:
        names = ("procedure", "trigger", "target", "engine")
        rows = [
            {**dict(zip(names, key, strict=True)), "runs": [p.as_dict() for p in points]}
            for key, points in trend.items()
        ]
        echo(json.dumps(rows, indent=1))
    else:
        print_trends(trend)


def _print_run_list(runs: Sequence[StoredRun], as_json: bool) -> None:
    if not as_json:
        print_runs(runs)
        return
    rows = [
        {"run": str(r.path), "state": r.finished_or_unfinished, "verdict": r.verdict and r.verdict.verdict}
        for r in runs
    ]
    echo(json.dumps(rows, indent=1))
