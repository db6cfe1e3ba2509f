"""A measurement from its first logon to its seal."""

import gc
import secrets
import socket
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from math import inf
from pathlib import Path
from typing import Any

import oracledb
from filelock import FileLock, Timeout

from lab.core.errors import BadInput, LabBusy
from lab.core.ownership import make_folder, read_file, without_links
from lab.core.text import SEMICOLON, Say, _, labelled
from lab.core.wait import deliberate_sleep
from lab.measure import statements
from lab.measure.logon import STEP_S, Account, Connector, close
from lab.measure.probes import DatabaseProbe, Handover, UrlProbe, keep_reading_clients
from lab.measure.recorder import Recorder
from lab.measure.statements import ProbeTable
from lab.results.checkers.judge import compute_run_verdict
from lab.results.checkers.measurement import INSTANCES_UNKNOWN
from lab.results.measurement import ALIVE, END, PRIMARY, STABLE_S, STALL_S, Measurement, is_url
from lab.results.metadata import MEASURE, MeasurementMetadata, parse_metadata
from lab.results.report.page import write_report
from lab.results.run_data import RunData, load_run_data
from lab.results.seal.outline import parse_json_object
from lab.results.seal.runs import verify_run_signature
from lab.results.store import (
    REAL,
    RUNNING,
    RunFolderWriter,
    create_run_folder,
    ensure_private_runs_folder,
    replace_verdict,
)

MAX_TARGETS, QUERY_TIMEOUT_MS = 8, 60_000
UNATTENDED_S = 3600  # how long a measurement without --for goes on after its terminal has gone
TAF_IGNORED = _("{} has TAF (FAILOVER_MODE), which thin mode ignores. To measure it, add --oracle-client")
NOT_SERVING = _("{} does not serve now: {}. Unless it belongs to a standby, correct it before the drill")
ALREADY_OUT = _(
    "{} must serve, so an outage is counted from now on. If it replaces another target, start again, and write `or` "
    "between the two"
)


def parse_targets(words: Sequence[str]) -> tuple[dict[str, str], list[list[str]]]:
    """Return the targets by their keys, such as `#1`, and the keys in the groups that `or` makes. Raises BadInput."""
    targets: dict[str, str] = {}
    groups: list[list[str]] = []
    padded = ["", *(word.lower() for word in words), ""]
    for before, word, after in zip(padded, words, padded[2:], strict=False):
        if word.lower() == "or":
            if {before, after} & {"", "or"} or is_url(before) != is_url(after):
                what = _("`or` must stand between two connect strings, or between two URLs")
                raise BadInput(what, where="TARGET", todo=_("Use e.g. {}").format("HIS_MAIN or HIS_DR"))
            continue
        key = f"#{len(targets) + 1}"
        targets[key] = word
        if before != "or":
            groups.append([])
        groups[-1].append(key)
    return targets, groups


