"""Running a playbook: the one place that calls ansible-runner."""

import json
import linecache
import logging
import os
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.errors import StepFailed
from lab.core.interruption import defer_keyboard_interrupt, env_entry_marking_lab_processes, kill_processes_with_env
from lab.core.privacy import mask_data_in_error, mask_secrets, mask_unknown_words
from lab.core.settings import ANSIBLE, PROJECT, RESOURCES, LabSettings
from lab.core.text import _, labelled
from lab.replica.tasks import PlannedTask

logger = logging.getLogger(__name__)
Event = dict[str, Any]
OnEvent = Callable[[Event], None]
LONGEST_TMPDIR = 70  # bytes; Mitogen has a socket there, and hangs if its path has more than 107
GUARDED = ("-P", "-m", "lab.replica.guard")  # Python's arguments for ansible-playbook
FREE_TEXT_MODULES = ("command", "shell", "script", "raw", "expect", "fail", "assert", "debug")
NON_ZERO = "The command exited with a non-zero return code."  # Ansible's own words
LAST_LINES = 15  # of a log, shown with a failure


@dataclass(frozen=True)
class AnsibleTaskResult:
    """The result of one Ansible task on one host.

    Attributes:
        status: `ok`, `changed`, `skipped`, `failed` or `unreachable`.
        start: The start time in Unix seconds.
        end: The end time in Unix seconds.
        path: The task's file and line.
    """

    play: str
    name: str
    host: str
    status: str
    start: float
    end: float
    message: str = ""
    path: str = ""


@dataclass(frozen=True)
class PlaybookResult:
    """The result of running an Ansible playbook.

    Attributes:
        status: `successful`, `failed`, `canceled` or `timeout`.
    """

    status: str
    tasks: tuple[AnsibleTaskResult, ...] = ()
    failed: tuple[AnsibleTaskResult, ...] = ()
    log: Path = Path()

    @property
    def ok(self) -> bool:
        """True if the Ansible playbook finished successfully on all hosts."""
        return self.status == "successful"


def run_playbook(
    settings: LabSettings,
    path: Path,
    extra_vars: Mapping[str, Any] | None = None,
    on_event: OnEvent | None = None,
    *,
    inventory: Path | None = None,
    limit: str = "",
    tags: Sequence[str] = (),
    check: bool = True,
    log_name: str = "",
    timeout_s: int | None = None,
    environment: Mapping[str, str] | None = None,
) -> PlaybookResult:
    """Run an Ansible playbook against the lab, and return the result when it has finished.

    The lab's secrets are passed as variables. `on_event` is called for each ansible-runner event.
    The output is saved in `<state>/logs/<log_name>.log`. `environment` has more ANSIBLE_* settings.

    Raises:
        StepFailed: The playbook failed and `check` is true. The error names the failed task and the log.
        KeyboardInterrupt: The user pressed Ctrl-C. The playbook is stopped first.
    """
    import ansible_runner  # slow to import, and not needed by a command that runs no playbook

    name = log_name or path.stem
    log = settings.state / "logs" / f"{name}.log"
    log.parent.mkdir(parents=True, exist_ok=True)
    logger.info("running %s; its output goes to %s", path, log)
    collector = _TaskEventCollector(on_event, real_data=settings.may_hold_real_data)
    with (
        defer_keyboard_interrupt() as stop,
        tempfile.TemporaryDirectory(prefix="lab-ansible-", ignore_cleanup_errors=True) as private,
    ):
        try:
            runner = ansible_runner.run(
                private_data_dir=private,
                binary=sys.executable,
                inventory=str(inventory or settings.inventory),
                cmdline=shlex.join(
                    [*GUARDED, str(path), *_make_ansible_options(settings, limit, tags, extra_vars, Path(private))]
                ),
                envvars={**_make_ansible_environment(settings), **(environment or {})},
                event_handler=collector,
                cancel_callback=stop,
                quiet=True,
                settings={"suppress_env_files": True, "pexpect_timeout": 1},  # how soon it looks for Ctrl-C
                timeout=timeout_s,
                project_dir=str(ANSIBLE),
            )
        finally:
            kill_processes_with_env(private)
        _save_ansible_log(Path(private), log)
    result = collector.build_result(runner.status, log)
    if check and not result.ok:
        raise _make_playbook_error(path, result)
    return result


