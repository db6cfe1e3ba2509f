"""Stored runs: `runs/<procedure>/<UTC time>/`, written so that a killed run leaves a readable, unfinished folder."""

import contextlib
import json
import os
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput, RunDataIncomplete
from lab.core.ownership import (
    give_to_sudo_user,
    hand_over_folder,
    keep_until_handed_over,
    make_folder,
    open_folder,
    open_kept_folder,
    read_file,
    replace_file,
    resolve_folder,
    without_links,
)
from lab.core.privacy import mask_stored_values
from lab.core.settings import runs_root_folder
from lab.core.text import _, translations
from lab.results.metadata import RunMetadata, parse_metadata, parse_valid_metadata
from lab.results.run_data import NodeStateSample, hash_run_data
from lab.results.seal.memory import IntactRuns, remember_intact_runs
from lab.results.seal.outline import parse_json_object
from lab.results.seal.runs import RunSignatureCheckResult, sign_run_files, verify_run_signature
from lab.results.seal.signature import fingerprint, signing_key
from lab.results.timeline import TimelineEntry
from lab.results.verdict import Verdict, verdict_from_dict

# 2: the ledger has an end; 3: state.json and digests; 4: comparisons of copies; 5: new primaries; 6: used_by;
# 7: commit_bursts; 8: a site's binds are aliases, and its messages are masked
SCHEMA = 9
SCHEMA_WITH_MASKS = 8
LATEST = "latest"  # a link to the newest run; an upload or a copy may have made it a folder
FINISHED = "finished"
RUNNING = "running"
KEYS_TO_CHOOSE_BY = (
    *("procedure", "trigger", "target", "engine", "started", "state", "purpose", "exercise"),
    *("clauses", "owed", "plan_hash", "configuration", "hospital", "machine"),
)
REAL = "real"  # the folder in runs/ for `lab measure`, where nothing looks for a rehearsal


