"""`lab measure`."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

import click
from rich.cells import set_cell_size

from lab.cli.bilingual import echo, option
from lab.core.errors import BadInput, MachineNotReady
from lab.core.privacy import mask_secrets
from lab.core.settings import selected_site_folder
from lab.core.terms import translate_status_word
from lab.core.text import SEMICOLON, _, escaped, labelled, local
from lab.health.oracle_client import load_oracle_client
from lab.measure.lifecycle import Watch, finish, lock_unfinished_run
from lab.measure.logon import Account
from lab.measure.probes import DISCOVERY_S
from lab.measure.recorder import ClientState, Recorder
from lab.measure.statements import DDL
from lab.results.checkers.measurement import NO_LIMIT
from lab.results.measurement import KINDS
from lab.results.store import RunFolderWriter, find_run, read_verdict_checking_signature
from lab.results.verdict import EXIT_STATUS, Outcome
from lab.site.outage_limit import read_site_rto

REFRESH_S, MAX_DETAILS = 0.25, 20
IS_WINDOWS = os.name == "nt"
UNITS = {"": 1, "s": 1, "m": 60, "h": 3600}
SAVE_CURSOR_AND_GO_HOME, RESTORE_CURSOR = "\x1b7\x1b[H", "\x1b8"


def _parse_seconds(text: str, least_s: int = 1) -> float:
    match = re.fullmatch(r"(\d+(?:\.\d+)?)([smh]?)", text)
    if match and least_s <= (seconds := float(match[1]) * UNITS[match[2]]) <= 24 * 3600:
        return seconds
    what = _("Not a time from {} s to 24 h").format(least_s)
    raise BadInput(what, where=text, todo=_("Use e.g. {}").format("90, 10m, 8h"))


def _parse_seconds_or_zero(text: str) -> float:
    return _parse_seconds(text, least_s=0)


@click.command(
    help=_(
        "Measure the outage and the loss while people fail over your real database.\n\n"
        "TARGET is a connect string, an alias from $TNS_ADMIN/tnsnames.ora, or a URL for GET. Each must serve. Write "
        "`or` between targets that replace each other; then one of them must serve.\n\nIt needs no root and no "
        "replica (docs/how-to/measure.md). It only reads, unless you name a table that the DBA has created:\n\n"
        "\b\n{};\n\nExit status: 0 passed, 1 failed, 2 could not be judged, or bad input."
    ).format(DDL.format("lab_probe")),
    epilog="\b\nExample:\n  lab measure HIS_MAIN or HIS_DR --user probe --password-file probe.password "
    "--table lab_probe --rto 60",
)
@click.argument("targets", nargs=-1, metavar="TARGET...")
@option("--user", metavar="NAME", help=_("The database account."))
@option("--password-file", required=True, type=click.Path(path_type=Path), help=_("A file with its password."))
@option("--table", metavar="NAME", help=_("Insert numbered rows into this table, to count the loss."))
@option(
    "--rto",
    type=_parse_seconds,
    metavar="TIME",
    help=_("The longest outage that passes, such as 60 or 5m. [default: the site's]"),
)
@option("--rpo", type=_parse_seconds_or_zero, metavar="TIME", help=_("A shorter loss passes. [default: 0, no loss]"))
@option("--expect", "texts", multiple=True, metavar="TEXT", help=_("A text that the page must have; one for each URL."))
@option("--for", "duration", type=_parse_seconds, metavar="TIME", help=_("End after this time. [default: at Ctrl-C]"))
@option("--timeout", type=_parse_seconds, metavar="TIME", help=_("The time-out of a call. [default: 5]"))
@option("--oracle-client", is_flag=True, help=_("Log on through the installed Oracle client (thick mode)."))
@option("--finish", "unfinished", metavar="RUN", help=_("Judge a run that was killed, or ended without a database."))
def command(
    targets: tuple[str, ...],
    user: str | None,
    password_file: Path,
    table: str | None,
    rto: float | None,
    rpo: float | None,
    texts: tuple[str, ...],
    duration: float | None,
    timeout: float | None,
    oracle_client: bool,
    unfinished: str | None,
) -> int:
    """Measure until the end, or take an unfinished run. Then judge the run, and return its exit status."""
    if unfinished:
        if any((targets, user, table, rto, rpo is not None, texts, duration, timeout, oracle_client)):
            raise BadInput(_("--finish takes only --password-file"), todo=_("The run has its other settings"))
        with lock_unfinished_run(path := find_run(unfinished)) as run:
            if run.oracle_client:
                load_oracle_client()
            return _finish_and_print(path, Account(run.user, password_file), password_file)
    if rpo is not None and table is None:
        raise BadInput(_("--rpo needs --table"), todo=_("Without rows, no loss can be counted"))
    if not rto and (site := selected_site_folder()) and (rto := read_site_rto(site)):
        _say(_("the limit of an outage is {:g} s, from site.yml").format(rto))
    if oracle_client:
        load_oracle_client()
    account = Account(user or "", password_file)
    watch = Watch(targets, account, table, timeout or 5.0, texts)
    watch.try_targets(_say)
    if not rto:
        watch.warnings.append(NO_LIMIT)
    folder = watch.create_run(rto, rpo, duration)
    with lock_unfinished_run(folder.path):
        try:
            _measure(watch, folder, account)
            return _finish_and_print(folder.path, account, password_file)
        except OSError as error:
            todo = _("Make room, and run: {}").format(_format_finish_command(folder.path, password_file))
            raise MachineNotReady(_("The run cannot be written"), where=str(error), todo=todo) from None


def _measure(watch: Watch, folder: RunFolderWriter, account: Account) -> None:
    with suppress(KeyboardInterrupt), watch.running(folder) as recorder:
        if hasattr(signal, "SIGHUP"):
            signal.signal(signal.SIGHUP, lambda *_signal: watch.note_hang_up())
        if hasattr(signal, "SIGTTIN"):
            signal.signal(signal.SIGTTIN, signal.SIG_IGN)  # reading the terminal would stop a background job
        threading.Thread(target=_read_marks, args=(recorder, account), daemon=True).start()
        with suppress(KeyboardInterrupt):
            _display(recorder, watch)
        watch.end_when_stable(recorder.now())
        if not watch.stop.wait(1):
            _say(_("The service has only just failed or come back. Measuring for a few more seconds."))
        watch.stop.wait()


def _say(text: str) -> None:
    with suppress(OSError):  # Ctrl-C also ends the `tee` that reads this, and the run must still be sealed
        echo(escaped(text))


def _read_marks(recorder: Recorder, account: Account) -> None:
    with suppress(OSError), open(0, "rb", buffering=0, closefd=False) as keyboard:
        for line in keyboard:
            if text := line.decode(errors="replace").strip():
                recorder.mark(escaped(mask_secrets(text, [account.password]))[:200])


def _display(recorder: Recorder, watch: Watch) -> None:
    """Show the clients at the top of a terminal, where they leave the typed line alone. A file gets only changes."""
    if terminal := sys.stdout.isatty() and not IS_WINDOWS:  # its older consoles cannot save the cursor
        click.clear()
        echo("\n" * 2 * len(recorder.clients))
    _say(labelled(_("run"), recorder.folder.path))
    _say(labelled("PID", os.getpid()))
    for warning in watch.warnings:
        _say(_("warning: {}").format(warning))
    if planned_s := recorder.folder.run.as_measurement().planned_s:
        _say(_("Type a line to mark the timeline. It ends after {:g} s; an earlier end is no pass.").format(planned_s))
    else:
        _say(_("Type a line to mark the timeline. Ctrl-C ends the measurement."))
    are_instances_checked = False
    shown: dict[int, object] = {}
    while not watch.stop.wait(REFRESH_S):
        now = recorder.now()
        if now > 2 * DISCOVERY_S and not are_instances_checked:
            are_instances_checked = True
            for name in watch.list_instances_without_session():
                _say(_("warning: instance {} has no session yet, so its failure would not be seen").format(name))
        rows = [_describe_client(client, watch.names, now) for client in recorder.clients]
        if terminal:
            width = shutil.get_terminal_size().columns - 1
            lines = "\n".join(set_cell_size(line, width) for row in rows for line in row)
            with suppress(OSError):  # ssh has hung up
                click.echo(SAVE_CURSOR_AND_GO_HOME + lines + RESTORE_CURSOR, nl=False)
            continue
        for number, client in enumerate(recorder.clients):
            if shown.get(number) != (state := (client.is_served(now), client.where, client.error)):
                shown[number] = state
                _say(f"{now:7.1f}  " + "".join(rows[number]).rstrip())


def _describe_client(client: ClientState, names: Mapping[str, str], now: float) -> tuple[str, str]:
    state = (
        _("served for {:.0f} s").format(now - client.since)
        if client.is_served(now)
        else _("NOT SERVED for {:.0f} s").format(now - client.answered)
    )
    error = local(_("last error: {}").format(escaped(client.error))) if client.error else ""
    name = f"{client.target} {names[client.target][:30]}, {local(KINDS[client.kind])}"
    return escaped(f"{name}: {local(state)}"), "    " + f"{escaped(client.where)}  {error}".strip()


def _finish_and_print(path: Path, account: Account, password_file: Path) -> int:
    complete = finish(path, account, _say)
    verdict = read_verdict_checking_signature(path)
    assert verdict
    for finding in verdict.findings:
        _say(labelled(_("{} ({})").format(finding.checker, translate_status_word(finding.verdict)), finding.summary))
        for detail in (*finding.details[:MAX_DETAILS], *(["…"] if finding.details[MAX_DETAILS:] else [])):
            _say("  " + local(detail))
    line = labelled(_("verdict"), SEMICOLON.join((translate_status_word(verdict.verdict), *verdict.summary.values())))
    unchecked = ", ".join(finding.checker for finding in verdict.findings if finding.verdict is Outcome.NOT_CHECKED)
    _say(_("{} ({})").format(line, labelled(_("not checked"), unchecked)) if unchecked else line)
    _say(str(path / "report.html"))
    if not complete:
        _say(_("When the primary can be read again, run: {}").format(_format_finish_command(path, password_file)))
    return EXIT_STATUS[verdict.verdict]


def _format_finish_command(path: Path, password_file: Path) -> str:
    words = ["lab", "measure", "--finish", str(path), "--password-file", str(password_file)]
    return subprocess.list2cmdline(words) if IS_WINDOWS else shlex.join(words)
