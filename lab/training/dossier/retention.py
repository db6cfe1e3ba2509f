"""Which stored runs may be deleted: only old runs of rehearsals that `lab due` no longer counts."""

import shutil
from datetime import timedelta

from lab.core.ownership import open_folder
from lab.results.checkers.checker import CHANGE, WITH_PEOPLE
from lab.results.measurement import is_measurement
from lab.results.seal.runs import SEAL, SEALED_FILES
from lab.results.store import LATEST, StoredRun, start_time, stored_runs
from lab.training.dossier.due import ValidRunCriteria

# Until release 2.5, a site's run had the folder `application`.
LABS_FILES = {*SEALED_FILES, SEAL, f"{SEAL}.sig", "report.html", "logs", "application"}


def list_expired_runs(criteria: ValidRunCriteria, keep_days: int) -> list[StoredRun]:
    """List the rehearsals' runs that began more than `keep_days` days ago, and that `lab due` does not count."""
    oldest_kept = criteria.now - timedelta(keep_days)
    old = [run for run in stored_runs() if _is_rehearsal(run) and start_time(run) < oldest_kept]
    return [run for run in criteria.select_runs_not_counted(old) if not _has_users_files(run)]


def delete_run(run: StoredRun) -> None:
    """Delete a run's folder, and the links `latest` that lead to it."""
    for folder in (run.path.parent, run.path.parent.parent):
        with open_folder(folder) as opened:
            if (link := opened / LATEST).is_symlink() and link.resolve() == run.path.resolve():
                link.unlink()
    with open_folder(run.path.parent) as opened:
        shutil.rmtree(opened / run.path.name)


def _has_users_files(run: StoredRun) -> bool:
    return any(path.name not in LABS_FILES for path in run.path.iterdir())


def _is_rehearsal(run: StoredRun) -> bool:
    """Return whether the run is known to be a rehearsal's, in the folder in which the lab stored it."""
    is_readable = start_time(run).timestamp() > 0 and not run.seal.changes
    is_in_place = run.path.parent.name == run.run.procedure
    return is_readable and is_in_place and run.run.purpose not in (*WITH_PEOPLE, CHANGE) and not is_measurement(run.run)
