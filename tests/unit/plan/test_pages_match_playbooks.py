"""What a playbook changes is on the page, in the same order. tests/replica/printed types the pages."""

import re
import shlex
from collections.abc import Iterator
from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import click
import pytest
import yaml
from jinja2 import ChainableUndefined
from jinja2.nativetypes import NativeEnvironment

from lab.core.settings import ANSIBLE
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import CLAUSE_ID, Instruction, ManualCommand
from lab.plan.procedure import Procedure
from lab.plan.production import GROUPS
from lab.plan.runbook_words import PLANNED_STOP
from lab.plan.servers import name_replica_servers
from lab.sample.cashier.__main__ import cli as cashier
from lab.services.emergency.__main__ import load_cli
from lab.services.emergency.backup_proof import parse_import_command
from lab.services.emergency.failover import cli as failover
from lab.services.standby.__main__ import _build_parser
from tests.replica.printed.test_pages import REHEARSALS

PLAN = read_emergency_plan()
JINJA = NativeEnvironment(undefined=ChainableUndefined)
JINJA.filters["bool"] = bool
JINJA.tests["changed"] = lambda _result: True
READING_MODULES = {"assert", "debug", "pause", "set_fact", "slurp", "wait_for"}
SERVICE_COMMANDS = {
    "stopped": "systemctl stop haproxy ce@00 ce@01",
    "started": "systemctl start ce@00 ce@01 haproxy",
    "restarted": "systemctl restart ce@00 ce@01 haproxy",
}
BACKUP_TASKS = yaml.safe_load((ANSIBLE / "roles/logical_backup/tasks/main.yml").read_text())
# These differ between the replica and real servers, and protect nothing.
LOCAL_OPTIONS = ("directory=", "parallel=", "parfile=", "system@SERVICE")
DESTRUCTIVE = re.compile(r"^Off$|--ban|stop pacemaker|KILL SESSION| empty| merge|--fenced|--discard|--no-follow")
Task = dict[str, Any]
Action = tuple[str, list[str]]  # a pattern for the command, and the servers on which it runs


def render(template: object, values: dict[str, Any]) -> Any:
    return JINJA.from_string(template).render(values) if "{{" in str(template) else template


def list_tasks(parent: Task) -> Iterator[Task]:
    """Yield the tasks of a play or block in the order in which they run. A role becomes a task that imports it."""
    for section in ("pre_tasks", "roles", "tasks", "post_tasks", "block", "rescue", "always"):
        for task in parent.get(section, ()):
            if section == "roles":
                yield {"ansible.builtin.import_role": {"name": task["role"]}, "vars": task}
            else:
                yield from list_tasks(task) if "block" in task else [task]


def list_changes_of_role(role: Task, variables: Task, hosts: list[str]) -> list[Action]:
    if role.get("tasks_from") == "preflight" or role["name"] == "replica_only":
        return []
    if role["name"] == "human_step":  # that of a clause is the step's heading
        return [] if CLAUSE_ID.match(variables["human_step_clause"]) else [("Repair *", [])]
    if role["name"] == "logical_backup":
        return [("*lab-dump-source count *expdp *", hosts), ("lab-emergency prove impdp *", ["emergency-server"])]
    if role["name"] == "his_service":
        return [(SERVICE_COMMANDS[variables["his_service_state"]], hosts)]
    if variables.get("server_power_graceful"):
        return [("shut down", hosts)]
    return [(variables.get("server_power_state", role["name"]), hosts)]


def list_changes(task: Task, hosts: list[str], values: dict[str, Any]) -> list[Action]:
    """Translate a task into commands. A module that is not known here gives its name, which no page has."""
    ((module, arguments),) = [(key.rpartition(".")[2], value) for key, value in task.items() if "." in key]
    if module.endswith("_role"):
        return list_changes_of_role(arguments, task.get("vars", {}), hosts)
    if module == "set_fact" and "lab_planned_stop" in arguments:
        return [(PLANNED_STOP[arguments["lab_planned_stop"]], [])]
    if module in READING_MODULES or task.get("changed_when") is False:
        return []
    if module == "uri" and "method" not in arguments:
        return []
    if module == "systemd_service":
        verb = {"started": "start", "stopped": "stop"}[arguments["state"]]
        return [(f"systemctl {verb} *{arguments['name'].removesuffix('.service')}", hosts)]
    if "KILL SESSION" in str(arguments):
        return [("*KILL SESSION*", hosts)]
    if module != "command":
        return [(f"{module}: {task['name']}", hosts)]
    values = values | {name: render(value, values) for name, value in task.get("vars", {}).items()}
    argv = arguments["argv"]
    argv = render(argv, values) if isinstance(argv, str) else [render(word, values) for word in argv]
    return [(" ".join(argv), [] if argv[:2] == ["crm_resource", "--cleanup"] else hosts)]  # any node will do for that