def find_playbook_problem(path: Path, *inventory: Path, environment: Mapping[str, str] | None = None) -> str:
    """Check a playbook without running it, with the lab's inventory or another. Return the first problem, or "".

    A problem is a syntax error, or anything that could act outside the replica.
    """
    result = _read_playbook_in_subprocess("--review", path, *inventory, environment=environment)
    return (result.stdout.strip() or result.stderr.strip().rpartition("\n")[2] or "failed") if result.returncode else ""


def inspect_playbook(
    path: Path, inventory: Path, environment: Mapping[str, str] | None = None
) -> tuple[list[PlannedTask], list[str], str]:
    """Read a playbook without running it.

    Return the tasks that it may run, its host patterns that match nothing in the inventory, and the problem that
    `find_playbook_problem` would return. `environment` has more ANSIBLE_* settings.
    """
    result = _read_playbook_in_subprocess("--tasks", path, inventory, environment=environment)
    if result.returncode:
        return [], [], result.stderr.strip().rpartition("\n")[2] or "failed"
    answer = json.loads(result.stdout.splitlines()[-1])
    return [PlannedTask(**task) for task in answer["tasks"]], answer["unmatched"], answer["problem"]


def _read_playbook_in_subprocess(
    option: str, *paths: Path, environment: Mapping[str, str] | None = None
) -> subprocess.CompletedProcess[str]:
    command, configuration = [sys.executable, *GUARDED, option, *map(str, paths)], _prepare_environment()
    configuration.update(environment or {})
    return subprocess.run(command, env=os.environ | configuration, input="", capture_output=True, text=True)


class _TaskEventCollector:
    """An ansible-runner event handler that collects the results of a playbook's tasks."""

    def __init__(self, on_event: OnEvent | None, *, real_data: bool) -> None:
        self._real_data = real_data
        self._on_event, self._tasks = on_event, list[AnsibleTaskResult]()

    def __call__(self, event: Event) -> bool:
        data = event.get("event_data") or {}
        kind = event.get("event", "")
        if kind.startswith("runner_on_"):
            logger.debug("%s: %s: %s", data.get("host"), kind.removeprefix("runner_on_"), data.get("task"))
        if kind.startswith("runner_on_") and kind not in ("runner_on_start",):
            self._tasks.append(_parse_task_result(kind, data, real_data=self._real_data))
        if self._on_event is not None:
            self._on_event(event)
        return False

    def build_result(self, status: str, log: Path) -> PlaybookResult:
        failed = tuple(task for task in self._tasks if task.status in ("failed", "unreachable"))
        return PlaybookResult(status, tuple(self._tasks), failed, log)


def _parse_task_result(kind: str, data: dict[str, Any], *, real_data: bool) -> AnsibleTaskResult:
    answer = data.get("res") or {}
    status = {"runner_on_failed": "failed", "runner_on_unreachable": "unreachable", "runner_on_skipped": "skipped"}.get(
        kind, "changed" if answer.get("changed") else "ok"
    )
    if status == "failed" and data.get("ignore_errors"):
        status = "ok"
    message = _describe_failure(answer) if status in ("failed", "unreachable") else ""
    if message and real_data:
        message = _mask_output_of_own_task(message, data)
    start, end = _iso_to_unix_seconds(data.get("start")), _iso_to_unix_seconds(data.get("end"))
    play, name, host, path = (str(data.get(key, "")) for key in ("play", "task", "host", "task_path"))
    return AnsibleTaskResult(play, name, host, status, start, end, message, path)


def _mask_output_of_own_task(message: str, data: dict[str, Any]) -> str:
    """Mask what a site's own task may have read from its database. The modules' own messages stay."""
    file = str(data.get("task_path", "")).rpartition(":")[0]
    if Path(file).is_relative_to(ANSIBLE) or str(data.get("task_action")).rpartition(".")[2] not in FREE_TEXT_MODULES:
        return message
    return mask_unknown_words(message, " ".join([NON_ZERO, str(data.get("host")), *linecache.getlines(file)]))