@dataclass
class RunFolderWriter:
    """The folder of a run in progress. Files are replaced atomically or grow by whole lines, so they stay readable.

    Attributes:
        write_error: The first error of a write to the folder, from any thread or from the clients' process.
    """

    path: Path
    run: RunMetadata
    timeline: list[TimelineEntry] = field(default_factory=list)
    write_error: str = ""
    _run_lock: threading.Lock = field(default_factory=threading.Lock, repr=False, compare=False)

    @property
    def ledger_path(self) -> Path:
        """The path of history.jsonl, the file that logs all client requests and their results."""
        return self.path / "history.jsonl"

    @property
    def log_folder(self) -> Path:
        """The folder for log files of the run."""
        return self.path / "logs"

    def update_run_json(self, change: Callable[[RunMetadata], RunMetadata]) -> None:
        """Change run.json from any thread: `folder.update_run_json(lambda run: replace(run, problem=text))`.

        Chinese translations of the texts are stored too. If the run is finished, its hashes are recomputed.
        """
        with self._run_lock:
            self.run = change(self.run)
            self._add_chinese_translations()
            if self.run.state == FINISHED:
                self._add_digests()
            self.write_json("run.json", self._mask(self.run.to_json()))

    def add_to_timeline(self, *entries: TimelineEntry) -> None:
        """Add entries to the timeline, replacing any with the same kind, name, clause and time."""
        identities = {(m.kind, m.name, m.clause, m.time) for m in entries}
        self.timeline = [*(m for m in self.timeline if (m.kind, m.name, m.clause, m.time) not in identities), *entries]
        self.timeline.sort(key=lambda entry: entry.time)
        self.write_json("timeline.json", self._mask([entry.to_json() for entry in self.timeline]))

    def append_node_sample(self, sample: NodeStateSample) -> None:
        """Append to samples.jsonl one observation of which nodes have the database open.

        After a failed write, nothing more is stored, because the last line may be incomplete.
        """
        if not self.write_error:
            path = self.path / "samples.jsonl"
            with self._noting_write_error(), open(path, "a", encoding="utf-8", opener=without_links) as file:
                file.write(json.dumps(asdict(sample)) + "\n")

    def note_write_error(self, error: str) -> None:
        """Remember that a record of the run is missing, so that the run will not be judged."""
        self.write_error = self.write_error or error

    @contextlib.contextmanager
    def _noting_write_error(self) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            self.note_write_error(str(error))
            raise

    def write_final_rows(self, tables: Mapping[str, Sequence[Mapping[str, Any]]]) -> None:
        """Write the table rows that were read at the end of the run to final.json."""
        values = {table: [dict(row) for row in rows] for table, rows in tables.items()}
        self.write_json("final.json", self._mask(values), indent=None)

    def save_verdict_and_sign(self, verdict: Verdict) -> None:
        """Save the verdict, sign the run's files, mark the run as finished, and update the `latest` symlinks.

        If signing fails, the run is still marked as finished, and `unsealed` in run.json gives the reason.
        """
        self.write_json("verdict.json", verdict.as_dict())
        self.run = replace(self.run, state=FINISHED, finished=_now().isoformat(timespec="seconds"))
        try:
            self._sign_and_write_run_json()
        except (BadInput, OSError) as error:
            reason = str(error)
            self.update_run_json(lambda run: replace(run, signer="", unsealed=reason))
        hand_over_folder(self.path)
        for link in (self.path.parent / LATEST, self.path.parent.parent / LATEST):
            with contextlib.suppress(OSError):  # on Windows, only administrators may make links
                _replace_symlink(link, self.path)

    def _mask(self, values: Any) -> Any:
        """Mask the messages, unless the run is known to have only invented data."""
        return mask_stored_values(values) if self.run.may_hold_real_data else values

    def _add_chinese_translations(self) -> None:
        if chinese := translations([self.run.to_json(), *(entry.to_json() for entry in self.timeline)]):
            self.run = replace(self.run, zh=chinese)

    def _add_digests(self) -> None:
        self.run = replace(self.run, digests=hash_run_data(self.path, self._mask(self.run.to_json())))

    def _sign_and_write_run_json(self) -> None:
        """Sign the run's files, and then write run.json.

        With this order, a crash cannot leave a run that is marked as finished but has no signature.
        """
        key = signing_key()
        self._add_chinese_translations()
        self.run = replace(self.run, signer=fingerprint(key.public_key()))
        self._add_digests()
        text = json.dumps(self._mask(self.run.to_json()), ensure_ascii=False, indent=1, default=str) + "\n"
        with open_kept_folder(self.path) as folder:
            sign_run_files(folder, key, text)
        replace_file(self.path / "run.json", text)

    def write_json(self, name: str, value: Any, indent: int | None = 1) -> None:
        """Replace one JSON file of the run atomically. `indent=None` is much faster for large values."""
        text = json.dumps(value, ensure_ascii=False, indent=indent, default=str) + "\n"
        with self._noting_write_error():
            replace_file(self.path / name, text)


@dataclass(frozen=True)
class StoredRun:
    """The metadata and the overall result (verdict) of a run that is saved on disk.

    The verdict can be "pass" only if the run's files have a valid signature from a trusted key.
    """

    path: Path
    run: RunMetadata
    verdict: Verdict | None
    seal: RunSignatureCheckResult = RunSignatureCheckResult()

    @property
    def finished_or_unfinished(self) -> str:
        """The run's state: "finished", or "unfinished" if it was killed or is still running."""
        return FINISHED if self.run.state == FINISHED and self.verdict else "unfinished"


def create_run_folder(run: RunMetadata, runs_folder: Path | None = None) -> RunFolderWriter:
    """Create a run's folder below `runs_folder` (by default `runs/`), and its run.json.

    This sets the run's `schema`, `state` and `started`.
    """
    started = _now()
    folder = RunFolderWriter(
        create_dated_folder((runs_folder or ensure_private_runs_folder()) / run.procedure, started), run
    )
    make_folder(folder.log_folder)
    start_time = started.isoformat(timespec="seconds")
    folder.update_run_json(lambda run: replace(run, schema=SCHEMA, state=RUNNING, started=start_time))
    return folder


