"""What the Vagrantfile copies in each direction. Two folders stand for the host and the virtual machine."""

import os
import subprocess
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.replica.docker import programs

pytestmark = pytest.mark.thorough


@pytest.fixture(autouse=True)
def _vagrant_in_an_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(programs.PACKAGES, "vagrant", ("vagrant",))
    programs.install_missing_programs("vagrant", say=print)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))


def write(folder: str, files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_bytes(text.encode())


def read(folder: str) -> dict[str, str]:
    files = filter(Path.is_file, Path(folder).rglob("*"))
    return {str(path.relative_to(folder)): path.read_bytes().decode() for path in files}


def track(files: dict[str, str]) -> None:
    write("host", files)
    subprocess.run("git init -q && git add -A", shell=True, cwd="host", check=True)


def transfer(direction: str, **variables: str) -> str:
    command = ["ruby", str(PROJECT / "tests/vm/local_machine.rb"), direction, "host", "machine"]
    return subprocess.check_output(command, env=os.environ | variables, stderr=subprocess.STDOUT, text=True)


def test_only_tracked_files_without_secrets_go_in() -> None:
    write("host", {"../outside": "x", "run": "#!/bin/sh\r\ntrue\r\n"})
    Path("host/link").symlink_to("../outside")
    Path("host/run").chmod(0o755)
    secrets = dict.fromkeys(["a/production/hosts.yml", "bmc.PASSWORD", "schema/his.dmp.enc", "2027/secrets/cards"], "x")
    track({"医院 a/site.yml": "a\r\n", "id": "-----BEGIN OPENSSH PRIVATE KEY-----\n", **secrets})
    write("host", {"untracked": "x"})
    assert transfer("send").count("Not copied") == 5
    assert read("machine") == {"医院 a/site.yml": "a\r\n", "run": "#!/bin/sh\ntrue\n"}
    assert os.access("machine/run", os.X_OK)


def test_nothing_goes_in_without_a_repository() -> None:
    write("host", {"notes": "x"})
    assert "No files are copied" in transfer("send")
    assert not read("machine")


def test_work_in_the_machine_is_neither_deleted_nor_overwritten() -> None:
    track(dict.fromkeys(["updated", "edited", "both", "removed"], "old"))
    transfer("send")
    work = dict.fromkeys(["edited", "both", "added-twice", "site/site.yml"], "machine")
    write("machine", work)
    Path("host/removed").unlink()
    track(dict.fromkeys(["updated", "both", "added-twice", "site"], "host"))
    for _ in range(2):
        assert transfer("send").count("Changed on both sides") == 3
        assert read("machine") == work | {"updated": "host", "removed": "old"}


def test_reports_come_back_again_only_if_changed_or_missing() -> None:
    reports = dict.fromkeys(["医院/runs/a/report.html", "runs/junit.xml", "exercise/papers/plan.docx"], "first")
    write("machine", reports | {".lab/runs/secrets.yml": "x", "exercise/secrets/cards": "x"})
    Path("machine/runs/link").symlink_to("../exercise/secrets/cards")
    transfer("fetch")
    assert read("host/runs/vm") == reports
    write("machine", changed := {"runs/junit.xml": "second"})
    write("host/runs/vm", signed := {"exercise/papers/plan.docx": "signed"})
    Path("host/runs/vm/医院/runs/a/report.html").unlink()
    transfer("fetch")
    assert read("host/runs/vm") == reports | changed | signed


def test_a_paper_that_both_sides_have_changed_is_kept_twice() -> None:
    write("machine", {"方案.docx": "first"})
    transfer("fetch")
    for version in ("a", "bb"):
        write("host/runs/vm", {"方案.docx": f"signed {version}"})
        write("machine", {"方案.docx": version})
        assert "Changed on both sides" in transfer("fetch")
    write("machine", {"方案.docx": "last"})
    assert not transfer("fetch")
    assert read("host/runs/vm") == {
        "方案.docx": "last",
        "方案.host-1.docx": "signed a",
        "方案.host-2.docx": "signed bb",
    }


def test_a_paper_that_the_machine_has_only_written_again_stays_as_it_was_edited() -> None:
    write("machine", {"plan.docx": "first"})
    transfer("fetch")
    write("host/runs/vm", {"plan.docx": "signed"})
    write("machine", {"plan.docx": "first"})
    assert not transfer("fetch")
    assert read("host/runs/vm") == {"plan.docx": "signed"}


def test_a_new_machine_overwrites_no_file_of_an_earlier_one() -> None:
    write("host/runs/vm", {"plan.docx": "signed", "same.pdf": "x"})
    write("machine", {"plan.docx": "new", "same.pdf": "x"})
    transfer("fetch")
    assert read("host/runs/vm") == {"plan.docx": "new", "plan.host-1.docx": "signed", "same.pdf": "x"}


@pytest.mark.parametrize("name", ["a/../../../Vagrantfile", "{}/host/a", "a\\..\\b", "C:/a", "a/.git/config", "a/NUL"])
def test_a_forged_name_writes_nothing_on_the_host(name: str) -> None:
    assert "because of its name" in transfer("fetch", FORGED_NAME=name.format(Path.cwd()))
    assert not read("host")


@pytest.mark.parametrize("setting", ["LAB_VM_MEMORY=8G", "LAB_VM_CPUS=0", "LAB_VM_ADDRESS=room", "LAB_BOX=no.box"])
def test_a_bad_variable_gets_one_line(setting: str) -> None:
    write(".", {"Vagrantfile": (PROJECT / "Vagrantfile").read_text().replace("\n", "\r\n")})
    result = subprocess.run(["env", setting, "vagrant", "status"], capture_output=True, text=True)
    assert result.returncode == 2
    assert result.stderr.count("\n") == 1
    assert setting.partition("=")[0] in result.stderr


@pytest.mark.parametrize(
    ("command", "box", "has_machine", "status"),
    [("up", "", False, 2), ("up", "own/debian", False, 0), ("up", "", True, 0), ("status", "", False, 0)],
)
def test_only_a_new_machine_without_a_box_is_told_how_to_make_one(command, box, has_machine, status) -> None:
    write(
        ".",
        {"Vagrantfile": (PROJECT / "tests/vm/idle_provider.rb").read_text() + (PROJECT / "Vagrantfile").read_text()},
    )
    if has_machine:
        write(".vagrant/machines/default/idle", {"id": "1"})
    variables = {"LAB_BOX": box, "VAGRANT_DEFAULT_PROVIDER": "idle", "VAGRANT_NO_PLUGINS": "1"}
    variables |= {"VAGRANT_CHECKPOINT_DISABLE": "1"}
    result = subprocess.run(["vagrant", command], env=os.environ | variables, capture_output=True, text=True)
    assert result.returncode == status, result.stderr
    assert ["sudo make box" in line for line in result.stderr.splitlines()] == ([True] if status else [])