def find_hosts(play: Task, task: Task, values: dict[str, Any]) -> list[str]:
    if task.get("delegate_to") == "{{ item }}" and task.get("changed_when") is not False:
        return list(render(task["loop"], values))
    groups = re.split("[,:]", render(play["hosts"], values).partition(":!")[0])
    if "group_names" in str(task.get("when")):
        groups = [group for group in groups if JINJA.compile_expression(task["when"])(group_names=[group])]
    return name_replica_servers(groups)


def list_printed_actions(procedure: Procedure, switch_to: str) -> list[Action]:
    actions = []
    for step in procedure.steps:
        for entry in step.hand:
            if entry.page == "servers":
                continue
            if isinstance(entry, Instruction):
                actions.append((entry.text, []))
            elif entry.only != {"dr": "to-main", "main": "to-dr"}[switch_to]:
                actions.append(
                    ("shut down" if entry.graceful else entry.run or entry.power, name_replica_servers(entry.at))
                )
    return actions


def list_missing_actions(procedure: Procedure, switch_to: str = "dr") -> list[str]:
    """List the playbook's changes that the page lacks, has for other servers, or has too early."""
    values = {
        "groups": {group: name_replica_servers([group]) for group in GROUPS},
        "failed_server": "appservers" if "appservers" in procedure.id else "dbservers",  # any of them
        "inventory_hostname": "{host}",
        "declared_by": "'NAME'",
        "switch_to": switch_to,
    }
    changes = []
    for play in procedure.plays:
        for task in list_tasks(play):
            changes += list_changes(task, find_hosts(play, task, values), values)
    page = list_printed_actions(procedure, switch_to)
    position = 0
    missing = []
    for pattern, hosts in changes:
        matches = (n for n, (text, at) in enumerate(page, 1) if fnmatchcase(text, pattern) and {*hosts} <= {*at})
        if following := [number for number in matches if number > position]:
            position = following[0]
        elif pattern != "lab-emergency reopen" or pattern not in str(page):  # for a rare case, a note is enough
            missing.append(pattern)
    return missing


@pytest.mark.parametrize("switch_to", ["dr", "main"])
@pytest.mark.parametrize("name", PLAN.procedures)
def test_the_page_has_every_change_of_the_playbook(name: str, switch_to: str) -> None:
    assert list_missing_actions(PLAN.procedure(name), switch_to) == []


def read_safety_options(lines: list[str], program: str) -> set[str]:
    """Return the options of the one call of a Data Pump program, with the same placeholders for every source."""
    (options,) = [line.partition(f"{program} ")[2] for line in lines if f"{program} " in line]
    # The lab exports only the application's schema (departures.yml).
    options = options.replace("full=y", "schemas={schema}").replace("=full-", "=backup-").replace("$scn", "SCN")
    return {option for option in options.split() if not option.startswith(LOCAL_OPTIONS)}


@pytest.mark.parametrize("page", ["replica", "servers"])
@pytest.mark.parametrize("step", ["3.1-one-A", "3.1.1-C"])
def test_the_backup_has_the_same_safety_options_on_the_page_and_in_the_role(step: str, page: str) -> None:
    values = {
        "logical_backup_schema": "{schema}",
        "__logical_backup_name": "backup-DATE",
        "__logical_backup_scn": {"stdout": "SCN"},
    }
    role = []
    for task in list_tasks({"tasks": BACKUP_TASKS}):
        if command := task.get("ansible.builtin.command"):
            role.append(render(" ".join(command["argv"]), values))
    printed = [command.run for command in PLAN.clause(step).list_commands(page)]
    export = "schemas={schema} dumpfile=backup-DATE.dmp logfile=backup-DATE.log flashback_scn=SCN cluster=n"
    assert read_safety_options(printed, "expdp") == read_safety_options(role, "expdp") == set(export.split())
    assert read_safety_options(printed, "impdp") == read_safety_options(role, "impdp")
    assert parse_import_command(role[-1].split()[2:], "{schema}") == "backup-DATE.dmp"
    assert PLAN.clause(step).list_commands(page)[-1].at == ("emergency[0]",)