class Watch:
    """All clients of one measurement. The constructor checks the input, and sends nothing. It raises BadInput.

    Attributes:
        warnings: What the people should know before they start the drill.
        stop: Set when the measurement has ended.
    """

    def __init__(
        self, words: Sequence[str], account: Account, table: str | None, timeout_s: float, texts: Sequence[str] = ()
    ) -> None:
        self._targets, self._groups = parse_targets(words)
        targets = self._targets.values()
        if len(targets) > MAX_TARGETS or all(map(is_url, targets)):
            raise BadInput(_("Name at least one connect string, and at most {} targets").format(MAX_TARGETS))
        has_empty_text = not all(map(str.strip, texts))  # every page would have it
        if has_empty_text or (texts and len(texts) != sum(map(is_url, targets))):
            raise BadInput(_("--expect does not match the URLs"), todo=_("Give it once for each URL, in their order"))
        self.names = {key: account.name_target(target) for key, target in self._targets.items()}
        self.stop = threading.Event()
        self._account = account
        self._timeout_s = timeout_s
        self._table = None if table is None else ProbeTable.parse(table, account.user)
        self._probes: list[DatabaseProbe] = []
        self._urls: list[UrlProbe] = []
        for key, target in self._targets.items():
            if is_url(target):
                self._urls.append(UrlProbe(key, target, texts[len(self._urls)] if texts else "", timeout_s))
            else:
                self._probes.append(DatabaseProbe(key, target, account, self._table, timeout_s))
        self.warnings = self._list_taf_warnings()
        self._instances: list[str] | None = None
        self._problem = ""
        self._end_wanted = inf  # seconds since the run began
        self._end_unattended = inf  # by time.monotonic

    def try_targets(self, say: Say) -> None:
        """Try one target after the other, and check the table. Raises BadInput if nothing can be measured."""
        errors = []
        is_reached = False
        for probe in self._probes:
            say(_("logging on to {}").format(name := self.names[probe.key]))
            try:
                connection, identity = probe.connector.connect()
            except Exception as error:
                if isinstance(error, BadInput) and not is_reached:
                    error.where = labelled(name, error.where) if error.where else name
                    raise
                errors.append(labelled(name, self._account.describe(error)))
                self.warnings.append(NOT_SERVING.format(self._name(probe.key), self._account.describe(error)))
                if probe.connector.abandoned and not is_reached:  # the missing answer may have been a refusal
                    break
                continue
            is_reached = True
            self._examine_first_session(probe, connection, identity)
        if not is_reached:
            todo = _("Start while the database is open; see docs/how-to/measure.md")
            raise BadInput(_("No logon succeeded"), where=SEMICOLON.join(errors), todo=todo)
        if self._instances is None:
            self.warnings.append(INSTANCES_UNKNOWN)
        serving = {probe.key for probe in self._probes if probe.first_session}
        for url in self._urls:
            if failure := url.get():
                self.warnings.append(NOT_SERVING.format(self._name(url.key), failure))
            else:
                serving.add(url.key)
        for group in self._groups:
            if serving.isdisjoint(group):
                self.warnings.append(ALREADY_OUT.format(" or ".join(map(self._name, group))))

    def _examine_first_session(
        self, probe: DatabaseProbe, connection: oracledb.Connection, identity: dict[str, str]
    ) -> None:
        connection.call_timeout = QUERY_TIMEOUT_MS
        if self._table:
            self._table.require_plain_table(connection)
        if statements.is_primary(identity):
            try:
                self._instances = self._instances or statements.read_instances(connection)
            except oracledb.Error:  # the view is optional, but a time-out may have ended the session
                close(connection)
                connection, identity = probe.connector.connect()
            probe.first_session = connection, identity
        else:
            close(connection)

    def _name(self, key: str) -> str:
        return f"{key} {self.names[key]}"

    def _list_taf_warnings(self) -> list[str]:
        with_taf = [probe for probe in self._probes if "FAILOVER_MODE" in probe.connector.dsn.upper()]
        return [TAF_IGNORED.format(self._name(probe.key)) for probe in with_taf if oracledb.is_thin_mode()]

    def list_instances_without_session(self) -> list[str]:
        """Return the instances that were open at the start, and on which no session is open now."""
        missing = set(self._instances or ())
        for probe in self._probes:
            missing -= {session.identity["instance"].upper() for session in probe.open_sessions}
        return sorted(missing)

    def create_run(self, rto_s: float | None, rpo_s: float | None, duration_s: float | None) -> RunFolderWriter:
        """Create the run's folder, apart from those of the replica."""
        limits = {"rto_s": rto_s, "rpo_s": rpo_s}
        run = MeasurementMetadata(
            procedure=MEASURE,
            trigger="with writes" if self._table else "read-only",
            target=" ".join(self.names.values()),
            engine="external",
            limits={name: seconds for name, seconds in limits.items() if seconds},
            purpose=MEASURE,
            real_data=False,  # its clients read and write only their own table
            machine=socket.gethostname(),
            names=self.names,
            connect_strings={key: target for key, target in self._targets.items() if not is_url(target)},
            user=self._account.user,
            table=f"{self._table.owner}.{self._table.name}" if self._table else None,
            key=secrets.token_hex(16),
            timeout_s=self._timeout_s,
            planned_s=duration_s,
            oracle_client=not oracledb.is_thin_mode(),
            instances=self._instances,
            groups=self._groups,
            warnings=self._list_taf_warnings(),
        )
        return create_run_folder(run, ensure_private_runs_folder() / REAL)

    @contextmanager
    def running(self, folder: RunFolderWriter) -> Iterator[Recorder]:
        """Run the clients until `stop` is set, or the block ends. Raises OSError if the run cannot be written."""
        clients = [url.client for url in self._urls]
        for probe in self._probes:
            clients += [probe.session, probe.logon]
        recorder = Recorder(folder, sorted(clients, key=lambda client: client.target))
        reader = Handover()
        self._end_wanted = folder.run.as_measurement().planned_s or inf
        threads = [self._start(partial(self._keep_time, recorder))]
        for probe in self._probes:
            group = next(group for group in self._groups if probe.key in group)
            partners = [other for other in self._probes if other.key in group and other is not probe]
            threads.append(self._start(partial(probe.keep_logging_on, recorder, partners, reader, self._start)))
        self._start(partial(keep_reading_clients, recorder, reader, self.stop))
        for url in self._urls:
            threads.append(self._start(partial(url.keep_getting, recorder, self.stop)))
        try:
            yield recorder
        finally:
            self._stop_all()
            deadline = recorder.now() + self._timeout_s
            with suppress(KeyboardInterrupt):  # a second Ctrl-C must not leave the ledger open
                while recorder.now() < deadline and self._is_calling(threads):
                    deliberate_sleep(STEP_S)
            for probe in self._probes:
                probe.record_unanswered_calls(recorder)
            recorder.close()
            if self._problem:
                folder.update_run_json(lambda run: replace(run, problem=self._problem))

    def end_when_stable(self, now: float) -> None:
        """End the measurement. If the service has only just failed or come back, first see whether that lasts."""
        self._end_wanted = min(self._end_wanted, now)

    def note_hang_up(self) -> None:
        """Go on without a terminal, but not for ever: no person may remember this process."""
        if self._end_wanted == inf:
            self._end_unattended = time.monotonic() + UNATTENDED_S

    def _is_calling(self, threads: Sequence[threading.Thread]) -> bool:
        return any(thread.is_alive() for thread in threads) or any(probe.open_sessions for probe in self._probes)

    def _keep_time(self, recorder: Recorder) -> None:
        noted = 0.0
        gc.freeze()  # so that a collection takes no time
        while not self.stop.wait(STEP_S) and not self._is_over(recorder, now := recorder.now()):
            if recorder.folder.write_error:  # also of a mark or a pause, which another thread could not store
                break
            if now - noted >= 1:
                noted = now
                recorder.note(ALIVE)
                gc.collect()  # each closed connection is a reference cycle with buffers, and `lab` collects rarely
            if time.monotonic() > self._end_unattended:
                self._stop_all(_("its terminal had been gone for an hour"))
            elif not self._urls and all(probe.is_dropped for probe in self._probes):
                self._stop_all(self._probes[0].logon.error)
        self._stop_all(recorder.folder.write_error)
        if not self._problem:  # on a full disk, only the missing end can show it
            recorder.note(END)

    def _is_over(self, recorder: Recorder, now: float) -> bool:
        changes = [client.recovered for client in recorder.clients]
        changes += [client.answered for client in recorder.clients if client.answered and not client.is_served(now)]
        # A page that keeps its client waiting may be slow or dead. Only the request's result shows which.
        changes += [url.client.answered for url in self._urls if 0 < url.client.answered < now - STALL_S]
        stable = max(changes) + STABLE_S + STALL_S  # a logon that only waited may have ended a little later
        return now >= max(self._end_wanted, min(stable, self._end_wanted + 2 * STABLE_S))

    def _stop_all(self, problem: str = "") -> None:
        self._problem = self._problem or problem
        for probe in self._probes:
            probe.stop.set()
        self.stop.set()

    def _start(self, function: Callable[[], None]) -> threading.Thread:
        """Start a thread. Its error ends the measurement, because a dead client would look like an outage."""

        def run() -> None:
            try:
                function()
            except Exception as error:
                self._stop_all(self._account.describe(error))

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return thread


