"""What the change board's page says, and in which order."""

import json
from dataclasses import replace

import pytest

from lab.plan.catalogue import read_emergency_plan
from lab.replica.docker.changes import SaltedHash
from lab.verify.answer.json_report import format_report_as_json
from lab.verify.answer.page import write_decision_html
from lab.verify.answer.wording import list_changed
from lab.verify.findings import Finding
from lab.verify.snapshots.config_keys import parse_config_keys
from lab.verify.snapshots.leftovers import ROWS, SchemaItem, Setting
from tests.unit.verify.fake_replica import replace_everywhere
from tests.unit.verify.test_recorded import read_recording

NODES = ("dbserver-a", "dbserver-b")
FILE = "644 0:0 5f94df0a"


def verify(replica, before, after, parts=NODES):
    def set_facts(facts):
        replica.schema = {name: value for name, value in facts.items() if isinstance(name, SchemaItem)}
        for part in parts:
            replica.servers[part] = {name: value for name, value in facts.items() if isinstance(name, str)}

    replica.on_build = replica.on_rollback = lambda: set_facts(before)
    replica.on_apply = lambda: set_facts(after)
    return replica.verify()


def test_a_token_is_one_line_for_both_servers(replica):
    names = ("corosync totem.token", "corosync runtime.config.totem.token", "corosync runtime.config.totem.hold")
    report = verify(replica, dict.fromkeys(names, "1000"), dict.fromkeys(names, "6000"))
    line = "milliseconds of silence until a server counts as failed (token): from 1000 to 6000"
    assert json.loads(format_report_as_json(report))["changed"] == [f"{line} (on dbserver-a, dbserver-b)"]


@pytest.mark.parametrize(
    ("part", "name", "old", "new", "ending"),
    [
        ("cluster", "nvpair service-check-delay", "name=delay value=1s", "name=delay value=30s", "from 1s to 30s"),
        ("cluster", "op stop", "name=stop timeout=3s", "name=stop timeout=5s", "from timeout=3s to timeout=5s"),
        ("cluster", "nvpair a", "name=password value=tiger", "name=password value=lion", "a: changed"),
        ("cluster", "nvpair fence-a", "name=community value=tiger", "name=community value=lion", "a: changed"),
        ("database", "PARAMETER sort_area_size", "65536", "16777216", "from 65536 to 16777216"),
        ("database", "PARAMETER control_files", "a", SaltedHash("12345678"), "control_files: changed"),
        ("database", "PROFILE DEFAULT.PASSWORD_LIFE_TIME", "180", "90", "from 180 to 90"),
    ],
)
def test_values_are_shown_unless_they_are_secret_or_hashed(replica, part, name, old, new, ending):
    (line,) = verify(replica, {name: old}, {name: new}, [part]).changed
    assert line.endswith(ending)


def test_a_files_times_are_shown_and_its_other_keys_are_not(replica, monkeypatch):
    file = Setting("appserver-1", "/etc/haproxy/haproxy.cfg")
    texts = iter(("server a b check inter 500\nuser tiger", "server a b check inter 20000\nuser lion"))
    replace_everywhere(monkeypatch, read_config_keys=lambda _: {file: parse_config_keys(next(texts))})
    assert verify(replica, {file.name: "644 0:0 0"}, {file.name: FILE}, [file.part]).changed == [
        "health checks of the application (haproxy.cfg): from inter 500 to inter 20000 (on appserver-1)",
        "file /etc/haproxy/haproxy.cfg: changed (on appserver-1)",
    ]


def test_a_new_unit_and_a_new_package_are_not_listed_in_parts(replica):
    files = ("/etc/systemd/system/a.service", "/var/lib/dpkg/info/jq.list", "/usr/bin/jq", "/usr/share/jq/b")
    after = {"a.service Restart": "no", "a.service User": "", **dict.fromkeys(files, FILE)}
    assert verify(replica, {}, after, NODES[:1]).changed == [
        "software package jq: new (on dbserver-a)",
        "background service a.service: new (on dbserver-a)",
        "2 files in the folders of the software packages (on dbserver-a)",
    ]