@pytest.mark.parametrize("is_omitted", [False, True])
@pytest.mark.parametrize(
    "step, text, wrong",
    [
        ("3.1-one-D", "systemctl start", {"at": ("appserver-1",)}),
        ("3.1-both-E", "'On'", {"power": "Off"}),
        ("3.1.1-E", "stop pacemaker", {"run": "systemctl stop corosync"}),
        ("3.1.1-E", "graceful=True", {"graceful": False}),
        ("3.1.2-C", "systemctl start", {"run": "systemctl start haproxy"}),
        ("3.2.1-A", "systemctl start", {"run": "systemctl start emergency-watch"}),
        ("3.2.1-P", "systemctl start", {"at": ("emergency",)}),
        ("3.3.1-H", "Repair what", {"text": "Wait."}),
        ("dr-switchover-D", "stand-by", {"at": ("standby_appservers",)}),
        ("dr-failover-C", "--fenced", {"run": "lab-standby failover --to main --nonsense"}),
        ("dr-reinstate-B", "--read-only", {"run": "lab-standby edit --read-only off"}),
    ],
)
def test_a_misprint_is_noticed(step: str, text: str, wrong: dict[str, Any], is_omitted: bool) -> None:
    change = {"page": "servers"} if is_omitted else wrong
    clause = PLAN.clause(step)
    hand = tuple(replace(entry, **change) if text in repr(entry) else entry for entry in clause.hand)
    procedure = PLAN.procedure(clause.procedure)
    clauses = tuple(replace(clause, hand=hand) if other is clause else other for other in procedure.clauses)
    assert list_missing_actions(replace(procedure, clauses=clauses))


@pytest.mark.parametrize("task", ["ansible.builtin.command: {argv: [sync]}", "ansible.builtin.file: {path: /x}"])
def test_a_new_play_is_noticed(tmp_path: Path, task: str) -> None:
    procedure = PLAN.procedure("dr-reinstate")
    play = f"- {{name: Tidy up, hosts: standby, tasks: [{{name: New, {task}}}]}}\n"
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "playbooks" / procedure.playbook.name).write_text(procedure.playbook.read_text() + play)
    assert len(list_missing_actions(replace(procedure, own=tmp_path))) == 1


@pytest.mark.parametrize("name", PLAN.procedures)
def test_the_labs_programs_accept_the_printed_options(name: str) -> None:
    programs = {"lab-emergency": load_cli(), "lab-failover": failover, "lab.sample.cashier": cashier}
    for step in PLAN.procedure(name).steps:
        for command in step.list_commands("replica"):
            line = re.split(r" [|<] ?\w", command.run.removeprefix("python -m "))[0]
            line = re.sub(r"\b(FILE|PRICES)\b", ".", re.sub(r"\b(CASHIER|NUMBER|VERSION)\b", "7", line))
            match line.split():
                case ["lab-standby", *_]:
                    _build_parser().parse_args(shlex.split(line)[1:])
                case [program, verb, *_] if program in programs:
                    subcommand: click.Command = programs[program].commands[verb]
                    subcommand.make_context(verb, shlex.split(line)[2:])


@pytest.mark.parametrize("page", ["replica", "servers"])
def test_a_check_precedes_every_destructive_command(page: str) -> None:
    for clause in PLAN.clauses.values():
        is_checked = False
        for entry in (entry for entry in clause.hand if entry.page in ("", page)):
            if isinstance(entry, ManualCommand):
                assert is_checked or not DESTRUCTIVE.search(entry.run or entry.power), clause.id
            else:
                is_checked |= entry.kind == "check"


def test_every_procedure_with_commands_is_rehearsed_from_its_page() -> None:
    with_commands = {clause.procedure for clause in PLAN.clauses.values() if clause.list_commands("replica")}
    assert with_commands == set().union(*REHEARSALS.values())