@contextmanager
def lock_unfinished_run(path: Path) -> Iterator[MeasurementMetadata]:
    """Lock a measurement, and yield its run.json. Raises LabError if it still runs, is sealed, or was changed."""
    run = parse_metadata(parse_json_object(read_file(path / "run.json")), str(path / "run.json"))
    if not isinstance(run, MeasurementMetadata) or run.state != RUNNING:
        raise BadInput(
            _("Not an unfinished measurement"), where=str(path), todo=_("`lab report --list` lists the runs")
        )
    lock_file = path / "logs" / "running.lock"
    make_folder(lock_file.parent)
    # FileLock would empty a linked file. Create none here: on some systems, its existence is the lock.
    with suppress(FileNotFoundError):
        open(lock_file, "rb", opener=without_links).close()
    try:
        lock = FileLock(lock_file).acquire(blocking=False)
    except Timeout:
        raise LabBusy(_("This measurement still runs"), where=str(path), todo=_("End it with Ctrl-C")) from None
    with lock:
        open(path / "history.jsonl", "ab", opener=without_links).close()
        if (seal := verify_run_signature(path)).changes:
            raise BadInput(seal.status_line(), where=str(path))
        yield run


def finish(path: Path, account: Account, say: Say) -> bool:
    """Read the final primary, judge the run, and write its report. Return whether the run is finished and sealed.

    It stays unfinished if its rows cannot be read now.
    """
    run_data = load_run_data(path)
    folder = RunFolderWriter(path, run_data.run)
    with suppress(KeyboardInterrupt):  # the string's own retries can take minutes
        if run_data.final is None and (primary := _read_final_primary(run_data, account, say)):
            folder.write_final_rows({PRIMARY: [primary]})
            run_data = replace(run_data, final={PRIMARY: (primary,)})
    verdict = compute_run_verdict(run_data)
    complete = bool(run_data.final or not run_data.run.as_measurement().table)
    if run_data.run.problem or not complete:  # the disk may still be full, and a sealed run cannot be finished later
        replace_verdict(path, verdict)
        write_report(path, run_data)
    if complete:
        folder.save_verdict_and_sign(verdict)
        write_report(path, replace(run_data, run=folder.run))
    return complete


def _read_final_primary(run_data: RunData, account: Account, say: Say) -> dict[str, Any] | None:
    run = run_data.run.as_measurement()
    table = run.table and ProbeTable.parse(run.table, account.user)
    for key in Measurement(run_data).list_likely_primaries():
        say(_("reading the final state from {}").format(run.names[key]))
        connection = None
        try:
            connector = Connector(account, run.connect_strings[key], run.timeout_s, threading.Event(), lambda: True)
            try:
                connection, identity = connector.connect()
            except TimeoutError:
                connection, identity = connector.connect()  # this one waits for a slow server
            if statements.is_primary(identity):
                connection.call_timeout, clients = QUERY_TIMEOUT_MS, None
                rows = statements.query(connection, statements.ROWS.format(table), run.key) if table else []
                with suppress(Exception):  # the loss can be judged without them
                    clients = statements.read_clients(connection)
                return {"target": key, **identity, "rows": [int(row) for (row,) in rows], "clients": clients}
        except Exception as error:
            say(account.describe(error))
        finally:
            close(connection)
    return None
