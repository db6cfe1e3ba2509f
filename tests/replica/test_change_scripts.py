"""A DBA's usual scripts run in a change's playbook, and one that fails is shown with its own last lines."""

import pytest
import yaml

from lab.core.errors import StepFailed
from lab.verify.snapshots.leftovers import diff_servers, snapshot_replica
from tests.hosts.pair import find_pair
from tests.replica.test_change_playbooks import apply_plays

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
ALTER_PROFILE = """#!/bin/bash
ORAENV_ASK=NO
export ORACLE_SID="$1"
source /usr/local/bin/oraenv || exit
$ORACLE_HOME/bin/sqlplus -s / as sysdba <<SQL
whenever sqlerror exit failure
alter session set container = XEPDB1;
alter profile default limit password_life_time unlimited;
SQL
"""
SPOOL = """cd; sqlplus -s -L /nolog <<SQL
connect / as sysdba
spool attempts.log append
alter profile default limit failed_login_attempts {};
exit
SQL
"""


def run_as_oracle(lab, folder, host, *tasks):
    play = {"hosts": host, "gather_facts": False, "become": True, "become_user": "oracle", "tasks": list(tasks)}
    (folder / "alter.sh").write_text(ALTER_PROFILE)
    return apply_plays(lab, folder, yaml.safe_dump([play]))


def list_changes(lab, before):
    return [item.name for item in diff_servers(before, snapshot_replica(lab, before).servers).changed]


def test_a_script_spools_into_the_home_folder(steady_lab, tmp_path):
    active = find_pair(steady_lab).active
    assert run_as_oracle(steady_lab, tmp_path, active, {"shell": SPOOL.format(20)}, {"shell": SPOOL.format(10)}) == []
    log = steady_lab.exec(active, ["sh", "-c", "cat ~oracle/attempts.log && rm ~oracle/attempts.log"]).stdout
    assert log.count("Profile altered.") == 2


def test_every_server_with_the_engine_has_the_environment(steady_lab, tmp_path):
    check = "test -x $ORACLE_HOME/bin/sqlplus"
    tasks = [
        {"shell": f"source ~/.bash_profile && {check}"},
        {"shell": f". oraenv <<< XE && {check}"},
        {"shell": f"su - oracle -c '{check}'", "become_user": "root"},
    ]
    assert run_as_oracle(steady_lab, tmp_path, "dbservers:emergency-server", *tasks) == []


@pytest.mark.parametrize(
    ("task", "lines"),
    [
        ({"script": "alter.sh HISPROD"}, "dbhome: the SID HISPROD is not in /etc/oratab, which has: XE"),
        ({"raw": "echo step 1; echo no wallet >&2; exit 3"}, "step 1 | no wallet"),
    ],
    ids=["script", "raw"],
)
def test_a_failed_script_is_shown_with_its_last_lines(steady_lab, tmp_path, task, lines):
    with pytest.raises(StepFailed) as failure:
        run_as_oracle(steady_lab, tmp_path, "dbserver-b", task)
    assert str(failure.value).startswith(f"{lines} (play.yml: ")


def test_sql_on_the_passive_node_fails_as_on_a_closed_instance(steady_lab, tmp_path):
    with pytest.raises(StepFailed, match="^ORA-01034"):
        run_as_oracle(steady_lab, tmp_path, find_pair(steady_lab).passive, {"script": "alter.sh XE"})


def test_a_script_with_oraenv_alters_the_profile(lab, tmp_path):
    before = snapshot_replica(lab, {}).servers
    assert run_as_oracle(lab, tmp_path, find_pair(lab).active, {"script": "alter.sh XE"}) == []
    assert list_changes(lab, before) == ["PROFILE DEFAULT.PASSWORD_LIFE_TIME"]
