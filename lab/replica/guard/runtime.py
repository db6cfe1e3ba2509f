"""Enforce the rules inside Ansible, in the methods that every task, lookup and plugin passes through."""

import subprocess
import sys
from collections.abc import Callable, Mapping
from functools import cache, wraps
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible._internal._task import TaskContext
from ansible.executor.task_executor import TaskExecutor
from ansible.plugins.loader import PluginLoader, lookup_loader
from ansible.plugins.strategy import StrategyBase
from ansible.template import Templar
from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionPkgLoaderBase as CollectionLoader

from lab.replica.guard import rules

# Variables that send a connection elsewhere, or start another program on the control machine.
DETOURS = ("ansible_docker_extra_args", "mitogen_via")
# These win over `ansible_host`: the first with Mitogen, and the second without it.
CONTAINER_NAMES = ("ansible_ssh_host", "ansible_docker_host")
LOCAL_DETOURS = ("mitogen_via", "ansible_shell_executable", "ansible_executable", "ansible_become_exe")
ADDRESSES = "{{range .NetworkSettings.Networks}}{{with .IPAMConfig}}{{.IPv4Address}} {{end}}{{end}}"


@cache
def restrict_ansible_to_lab_containers() -> None:
    """Patch Ansible in this process and its workers, so that playbooks cannot act outside the replica.

    Raises:
        AttributeError: This Ansible version lacks a method that must be patched.
    """
    call_first(StrategyBase, "_queue_task", _require_allowed_host)
    call_first(TaskExecutor, "_set_connection_options", _require_task_inside_lab)
    call_first(lookup_loader, "get", lambda name, *_, **__: rules.require_allowed_lookup(name))
    call_first(PluginLoader, "_load_module_source", lambda *_, path, **__: rules.require_trusted_plugin(Path(path)))
    call_first(CollectionLoader, "get_code", lambda loader, *_: rules.require_trusted_import(loader._source_code_path))


def call_first(owner: object, name: str, check: Callable[..., None]) -> None:
    """Patch a method, so that `check` is called first, with the same arguments."""
    method = getattr(owner, name)

    @wraps(method)
    def checked(*arguments: object, **options: object) -> Any:
        check(*arguments, **options)
        return method(*arguments, **options)

    setattr(owner, name, checked)


def _require_allowed_host(strategy: Any, host: Any, task: Any, task_vars: Any, play_context: Any) -> None:
    """Raise AnsibleError if an Ansible task's inventory host is not a container of this lab.

    The rule also applies to tasks with `delegate_to`. Localhost is allowed as an exception, unless
    the task belongs to one of the lab's Ansible roles for servers.
    """
    variables = {**task_vars, **task_vars["hostvars"].raw_get(host.name)} if task.delegate_to else task_vars
    for_servers = rules.find_ansible_role_defining_task(task) not in ("", rules.HUMAN_STEP)
    if for_servers or host.name not in rules.LOCALHOST or not is_local_connection(task, variables):
        _require_lab_container(host.name, task, variables)


def _require_task_inside_lab(executor: Any, variables: Any, templar: Any) -> None:
    """Raise AnsibleError if the task that is about to run could act outside the replica.

    The check runs in Ansible's worker process. Only the worker knows the real target host after
    delegation, and for each loop item.
    """
    task = executor._task
    local = is_local_connection(task, variables)
    if not local:
        _require_lab_container(task.delegate_to or executor._host.name, task, variables)
    rules.require_allowed_action(task, local=local)
    if local and rules.strip_collection_prefix(task.action) not in rules.LOCAL_ACTIONS:
        _sanitize_and_validate_local_task(
            task, variables, _resolve_ansible_variable(task, TaskContext.current().task_vars, "lab_name")
        )


def _sanitize_and_validate_local_task(task: Any, variables: Mapping[str, Any], lab: str) -> None:
    """Prevent a playbook from misusing a trusted Ansible task that runs on the control machine.

    The task's `environment` and `module_defaults` are always cleared.

    Raises:
        AnsibleError: The variables replace a program that runs the task (such as Python or the
            shell), or the task's URL points outside the lab.
    """
    task.environment, task.module_defaults = [], []
    if _resolve_ansible_variable(task, variables, "ansible_python_interpreter") != sys.executable or any(
        map(variables.get, LOCAL_DETOURS)
    ):
        raise rules.make_forbidden_action_error(
            f"the task {task.get_name()!r} would start another program on the control machine"
        )
    if "url" in task.args:
        address = urlsplit(task.args["url"]).netloc
        if address not in _run_docker("inspect", "--format", ADDRESSES, *_list_lab_containers(lab)):
            raise rules.make_forbidden_action_error(f"{address} is not an address of this lab")


def _require_lab_container(name: str, task: Any, variables: Mapping[str, Any]) -> None:
    """Raise AnsibleError unless the host is a container of this lab and is reached directly by Docker.

    Only Docker's list of containers is read. No connection to the host is opened.
    """
    connection = _resolve_ansible_variable(task, variables, "ansible_connection", task.connection)
    direct = connection in ("docker", "community.docker.docker") and not any(map(variables.get, DETOURS))
    keys = (key if key in variables else "ansible_host" for key in CONTAINER_NAMES)
    containers = {_resolve_ansible_variable(task, variables, key, name) for key in keys}
    if not (direct and containers <= set(_list_lab_containers(_resolve_ansible_variable(task, variables, "lab_name")))):
        raise rules.make_forbidden_action_error(f"{name} is not a container of this lab")


def is_local_connection(task: Any, variables: Mapping[str, Any]) -> bool:
    """Tell whether a task with these variables runs on the control machine."""
    return (
        rules.strip_collection_prefix(_resolve_ansible_variable(task, variables, "ansible_connection", task.connection))
        == "local"
    )


def _resolve_ansible_variable(task: Any, variables: Mapping[str, Any], name: str, default: str = "") -> str:
    return str(Templar(loader=task.get_loader(), variables=variables).template(variables.get(name, default)))


def _list_lab_containers(lab: str) -> list[str]:
    return _run_docker("ps", "--all", "--filter", f"label=lab.name={lab}", "--format", "{{.Names}}") if lab else []


@cache
def _run_docker(*arguments: str) -> list[str]:
    try:
        result = subprocess.run(["docker", *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    except OSError:
        return []
    return result.stdout.split()
