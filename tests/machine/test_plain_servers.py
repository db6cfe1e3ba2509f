"""`lab ready` and the guard against servers that this project has not built."""

import fnmatch
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest
from click.testing import CliRunner

from lab.cli.commands.ready import command
from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.replica.docker.engine import connect
from tests.machine.plain_servers import CERTIFY, EXPDP, NAMES, Bmc, Hospital, plain_hospital
from tests.playbooks import outputs
from tests.unit.replica.test_guard import ONE_NODE, REFUSED

pytestmark = [pytest.mark.machine, pytest.mark.thorough, pytest.mark.timeout(1200)]
FILES = """find / /tmp /backup /u01/oradata -xdev -path /var/log -prune -o -type f -printf '%p %m %U %T@\\n' \
-exec cksum {} + -o -printf '%p %m %U %l\\n'"""
PROCESSES = "ps -eo pid,user,args | grep -v 'pid,user,args'"
SETTING, STANDBY = "crm_attribute -n", "crm_standby -N ora2"
COMMIT, NIGHT, LATE = "/usr/local/sbin/test-commit", "/var/log/nightly-copy.log", "/usr/local/bin/date"
# The code and subject that must be reported -> where, the trouble, its repair.
BLOCKING = {
    "node-state:standby": ("ora1", f"{STANDBY} -v on", f"{STANDBY} -D"),
    "maintenance-mode": ("ora1", f"{SETTING} maintenance-mode -v true", f"{SETTING} maintenance-mode -D"),
    "fencing-off": ("ora1", f"{SETTING} stonith-enabled -v false", f"{SETTING} stonith-enabled -D"),
    "resource-banned:hisdb": ("ora1", "crm_resource -B -r hisdb -N ora2", "crm_resource -U -r hisdb"),
    "cluster-stopped": ("ora2", "systemctl stop pacemaker", "systemctl start pacemaker"),
    "unit-disabled": ("ora2", "systemctl disable pacemaker", "systemctl enable pacemaker"),
    "unreachable:*refused": ("ora2", "systemctl stop ssh", "systemctl start ssh"),
    "unreachable:Host key": ("here", "mv known aside", "mv aside known"),
    "bmc-refuses": ("here", "sed -i s/^/x/ bmc.password", "sed -i s/x// bmc.password"),
    "bmc-unreachable:*chmod 600": ("here", "chmod 644 bmc.password", "chmod 600 bmc.password"),
    "program-missing:*test-commit": ("ora2", f"mv {COMMIT} /root/aside", f"mv /root/aside {COMMIT}"),
    "program-forbidden:*expdp": ("ora1", f"chown root {EXPDP}", f"chown oracle {EXPDP}"),
    "program-forbidden:sudo systemctl": ("other", "mv /etc/sudoers.d/admin /root", "mv /root/admin /etc/sudoers.d"),
    "unit-not-loaded:his": ("other", "systemctl mask his", "systemctl unmask his"),
    "unit-not-loaded:absent": (
        "here",
        "sed -i '/- pacemaker/{p;s/pacemaker/absent/}' hosts.yml",
        "sed -i '/- absent/d' hosts.yml",
    ),
    "expired:*oracle": ("ora1", "chage -E 2020-01-01 oracle", "chage -E -1 oracle"),
    "no-room:/backup": ("ora2", "fallocate -l 14M /backup/old", "rm /backup/old"),
    "job-empty": ("ora1", "touch /backup/new.dmp", "rm /backup/new.dmp"),
    "job-old": ("other", "touch -d '72 hours ago' /backup/his.dmp", "touch /backup/his.dmp"),
    "job-failed": ("other", f"sed -i s/successfully/not/ {NIGHT}", f"sed -i s/not/successfully/ {NIGHT}"),
}
WARNING = {
    "expiring:*his.pem": ("other", f"{CERTIFY} 9", f"{CERTIFY} 365"),
    "expiring:*oracle": ("ora2", "chage -M 9 oracle", "chage -M -1 oracle"),
    "clock-wrong:fast": ("ora1", f"echo '/bin/date -d 5min $1' >{LATE}; chmod +x {LATE}", f"rm {LATE}"),
    "not-as-described:token": ("ora1", *(f"corosync-cmapctl -s totem.token u32 {t}000" for t in (12, 10))),
}
# Troubles are planted together, since one must not hide another. These would, by their nature.
APART = [
    ["cluster-stopped", "bmc-unreachable:*chmod 600", "job-old"],
    ["unreachable:*refused"],
    ["unreachable:Host key"],
]
ROUNDS = [list(WARNING), [trouble for trouble in BLOCKING if not any(trouble in some for some in APART)], *APART]


