"""The instructor's view of all labs on this machine, and the actions on them."""

import subprocess
import sys
import threading
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from time import monotonic
from typing import Any, Literal

from pydantic import BaseModel

from lab.core.errors import BadInput, LabBusy, LabError
from lab.core.settings import runs_root_folder, selected_site_folder, state_root_folder
from lab.core.text import Language, Text, _, labelled
from lab.provision.built import FILE as BUILD_RECORD
from lab.provision.hospital import SiteReplica
from lab.replica.docker.lock import find_lock_holder
from lab.replica.faults.catalogue import fault_title, load_fault_definitions
from lab.replica.faults.registry import get_fault_by_name, read_unhealed_faults_file
from lab.results.seal.runs import DRILL
from lab.site.lab_name import load_saved_lab_settings
from lab.site.loader import read_site
from lab.training.console.fault_groups import group_faults
from lab.training.console.view import CachedLabStatusView, TimedCache
from lab.training.console.words import WORDS
from lab.training.drills import words
from lab.training.drills.course import supported_drills
from lab.training.drills.debrief import VERDICTS, build_debriefing_text
from lab.training.drills.drill import get_drill_by_name, require_known_name
from lab.training.drills.register import PERSONAL_FIELDS, parse_trainee_name, read_drill_results
from lab.training.drills.state import SECRET_EVENT_KINDS
from lab.training.drills.status_lights import server_display_name

MAX_EVENTS_SHOWN = 12  # of a trainee's events
CAUSES = ("fault", "rescued")  # events that name the drill's own fault; those of added ones are the instructor's own
REPAIR_CHECK_S = 5.0
DOUBLE_CLICK_S = 2.0  # the same action within this time after its reply is not performed again


class InstructorAction(BaseModel):
    """A form posted from the instructor's page. `action` is the pressed button."""

    action: Literal["seat", "remove", "start", "stop", "hint", "reveal", "inject", "heal", "heal_added"]
    lab: str
    drill: str = ""
    who: str = ""
    staff_number: str = ""
    department: str = ""
    instructor: str = ""
    language: Language = Language.EN
    unannounced: bool = False
    text: str = ""
    fault: str = ""
    target: str = ""


@dataclass(frozen=True)
class PerformedAction:
    """An action and its reply. `ended` is the time of the reply on the monotonic clock."""

    action: InstructorAction
    reply: str
    ended: float


