"""Which stored runs go into a dossier."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import UTC, date, datetime, timedelta, timezone
from pathlib import Path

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
    StoredRun,
    find_run,
    list_runs_in_folder,
    read_verdict_checking_signature,
    stored_measurements,
)

SAME_DAY_GAP = timedelta(minutes=15)  # runs that begin closer together are of one day, even across midnight
REHEARSE = _("Run `lab rehearse`")


def start_time(run: StoredRun) -> datetime:
    """Return a run's start time, or 1970 if run.json has none."""
    with suppress(ValueError):
        return datetime.fromisoformat(run.run.started).astimezone(UTC)
    return datetime.fromtimestamp(0, UTC)


def server_time_zone(run: StoredRun) -> timezone:
    """Return the servers' time zone, or UTC if the run did not record it."""
    state = run.path / "state.json"
    return timezone(timedelta(seconds=parse_json_object(read_file(state)).get("zone", 0) if state.exists() else 0))


def list_runs_usable_as_evidence(list_runs: Callable[[Path], list[StoredRun]] = list_runs_in_folder) -> list[StoredRun]:
    """Return the stored runs that may be used as audit evidence, oldest first.

    These are rehearsals, and drills and exercises with real participants. Runs of `lab verify` and soak
    tests are excluded.
    """
    drills = [run for run in list_runs(runs_root_folder() / "drills") if _has_human_participants(run)]
    return sorted(
        (run for run in [*list_runs(runs_root_folder()), *drills] if run.run.purpose not in (CHANGE, SOAK)),
        key=start_time,
    )


def find_previous_exercise(run: RunMetadata) -> StoredRun | None:
    """Return the last finished exercise that started before `run` and has the same emergency level.

    `run` is the content of a run.json file. Only runs with a trusted signature count. Return None if
    there is no such exercise.
    """
    alike = (
        candidate
        for candidate in reversed(list_runs_usable_as_evidence())
        if candidate.run.trigger == run.trigger and candidate.seal.is_trusted()
    )
    return next(
        (
            candidate
            for candidate in alike
            if candidate.finished_or_unfinished == FINISHED and candidate.run.started < run.started
        ),
        None,
    )


def select_runs_by_name(names: Sequence[str]) -> list[StoredRun]:
    """Return the stored runs with these names, or the newest finished run if `names` is empty.

    Raise BadInput if a run is not signed with a trusted key, or was changed after it was signed.
    """
    paths = dict.fromkeys(map(find_run, names)) or [_list_finished_runs_or_raise()[-1].path]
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
    runs = _list_finished_runs_or_raise()
    zone = server_time_zone(runs[-1])
    chosen = wanted or start_time(runs[-1]).astimezone(zone).date()
    day = [run for run in runs if start_time(run).astimezone(zone).date() == chosen]
    if not day:
        todo = _("`lab report --list` lists the runs")
        raise BadInput(_("No run on {}").format(chosen), where=str(runs_root_folder()), todo=todo)
    for run in reversed(runs[: runs.index(day[0])]):
        if start_time(day[0]) - start_time(run) < SAME_DAY_GAP:
            day.insert(0, run)
    with_seal = [run for run in day if sealed.verify_run_signature(run.path) != sealed.RunSignatureCheckResult()]
    return select_runs_by_name([str(run.path) for run in with_seal or day])


def _has_human_participants(run: StoredRun) -> bool:
    return any(run.path.glob(f"{sealed.DRILL}*")) or (run.run.exercise is not None and not run.run.exercise.trial)


def _list_finished_runs_or_raise() -> list[StoredRun]:
    for list_runs in (list_runs_usable_as_evidence, stored_measurements):
        if runs := [run for run in list_runs() if run.finished_or_unfinished == FINISHED]:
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