def test_each_database_object_stands_once(replica):
    column, rows = SchemaItem("COLUMN", "A.B"), SchemaItem(ROWS, "A")
    before = {column: "VARCHAR2 50  N", "COLUMN HIS.A.B": "50", rows: "5 111"}
    after = {column: "VARCHAR2 80  Y", "COLUMN HIS.A.B": "80", rows: "5 222"}
    after |= {SchemaItem("TABLE", "C"): "N", SchemaItem("INDEX", "C.I"): "", "TABLE HIS.C": "", "INDEX HIS.I": ""}
    assert verify(replica, before, after, ["database"]).changed == [
        "table column A.B: from VARCHAR2(50) NOT NULL to VARCHAR2(80)",
        "data in table A: changed",
        "table C: new",
    ]


def test_a_change_that_was_not_applied_shows_the_present_value_of_its_variable():
    report = replace(read_recording("token-6s"), changed=None)
    assert list_changed(report)[0].endswith("(token): from 1000 to 6000 (on dbservers)")
    report.settings = replace(report.settings, variables={"dbservers": {"db_cluster_timing": "production"}})
    assert "from 2000 to 6000" in list_changed(report)[0]


def test_the_summary_has_the_first_changes_and_all_that_was_not_tried(replica):
    report = verify(replica, {}, {f"sysctl net/{number}": "1" for number in range(40)})
    names = [f"job-{number}." for number in range(9)]
    report.results["jobs"] = [Finding.not_tried("a remark"), *(Finding.needs_acceptance(name, name) for name in names)]
    report.change = replace(report.change, accepted=tuple(names))
    summary, rest = write_decision_html(report, "").read_text().split("</section>")
    order = ("What changed", "from not set to 1", "and 37 more", ">GO<", "; ".join(names), "What was not", "a remark")
    assert sorted(order, key=summary.index) == list(order)
    assert all(f"{name} (accepted" in summary for name in names)
    assert rest.count("from not set to 1") == 40


def test_a_users_text_stays_text_and_secrets_are_masked(replica):
    report = verify(replica, {"mount /<i>": "<b>"}, {"mount /<i>": "<script>", "mount /a": "password=tiger"})
    report.change = replace(report.change, title="<i>")
    page = write_decision_html(report, "<b>").read_text()
    assert "mount /&lt;i&gt;: from &lt;b&gt; to &lt;script&gt;" in page
    assert not [text for text in ("<i>", "<b>", "<script>", "tiger") if text in page]


@pytest.mark.parametrize(
    "variables",
    [{"a_password": "tiger"}, {"a_secret": "tiger"}, {"a": [{"passwd": "tiger"}]}, {"a": "sys/tiger@HIS"}],
)
def test_a_secret_in_a_variable_is_masked(variables, tmp_path):
    report = read_recording("token-6s")
    report.change, report.folder = replace(report.change, variables={"dbservers": variables}), tmp_path
    assert "tiger" not in write_decision_html(report, "").read_text() + str(list_changed(report))


def test_the_page_claims_no_trial_that_did_not_run_and_names_procedures_by_title(replica):
    report = verify(replica, {}, {"sysctl net/a": "1"})
    report.results["reading"] = [Finding.harm("a table would be dropped")]
    assert "did harm in the trial" in write_decision_html(report, "").read_text()
    report.runs.modifications.clear()
    for step in (report.runs.latency, *report.runs.compared):
        step.after.clear()
    summary = write_decision_html(report, "").read_text().split("</section>")[0]
    assert "no trial was begun" in summary
    assert not any(name in summary for name in ("3.1-one-node", "dr-failover", "--all"))
    assert read_emergency_plan().title("dr-failover") in summary
