"""A person who follows a printed runbook. The commands come only from the page's text, and go to an ordinary shell.

What the page leaves to people is done by the rehearsal's simulated staff. A sentence "Check first" is not evaluated.
"""

import json
import os
import re
import subprocess
import sys
import time
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from lab.core.errors import StepFailed
from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.plan import runbook_words as words
from lab.plan.clause import Clause, Condition
from lab.plan.procedure import Procedure
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.runbook import BackupHandler, Steps
from lab.replica.docker.status import can_appserver_commit_transaction
from lab.results.details import BackupFigures, PlannedStopDetail, StepDetail
from lab.results.timeline import Kind

TIMEOUT_S = 90
USAGE_ERRORS = (2, 64, 126, 127)
# Lines that need a value from a desk, or that are typed on a PC. They wait until the simulated staff get there.
FOR_STAFF = re.compile(r"\b(NUMBER|FILE)\b|^python ")
# The simulated staff's work for each "By hand" of a step, where that is more than the step's own.
STAFF_ACTIONS = {"3.2.1-P": ["repair"], "3.3.1-H": ["repair", "3.3.1-H"]}
ENVIRONMENT = {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "no_proxy": "*"}


def split_into_steps(page: str) -> dict[str, list[str]]:
    """Return the paragraphs and code blocks of each step, without the alternative with Ansible."""
    steps = {}
    for section in page.partition("\n## Check\n")[0].split("\n### ")[1:]:
        heading, *blocks = section.partition(words.OR_PLAYBOOK)[0].strip().split("\n\n")
        steps[heading.partition(":")[0]] = blocks
    return steps


def fill_in(line: str, values: dict[str, object]) -> str:
    """Replace the words in capitals for which there is a value."""
    return re.sub(r"\b[A-Z]+\b", lambda word: str(values.get(word[0], word[0])), line)


