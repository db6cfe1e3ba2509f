"""The state folder shared by the drill commands and the drill's background process.

Requests are files that `lab.rehearsal.run.people.ManualStepResponder` answers. `drill.json` holds trainee, drill and
progress.
"""

import json
import os
import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from lab.core.errors import LabBusy, LabError, LabNotRunning, StepFailed
from lab.core.ownership import replace_file
from lab.core.settings import LabSettings
from lab.core.text import Language, _, restored, translations
from lab.core.wait import wait_until

REPLY_TIMEOUT_S = 600.0
MODULE, EXERCISE_MODULE = "lab.training.drills", "lab.training.exercises"  # an exercise has a drill in it
REPLY = _("an answer of the drill")
NOTIFICATION_KINDS = ("idle", "busy", "served", "repaired", "wasted", "hint")  # events of which the trainee is told
SECRET_EVENT_KINDS = ("fault", "added", "healed", "rescued")  # events that reveal the fault
_WRITE_LOCK = threading.Lock()


class DrillTimelineEvent(NamedTuple):
    """An entry in a drill's timeline.

    Attributes:
        at: Unix time.
        kind: A key of `lab.training.drills.words.EVENTS`.
        where: A server or a hospital area.
        what: The fault, part, hint or typed command.
    """

    at: float
    kind: str
    where: str
    what: str = ""


def to_bilingual_json(values: Mapping[str, Any]) -> str:
    """Serialise values as one JSON line that keeps both languages of each text."""
    return json.dumps({**values, "zh": translations(values)}, ensure_ascii=False)


def from_bilingual_json(line: str | bytes) -> dict[str, Any]:
    """Parse a JSON line written by `to_bilingual_json`, or raise ValueError."""
    values = dict(json.loads(line))
    return dict(restored(values, values.pop("zh", {})))


