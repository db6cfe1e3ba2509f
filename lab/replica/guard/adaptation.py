"""Fit a playbook that was written for production to the replica, inside Ansible, so that its files stay unchanged.

Each part is switched on by an environment variable. The guard's rules apply to the result.
"""

import json
import os
import subprocess
from contextlib import suppress
from functools import cache, wraps
from typing import Any

from ansible.errors import AnsibleActionSkip, AnsibleError
from ansible.executor.task_executor import TaskExecutor
from ansible.module_utils._internal._datatag import AnsibleTagHelper
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.strategy import StrategyBase
from ansible.template import Templar

from lab.core.site_servers import replace_addresses
from lab.replica.guard import ADDRESSES, CONTROL_MACHINE, NOT_TRIED, rules
from lab.replica.guard.runtime import call_first, is_local_connection
from lab.replica.tasks import PlannedTask, get_script, list_settings_beyond_container

MOVED = (*rules.LOCAL_CHECKS, "gather_facts")  # a play for localhost gathers facts unless it says otherwise


def adapt_playbooks_to_replica() -> None:
    """Patch Ansible in this process and its workers. Call it after the guard's patches, so that they come later."""
    if addresses := os.environ.get(ADDRESSES):
        _replace_addresses_in_files(*json.loads(addresses))
    if container := os.environ.get(CONTROL_MACHINE):
        _move_local_checks(container)
    if os.environ.get(NOT_TRIED):
        call_first(TaskExecutor, "_get_action_handler_with_module_context", _skip_task_beyond_container)


def _replace_addresses_in_files(addresses: dict[str, str], lan: str) -> None:
    """Replace production's addresses in all that Ansible reads as text: variables, playbooks and templates."""
    read = DataLoader.get_text_file_contents

    @wraps(read)
    def read_with_replica_addresses(*arguments: Any, **options: Any) -> str:
        text = read(*arguments, **options)
        replaced: str = AnsibleTagHelper.tag_copy(text, replace_addresses(text, addresses, lan))
        return replaced

    DataLoader.get_text_file_contents = read_with_replica_addresses


def _move_local_checks(container: str) -> None:
    """Let each local `wait_for` or `uri` of a user run in this container, which is started on first use."""
    queue = StrategyBase._queue_task

    @wraps(queue)
    def queue_in_container(strategy: Any, host: Any, task: Any, task_vars: Any, play_context: Any) -> None:
        if _is_local_check(host, task, task_vars):
            _start(container)
            task = task.copy()
            task.delegate_to = container
            connection = dict.fromkeys(("ansible_host", "ansible_ssh_host", "ansible_docker_host"), container)
            connection |= {"ansible_connection": "docker", "ansible_python_interpreter": "/usr/bin/python3"}
            task.vars = {**task.vars, **connection, "ansible_user": "root"}
        queue(strategy, host, task, task_vars, play_context)

    StrategyBase._queue_task = queue_in_container


def _is_local_check(host: Any, task: Any, variables: Any) -> bool:
    if rules.strip_collection_prefix(task.action) not in MOVED or rules.find_ansible_role_defining_task(task):
        return False
    if not task.delegate_to:
        return host.name in rules.LOCALHOST or (task.connection == "local") or is_local_connection(task, variables)
    with suppress(AnsibleError):  # it depends on a loop's item, so the guard decides
        return Templar(task.get_loader(), variables).template(task.delegate_to) in rules.LOCALHOST
    return False


@cache
def _start(container: str) -> None:
    if subprocess.run(["docker", "start", container], stdin=subprocess.DEVNULL, capture_output=True).returncode:
        raise AnsibleError(f"The container {container}, which stands in for the control machine, does not start")


def _skip_task_beyond_container(executor: Any, **_options: Any) -> None:
    """Record a task, or one item of its loop, that changes what a container cannot have. Raises AnsibleActionSkip."""
    task = executor._task
    planned = PlannedTask(rules.strip_collection_prefix(task.action), task.args, "")
    if names := list_settings_beyond_container(planned):
        with open(os.environ[NOT_TRIED], "a", encoding="utf-8") as file:
            file.write(json.dumps([", ".join(names), task.get_path()]) + "\n")
        if get_script(planned).split()[-1:] != ["--system"]:  # that sets the server's own net.* settings as well
            raise AnsibleActionSkip("A container cannot have this")
