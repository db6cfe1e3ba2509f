"""Which stored runs go into a dossier."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, timedelta

from lab.core.errors import BadInput
from lab.core.ownership import read_file
from lab.core.settings import runs_root_folder
from lab.core.text import _
from lab.results.checkers.checker import CHANGE, DRILL, SOAK
from lab.results.measurement import is_measurement
from lab.results.metadata import RunMetadata, parse_valid_metadata
from lab.results.seal import runs as sealed
from lab.results.seal.outline import parse_json_object
from lab.results.store import (
    FINISHED,
    REAL,
    StoredRun,
    find_run,
    list_unverified_runs,
    read_stored_run,
    read_verdict_checking_signature,
    server_time_zone,
    start_time,
)

SAME_DAY_GAP = timedelta(minutes=15)  # runs that begin closer together are of one day, even across midnight
REHEARSE = _("Run `lab rehearse`")


def list_runs_usable_as_evidence() -> list[StoredRun]:
    """Return the stored runs that may be used as audit evidence, oldest first, as `list_unverified_runs` does.

    These are rehearsals, and drills and exercises with real participants. Runs of `lab verify` and soak
    tests are excluded.
    """
    drills = [run for run in list_unverified_runs(runs_root_folder() / "drills") if _has_human_participants(run)]
    return sorted(
        (run for run in [*list_unverified_runs(runs_root_folder()), *drills] if run.run.purpose not in (CHANGE, SOAK)),
        key=start_time,
    )


def read_trusted_runs(candidates: Iterable[StoredRun]) -> Iterator[StoredRun]:
    """Read the candidates one by one, and yield those whose files are unchanged and signed with a trusted key."""
    for candidate in candidates:
        if sealed.verify_run_signature(candidate.path).is_trusted() and (run := read_stored_run(candidate.path)):
            yield run


def find_previous_exercise(run: RunMetadata) -> StoredRun | None:
    """Return the last finished exercise that started before `run` and has the same emergency level.

    `run` is the content of a run.json file. Only runs with a trusted signature count. Return None if
    there is no such exercise.
    """
    earlier = (
        candidate
        for candidate in reversed(list_runs_usable_as_evidence())
        if candidate.run.trigger == run.trigger and candidate.run.started < run.started
    )
    return next((other for other in read_trusted_runs(earlier) if _is_finished(other) and had_its_fault(other)), None)


def had_its_fault(run: StoredRun) -> bool:
    """Return False for an exercise that was closed before its fault, as after a test of the phones."""
    finding = run.verdict.finding_of_checker("departments-served") if run.verdict else None
    return not run.run.exercise or bool(finding and finding.figures)


def select_runs_by_name(names: Sequence[str]) -> list[StoredRun]:
    """Return the stored runs with these names, or the newest finished run if `names` is empty.

    Raise BadInput if a run is not signed with a trusted key, or was changed after it was signed.
    """
    paths = dict.fromkeys(map(find_run, names)) or [next(_read_finished_runs(reversed(_list_candidates()))).path]
    runs = []
    for path in paths:
        metadata = parse_valid_metadata(parse_json_object(read_file(path / "run.json")))
        runs.append(StoredRun(path, metadata, read_verdict_checking_signature(path)))
    for run in runs:
        _require_run_usable_as_evidence(run)
    if len({is_measurement(run.run) for run in runs}) > 1:
        raise BadInput(_("Measurements and the replica's runs cannot share a dossier"), todo=_("Write one for each"))
    return sorted(runs, key=start_time)


def select_runs_by_day(wanted: date | None) -> list[StoredRun]:
    """Return the finished, signed runs of one day, in the servers' time zone.

    The default is the day of the newest run. Raise BadInput if that day has no run, or if a run's
    signature is invalid or not trusted.
    """
    runs = _list_candidates()
    newest = next(_read_finished_runs(reversed(runs)))
    zone = server_time_zone(newest)
    chosen = wanted or start_time(newest).astimezone(zone).date()
    day = list(_read_finished_runs(run for run in runs if start_time(run).astimezone(zone).date() == chosen))
    if not day:
        todo = _("`lab report --list` lists the runs")
        raise BadInput(_("No run on {}").format(chosen), where=str(runs_root_folder()), todo=todo)
    earlier = [run for run in runs if start_time(run).astimezone(zone).date() < chosen]
    for run in _read_finished_runs(reversed(earlier)):
        if start_time(day[0]) - start_time(run) >= SAME_DAY_GAP:
            break
        day.insert(0, run)
    with_seal = [run for run in day if sealed.verify_run_signature(run.path) != sealed.RunSignatureCheckResult()]
    return select_runs_by_name([str(run.path) for run in with_seal or day])


def _has_human_participants(run: StoredRun) -> bool:
    return any(run.path.glob(f"{sealed.DRILL}*")) or (run.run.exercise is not None and not run.run.exercise.trial)


def _is_finished(run: StoredRun) -> bool:
    return run.finished_or_unfinished == FINISHED


def _read_finished_runs(candidates: Iterable[StoredRun]) -> Iterator[StoredRun]:
    return filter(_is_finished, filter(None, (read_stored_run(run.path) for run in candidates)))


def _list_candidates() -> list[StoredRun]:
    """List the replica's runs, or the measurements if none of those is finished. Raises BadInput if neither is."""
    for runs in (list_runs_usable_as_evidence(), list_unverified_runs(runs_root_folder() / REAL)):
        if any(_read_finished_runs(reversed(runs))):
            return runs
    raise BadInput(_("No finished run"), where=str(runs_root_folder()), todo=REHEARSE)


def _require_run_usable_as_evidence(run: StoredRun) -> None:
    seal, what = sealed.verify_run_signature(run.path), _("This run cannot be used as evidence")
    if not seal.is_trusted():
        raise BadInput(
            what,
            where=f"{run.path}: " + seal.status_line(),
            todo=sealed.TRUST_HINT if seal.is_trusted([seal.signer]) else REHEARSE,
        )
    if run.run.purpose == DRILL and not (run.path / sealed.DRILL).exists():
        todo = _("Name a drill that a trainee has finished")
        raise BadInput(what, where=str(run.path), todo=todo)