@dataclass
class Typist:
    """One pass through one runbook.

    Attributes:
        facts: What staff know about the incident, as the playbook's variables: `failed_server`, `switch_to`.
        on_backup: Called with the server's name and the figures when a backup has been proved.
    """

    context: RunContext
    procedure: Procedure
    page: str
    staff: Steps
    facts: dict[str, str]
    on_backup: BackupHandler | None
    _lines_for_staff: dict[str, bool] = field(default_factory=dict)  # of this step: whether each has been typed
    _detail: StepDetail = field(default_factory=StepDetail)
    _last_output: str = ""
    _date: str = field(default_factory=lambda: time.strftime("%Y%m%d-%H%M%S"))
    _stop_began: float = 0.0

    def follow_page(self, repetition: int) -> None:
        """Perform the steps that the incident calls for, and record them as a playbook's are. Raises LabError."""
        record = self.context.record
        claimed = [step for step in self.procedure.clauses if step.id in self.context.scenario.clauses]
        wanted = {step.id: step for step in claimed or self.procedure.steps}
        for name, blocks in split_into_steps(self.page).items():
            if name not in wanted:
                continue
            began = record.now()
            self._detail = StepDetail(status="failed", who=wanted[name].who, human=False, repetition=repetition)
            try:
                self._perform_step(wanted[name], blocks)
                self._detail = replace(self._detail, status="ok")
            finally:
                record.add_timeline_entry(Kind.STEP, began, self._detail, name=name, clause=name, until=record.now())

    def take_line(self, word: str, **values: object) -> str:
        """Return this step's line for staff that has a word, filled in. Raises StepFailed if the page has none."""
        for line in self._lines_for_staff:
            if word in line.split():
                self._lines_for_staff[line] = True
                return fill_in(line, values)
        raise StepFailed("The page has no command for this", where=word)

    def type(self, line: str, stdin: str = "", folder: Path = PROJECT, **variables: str) -> str:
        """Type a line, and return its output. Raises StepFailed unless it ends as the page's comment expects."""
        self.context.record.say(f"$ {line}")
        if system := re.search(r"/redfish/v1/Systems/([\w-]+)", line):
            stdin = self.context.replica.secrets["bmc_passwords"][system[1]] + "\n"
        result = subprocess.run(
            ["bash", "-c", line],
            input=stdin,
            cwd=folder,
            env=os.environ | ENVIRONMENT | variables,
            capture_output=True,
            text=True,
            timeout=600,
            start_new_session=True,  # without a terminal, curl reads the password from its input
        )
        output = result.stdout + result.stderr
        may_fail = (words.EXPECTED["any"] in line or words.MAY_FAIL in line) and result.returncode not in USAGE_ERRORS
        may_fail |= " expdp " in line and result.returncode == 5  # "if the export completes with errors, go on"
        has_sql_error = "sqlplus" in line and re.search(r"SP2-|ORA-(?!0003[01])", output)  # its status is 0 anyway
        if (result.returncode and not may_fail) or has_sql_error:
            raise StepFailed(f"`{line}` ended with {result.returncode}", where=output.strip()[-600:])
        return result.stdout

    def _perform_step(self, step: Clause, blocks: list[str]) -> None:
        self.context.record.say(f"step {step.id}")
        commands = []
        for block in blocks:
            commands += _list_commands(block)
        self._lines_for_staff = {line: False for line in commands if FOR_STAFF.search(line)}
        actions = [name for name in STAFF_ACTIONS.get(step.id, [step.id]) if name in self.staff]
        for before, block in zip(["", *blocks], blocks, strict=False):
            self._follow_sentence(block)
            if block.startswith(words.INSTRUCTIONS["by_hand"].format("")) and actions:
                self._ask_staff(actions.pop(0))
            if self._holds(before):
                self._type_block(block, only_running=before == words.CONDITIONS[Condition.REACHABLE])
        if len(commands) == len(self._lines_for_staff):  # the step is work at a desk
            for name in actions:
                self._ask_staff(name)
        if unused := [line for line, typed in self._lines_for_staff.items() if not typed]:
            raise StepFailed("Staff had no use for a command", where=unused[0])

    def _ask_staff(self, action: str) -> None:
        self.context.runbook.asked[action] = self.page.partition(f"### {action}:")[0]  # what they have been told so far
        self._detail = replace(self._detail, human=True, answered_by="simulated staff", said=self.staff[action]())

    def _holds(self, sentence: str) -> bool:
        """Tell whether the sentence before a code block lets staff type it."""
        for condition, text in words.CONDITIONS.items():
            if match := re.fullmatch(text.replace("{host}", r"(\S+)"), sentence):
                host = match[1] if match.groups() else ""
                if condition in (Condition.FAILED, Condition.SURVIVOR):
                    return (host in self.facts["failed_server"].split(",")) == (condition is Condition.FAILED)
                if condition in (Condition.ACTIVE, Condition.PASSIVE):
                    return (host == self.context.replica.find_active_node()) == (condition is Condition.ACTIVE)
                return condition in (Condition.REACHABLE, f"to-{self.facts.get('switch_to')}")
        return True

    def _follow_sentence(self, sentence: str) -> None:
        """Wait for the application, and note a planned stop, where the page says so."""
        record = self.context.record
        if sentence.startswith(words.PLANNED_STOP["begin"]):
            self._stop_began = record.now()
            record.add_timeline_entry(Kind.PLANNED_STOP, self._stop_began, PlannedStopDetail(servers=[]))
        if "When the application works" in sentence:
            for server in re.findall(r"(\S+) \(`http", sentence) or self.context.clients.process.used.values():
                works = partial(can_appserver_commit_transaction, self.context.replica.topology, server)
                wait_until(works, TIMEOUT_S, f"the application on {server}", interval=0.5)
        if sentence.startswith(words.PLANNED_STOP["end"]):
            detail = PlannedStopDetail(servers=[])
            record.add_timeline_entry(Kind.PLANNED_STOP, self._stop_began, detail, until=record.now())

    def _type_block(self, block: str, *, only_running: bool) -> None:
        lab = self.context.replica
        for line in _list_commands(block):
            host = next((host.name for host in lab.topology.hosts.values() if host.container in line.split()), "")
            if line in self._lines_for_staff or (only_running and lab.container(host).status != "running"):
                continue
            values = {"NAME": self.facts.get("declared_by"), "DATE": self._date}
            for server in self.facts["failed_server"].split(",") if "SERVER" in line else [""]:
                self._type_as_often_as_told(fill_in(line, {**values, "SERVER": server}))
            if "rows_restored" in self._last_output and self.on_backup:
                figures = BackupFigures.from_json(json.loads(self._last_output.splitlines()[-1]))
                self._detail = replace(self._detail, backup=figures)
                self.on_backup(str(lab.find_active_node()), figures)

    def _type_as_often_as_told(self, line: str) -> None:
        def attempt() -> bool:
            self._last_output = self.type(line)
            return True

        if words.EXPECTED["retry"] in line:
            wait_until(attempt, TIMEOUT_S, f"`{line}` to succeed", interval=1)
        else:
            attempt()


def _list_commands(block: str) -> list[str]:
    return block.splitlines()[1:-1] if block.startswith("```") else []
