"""What the trainee's commands and the process that keeps the drill going have in common: a folder.

Requests are files that `lab.rehearsal.people.People` answers; `drill.json` says who practises what.
"""

from __future__ import annotations

import json
import os
import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from lab.core.errors import LabBusy, LabError, LabNotRunning, StepFailed
from lab.core.settings import LabSettings
from lab.core.text import Language, Text, restored, translations
from lab.core.wait import wait_until
from lab.results.store import write_whole

ANSWER_SECONDS = 600.0
MODULE, EXERCISE_MODULE = "lab.training.drills", "lab.training.exercises"  # an exercise has a drill in it
REPLY = Text("an answer of the drill", "演练进程应答")
CALLS = ("idle", "busy", "served", "repaired", "wasted", "hint")  # events of which the trainee is told
SECRET = ("fault", "healed", "rescued")  # events that name the trouble
_NOTING = threading.Lock()


class Event(NamedTuple):
    """Something that happened in a drill. at: Unix time; kind: a key of `lab.training.drills.words.EVENTS`; where: a
    server or an area of the hospital; what: the fault, the part, the hint, or the command that was typed."""

    at: float
    kind: str
    where: str
    what: str = ""


def packed(values: Mapping[str, Any]) -> str:
    """A line of JSON that keeps both languages of its texts."""
    return json.dumps({**values, "zh": translations(values)}, ensure_ascii=False)


def unpacked(line: str | bytes) -> dict[str, Any]:
    """What `packed` was given. Raises ValueError."""
    values = dict(json.loads(line))
    return dict(restored(values, values.pop("zh", {})))


@dataclass(frozen=True)
class Room:
    """One lab's drill."""

    folder: Path

    @classmethod
    def of(cls, settings: LabSettings) -> Room:
        """The lab's own."""
        return cls(settings.state / "drill")

    @property
    def desk(self) -> Path:
        """Where requests are put."""
        return self.folder / "desk"

    @property
    def shells(self) -> Path:
        """Has an entry for each server on which the trainee has opened a shell."""
        return self.folder / "shells"

    @property
    def log(self) -> Path:
        """What the drill's process says; it names the fault."""
        return self.folder / "log"

    @property
    def language(self) -> Language:
        """That in which the lab's last drill was started."""
        return Language(self.facts().get("lang", Language.EN))

    def facts(self) -> dict[str, Any]:
        """Who practises what, and how far it is; empty where no drill was ever begun."""
        try:
            return unpacked((self.folder / "drill.json").read_bytes())
        except (OSError, ValueError):
            return {}

    def note(self, **values: Any) -> None:
        """Add to the facts."""
        self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        with _NOTING:
            write_whole(self.folder / "drill.json", packed({**self.facts(), **values}) + "\n")

    def log_event(self, kind: str, where: str = "", what: str = "", at: float = 0.0) -> None:
        """Add an event, by default of this moment. Several processes may."""
        with (self.folder / "events").open("a", encoding="utf-8") as file:
            file.write(packed(Event(at or time.time(), kind, where, what)._asdict()) + "\n")

    def events(self) -> list[Event]:
        """All so far, in order."""
        file = self.folder / "events"
        lines = file.read_bytes().split(b"\n")[:-1] if file.exists() else []
        return sorted((Event(**unpacked(line)) for line in lines), key=lambda event: event.at)

    def calls(self) -> list[Event]:
        """The calls that the trainee has not heard yet, and hears now."""
        calls, heard = [event for event in self.events() if event.kind in CALLS], self.folder / "heard"
        known = int(heard.read_text()) if heard.exists() else 0
        if len(calls) > known:
            write_whole(heard, str(len(calls)))
        return calls[known:]

    def reveal(self) -> list[Event]:
        """The instructor's view: all events, the faults included. The look is noted. Raises as `require` does."""
        self.require()
        self.log_event("looked")
        return self.events()

    def under_way(self) -> bool:
        """Whether the drill's process lives, and has not come to its result."""
        facts = self.facts()
        pid = facts.get("pid", 0)
        try:
            words = Path(f"/proc/{pid}/cmdline").read_bytes() if pid and "result" not in facts else b""
            return any(name.encode() in words for name in (MODULE, EXERCISE_MODULE))
        except OSError:
            return False

    def running(self) -> bool:
        """Whether the trainee's clock runs: the drill is neither being prepared nor being marked."""
        return self.under_way() and self.facts().keys() & {"began", "ended"} == {"began"}

    def require(self) -> dict[str, Any]:
        """The facts of the running drill. Raises LabNotRunning, LabBusy."""
        if not self.under_way():
            todo = Text("Run `lab drill start`", "请运行 `lab drill start`")
            raise LabNotRunning(Text("No drill is under way", "当前没有演练"), todo=todo)
        if not self.running():
            todo = Text("Try again in a minute", "请稍后再试")
            raise LabBusy(Text("The drill is being prepared or marked", "演练正在准备或评分"), todo=todo)
        return self.facts()

    def ask(self, what: str, **detail: Any) -> Any:
        """Have the drill's process do something, and return its answer. Raises LabNotRunning, LabBusy, StepFailed."""
        self.require()
        name = f"{time.time_ns()}-{os.getpid()}"
        write_whole(self.desk / f"{name}.ask.json", json.dumps({"clause": name, "what": what, "detail": detail}) + "\n")
        answer = self.desk / f"{name}.done.json"
        wait_until(lambda: answer.exists() or not self.under_way(), ANSWER_SECONDS, REPLY)
        if not answer.exists():
            if "result" in self.facts():
                self.require()  # it was over before it could answer
            raise self._died()
        reply = json.loads(answer.read_bytes())
        said = unpacked(reply["said"]) if reply["status"] == "ok" else {"error": reply["said"]}
        if "error" in said:
            raise StepFailed(said["error"])
        return said["answer"]

    def await_fact(self, name: str, seconds: float) -> Any:
        """Until the drill's process has noted this, or has ended. Raises TimedOut, StepFailed."""
        wait_until(lambda: name in self.facts() or not self.under_way(), seconds, REPLY, interval=0.2)
        if name not in self.facts():
            raise self._died()
        return self.facts()[name]

    def _died(self) -> StepFailed:
        what, todo = Text("The drill has ended by itself", "演练意外中止"), Text("See {}", "请查看 {}").format(self.log)
        return StepFailed(what, where=self.facts().get("problem", ""), todo=todo)


def refuse_to_tell(settings: LabSettings) -> None:
    """Raises LabError during a drill on this lab: the cause is for the trainee to find."""
    if Room.of(settings).under_way():
        todo = Text(
            "`lab drill look --instructor` shows the cause, and is noted",
            "`lab drill look --instructor` 可查看原因，但会记录在案",
        )
        raise LabError(Text("A drill is under way", "已有演练正在进行"), todo=todo)