def ensure_private_runs_folder() -> Path:
    """Create the folder for stored runs if needed, restrict it to the user who runs the lab, and return its path.

    Access is restricted because the runs describe the hospital's systems. If $LAB_RUNS names a
    shared folder such as /tmp, the permissions of that folder are not changed.
    """
    root = runs_root_folder()
    with open_folder(root, create=True) as opened:
        if root.name == "runs" or not any(opened.iterdir()):
            with contextlib.suppress(PermissionError):  # another user's
                opened.chmod(0o700)
            give_to_sudo_user(opened)
    return root


def write_suite_file(name: str, text: str) -> Path:
    """Write a file beside the stored runs, and return its path. It is private even if that folder is shared."""
    path = ensure_private_runs_folder() / name
    replace_file(path, text, 0o600, hand_over=True)
    return path


def stored_runs(procedure: str | None = None) -> list[StoredRun]:
    """Return the stored runs, oldest first. Folders without a run are skipped."""
    return list_runs_in_folder(runs_root_folder(), procedure or "*")


def stored_measurements(procedure: str | None = None) -> list[StoredRun]:
    """Return the stored runs of `lab measure`, oldest first."""
    return list_runs_in_folder(runs_root_folder() / REAL, procedure or "*")


def list_runs_in_folder(root: Path, procedure: str = "*") -> list[StoredRun]:
    """Return the runs stored below `root`, oldest first."""
    return sorted(read_stored_runs(root.glob(f"{procedure}/*")), key=start_order)


def read_stored_runs(paths: Iterable[Path]) -> Iterator[StoredRun]:
    """Yield the runs in these folders, with their seals verified. `paths` may depend on what was yielded so far."""
    with remember_intact_runs() as intact:
        for path in paths:
            if run := read_stored_run(path, intact):
                yield run


def list_unverified_runs(root: Path, procedure: str = "*") -> list[StoredRun]:
    """Return the runs below `root` without verdicts, oldest first. Use them only to choose which runs to read."""
    return sorted(filter(None, map(read_unverified_run, root.glob(f"{procedure}/*"))), key=start_order)


def read_unverified_run(path: Path) -> StoredRun | None:
    """Read KEYS_TO_CHOOSE_BY of run.json, which anyone may have edited. Return None for `latest`, or without a run."""
    if path.name == LATEST or path.is_symlink():
        return None
    try:
        values = parse_json_object(read_file(path / "run.json"))
    except BadInput:  # a link, which `read_stored_run` names
        values = {}
    except OSError:
        return None
    chosen = {key: values[key] for key in KEYS_TO_CHOOSE_BY if key in values}
    return StoredRun(path, parse_valid_metadata(chosen) if values else describe_unreadable_run(path), None)


def describe_unreadable_run(path: Path) -> RunMetadata:
    """Return what the folder's name says about a run."""
    return RunMetadata(procedure=path.parent.name, trigger=path.name)


def start_order(run: StoredRun) -> tuple[str, str]:
    """Return the key that sorts runs oldest first."""
    return run.run.started, run.path.name


def find_run(name: str | None) -> Path:
    """Return the folder of the stored run that `name` identifies.

    `name` is a path, `<procedure>/<time>`, or a procedure id, which selects that procedure's newest
    finished run. None selects the newest finished run of any procedure. Raises BadInput if no run matches.
    """
    root = runs_root_folder()
    # Measurements may come from Windows, and then have no link `latest`.
    measurements = sorted((file.parent for file in (root / REAL).glob("*/2*/verdict.json")), reverse=True)
    if name:
        candidates = [Path(name), root / name, root / name / LATEST, root / REAL / name]
        candidates += [path for path in measurements if path.parent.name == name]
    else:
        candidates = sorted([root / LATEST, *measurements], key=lambda path: path.resolve().name, reverse=True)
    for path in candidates:
        if (path / "run.json").is_file():
            target = path.resolve()
            if target.is_relative_to(root.resolve()):  # such as `latest`, whichever user owns the run
                return resolve_folder(root) / target.relative_to(root.resolve())
            return resolve_folder(path)
    message = _("No stored run {!r}").format(name) if name else _("No stored run")
    raise BadInput(message, where=str(root), todo=_("Name a folder below runs/, or rehearse first"))