def _describe_failure(answer: dict[str, Any]) -> str:
    """Return a failed command's last error line, or else Ansible's message. In a loop, the first failure counts."""
    items = (item for item in answer.get("results", ()) if isinstance(item, dict) and item.get("failed"))
    answer = next(items, answer)
    message, errors = str(answer.get("msg") or ""), str(answer.get("stderr") or "").strip()
    return errors.rpartition("\n")[2] if errors and (not message or "non-zero return code" in message) else message


def _iso_to_unix_seconds(text: str | None) -> float:
    from datetime import UTC, datetime

    return datetime.fromisoformat(text).replace(tzinfo=UTC).timestamp() if text else 0.0


def _make_ansible_options(
    settings: LabSettings, limit: str, tags: Sequence[str], extra_vars: Mapping[str, Any] | None, runner_folder: Path
) -> list[str]:
    parts = [f"--limit={limit}"] if limit else []
    parts += [f"--tags={','.join(tags)}"] if tags else []
    if settings.secrets.exists():
        parts.append(f"-e@{settings.secrets}")
    if extra_vars:
        file = runner_folder / "extra.json"
        file.touch(mode=0o600)
        file.write_text(json.dumps(dict(extra_vars), default=str))
        parts.append(f"-e@{file}")
    return parts


def _make_ansible_environment(settings: LabSettings) -> dict[str, str]:
    binaries, (mark, _, lab) = (
        str(Path(sys.executable).parent),
        env_entry_marking_lab_processes(settings.state).partition("="),
    )
    return {
        mark: lab,
        "PATH": f"{binaries}:{os.environ.get('PATH', '/usr/bin:/bin')}",
        **_prepare_environment(),
        **ansible_mitogen_env_variables(),
    }


def _prepare_environment() -> dict[str, str]:
    """Return the environment variables that select the lab's ansible.cfg.

    Also delete all ANSIBLE_* variables from this process, because they may hold production settings.
    """
    for name in [name for name in os.environ if name.startswith("ANSIBLE_")]:
        os.environ.pop(name, None)
    python = {"PYTHONPATH": str(PROJECT), "PYTHONWARNINGS": "ignore"}  # a library's warning is no error of a playbook
    return {"ANSIBLE_CONFIG": str(RESOURCES / "ansible.cfg"), "LC_ALL": "C.UTF-8", **python}


def ansible_mitogen_env_variables() -> dict[str, str]:
    """Return the environment variables that speed Ansible up with Mitogen; empty if LAB_MITOGEN=0."""
    if os.environ.get("LAB_MITOGEN") == "0":
        return {}
    import ansible_mitogen

    plugins = Path(ansible_mitogen.__file__).parent / "plugins" / "strategy"
    variables = {"ANSIBLE_STRATEGY_PLUGINS": str(plugins), "ANSIBLE_STRATEGY": "mitogen_linear"}
    if len(tempfile.gettempdirb()) > LONGEST_TMPDIR:
        variables["TMPDIR"] = "/tmp"
    return variables


def _save_ansible_log(runner_folder: Path, log: Path) -> None:
    written = sorted(runner_folder.glob("artifacts/*/stdout"))
    log.write_text(mask_secrets("".join(path.read_text(errors="replace") for path in written)))


def _make_playbook_error(path: Path, result: PlaybookResult) -> StepFailed:
    last = "\n".join(result.log.read_text(errors="replace").rstrip().splitlines()[-LAST_LINES:])
    if not result.failed:
        return StepFailed(
            _("{} ended with the status {}").format(path.name, result.status),
            where=str(result.log),
            todo=_("Read the log"),
            log=last,
        )
    # If a host went on after "unreachable", the playbook had allowed that.
    last_tasks = {task.host: task for task in result.tasks}
    causes = (task for task in result.failed if task.status == "failed" or task is last_tasks.get(task.host))
    first = next(causes, result.failed[0])
    message = mask_data_in_error(first.message)[:300]
    is_users_task = first.path and not Path(first.path).is_relative_to(ANSIBLE)
    return StepFailed(
        _("{}: task {!r} failed on {}").format(path.name, first.name, first.host),
        where=labelled(first.path, message) if is_users_task else message,
        todo=_("See {}").format(result.log),
        log=last,
    )
