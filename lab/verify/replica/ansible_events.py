"""What Ansible's events say about a change's playbook: its errors, its ignored failures, and what ran nowhere."""

import errno
import json
import re
import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from lab.core.privacy import mask_log
from lab.core.settings import ANSIBLE
from lab.replica.guard import REFUSAL
from lab.replica.playbook import Event
from lab.verify.checks.tasks import MISSING_PROGRAM

DATABASE_ERROR = re.compile(r"^(?:ORA|SP2|PLS)-\d+.*", re.MULTILINE)
CONNECTION_CLOSED = re.compile(r"(Shared c|C)onnection to \S+ closed\.?")  # the connection's line, not the script's
LAST_LINES = 5  # of each stream


def ansible_task_error_message(event: Event) -> str:
    """Return the error message of an Ansible task's event; empty if the task succeeded.

    An SQL*Plus error counts even with exit status 0, unless the task has `failed_when` or `ignore_errors`.
    """
    data, failed = event.get("event_data", {}), event["event"] in ("runner_on_failed", "runner_on_unreachable")
    if guarded := REFUSAL.search(json.dumps(data.get("res", {}), default=str)):  # no task may ignore the guard
        return guarded[0]
    if data.get("ignore_errors") or not (failed or event["event"] == "runner_on_ok"):
        return ""
    task_result = data.get("res", {})
    for result in [*(item for item in task_result.get("results", ()) if isinstance(item, dict)), task_result]:
        error = DATABASE_ERROR.search(f"{result.get('stdout', '')}\n{result.get('stderr', '')}")
        if error and (failed or "failed_when_result" not in result):
            return error[0]
        if failed and (result is task_result or result.get("failed")):
            return _describe_failed_result(result)
    return ""


def _describe_failed_result(result: Mapping[str, Any]) -> str:
    command = result.get("cmd")
    # If it cannot start the program, Ansible gives the error's number as `rc`, and no name.
    if command and result.get("rc") == errno.ENOENT and str(result.get("msg")).startswith("Error executing command"):
        return MISSING_PROGRAM.format(shlex.split(command)[0] if isinstance(command, str) else command[0])
    # The answer must begin with the error. `script` and `raw` run on a terminal, which sends theirs to stdout.
    lines = [*_list_last_lines(result.get("stderr", "")), *_list_last_lines(result.get("stdout", ""))]
    return " | ".join(lines) or str(result.get("msg") or result).strip().splitlines()[-1]


def _list_last_lines(output: object) -> list[str]:
    masked = mask_log(str(output).replace("\r\n", "\n"))  # all of it, because a mask may need the earlier lines
    lines = [line for line in map(str.strip, masked.splitlines()) if line and not CONNECTION_CLOSED.fullmatch(line)]
    return lines[-LAST_LINES:]


def list_ignored_failures(events: list[Event]) -> list[tuple[str, str]]:
    """List the path and name of the user's tasks that failed wherever they ran, and were allowed to."""
    failed = []
    worked = []
    for event in events:
        if event["event"] in ("runner_on_ok", "runner_on_failed"):
            data = event["event_data"]
            task = (data["task_path"], data["task"])  # a line can hold several tasks
            result = data.get("res", {})
            if event["event"] == "runner_on_failed" or all(map(_is_tolerated_error, result.get("results") or [result])):
                failed.append(task)
            else:
                worked.append(task)
    everywhere = dict.fromkeys(task for task in failed if task not in worked)
    return [(path, name) for path, name in everywhere if not Path(path).is_relative_to(ANSIBLE)]


def _is_tolerated_error(result: object) -> bool:
    if not isinstance(result, dict) or "failed_when_result" not in result:
        return False
    return bool(result.get("rc") or result.get("failed_when_suppressed_exception"))


def list_unrun_parts(events: list[Event]) -> list[str]:
    """List the plays that matched no server, and the user's tasks that were skipped on every server."""

    def select(*kinds: str) -> list[dict[str, str]]:
        return [event["event_data"] for event in events if event["event"] in kinds]

    performed = {data["task_path"] for data in select("runner_on_ok", "runner_on_failed")}
    skipped = (data for data in select("runner_on_skipped") if data["task_path"] not in performed)
    tasks = (data["task"] for data in skipped if not Path(data["task_path"]).is_relative_to(ANSIBLE))
    return list(dict.fromkeys([*(data["play"] for data in select("playbook_on_no_hosts_matched")), *tasks]))