def ready(hospital: Hospital, *options: str) -> tuple[int, str]:
    words, runs = ["--inventory", str(hospital.folder), *options], {"LAB_RUNS": str(hospital.folder / "runs")}
    done = CliRunner().invoke(command, words, env=runs, standalone_mode=False, catch_exceptions=False)
    return done.return_value, done.stdout


@pytest.fixture(scope="module")
def hospital(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with plain_hospital(connect(), tmp_path_factory.mktemp("production")) as made:
        yield made


@contextmanager
def unchanged(hospital: Hospital) -> Iterator[None]:
    def seen(script: str) -> set[tuple[str, str]]:
        return {(name, line) for name in NAMES for line in hospital.sh(name, script).splitlines()}

    files, processes = seen(FILES), seen(PROCESSES)
    yield
    assert len(files) > 10_000
    assert seen(FILES) ^ files == set()
    assert seen(PROCESSES) ^ processes == set()


def test_all_is_ready_and_asking_changes_nothing(hospital: Hospital) -> None:
    with unchanged(hospital):
        status, output = ready(hospital)
    print(output)
    assert status == 0
    assert "the database is on: ora" in output
    assert re.findall(r"(\S+) +ready ", output) == ["3.1.2-appservers", "3.2.1-emergency-server", "3.3.1-desktop"]
    # The pair's procedures need a database, which these servers do not have. No file's rows can be seen.
    unchecked = re.findall(r"^not checked: .*?: (.*)", output, re.MULTILINE)
    content = "the content of {}; only an import shows that its rows are there: /backup/{}"
    assert unchecked == [
        "not described: database",
        "the paths to the disk array: no multipath disk on Fibre Channel was found",
        "the usage of tablespaces, the recovery area, ASM disk groups, the process limit: "
        "there was no logon to the database",
        "no rehearsal to compare with",
        content.format("the backup", "his.dmp"),
        content.format("the price list", "desktop/a.data"),
        content.format("the nightly copy", "his.dmp"),
    ]
    assert "warning" not in output
    assert Bmc.methods == ["GET"] * 8  # one for each server


def test_playbooks_are_refused_and_change_nothing(hospital: Hospital) -> None:
    as_root = f"-c docker -e lab_name=hospital -e ansible_host={hospital.containers['ora1']}"
    typed = [f"{book} {more}" for book in (ONE_NODE, "ansible/site.yml") for more in ("", "--check", as_root)]
    with unchanged(hospital):
        printed = outputs(
            [f"ansible-playbook -i {hospital.folder}/hosts.yml {command}".split() for command in typed], PROJECT
        )
    assert all(text.count(REFUSED) == 1 for text in printed), printed


def test_a_change_would_be_noticed(hospital: Hospital) -> None:
    with pytest.raises(AssertionError, match="motd"), unchanged(hospital):
        hospital.sh("other", "echo >>/etc/motd")


def test_pytest_runs_the_same_suite(hospital: Hospital) -> None:
    passed = [check for check in json.loads(ready(hospital, "--json")[1])["checks"] if not check["problems"]]
    words = [
        "env",
        f"LAB_RUNS={hospital.folder}/runs",
        sys.executable,
        "-m",
        "pytest",
        "-q",
        "lab/health/suite",
    ]
    done = subprocess.run([*words, "--inventory", hospital.folder], cwd=PROJECT, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    assert f"{len(passed) + 1} passed" in done.stdout, done.stdout + done.stderr  # and `test_enough_was_checked`


@pytest.mark.parametrize("reasons", ROUNDS, ids=lambda reasons: reasons[0])
def test_every_planted_problem_is_reported(hospital: Hospital, reasons: list[str]) -> None:
    with ExitStack() as repairs:
        for name, trouble, repair in map((BLOCKING | WARNING).__getitem__, reasons):
            hospital.sh(name, trouble)
            repairs.callback(hospital.sh, name, repair)
        status, output = ready(hospital, "--json")
    wanted, kind = (1, "problems") if reasons[0] in BLOCKING else (0, "warnings")
    reported = ["{code}:{subject}".format(**problem) for problem in json.loads(output)[kind]]
    assert status == wanted
    assert [reason for reason in reasons if not fnmatch.filter(reported, f"{reason}*")] == []


def test_all_is_ready_again_after_the_repairs(hospital: Hospital) -> None:
    wait_until(lambda: not ready(hospital)[1].startswith(("not ready", "warning")), 120, "the repair")
