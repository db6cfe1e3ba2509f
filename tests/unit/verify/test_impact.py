"""The rehearsals that follow from a difference. The names and lines are extracts from a real replica."""

import pytest

from lab.core.settings import ANSIBLE, make_settings
from lab.core.topology import read_topology
from lab.rehearsal.suites.session import collect_rehearsals
from lab.verify.selection.impact_table import assess_difference, find_rehearsals, read_impact_table
from lab.verify.snapshots.config_keys import diff_config_keys, parse_config_keys
from lab.verify.snapshots.leftovers import SchemaItem, Setting

TOPOLOGY = read_topology(make_settings("impact"))
NODE, APP = "dbserver-a", "appserver-1"
BEFORE = {
    NODE: dict.fromkeys(("corosync.service", "pacemaker.service", "lab-standby.service"), "up"),
    APP: dict.fromkeys(("ce@00.service", "haproxy.service"), "up"),
    "cluster": {},
}
HAPROXY, UNITS = "/etc/haproxy/haproxy.cfg", "/etc/systemd/system"
CHECK = (
    "default-server check inter 500ms fastinter 200ms downinter 500ms fall 2 rise 1 on-marked-down shutdown-sessions"
)
FAILOVERS = ["power-loss, active", "freeze, active", "hang-database, active"]
PROGRAMS = ["hang-ce00, appserver-2", "kill-ce00, appserver-1", "freeze, active"]
WAYS = ["cut-lan", "kill-database", "power-supply", "switchover", "port-closed", "split-brain", "cut-interconnect"]
ALL_FAILOVERS = [*FAILOVERS, *(f"{fault}, active" for fault in WAYS), "bmc-dead, active"]
ALL_FAILOVERS += ["address-conflict, emergency-server", "database, then its new node, active", "power-loss, pair"]
ALL_PROGRAMS = [*PROGRAMS, "error-ce00, appserver-1", "slow-ce00, appserver-1", "kill-httpserver, appserver-1"]
ALL_PROGRAMS += ["power-loss, appserver-1", "power-loss, appservers"]


@pytest.fixture(scope="module")
def offered():
    return collect_rehearsals()


def assess(part, name, old=None, new=None):
    item = Setting(part, name)
    keys = diff_config_keys({item: parse_config_keys(old or "")}, {item: parse_config_keys(new or "")})
    return assess_difference([item], keys, BEFORE, TOPOLOGY)


@pytest.mark.parametrize(
    ("variable", "difference"),
    [
        ("reach_interval", ("cluster", "nvpair service-check-delay")),
        ("reach_interval", ("cluster", "op service-check-monitor")),
        ("db_cluster_reach", ("cluster", "nvpair service-check-reach")),
        ("probe_interval", ("cluster", "op database-monitor")),
        ("db_engine_probe_timeout", ("cluster", "op database-monitor-again")),
        ("db_engine_probe_looks", (NODE, "/etc/lab-engine.env", "PROBE_LOOKS=3", "PROBE_LOOKS=4")),
        ("db_engine_stop_timeout", ("cluster", "op database-stop")),
        ("db_engine_stop_timeout", (NODE, "/etc/lab-engine.env", "STOP_TIMEOUT=10", "STOP_TIMEOUT=33")),
        ("db_engine_start_timeout", ("cluster", "op database-start")),
        ("db_engine_kill_timeout", (NODE, "/etc/lab-engine.env", "KILL_TIMEOUT=3", "KILL_TIMEOUT=4")),
        ("db_cluster_fence_by_storage", ("cluster", "fencing-level dbserver-a-by-storage")),
        ("db_cluster_fence_by_storage", ("cluster", "primitive fence-storage")),
        ("db_cluster_fence_by_storage", ("cluster", "nvpair fence-dbserver-a-pcmk_off_retries")),
        ("db_cluster_fencing", ("cluster", "nvpair lab-stonith-enabled")),
        ("token", (NODE, "/etc/corosync/corosync.conf", "totem {\n  token: 1000\n}", "totem {\n  token: 3000\n}")),
        ("token", (NODE, "corosync totem.token")),
        ("token", (NODE, "corosync runtime.config.totem.token")),
        ("token", (NODE, "corosync runtime.config.totem.token_retransmit")),
        ("token", (NODE, "corosync runtime.config.totem.interface.1.knet_ping_timeout")),
        ("consensus", (NODE, "corosync runtime.config.totem.consensus")),
        ("dc_deadtime", ("cluster", "nvpair lab-dc-deadtime")),
        ("failure_timeout", ("cluster", "nvpair lab-failure-timeout")),
        ("fence_monitor", ("cluster", "op fence-dbserver-b-monitor")),
        ("partner_patience", (NODE, f"{UNITS}/pacemaker.service.d/partner.conf", "", "TimeoutStartSec=110")),
        ("db_cluster_standby_check", (NODE, f"{UNITS}/standby-check.timer", "", "OnCalendar=*-*-* 05:00:00")),
        ("app_server_check_interval", (APP, HAPROXY, CHECK, CHECK.replace("500ms", "700ms"))),
        ("app_server_check_timeout", (APP, HAPROXY, "  timeout check 1000ms", "  timeout check 1200ms")),
        ("app_server_answer_timeout", (APP, HAPROXY, "  timeout server 4s", "  timeout server 5s")),
        ("app_server_names", (APP, HAPROXY, "acl its_name -i localhost", "acl its_name -i his.example localhost")),
        ("app_server_call_timeout", (APP, "/etc/his/ce.env", "HIS_CALL_TIMEOUT=1.5", "HIS_CALL_TIMEOUT=1.6")),
        ("app_server_memory", (APP, "ce@00.service MemoryMax")),
        (
            "app_server_memory",
            (APP, f"{UNITS}.control/ce@00.service.d/50-MemoryMax.conf", "", "[Service]\nMemoryMax=9"),
        ),
    ],
)
def test_the_effect_of_a_variable_matches_its_entry(variable, difference):
    impact = assess(*difference)
    assert [variable in setting.variables for setting in impact.known] == [True]
    assert not impact.unknown


