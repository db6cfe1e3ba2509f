"""One command at a time on a lab."""

import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from queue import Queue

import pytest

from lab.core.errors import LabBusy
from lab.core.interruption import env_entry_marking_lab_processes
from lab.core.settings import LabSettings
from lab.replica.docker.lock import lab_lock, list_other_locked_labs, lock_image_cache

HOLD = """
import sys
from lab.replica.docker.lock import lab_lock
from lab.core.settings import LabSettings
with lab_lock(LabSettings("t")):
    print("held", flush=True)
    sys.stdin.read()
"""


@pytest.fixture
def settings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> LabSettings:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    return LabSettings("t")


@pytest.fixture
def holder(settings: LabSettings) -> subprocess.Popen:
    process = subprocess.Popen(
        [sys.executable, "-c", HOLD], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=os.environ
    )
    assert process.stdout.readline() == "held\n"
    yield process
    process.kill()
    process.communicate()


def test_a_second_command_is_refused_in_one_line_naming_the_holder(settings, holder) -> None:
    with pytest.raises(LabBusy) as caught, lab_lock(settings):
        pass
    assert f"process {holder.pid}" in caught.value.format_one_line()
    assert "\n" not in caught.value.format_one_line()


def test_the_lock_holder_is_visible_to_others(settings, holder) -> None:
    assert list_other_locked_labs(settings) == []
    assert list_other_locked_labs(LabSettings("other")) == ["t"]
    holder.send_signal(signal.SIGKILL)
    holder.wait()
    assert list_other_locked_labs(LabSettings("other")) == []


def test_a_killed_holder_frees_the_lock(settings, holder) -> None:
    holder.send_signal(signal.SIGKILL)
    holder.wait()
    with lab_lock(settings):
        pass


def test_an_ended_command_frees_the_lock_even_after_an_error(settings) -> None:
    with pytest.raises(ZeroDivisionError), lab_lock(settings):
        1 / 0  # noqa: B018
    with lab_lock(settings):
        pass


def test_the_lock_is_reentrant_only_in_its_own_thread(settings) -> None:
    def take() -> None:
        with lab_lock(settings):
            pass

    with ThreadPoolExecutor(1) as pool, lab_lock(settings):
        take()
        with pytest.raises(LabBusy):
            pool.submit(take).result(timeout=60)
    take()


def test_two_labs_do_not_hinder_each_other(settings, holder) -> None:
    with lab_lock(LabSettings("other")):
        pass


def test_waiting_for_another_build_is_announced_and_then_ends(settings) -> None:
    messages: Queue[str] = Queue()

    def build() -> str:
        with lock_image_cache(messages.put):
            return "built"

    with ThreadPoolExecutor(1) as pool:
        with lock_image_cache(messages.put):
            waiting = pool.submit(build)
            assert "another lab" in messages.get(timeout=60)
            assert not waiting.done()
        assert waiting.result(timeout=60) == "built"
    assert messages.empty()


def test_only_the_killed_holders_processes_are_terminated(
    settings: LabSettings,
) -> None:
    marks = [
        env_entry_marking_lab_processes(lab_settings.state).split("=", 1)
        for lab_settings in (settings, LabSettings("t2"))
    ]
    started = [subprocess.Popen(["sleep", "60"], env={**os.environ, name: value}) for name, value in marks]
    try:
        with lab_lock(settings):
            assert started[0].wait(60) == -signal.SIGKILL
            assert started[1].poll() is None
    finally:
        for process in started:
            process.kill()
            process.wait()
