"""Enforce the rules inside Ansible, in the methods that every task, lookup and plugin passes through."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable, Mapping
from functools import cache, wraps
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible.executor.task_executor import TaskExecutor
from ansible.plugins.loader import PluginLoader, lookup_loader
from ansible.plugins.strategy import StrategyBase
from ansible.template import Templar

from lab.replica.guard import rules

# Variables that send a connection elsewhere, or start another program on the control machine.
DETOURS = ("ansible_docker_host", "ansible_docker_extra_args", "ansible_ssh_host", "mitogen_via")
LOCAL_DETOURS = ("mitogen_via", "ansible_shell_executable", "ansible_executable", "ansible_become_exe")
ADDRESSES = "{{range .NetworkSettings.Networks}}{{with .IPAMConfig}}{{.IPv4Address}} {{end}}{{end}}"


@cache
def install() -> None:
    """Switch the guard on for this process and its workers. Raises AttributeError with an unknown Ansible."""
    _check_before(StrategyBase, "_queue_task", _check_host)
    _check_before(TaskExecutor, "_set_connection_options", _check_task)
    _check_before(lookup_loader, "get", lambda name, *_, **__: rules.require_lookup(name))
    _check_before(PluginLoader, "_load_module_source", lambda *_, path, **__: rules.require_installed(Path(path)))


def _check_before(owner: object, name: str, check: Callable[..., None]) -> None:
    method = getattr(owner, name)

    @wraps(method)
    def checked(*arguments: object, **options: object) -> Any:
        check(*arguments, **options)
        return method(*arguments, **options)

    setattr(owner, name, checked)


def _check_host(strategy: Any, host: Any, task: Any, task_vars: Any, play_context: Any) -> None:
    """Check the task's host, also where the task is delegated, as a power switch is. A refusal ends the whole run."""
    variables = {**task_vars, **task_vars["hostvars"].raw_get(host.name)} if task.delegate_to else task_vars
    for_servers = rules.lab_role_of(task) not in ("", rules.HUMAN_STEP)
    if for_servers or host.name not in rules.LOCALHOST or not _is_local(task, variables):
        _require_container(host.name, task, variables)


def _check_task(executor: Any, variables: Any, templar: Any) -> None:
    """Check where the task really runs, which only the worker knows: after delegation, and for each item of a loop."""
    task = executor._task
    local = _is_local(task, variables)
    if not local:
        _require_container(task.delegate_to or executor._host.name, task, variables)
    rules.require_action(task, local=local)
    if local and rules.short_name(task.action) not in rules.LOCAL_ACTIONS:
        _confine_own_role(task, variables, _value(task, executor._job_vars, "lab_name"))


def _confine_own_role(task: Any, variables: Mapping[str, Any], lab: str) -> None:
    """Refuse variables that point one of the lab's roles at an outside address or another program."""
    task.environment, task.module_defaults = [], []
    if _value(task, variables, "ansible_python_interpreter") != sys.executable or any(
        map(variables.get, LOCAL_DETOURS)
    ):
        raise rules.refusal(f"the task {task.get_name()!r} would start another program on the control machine")
    if "url" in task.args:
        address = urlsplit(task.args["url"]).netloc
        if address not in _docker("inspect", "--format", ADDRESSES, *_containers(lab)):
            raise rules.refusal(f"{address} is not an address of this lab")


def _require_container(name: str, task: Any, variables: Mapping[str, Any]) -> None:
    """Refuse a host that Docker does not list as a container of this lab, without contacting it."""
    connection = _value(task, variables, "ansible_connection", task.connection)
    direct = connection in ("docker", "community.docker.docker") and not any(map(variables.get, DETOURS))
    if not (
        direct and _value(task, variables, "ansible_host", name) in _containers(_value(task, variables, "lab_name"))
    ):
        raise rules.refusal(f"{name} is not a container of this lab")


def _is_local(task: Any, variables: Mapping[str, Any]) -> bool:
    return rules.short_name(_value(task, variables, "ansible_connection", task.connection)) == "local"


def _value(task: Any, variables: Mapping[str, Any], name: str, default: str = "") -> str:
    return str(Templar(loader=task.get_loader(), variables=variables).template(variables.get(name, default)))


def _containers(lab: str) -> list[str]:
    return _docker("ps", "--all", "--filter", f"label=lab.name={lab}", "--format", "{{.Names}}") if lab else []


@cache
def _docker(*arguments: str) -> list[str]:
    try:
        result = subprocess.run(["docker", *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    except OSError:
        return []
    return result.stdout.split()
