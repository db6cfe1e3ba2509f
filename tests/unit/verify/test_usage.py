"""A GO covers only the files and jobs that were used. These tests run on the fake replica."""

import pytest

from lab.verify.replica.usage import tracker
from tests.unit.verify.fake_replica import FakeReplica

NODES = ("dbserver-a", "dbserver-b")
SQLNET, CRON = "/opt/oracle/network/admin/sqlnet.ora", "/etc/cron.d/cold-backup"
TIMER, SERVICE = "/etc/systemd/system/purge.timer", "/etc/systemd/system/purge.service"


def install(replica: FakeReplica, files: dict[str, str], servers=NODES) -> None:
    """Let the change write these files, and its rollback remove them."""
    facts = {path: f"644 0:0 {text}" for path, text in files.items()}
    replica.on_apply = lambda: [replica.servers[server].update(facts) for server in servers] and None
    replica.on_rollback = lambda: [replica.servers[server].clear() for server in servers] and None


def read_at_boot(replica: FakeReplica, *paths: str) -> None:
    replica.on_reboot = lambda host: replica.reads.update((host, path) for path in paths)


def list_untried(replica: FakeReplica, **fields) -> list[str]:
    return [finding.message for finding in replica.verify(**fields).findings if finding.name]


@pytest.mark.parametrize("fields", [{}, {"playbook": None, "variables": {"dbservers": {"a": 1}}}])
def test_a_change_that_only_writes_a_log_did_nothing(replica: FakeReplica, fields: dict) -> None:
    install(replica, {"/root/change-4711.log": "begin"})
    answer = replica.answer(**fields)
    assert answer.startswith("CANNOT TELL  the change altered, restarted and rebooted nothing")
    assert "/root/change-4711.log" in answer


def test_a_log_may_stay_and_is_named(replica: FakeReplica) -> None:
    def set_attempts(attempts: str) -> None:
        replica.servers["database"]["PROFILE DEFAULT.FAILED_LOGIN_ATTEMPTS"] = attempts
        replica.servers["dbserver-a"]["/opt/oracle/change-4712.log"] = f"644 1:1 {attempts}"

    replica.on_build = lambda: replica.servers["database"].update({"PROFILE DEFAULT.FAILED_LOGIN_ATTEMPTS": "10"})
    replica.on_apply, replica.on_rollback = lambda: set_attempts("20"), lambda: set_attempts("10")
    first = replica.answer().splitlines()[0]
    assert first.startswith("GO  ")
    assert "the rollback leaves /opt/oracle/change-4712.log" in first


def test_an_unread_file_is_named_once_and_stops_no_step(replica: FakeReplica) -> None:
    install(replica, {SQLNET: "x"})
    report = replica.verify()
    assert (report.decision.answer, report.skipped_steps) == ("CANNOT TELL", [])
    assert [(finding.name, finding.message) for finding in report.findings if finding.name] == [
        (SQLNET, f"no program read or ran {SQLNET} after the change (dbserver-a, dbserver-b)")
    ]


def test_a_read_during_a_fault_counts_for_its_group_only(replica: FakeReplica) -> None:
    install(replica, {"/etc/agent.conf": "x"}, (*NODES, "appserver-1"))
    replica.on_rehearsal = lambda _rehearsal: replica.reads.update([("dbserver-b", "/etc/agent.conf")])
    assert list_untried(replica) == ["no program read or ran /etc/agent.conf after the change (appserver-1)"]


def test_without_access_times_the_message_says_so(replica: FakeReplica) -> None:
    install(replica, {"/etc/agent.conf": "x"})
    replica.on_build = lambda: setattr(replica, "records_reads", False)
    assert "records no access times" in list_untried(replica)[0]


def test_a_deletion_a_mode_and_a_new_account_are_tried_by_the_reboot(replica: FakeReplica) -> None:
    replica.on_build = lambda: replica.servers["dbserver-a"].update({"/etc/a": "644 0:0 x", "/etc/b": "644 0:0 x"})
    facts = {"/etc/a": "600 0:0 x", "/etc/b": "deleted", "/etc/gshadow": "640 0:0 y"}
    replica.on_apply = lambda: replica.servers["dbserver-a"].update(facts)
    assert list_untried(replica) == []


@pytest.mark.parametrize(("has_release", "untried"), [(True, 0), (False, 1)])
def test_a_release_is_tried_as_a_whole(replica: FakeReplica, has_release: bool, untried: int) -> None:
    install(replica, {"/opt/his/venv/lib/rare.py": "x"}, ["appserver-1"])
    assert len(list_untried(replica, release=replica.folder if has_release else None)) == untried


@pytest.mark.parametrize(
    ("table", "journal", "is_tried"),
    [
        ("0 2 * * * root systemctl stop pacemaker", "", False),
        ("MAILTO=dba\n# why\n* * * * * root date +\\%s", "cron date +%s", True),
        ("* * * * * root date\n@weekly root reboot", "cron date", False),
    ],
)
def test_a_cron_table_that_was_read_must_also_run(replica: FakeReplica, table, journal, is_tried) -> None:
    install(replica, {CRON: table})
    read_at_boot(replica, CRON)
    replica.on_build = lambda: replica.journal.update({"dbserver-a": journal})
    idle = [f"the scheduled job {CRON} did not run (dbserver-a, dbserver-b)"]
    assert list_untried(replica) == ([] if is_tried else idle)


@pytest.mark.parametrize("paths", [(TIMER, SERVICE), (SERVICE,), (f"{TIMER}.d/hour.conf",)])
@pytest.mark.parametrize("started", ["purge.timer", "purge.service"])
def test_a_timer_is_tried_when_its_service_has_run(replica: FakeReplica, paths: tuple, started: str) -> None:
    install(replica, dict.fromkeys(paths, "x"), ["dbserver-a"])
    read_at_boot(replica, *paths)
    replica.on_build = lambda: replica.journal.update({NODES[0]: f"timer purge.timer purge.service\nstarted {started}"})
    idle = ["the scheduled job purge.timer did not run (dbserver-a)"]
    assert list_untried(replica) == ([] if started == "purge.service" else idle)


def test_a_jobs_run_counts_although_a_later_fault_empties_the_journal(replica: FakeReplica) -> None:
    def run_job_or_lose_power(rehearsal) -> None:
        ran = "\nstarted purge.service" * (rehearsal.trigger == "power-loss" and TIMER in replica.servers[NODES[0]])
        replica.journal[NODES[0]] = f"timer purge.timer purge.service{ran}"

    install(replica, {TIMER: "x"}, ["dbserver-a"])
    replica.on_rehearsal = run_job_or_lose_power
    assert list_untried(replica) == []
    assert "freeze" in replica.events


def test_only_the_changes_own_idle_database_job_is_named(replica: FakeReplica, monkeypatch) -> None:
    monkeypatch.setattr(tracker, "find_idle_database_jobs", lambda *_: {"HIS.PURGE", "HIS.OLD"})
    install(replica, {"JOB HIS.PURGE": "x", "JOB HIS.RAN": "x"}, ["database"])
    assert list_untried(replica) == ["the scheduled job HIS.PURGE did not run (DBMS_SCHEDULER)"]