@dataclass
class TraineeLabController:
    """One trainee's lab (a set of practice servers), as controlled from the instructor's web page.

    `said` is the output of the last command that the instructor ran for this lab.
    """

    view: CachedLabStatusView
    said: str = ""
    _busy: threading.Lock = field(default_factory=threading.Lock)
    _performing: threading.Lock = field(default_factory=threading.Lock)
    _last: PerformedAction | None = None

    def __post_init__(self) -> None:
        self._repaired = TimedCache(self._find_repaired_faults, REPAIR_CHECK_S)

    def _find_repaired_faults(self) -> set[tuple[str, str]]:
        """Ask the servers, because a trainee's repair does not change the list of injected faults."""
        replica, repaired = self.view.replica, set()
        for name, host in read_unhealed_faults_file(replica):
            fault = get_fault_by_name(name, replica.settings.site)
            with suppress(LabError):
                if not fault.describe_if_present(replica, host):
                    repaired.add((name, host))
        return repaired

    def form_options(self) -> dict[str, Any]:
        """Return the choices for the selection lists on the instructor's page.

        `drills` and `hosts` map each name to its label. `faults` maps each group's title to its faults,
        and `targets` maps each fault's name to the hosts on which it can be injected.
        """
        self.view.replica.reload_standby_setting()
        topology, site = self.view.replica.topology, read_site(selected_site_folder())
        faults = [
            fault
            for fault in load_fault_definitions().values()
            if site.supports_fault(fault.name) and fault.applicable_hosts(topology)
        ]
        return {
            "drills": {
                drill.id: (f"{drill.course}. " if drill.course else "") + words.format_drill_heading(drill)
                for drill in supported_drills(site)
            },
            "faults": group_faults(faults),
            "targets": {fault.name: fault.applicable_hosts(topology) for fault in faults},
            "hosts": {name: server_display_name(host) + f" ({name})" for name, host in topology.hosts.items()},
        }

    def current_status(self) -> dict[str, Any]:
        """Return the state, start time and recent events of the trainee's drill, for the instructor's page.

        Events that would show the drill's own fault are omitted. `attempt` changes with each new drill.
        """
        drill_state = self.view.drill_state
        facts, running = drill_state.read_drill_json(), drill_state.is_attempt_in_progress()
        hidden = (*CAUSES, "opened") if drill_state.is_fault_location_hidden() else CAUSES
        events = [
            (event.at - facts.get("began", event.at), words.describe_event(event))
            for event in drill_state.events()
            if event.kind not in hidden
        ]
        return {
            "state": self._describe_drill_state(facts),
            "began": facts.get("began") if running else 0,
            "events": [] if self._is_replacing_drill(facts) else events[-MAX_EVENTS_SHOWN:],
            "attempt": facts.get("pid", ""),
        }

    def _is_replacing_drill(self, drill_json: dict[str, Any]) -> bool:
        """Whether the next trainee's drill is being prepared, while the files are still those of the last one."""
        is_starting = self._busy.locked() and self._last is not None and self._last.action.action == "start"
        return is_starting and "result" in drill_json

    def describe_active_faults(self) -> list[str]:
        """Return a heading and a line for each fault that is injected and not healed.

        A drill's own faults are listed only after the instructor has looked at the cause, which is noted.
        """
        drill_state = self.view.drill_state
        faults = read_unhealed_faults_file(self.view.replica)
        if faults and drill_state.is_attempt_in_progress():
            repaired = self._repaired()
            faults = [pair for pair in faults if pair not in repaired]
        notes = [] if faults else [WORDS["no_faults"]]
        events = drill_state.events()
        if drill_state.is_process_active() and not any(event.kind == "looked" for event in events):
            added = {(event.what, event.where) for event in events if event.kind == "added"}
            faults = [pair for pair in faults if pair in added]
            notes = [WORDS["secret_faults"]]
        lines = [labelled(_("{} on {}").format(name, host), fault_title(name)) for name, host in faults]
        return [WORDS["active_faults"], *lines, *notes] if lines else [*notes]

    def format_debriefing(self) -> str:
        """Return the explanation of the lab's last drill, or an empty string until that drill is scored."""
        facts = self.view.drill_state.read_drill_json()
        if "passed" not in facts.get("result", {}) or self._is_replacing_drill(facts):
            return ""
        try:
            return build_debriefing_text(get_drill_by_name(facts["drill"]), {**facts, **facts["result"]})
        except BadInput as error:  # the drill's file was removed or changed since
            return error.format_one_line()

    def _describe_drill_state(self, drill_json: dict[str, Any]) -> Text:
        if self.view.drill_state.is_attempt_in_progress():
            name = get_drill_by_name(drill_json["drill"]).title if drill_json["announced"] else WORDS["unannounced"]
            return WORDS["practises"].format(drill_json["who"], name)
        if self._busy.locked() or self.view.drill_state.is_process_active():
            return WORDS["busy"]
        if find_lock_holder(self.view.replica.settings.state):
            return WORDS["locked"]
        if self.view.is_switched_off():
            return WORDS["free_and_off"]
        if result := drill_json.get("result"):
            return WORDS["result"].format(drill_json["who"], result["points"], VERDICTS[result.get("passed", False)])
        return WORDS["free"]

    def perform_action(self, action: InstructorAction, language: Language) -> str:
        """Perform an instructor's action, such as injecting a fault, and return the message to display.

        The second click of a double click gets the reply of the first, however long that takes.
        """
        arrived = monotonic()
        with self._performing:
            if not (self._last and self._last.action == action and arrived < self._last.ended + DOUBLE_CLICK_S):
                self._last = PerformedAction(action, self._dispatch_action(action, language), monotonic())
            return self._last.reply

    def _dispatch_action(self, action: InstructorAction, language: Language) -> str:
        """Start a `lab` command for the action, or send it to the process of the running drill."""
        if action.action == "start":
            parse_trainee_name(action.who)  # without a name, the command would take the previous trainee's
            details = [f"--{name.replace('_', '-')}={getattr(action, name)}" for name in ("who", *PERSONAL_FIELDS)]
            details += ["--unannounced"] if action.unannounced else []
            return self._start_lab_command(
                ["drill", "start", "--json", *details], [action.drill], action.language, quiet=True
            )
        if action.action == "remove":
            if self.view.drill_state.is_process_active():
                raise LabBusy(_("A drill is under way"), todo=_("End it first"))
            return self._start_lab_command(["down"], [], language, quiet=True)
        if action.action in ("inject", "heal", "heal_added") and not self.view.drill_state.is_process_active():
            command = {"inject": ["inject"], "heal": ["heal"], "heal_added": ["heal", "--all"]}[action.action]
            return self._start_lab_command(
                ["faults", *command], [] if "--all" in command else [action.fault, action.target], language
            )
        return self._perform_action_on_running_drill(action)

    def _perform_action_on_running_drill(self, action: InstructorAction) -> str:
        drill_state = self.view.drill_state
        match action.action:
            case "reveal":
                return words.LINES.join(
                    words.describe_event(event)
                    for event in drill_state.read_all_events_and_log_access()
                    if event.kind in SECRET_EVENT_KINDS
                )
            case "hint":
                return WORDS["hinted" if drill_state.send_request("hint", text=action.text.strip()) else "no_hint"]
            case "heal" | "heal_added":
                which = {"fault": action.fault, "host": action.target} if action.action == "heal" else {}
                return WORDS["repaired" if drill_state.send_request("heal", **which) else "no_fault"]
            case "inject":
                drill_state.send_request("add", fault=action.fault, target=action.target)
            case "stop":
                drill_state.send_request("stop")
        return WORDS["done"]

    def _start_lab_command(
        self, command: list[str], arguments: list[str], language: Language, *, quiet: bool = False
    ) -> str:
        """Start a `lab` command in a background thread, and return an empty string immediately.

        The output is stored later in `self.said`. If `quiet` is true, only an error message is stored.
        Raise LabBusy if the previous command is still running.
        """
        if not self._busy.acquire(blocking=False):
            raise LabBusy(WORDS["busy"])
        options = ["--lab", self.view.replica.settings.name, "--lang", language, "--", *filter(None, arguments)]

        def run() -> None:
            try:
                process = subprocess.run(
                    [sys.executable, "-m", "lab.cli", *command, *options], capture_output=True, text=True
                )
                self.said = (
                    process.stderr.strip().rpartition("\n")[2]
                    if process.returncode
                    else ""
                    if quiet
                    else process.stdout
                )
            finally:
                self._busy.release()

        self.said = ""
        threading.Thread(target=run, daemon=True, name="desk").start()
        return ""