@dataclass(frozen=True)
class DrillState:
    """The files through which the `lab drill` commands and the drill's background process communicate."""

    folder: Path

    @classmethod
    def for_lab(cls, settings: LabSettings) -> DrillState:
        """Return the object that reads and writes the drill's state files for the lab with these settings."""
        return cls(settings.state / "drill")

    @property
    def requests_folder(self) -> Path:
        """The folder in which `lab drill` commands write their requests to the drill's background process."""
        return self.folder / "desk"

    @property
    def shell_host_markers_folder(self) -> Path:
        """The folder with an entry for each server on which the trainee opened a shell."""
        return self.folder / "shells"

    @property
    def log_file(self) -> Path:
        """The path of the log of the drill's background process.

        The trainee should not read this log, because it names the injected fault.
        """
        return self.folder / "log"

    @property
    def language(self) -> Language | None:
        """The language of the running drill, or None if no drill is running."""
        return Language(self.read_drill_json().get("lang", Language.EN)) if self.is_process_active() else None

    def read_drill_json(self) -> dict[str, Any]:
        """Return the content of drill.json: the trainee's details, the drill's id and the drill's progress.

        Return an empty dict if the file is missing or invalid.
        """
        try:
            return from_bilingual_json((self.folder / "drill.json").read_bytes())
        except OSError, ValueError:
            return {}

    def update_drill_json(self, **values: Any) -> None:
        """Merge values into drill.json."""
        self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        with _WRITE_LOCK:
            replace_file(self.folder / "drill.json", to_bilingual_json({**self.read_drill_json(), **values}) + "\n")

    def log_event(self, kind: str, where: str = "", what: str = "", at: float = 0.0) -> None:
        """Append an event, by default with the current time. This is safe across processes."""
        with (self.folder / "events").open("a", encoding="utf-8") as file:
            file.write(to_bilingual_json(DrillTimelineEvent(at or time.time(), kind, where, what)._asdict()) + "\n")

    def events(self) -> list[DrillTimelineEvent]:
        """Return all events, oldest first."""
        file = self.folder / "events"
        lines = file.read_bytes().split(b"\n")[:-1] if file.exists() else []
        return sorted((DrillTimelineEvent(**from_bilingual_json(line)) for line in lines), key=lambda event: event.at)

    def pop_unread_notifications(self) -> list[DrillTimelineEvent]:
        """Return the trainee's unread notifications, and mark them as read."""
        calls, heard = [event for event in self.events() if event.kind in NOTIFICATION_KINDS], self.folder / "heard"
        read_count = int(heard.read_text()) if heard.exists() else 0
        if len(calls) > read_count:
            replace_file(heard, str(len(calls)))
        return calls[read_count:]

    def read_all_events_and_log_access(self) -> list[DrillTimelineEvent]:
        """Return all events of the running drill, including the injected faults that are normally hidden.

        Also log that someone viewed them, so that the training record can show this.
        """
        self.require_running_drill()
        self.log_event("looked")
        return self.events()

    def is_process_active(self) -> bool:
        """Return whether the drill's process is alive and has no result yet."""
        facts = self.read_drill_json()
        pid = facts.get("pid", 0)
        try:
            cmdline = Path(f"/proc/{pid}/cmdline").read_bytes() if pid and "result" not in facts else b""
            return any(name.encode() in cmdline for name in (MODULE, EXERCISE_MODULE))
        except OSError:
            return False

    def is_attempt_in_progress(self) -> bool:
        """Return whether the trainee's attempt at a drill has started and has not ended yet."""
        return self.is_process_active() and self.read_drill_json().keys() & {"began", "ended"} == {"began"}

    def is_fault_location_hidden(self) -> bool:
        """Return whether the console must hide where the fault is: from a drill's preparation to its first hint."""
        running = self.is_process_active() and "ended" not in self.read_drill_json()
        return running and not any(event.kind == "hint" for event in self.events())

    def require_running_drill(self) -> dict[str, Any]:
        """Check that a drill is in progress, and return the content of its state file, drill.json.

        Raise LabNotRunning if no drill is running, and LabBusy if the drill is being prepared or scored.
        """
        if not self.is_process_active():
            todo = _("Run `lab drill start`")
            raise LabNotRunning(_("No drill is under way"), todo=todo)
        if not self.is_attempt_in_progress():
            todo = _("Try again in a minute")
            raise LabBusy(_("The drill is being prepared or scored"), todo=todo)
        return self.read_drill_json()

    def send_request(self, what: str, **detail: Any) -> Any:
        """Send a request to the drill's process and return its answer. Raise LabNotRunning, LabBusy or StepFailed."""
        self.require_running_drill()
        name = f"{time.time_ns()}-{os.getpid()}"
        replace_file(
            self.requests_folder / f"{name}.ask.json",
            json.dumps({"clause": name, "what": what, "detail": detail}) + "\n",
        )
        answer = self.requests_folder / f"{name}.done.json"
        wait_until(lambda: answer.exists() or not self.is_process_active(), REPLY_TIMEOUT_S, REPLY)
        if not answer.exists():
            if "result" in self.read_drill_json():
                self.require_running_drill()  # it was over before it could answer
            raise self._unexpected_exit_error()
        reply = json.loads(answer.read_bytes())
        payload = from_bilingual_json(reply["said"]) if reply["status"] == "ok" else {"error": reply["said"]}
        if "error" in payload:
            raise StepFailed(payload["error"])
        return payload["answer"]

    def wait_for_drill_json_key(self, key: str, seconds: float) -> Any:
        """Wait for a key in drill.json and return its value. Raise TimedOut, or StepFailed if the process ends."""
        wait_until(lambda: key in self.read_drill_json() or not self.is_process_active(), seconds, REPLY, interval=0.2)
        if key not in self.read_drill_json():
            raise self._unexpected_exit_error()
        return self.read_drill_json()[key]

    def _unexpected_exit_error(self) -> StepFailed:
        what, todo = _("The drill ended unexpectedly"), _("See {}", context="drills").format(self.log_file)
        return StepFailed(what, where=self.read_drill_json().get("problem", ""), todo=todo)


def require_no_running_drill(settings: LabSettings) -> None:
    """Raise LabError if a drill is running.

    Commands that would show the injected fault to the trainee call this function first.
    """
    if DrillState.for_lab(settings).is_process_active():
        todo = _("`lab drill look --instructor` shows the cause, and is noted")
        raise LabError(_("A drill is under way"), todo=todo)