@pytest.mark.parametrize(
    ("difference", "expected"),
    [
        (("cluster", "nvpair service-check-delay"), ["cut-lan, active", *FAILOVERS]),
        (("cluster", "nvpair lab-priority-fencing-delay"), FAILOVERS),
        ((APP, HAPROXY, "option httplog", "option httplog clf"), PROGRAMS),
        # unknown settings
        (("cluster", "nvpair lab-no-quorum-policy"), ALL_FAILOVERS),
        (
            ("cluster", "nvpair lab-resource-stickiness"),
            [*dict.fromkeys(["cut-lan, active", "switchover, active", *ALL_FAILOVERS])],
        ),
        ((NODE, "corosync quorum.device.timeout"), ALL_FAILOVERS),
        ((NODE, "/etc/corosync/corosync.conf", "token: 1000\nhold: 30", "token: 3000\nhold: 90"), ALL_FAILOVERS),
        ((NODE, "/etc/default/pacemaker"), ALL_FAILOVERS),
        ((NODE, "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"), ALL_FAILOVERS),
        ((NODE, f"{UNITS}/multi-user.target.wants/pacemaker.service"), ALL_FAILOVERS),
        ((APP, HAPROXY, "retries 2", "retries 0"), ALL_PROGRAMS),
        ((APP, HAPROXY, CHECK, f"{CHECK} maxconn 1"), ALL_PROGRAMS),
        ((APP, HAPROXY, "retries 2\nmode http", "mode http\nretries 2"), ALL_PROGRAMS),
        ((APP, "haproxy ce/ce00 uweight"), ALL_PROGRAMS),
        ((APP, "ce@00.service RestartUSec"), ALL_PROGRAMS),
        ((APP, f"{UNITS}/ce@.service.d/x.conf", "", "[Service]\nTimeoutStopSec=90"), ALL_PROGRAMS),
        ((APP, "/lib/systemd/system/haproxy.service"), ALL_PROGRAMS),
        # no setting of anything that runs
        ((NODE, f"{UNITS}/hardening.service", "", "[Service]\nType=oneshot"), FAILOVERS),
        ((NODE, f"{UNITS}/multi-user.target.wants/hardening.service"), FAILOVERS),
        ((NODE, "hardening.service Restart"), FAILOVERS),
        ((NODE, "package lsof"), FAILOVERS),
        ((NODE, "firewall rules"), FAILOVERS),
        ((APP, "sysctl net/ipv4/tcp_keepalive_time"), PROGRAMS),
        ((APP, "/etc/logrotate.d/haproxy"), PROGRAMS),
        ((APP, "release"), PROGRAMS),
        ((APP, "ce@00.service command"), PROGRAMS),
        (("database", "PROFILE DEFAULT.FAILED_LOGIN_ATTEMPTS"), FAILOVERS),
        (("database", "INDEX HIS.INVOICES_BY_TOTAL"), FAILOVERS[:1]),
    ],
)
def test_a_difference_selects_its_rehearsals(offered, difference, expected):
    selected = assess(*difference).select_rehearsals(offered, TOPOLOGY)
    assert [f"{item.trigger}, {item.target}" for item in selected] == expected


def test_a_nodes_side_of_the_storage_gets_the_arrays_faults_too(offered):
    selected = assess(NODE, f"{UNITS}/lab-array-host.service").select_rehearsals(offered, TOPOLOGY)
    assert {"cut-fabric1", "array-split", "cut-lan"} <= {item.trigger for item in selected}


def test_each_scheduled_job_of_the_roles_selects_a_rehearsal_that_runs_it(offered):
    expected = {
        "standby-check.timer": (NODE, "daily check"),
        "emergency-nightly.timer": ("emergency-server", "cut-lan"),
        "emergency-watch.timer": ("emergency-server", "failed copies"),
    }
    assert expected.keys() == {path.stem for path in ANSIBLE.glob("roles/*/templates/*.timer.j2")}
    for timer, (server, trigger) in expected.items():
        impact = assess_difference([Setting(server, f"{UNITS}/{timer}")], {}, {server: {}}, TOPOLOGY)
        assert impact.select_rehearsals(offered, TOPOLOGY)[0].trigger == trigger


def test_changed_rows_get_what_sql_gets(offered):
    impact = assess_difference([SchemaItem("ROWS", "PRICES")], {}, BEFORE, TOPOLOGY)
    assert impact.alters_schema
    assert [item.trigger for item in impact.select_rehearsals(offered, TOPOLOGY)] == ["power-loss"]


def test_values_are_only_kept_as_hashes():
    assert "hunter2" not in str(parse_config_keys("stats auth admin:hunter2\nPASSWORD=hunter2"))


def test_the_table_names_only_rehearsals_and_variables_that_exist(offered):
    table = read_impact_table()
    labels = list(table.fallbacks)
    labels += [label for group in table.groups.values() for label in (*group.usual, *group.ways)]
    labels += [label for setting in table.settings for label in setting.rehearsals]
    assert [label for label in labels if not find_rehearsals([label], offered)] == []
    roles = "\n".join(path.read_text() for path in ANSIBLE.glob("roles/*/*/main.yml"))
    assert [name for setting in table.settings for name in setting.variables if f"{name}:" not in roles] == []
    assert table.groups.keys() >= {host.groups[0] for host in TOPOLOGY.all_hosts.values()}
