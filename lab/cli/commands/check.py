"""`lab report --check`, and the option `--trust`."""

import json
import os
from collections.abc import Iterable
from dataclasses import asdict, replace
from pathlib import Path

import click

from lab.cli.bilingual import echo, option
from lab.core.errors import RunDataIncomplete
from lab.core.text import _, escaped, labelled
from lab.results.checkers.judge import compute_run_verdict
from lab.results.report.table import print_verdicts
from lab.results.run_data import load_run_data
from lab.results.seal.runs import SEAL_DISCLAIMER, verify_run_signature
from lab.results.store import StoredRun, find_run, read_verdict_ignoring_signature, replace_verdict
from lab.results.verdict import EXIT_STATUS, Outcome, Verdict, worst_outcome
from lab.results.verdict_change import find_verdict_change, make_unjudged_verdict


def _set_trusted_keys(context: click.Context, parameter: click.Parameter, keys: tuple[str, ...]) -> None:
    """Store the key fingerprints from `--trust` in $LAB_TRUST until the command ends.

    Stored runs that are signed with one of these keys are then trusted.
    """
    before = os.environ.get("LAB_TRUST", "")
    context.call_on_close(lambda: os.environ.update(LAB_TRUST=before))
    os.environ["LAB_TRUST"] = " ".join(keys)


TRUST = option(
    "--trust",
    multiple=True,
    metavar="FINGERPRINT",
    envvar="LAB_TRUST",
    callback=_set_trusted_keys,
    expose_value=False,
    help=_("Also accept runs sealed with this key, such as your CI's. [default: $LAB_TRUST]"),
)


def check_run(run: str | None, as_json: bool) -> int:
    """Check the seal (digital signature) of a stored run, and compute the run's verdict again."""
    path = find_run(run)
    seal = verify_run_signature(path)
    is_changed = bool(seal.changes)
    try:
        run_data = load_run_data(path)
        is_changed |= bool(run_data.altered)
        today = compute_run_verdict(run_data)
    except Exception as error:  # a changed run may hold anything, and must still be reported as changed
        if not seal.changes:
            raise
        today = make_unjudged_verdict(path.parent.name, error)
    stored = None if is_changed else _read_verdict_unless_damaged(path)
    if not stored and not seal.signer and not is_changed:
        replace_verdict(path, today)
    change = stored and find_verdict_change(stored, today)
    verdict = seal.downgrade_if_untrusted(today)
    outcome = verdict.verdict
    if change:  # a verdict that was edited and sealed again looks the same, so neither of the two decides alone
        outcome = Outcome.FAIL if change.stored.verdict is today.verdict is Outcome.FAIL else Outcome.UNKNOWN
        verdict = replace(verdict, verdict=worst_outcome([verdict.verdict, outcome]))
    if as_json:
        answer = {"run": str(path), **verdict.as_dict(), "seal": asdict(seal)}
        answer["judged_differently"] = change and change.as_dict()
        echo(json.dumps(answer, ensure_ascii=False, indent=1))
    else:
        print_verdicts([verdict])
        if seal.is_trusted():
            echo(seal.status_line() + "\n" + SEAL_DISCLAIMER)
        if change:
            echo(change.describe(is_sealed=bool(seal.signer)))
    return EXIT_STATUS[outcome]


def _read_verdict_unless_damaged(path: Path) -> Verdict | None:
    try:
        return read_verdict_ignoring_signature(path)
    except RunDataIncomplete:
        return None


def warn_about_untrusted_signatures(runs: Iterable[StoredRun]) -> Outcome:
    """Print a warning for each stored run whose seal (digital signature) is not trusted.

    An unfinished run gets a warning only if its files were changed after they were signed.

    Returns:
        PASS if there was no warning, otherwise the worst outcome of the signature checks.
    """
    doubtful = [run for run in runs if (run.verdict or run.seal.changes) and not run.seal.is_trusted()]
    for run in doubtful:
        echo(labelled(escaped(str(run.path)), run.seal.status_line()), err=True)
    return worst_outcome([Outcome.PASS, *(run.seal.outcome for run in doubtful)])
