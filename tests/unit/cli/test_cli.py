import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import click
import pytest
from click.testing import CliRunner

from lab.cli import COMMANDS, cli, main
from lab.cli.options import Options
from lab.core.errors import StepFailed
from lab.core.settings import PROJECT, make_settings


@pytest.mark.parametrize("name", COMMANDS)
@pytest.mark.style
def test_every_command_has_help_with_an_example(name: str) -> None:
    result = CliRunner().invoke(cli, [name, "--help"])
    assert result.exit_code == 0, result.output
    assert re.search(r"\bExamples?:\s+lab ", result.output), result.output


def list_commands(name: str, command: click.Command) -> Iterator[str]:
    if not isinstance(command, click.Group):
        yield name
    for word, subcommand in getattr(command, "commands", {}).items():
        yield from list_commands(f"{name} {word}", subcommand)


def test_every_command_is_run_by_a_live_test() -> None:
    folder = PROJECT / "tests/replica"
    scripts = (folder / "test_commands.py").read_text()
    for path in (folder / "test_exercise.py", folder / "test_planted_changes.py"):  # these take minutes
        scripts += path.read_text().replace('main(["', "lab ").replace('", "', " ")
    scripts += (folder / "test_measure.py").read_text().replace("command.measure(", "lab measure ")
    commands = [line for name in COMMANDS for line in list_commands(name, cli.get_command(click.Context(cli), name))]
    assert "drill start" in commands
    assert [command for command in commands if not re.search(rf"(?<!`)lab {command}\b", scripts)] == []


def test_an_unknown_command_is_bad_usage(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["destroy"]) == 2
    assert "destroy" in capsys.readouterr().err


def test_a_failed_step_shows_the_end_of_its_log_above_the_line(monkeypatch, capsys) -> None:
    def fail(*_: object, **__: object) -> None:
        raise StepFailed("It broke", log="TASK [last]\nfatal: no room")

    monkeypatch.setattr("lab.cli.cli.main", fail)
    assert main([]) == 2
    assert capsys.readouterr().err.splitlines() == ["TASK [last]", "fatal: no room", "lab: It broke"]


def test_a_command_suggested_in_an_error_names_the_same_lab(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    assert main(["reset", "--lab", "training"]) == 2
    assert "Run `lab up --lab training`" in capsys.readouterr().err


def test_a_command_suggested_in_output_names_the_same_lab(capsys: pytest.CaptureFixture[str]) -> None:
    line = (
        "`lab faults heal freeze dbserver-a` ends it; `lab plan list` names them; see `lab plan runbook 3.1-one-node`"
    )
    for name, expected in (("training", "`lab faults heal freeze dbserver-a --lab training` ends it"), (None, line)):
        Options(name).print_json_or_text({}, line)
        output = capsys.readouterr().out
        assert expected in output
        assert "`lab plan list` names them" in output
        # Its commands are for the servers of one lab: pasted, another's would stop the wrong hospital.
        assert f"`lab plan runbook 3.1-one-node{f' --lab {name}' if name else ''}`" in output


def test_a_servers_command_keeps_its_own_options() -> None:
    from lab.cli.commands.shell import command

    asked = command.make_context("shell", ["appserver-1", "df", "-h", "/", "--lab", "second"]).params
    assert asked["words"] == ("df", "-h", "/")
    assert asked["host"] == "appserver-1"


def test_the_help_imports_no_command() -> None:
    words = [sys.executable, "-c", "import sys, lab.cli; lab.cli.main(['--help']); print(*sys.modules)"]
    output = subprocess.run(words, capture_output=True, text=True, check=True).stdout
    assert "Practise:" in output
    assert not set(COMMANDS.values()) & set(output.split())


@pytest.mark.parametrize("has_site", [False, True])
def test_the_light_commands_import_no_driver_and_no_replica(tmp_path: Path, has_site: bool) -> None:
    (tmp_path / "site.yml").write_text("name: ward\nowner: WARD\n")
    commands = ["plan list", "plan show 3.1-one-A", "report --list", "evidence verify --help"]
    program = f"import sys, lab.cli; print(max(lab.cli.main(line.split()) for line in {commands}), *sys.modules)"
    folders = {"LAB_STATE": f"{tmp_path}/state", "LAB_RUNS": f"{tmp_path}/runs", "LAB_SITE": str(tmp_path) * has_site}
    output = subprocess.check_output([sys.executable, "-c", program], env=os.environ | folders, text=True)
    status, *modules = output.splitlines()[-1].split()
    assert status == "0"
    assert not {"docker", "oracledb", "httpx", "pytest", "standin", "lab.replica", "lab.site.loader"} & set(modules)


@pytest.mark.parametrize("group", ["drill", "evidence", "exercise", "faults", "plan", "site"])
def test_no_subcommands_summary_is_cut_off(group: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main([group, "--help"]) == 0
    assert "..." not in capsys.readouterr().out.partition("Commands:")[2]


def test_an_unforeseen_error_gives_a_one_line_error_and_a_private_log(tmp_path: Path, monkeypatch, capsys) -> None:
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    monkeypatch.setattr("lab.cli.cli.main", lambda *_, **__: int("two\nlines"))
    assert main(["status"]) == 2
    (line,), (log,) = capsys.readouterr().err.splitlines(), tmp_path.glob("*.log")
    assert str(log) in line
    assert "Traceback" in log.read_text()
    assert log.stat().st_mode & 0o777 == 0o600


def test_a_full_disk_is_not_a_failed_rehearsal() -> None:
    with Path("/dev/full").open("w") as full:
        done = subprocess.run([Path(sys.executable).with_name("lab"), "faults"], stdout=full, stderr=subprocess.PIPE)
    assert (done.returncode, done.stderr.count(b"\n")) == (2, 1)
    assert b"No space" in done.stderr


@pytest.mark.parametrize("words", [["report", "x" * 5000], ["report", "\0"], ["site", "check", "\0"]], ids=range(3))
def test_an_odd_argument_gets_one_line(words: list[str], capsys) -> None:
    assert main(words) == 2
    assert len(capsys.readouterr().err.splitlines()) == 1


def test_site_can_follow_the_command_like_lab(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.setenv("LAB_SITE", "")
    monkeypatch.setattr("lab.cli.commands.shell.SiteReplica", lambda _: pytest.fail(os.environ["LAB_SITE"]))
    monkeypatch.setattr("lab.cli.options.load_saved_lab_settings", lambda _: make_settings())
    with pytest.raises(pytest.fail.Exception, match=tmp_path.name):
        main(["shell", "--site", str(tmp_path), "dbserver-a"])
    assert main(["status", "--site", str(tmp_path / "missing")]) == 2
    assert "does not exist" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        ("rehears", "'rehearse'"),
        ("faults injcet freeze active", "'inject'"),
        ("faults inject frezee active", "'freeze'"),
        ("faults inject zzz active", "`lab faults` lists them"),
        ("rehearse --trigger PowerLoss", "'power-loss'"),
        ("drill start closed-dor", "'closed-door'"),
    ],
)
def test_a_misspelt_name_gets_a_short_hint(line: str, hint: str, tmp_path: Path, monkeypatch, capsys) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    assert main(line.split()) == 2
    last = capsys.readouterr().err.splitlines()[-1]
    assert hint in last
    assert len(last) < 160
