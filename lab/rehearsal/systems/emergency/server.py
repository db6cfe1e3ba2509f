"""Control of the emergency server in a rehearsal: its commands, timers and nightly copies."""

import json
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any

import httpx

from lab.core.errors import LabError, StepFailed
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.core.wait import wait_until
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.systems.copies.audit import CopyAudit, get_copy_audit
from lab.replica.docker.servers import COPIES
from lab.replica.docker.servers import EMERGENCY_SETTINGS as SETTINGS
from lab.replica.handle import Replica
from lab.results.details import AlarmDetail, CopyContentsDetail, NightDetail, NightlyCopy
from lab.results.timeline import Kind

NIGHTLY_COPY_TIMEOUT_S = 300.0
UNIT, TIMER, WATCH_TIMER = "emergency-nightly.service", "emergency-nightly.timer", "emergency-watch.timer"
UNITS = (UNIT, "emergency-watch.service")
COPY_START_S = 2  # from the start of the timers until the nightly copy begins
COPY_DUE_S = 12  # and until it must be ready
TIMERS_SCRIPT = ShellScript(__file__, "timers.sh")
PROGRAMS = ("haproxy.service", "ce@00.service", "ce@01.service")
Values = dict[str, Any]


@dataclass
class EmergencyServer:
    """The interface to the emergency server, which keeps nightly copies of the main database.

    Attributes:
        timeout: How many seconds to wait for a nightly copy to finish.
        audit: An optional object that compares each copy with the main database.
        allowance_s: How many seconds longer a slow engine may take for a copy's export and import.
    """

    replica: Replica
    record: RunRecord
    timeout: float = NIGHTLY_COPY_TIMEOUT_S
    audit: CopyAudit | None = None
    allowance_s: int = 0

    @property
    def name(self) -> str:
        """The server's host name."""
        return self.replica.topology.group("emergency")[0].name

    @property
    def url(self) -> str:
        """The URL of the emergency application, once it is activated."""
        return f"http://{self.replica.topology.host(self.name).addresses['lan']}"

    @property
    def _copy_timeout_s(self) -> float:
        return self.timeout + self.allowance_s + self.replica.settings.data_allowance_s

    @property
    def _copy_due_s(self) -> int:
        return COPY_DUE_S + self.allowance_s + self.replica.settings.data_allowance_s

    def command(self, *args: str, allowed: tuple[int, ...] = (0,), timeout: float = 120.0, stdin: str = "") -> Values:
        """Run `lab-emergency` and return its JSON output. Raises StepFailed if the exit status is not `allowed`."""
        timeout += self.replica.settings.data_allowance_s
        result = self.replica.exec(self.name, ["lab-emergency", *args], timeout=timeout, check=False, stdin=stdin)
        if result.status not in allowed:
            message = (result.stderr.strip().splitlines() or [_("exit status {}").format(result.status)])[-1]
            raise StepFailed(_("lab-emergency {} failed").format(args[0]), where=message)
        answer: Values = json.loads(result.stdout.splitlines()[-1])
        return answer

    def status(self) -> Values:
        """Run `lab-emergency status` on the emergency server, and return its JSON output as a dict.

        The dict describes the stored database copies, any alarm, and whether a copy is activated for users.
        """
        return self.command("status", allowed=(0, 1))

    def add_copy_summary_to_timeline(self) -> None:
        """Add a summary of the current nightly database copy's contents to the run's timeline."""
        facts = self.command("facts")
        detail = CopyContentsDetail.from_json(facts)
        name = f"{facts['schema']} of {facts['moment']}"
        self.record.add_timeline_entry(Kind.COPY, self.record.now(), detail, name=name)

    def audit_stored_copies_for_changes(self) -> None:
        """Check that the stored nightly database copies have not changed since they were made."""
        status = self.status()
        for copy in (status["current"], *status["kept"]):
            if copy and self.audit:
                self.audit.check_stored_copy_unchanged(copy["schema"])

    def record_missed_nightly_copy(self, timeline_name: str) -> None:
        """Record on the run's timeline that a nightly database copy was not made.

        The entry includes the problems and the alarm that the emergency server reports.
        """
        status = self.status()
        detail = AlarmDetail(alarm=status["alarm"], concerns=status["concerns"], notice=status["notice"])
        self.record.add_timeline_entry(Kind.MISSED_NIGHT, self.record.now(), detail, name=timeline_name)

    @contextmanager
    def shorten_timer_delays(self) -> Iterator[None]:
        """Make two systemd timers fire a few seconds after they start, until the `with` block ends.

        One timer starts the nightly copy. The other timer checks that the copy is ready.
        """
        due_s = self._copy_due_s
        delays = (f"{TIMER}:{COPY_START_S}", f"{WATCH_TIMER}:{due_s}")
        self.replica.exec(self.name, TIMERS_SCRIPT.argv("shorten", SETTINGS, f"{due_s / 3600:.6f}", *delays))
        try:
            yield
        finally:
            self.replica.exec(self.name, TIMERS_SCRIPT.argv("restore", SETTINGS))

    def start_systemd_timers(self, *, with_alarm_timer: bool) -> None:
        """Start all enabled systemd timers on the emergency server.

        If `with_alarm_timer` is true, also start the timer that raises an alarm when the nightly copy is missing.
        """
        self.replica.exec(self.name, ["systemctl", "start", "timers.target", *[WATCH_TIMER] * with_alarm_timer])

    def wait_for_copy_failure_alarm(self, stage: str) -> None:
        """Wait until the emergency server reports that the nightly database copy has failed.

        `stage` is the step that must have failed, such as `export` or `import`. Raises TimedOut.
        """

        def alarmed() -> bool:
            alarm = self.status()["alarm"]
            return bool(alarm and alarm["stage"] == stage)

        wait_until(alarmed, self._copy_due_s + 60, _("an alarm about the stage {}").format(stage), interval=1)

    def wait_for_next_copy_start(self, previous_start_time: str) -> None:
        """Wait until a nightly copy begins after the one that began at `previous_start_time`. Raises TimedOut."""
        what = _("the timer to start a nightly copy")
        wait_until(lambda: self.last_copy_start_time() != previous_start_time, COPY_START_S + 60, what, interval=0.5)

    def last_copy_start_time(self) -> str:
        """Return the start time of the last nightly copy; empty before the first."""
        try:
            return str(json.loads(self._read_state_file("progress.json"))["began"])
        except LabError, ValueError:
            return ""

    def deactivate_without_merging_data(self) -> bool:
        """Deactivate the emergency system if an interrupted rehearsal left it activated.

        Its new data are not merged into the main database. Return True if it had to be deactivated.
        """
        opening = self.status()["opening"]
        if opening is None or opening["merged"]:
            return False
        self.record.say(_("closing an emergency system that an interrupted rehearsal left open"))
        self.replica.exec(self.name, ["systemctl", "stop", *PROGRAMS])
        forgotten = ("copies.json", "opening.json", "application.env")  # the copy no longer matches its checksums
        self.replica.exec(self.name, ["rm", "-f", *(f"{COPIES}/{name}" for name in forgotten)])
        self.replica.exec(self.name, ["lab-emergency-firewall"])
        return True

    def start_application(self) -> None:
        """Start the activated system's application and wait until it answers. Raises TimedOut."""
        self.replica.exec(self.name, ["systemctl", "start", *PROGRAMS], timeout=60)
        wait_until(self.is_application_working, 60, _("the emergency system's application to answer"), interval=0.5)

    def is_application_working(self) -> bool:
        """Return whether the application's test transaction succeeds."""
        with suppress(httpx.HTTPError):
            return httpx.get(f"{self.url}/health", timeout=5, trust_env=False).is_success
        return False

    def stop_application(self) -> None:
        """Stop the application, so that no new operations arrive."""
        self.replica.exec(self.name, ["systemctl", "stop", *PROGRAMS], timeout=60)

    def reset_failed_units(self) -> None:
        """Run `systemctl reset-failed` for the services that make and monitor the nightly database copy.

        An interrupted rehearsal can leave these services in the failed state.
        """
        self.replica.exec(self.name, ["systemctl", "reset-failed", *UNITS], check=False)

    def pause_nightly_copies(self) -> None:
        """Stop the systemd timers of the nightly database copy, and wait until any running copy job has ended.

        This prevents a scheduled copy job from running while a test injects faults.
        """
        self.replica.exec(self.name, ["systemctl", "stop", TIMER, WATCH_TIMER])
        self._wait_for_copy()

    def resume_nightly_copies(self) -> None:
        """Start the systemd timer that schedules the nightly database copy.

        If a copy was due while the timer was stopped, systemd starts that copy immediately.
        """
        self.replica.exec(self.name, ["systemctl", "start", TIMER], check=False)

    def snapshot_before_nightly_copy(self) -> Values:
        """Take a snapshot of the main database, so that the next nightly copy can be compared with it.

        The snapshot is taken only if `audit` is set. Return the emergency server's current status.
        """
        if self.audit:
            self.audit.snapshot_before_nightly_copy()
        return self.status()

    def run_nightly_copy(self, timeline_name: str) -> Values:
        """Make a nightly copy now, record the result on the timeline, and return the result.

        The result's field `failed` is empty if the copy succeeded.
        """
        before, begin = self.snapshot_before_nightly_copy(), self.record.now()
        self.record.say(_("nightly copy: {}").format(timeline_name))
        # One blocking call: on a small machine, polling would slow the copy down.
        self.replica.exec(self.name, ["systemctl", "start", UNIT], timeout=self._copy_timeout_s, check=False)
        return self.wait_and_record_copy_result(timeline_name, before, begin)

    def run_copy_with_direct_export(self, timeline_name: str) -> Values:
        """Copy the main database now, with an export that writes its dump directly to the emergency server.

        Record the result on the run's timeline under `timeline_name`, and return the result.
        """
        before, begin = self.snapshot_before_nightly_copy(), self.record.now()
        self.record.say(_("nightly copy: {}").format(timeline_name))
        command = ["lab-emergency", "nightly", "--way", "straight"]
        self.replica.exec(self.name, command, timeout=self._copy_timeout_s, check=False)
        return self.wait_and_record_copy_result(timeline_name, before, begin)

    def wait_and_record_copy_result(self, timeline_name: str, status_before: Values, start_time: float) -> Values:
        """Wait until the nightly copy job ends, record its result on the timeline, and return the result.

        `status_before` is the emergency server's status before the job, and `start_time` is the job's start time.
        If `audit` is set, a successful copy is also compared with the main database.
        """
        self._wait_for_copy()
        until, after = self.record.now(), self.status()
        progress: Values = json.loads(self._read_state_file("progress.json"))
        self.replica.exec(self.name, ["systemctl", "reset-failed", UNIT], check=False)
        detail = replace(
            NightDetail.from_json(progress),
            alarm=after["alarm"],
            concerns=after["concerns"],
            notice=after["notice"],
            before=_name_current_copy(status_before),
            after=_name_current_copy(after),
            copy=NightlyCopy.from_json(after["current"]) if after["current"] else None,
            owner_in_code=self.audit.list_code_that_oracle_breaks() if self.audit and not progress["failed"] else (),
        )
        self.record.add_timeline_entry(Kind.NIGHT, start_time, detail, name=timeline_name, until=until)
        if self.audit and after["current"] and not progress["failed"]:
            self.audit.compare_new_nightly_copy(after["current"]["schema"])
        return progress

    def _wait_for_copy(self) -> None:
        def inactive() -> bool:
            result = self.replica.exec(self.name, ["systemctl", "is-active", UNIT], check=False)
            return result.stdout.strip() not in ("activating", "active", "deactivating")

        wait_until(inactive, self._copy_timeout_s, _("the nightly copy to finish"), interval=0.3)

    def _read_state_file(self, name: str) -> str:
        return self.replica.exec(self.name, ["cat", f"{COPIES}/{name}"]).stdout


def _name_current_copy(status: Values) -> str:
    current = status["current"]
    return f"{current['schema']} of {current['moment']}" if current else ""


def get_emergency_server(context: RunContext) -> EmergencyServer:
    """Return the emergency server, whose copies are recorded and compared in this run."""
    job_s = context.scenario.control.data_pump_allowance_s if context.scenario.control else 0
    return EmergencyServer(context.replica, context.record, audit=get_copy_audit(context), allowance_s=2 * job_s)