def read_verdict_checking_signature(path: Path) -> Verdict | None:
    """Read a run's verdict, and lower it if the run's signature is missing, invalid or untrusted.

    Return None if the run has no verdict. Raises RunDataIncomplete if the verdict file is damaged.
    """
    verdict = read_verdict_ignoring_signature(path)
    return verdict and verify_run_signature(path, quick=True).downgrade_if_untrusted(verdict)


def read_verdict_ignoring_signature(path: Path) -> Verdict | None:
    """Read a run's result from verdict.json without verifying the run's digital signature.

    Return None if the file does not exist. Raises RunDataIncomplete if the file is damaged.
    """
    try:
        return verdict_from_dict(json.loads(read_file(path / "verdict.json").decode()))
    except FileNotFoundError:
        return None
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise RunDataIncomplete(
            _("The stored verdict is damaged"), where=f"{path}: {error}", todo=_("Run `lab report --check`")
        ) from None


def replace_verdict(path: Path, verdict: Verdict) -> None:
    """Replace a stored run's verdict."""
    replace_file(path / "verdict.json", json.dumps(verdict.as_dict(), ensure_ascii=False, indent=1, default=str) + "\n")


def read_stored_run(path: Path, intact: IntactRuns | None = None) -> StoredRun | None:
    """Read the run in this folder and verify its seal. Return None for `latest` or a folder without a run."""
    if path.is_symlink() or path.name == LATEST:
        return None
    if not os.access(path, os.X_OK) and path.is_dir():  # root has not finished this run
        return StoredRun(path, RunMetadata(procedure=path.parent.name), None)
    if not (path / "run.json").is_file():
        return None
    files, sealed = (intact or IntactRuns()).read(path)
    try:
        values = dict(json.loads(files["run.json"].decode()))
        verdict = verdict_from_dict(json.loads(files["verdict.json"].decode())) if "verdict.json" in files else None
        if sealed.changes:  # anything may stand there, and the lists must still be able to name the run
            run = parse_valid_metadata(values)
            run = replace(run, git=None, wanted=())
        else:
            run = parse_metadata(values)
        return StoredRun(path, run, verdict and sealed.downgrade_if_untrusted(verdict), sealed)
    except ValueError, TypeError, KeyError, AttributeError, RunDataIncomplete, BadInput:
        return StoredRun(path, RunMetadata(procedure=path.parent.name), None, sealed)


def create_dated_folder(parent: Path, started: datetime) -> Path:
    """Create a private folder named after this UTC time. The user who called sudo gets it only when it is complete."""
    stem = started.strftime("%Y%m%dT%H%M%SZ")
    for number in range(1, 1000):
        path = parent / (stem if number == 1 else f"{stem}-{number}")
        with open_folder(parent, create=True) as opened, contextlib.suppress(FileExistsError):
            (opened / path.name).mkdir(mode=0o700)
            keep_until_handed_over(path)
            return path
    raise BadInput(_("No free name is left for the run's folder"), where=str(parent))


def _replace_symlink(link: Path, target: Path) -> None:
    with open_folder(link.parent) as folder:
        part = folder / f".{link.name}.part"
        part.unlink(missing_ok=True)
        part.symlink_to(os.path.relpath(target, link.parent))
        os.replace(part, folder / link.name)


def _now() -> datetime:
    return datetime.now(UTC)


def start_time(run: StoredRun) -> datetime:
    """Return a run's start time, or 1970 if run.json has none."""
    with contextlib.suppress(ValueError):
        return datetime.fromisoformat(run.run.started).astimezone(UTC)
    return datetime.fromtimestamp(0, UTC)


def server_time_zone(run: StoredRun) -> timezone:
    """Return the servers' time zone, or UTC if the run did not record it."""
    state = run.path / "state.json"
    return timezone(timedelta(seconds=parse_json_object(read_file(state)).get("zone", 0) if state.exists() else 0))
