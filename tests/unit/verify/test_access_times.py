"""Which files wait for a reader, and what counts as one."""

import os
import subprocess
from pathlib import Path

import pytest

from lab.health.checks.system import CHECKSUMS, CHECKSUMS_WITHOUT_TRACE
from lab.verify.replica.usage import access_times
from lab.verify.replica.usage.access_times import NO_FILE, read, watch


@pytest.fixture
def write(tmp_path: Path, monkeypatch):
    for name in ("DPKG_RUNS", "SKELETON"):
        monkeypatch.setattr(access_times, name, str(tmp_path / name))

    def write_file(name: str, text: str = "x = 1", *, was_read: bool = False) -> str:
        (file := tmp_path / name).parent.mkdir(exist_ok=True)
        file.write_text(text)
        if was_read:
            os.utime(file, (file.stat().st_ctime + 60, file.stat().st_mtime))
        return str(file)

    return write_file


def test_a_read_alters_the_mark_where_access_times_are_recorded(write, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(access_times, "SCRATCH", str(tmp_path))
    paths = [write("used.conf"), write("unused.conf")]
    marks = watch(paths)
    Path(paths[0]).read_text()
    assert [read(paths)[path] != marks[path] for path in paths] == [access_times.records_access_times(), False]


def test_watching_keeps_the_time_of_the_last_edit(write) -> None:
    edited = os.stat(path := write("unit.service")).st_mtime_ns
    watch([path])
    assert os.stat(path).st_mtime_ns == edited


def test_the_replicas_health_check_does_not_count_as_a_read(write) -> None:
    marks = watch([path := write("a b.conf")])
    ours = subprocess.check_output(["sh", "-c", CHECKSUMS_WITHOUT_TRACE, "sh", path])
    assert read([path]) == marks
    assert ours.split(maxsplit=1) == subprocess.check_output(["sh", "-c", CHECKSUMS, "sh", path]).split(maxsplit=1)


@pytest.mark.parametrize(
    ("name", "text", "was_read", "waits"),
    [
        ("fix", "#!/bin/sh\n", True, False),
        ("grants.sql", "GRANT", True, False),
        ("fix", "#!/bin/sh\n", False, True),
        ("sqlnet.ora", "SQLNET.EXPIRE_TIME = 10", True, True),
    ],
)
def test_only_a_script_is_tried_by_the_change_itself(write, name: str, text: str, was_read: bool, waits: bool) -> None:
    assert bool(watch([write(name, text, was_read=was_read)])) is waits


@pytest.mark.parametrize(("begin", "end", "waits"), [(-5, 5, False), (-9, -5, True), (5, 9, True)])
def test_what_is_written_while_dpkg_runs_is_the_packages_own(write, begin: int, end: int, waits: bool) -> None:
    written = os.stat(path := write("generated.conf")).st_ctime_ns
    write("DPKG_RUNS", f"begin {written + begin}\nend {written + end}\n")
    assert bool(watch([path])) is waits


def test_a_new_homes_files_wait_only_if_they_were_edited(write) -> None:
    for name in (".profile", ".bashrc"):
        write(f"SKELETON/{name}")
    edited = write("home/.bashrc", "ulimit -n 9")
    assert list(watch([write("home/.profile"), edited])) == [edited]


def test_a_link_is_judged_by_its_target(write, tmp_path: Path) -> None:
    targets = {"enabled": write("a.service"), "masked": "/dev/null", "broken": "/nowhere"}
    for name, target in targets.items():
        (tmp_path / name).symlink_to(target)
    enabled, masked, broken = (str(tmp_path / name) for name in targets)
    marks = watch([enabled, masked, broken])
    assert read([enabled, masked, broken]) == {**marks, masked: NO_FILE}
    os.utime(targets["enabled"])
    assert [read([path])[path] != marks[path] for path in (enabled, broken)] == [True, False]