def _format_result(entry: Mapping[str, Any], titles: Mapping[str, str]) -> tuple[str, ...]:
    date = f"{words.unix_time_to_server_datetime(entry['at'], entry['zone']):%Y-%m-%d %H:%M %Z}"
    result = WORDS["points"].format(entry["points"], VERDICTS[entry["passed"]])
    return date, entry["who"], entry["staff_number"], titles.get(entry["drill"], entry["drill"]), result


class TraineeLabCollection:
    """The collection of trainees' labs that an instructor controls from the web console.

    It contains every lab on this machine that simulates the same hospital as the console's own lab.
    """

    def __init__(self, view: CachedLabStatusView) -> None:
        self.own = view.replica.settings
        self._seats = {self.own.name: TraineeLabController(view)}
        self._added = {self.own.name}
        self._result_files: list[Path] = []
        self._results: list[tuple[str, ...]] = []

    def seats(self) -> dict[str, TraineeLabController]:
        """Return the labs of this site that have servers now, and those that the instructor has added, by name."""
        built = {path.parent.name for path in state_root_folder().glob(f"*/{BUILD_RECORD}")}
        wanted = built | self._added
        for name in sorted(wanted - self._seats.keys()):
            settings = load_saved_lab_settings(name)
            if name in self._added or settings.site == self.own.site:
                self._seats.setdefault(name, TraineeLabController(CachedLabStatusView(SiteReplica(settings))))
        return {name: seat for name, seat in self._seats.copy().items() if name in wanted}

    def add_trainee_lab(self, name: str) -> None:
        """Add a trainee's lab to the classroom. Raise BadInput for an invalid name.

        The lab's servers are created later, when its first drill starts.
        """
        self._added.add(load_saved_lab_settings(name).name)

    def remove_trainee_lab(self, action: InstructorAction, language: Language) -> str:
        """Remove a lab's servers and, once they are gone, its seat. Raise BadInput for the console's own lab."""
        if action.lab in ("", self.own.name):
            raise BadInput(_("The console's own lab cannot be removed here"), todo=_("Run `lab down`"))
        reply = self.get_trainee_lab(action.lab).perform_action(action, language)
        self._added.discard(action.lab)
        return reply

    def list_results(self) -> list[tuple[str, ...]]:
        """Return a row for each drill in the training record, the newest first. Seals are checked when one is added."""
        files = sorted(runs_root_folder().glob(f"drills/*/2*/{DRILL}.sig"))
        if files != self._result_files:
            titles = {drill.id: drill.title for drill in supported_drills(read_site(selected_site_folder()))}
            self._results = [_format_result(entry, titles) for entry in reversed(read_drill_results())]
            self._result_files = files
        return self._results

    def get_trainee_lab(self, name: str) -> TraineeLabController:
        """Return the trainee's lab with this name. Raise BadInput for an unknown name.

        An empty name selects the lab for which the console was started.
        """
        seats = self.seats()
        require_known_name(name or self.own.name, list(seats), _("lab"))
        return seats[name or self.own.name]
