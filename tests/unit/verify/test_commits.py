"""`lab verify --against` on replicas in memory: what a commit's files and their effect choose, and the answer."""

import sys
from contextlib import contextmanager
from copy import deepcopy
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from lab.cli import main
from lab.core.settings import PROJECT
from lab.core.topology import read_topology
from lab.site.loader import read_site
from lab.verify.against.edits import EditReader, Reach
from lab.verify.selection import own_servers
from lab.verify.selection.own_servers import list_offered_rehearsals
from lab.verify.snapshots.config_keys import parse_config_keys
from lab.verify.snapshots.leftovers import ReplicaSnapshot, Setting
from lab.verify.snapshots.whole_servers import WholeReplica
from tests.bench import judged_commits
from tests.own_servers_site import write_site

from .fake_replica import replace_everywhere
from .test_comparison import SERVED, make_run
from .test_pull_request import commit

pytestmark = pytest.mark.thorough
KEEPALIVED, TEMPLATE = "/etc/keepalived/keepalived.conf", "roles/floating_address/templates/keepalived.conf.j2"
STICKINESS = "nvpair g-db-resource-stickiness"
HOLDER = "balancers: power-loss, client-address"


class Versions:
    """Two versions of a site. `files` and `cluster` have (old, new) values, and `runs` the texts for `make_run`."""

    def __init__(self, site, monkeypatch, capsys):
        self.site, self.capsys = site, capsys
        self.files, self.cluster, self.runs, self.events, self.unread = {}, {}, {}, [], []
        self.mode, self.is_new, self.settings, self.served = "644", False, None, []
        usage = MagicMock(find_untried=lambda: iter(self.unread))
        replace_everywhere(
            monkeypatch,
            prepare_machine=MagicMock(),
            ComparedGitCheckout=self._make_checkout,
            load_lab_settings=lambda _name: self.settings,
            SiteReplica=lambda s: SimpleNamespace(settings=s, topology=read_topology(s), site=read_site(s.site)),
            SchemaComparison=lambda _report: MagicMock(check_new=lambda _: (), check_jobs=lambda _: ()),
            widen_sequences=MagicMock(),
            UsageTracker=lambda *_: usage,
            ServerStateTracker=lambda _replica: MagicMock(reboot_in_rounds=lambda *_: ("", [])),
            choose_load_share=lambda: 1,
            read_whole_replica=self._read,
            measure=lambda run: run(),
        )

    def verify(self, script, *options):
        commit(self.site, script)
        self.status = main(["verify", "--changed-since", "HEAD~", *options])
        return self.capsys.readouterr().out

    def list_runs(self, side):
        return [name for its_side, name in self.events if its_side == side and name != "build"]

    def _make_checkout(self, _name, _code, _say, _log, runs, _site):
        side = "new" if runs.name == "after" else "base"

        @contextmanager
        def running_replica(settings, keep):
            self.is_new, self.settings = side == "new", settings
            self.events.append((side, "build"))
            yield

        def rehearse(rehearsal, _node):
            self.events.append((side, rehearsal.name + " with runbook" * (rehearsal.recovers > rehearsal.skip_runbook)))
            texts = self.runs.get((side, rehearsal.name), ["3"])
            return make_run(texts.pop(0) if texts[1:] else texts[0])

        def serve(_scenario):
            self.served.append(side)
            return SERVED

        return SimpleNamespace(running_replica=running_replica, rehearse=rehearse, serve_without_fault=serve)

    def _read(self, replica):
        hosts = replica.topology.hosts
        servers = {name: {} for name in (*hosts, "database")} | {"cluster": {}}
        texts = {Setting(*place): pair[self.is_new] for place, pair in self.files.items()}
        for item, text in texts.items():
            servers[item.part][item.name] = f"{self.mode} 0:0 {hash(text)}"
        servers["cluster"] = {name: pair[self.is_new] for name, pair in self.cluster.items() if pair[self.is_new]}
        keys = {item: parse_config_keys(text) for item, text in texts.items() if "haproxy" in item.name}
        groups = {name: host.groups[0] for name, host in hosts.items()}
        encoded = {item: text.encode() for item, text in texts.items()}
        return WholeReplica(ReplicaSnapshot(deepcopy(servers), {}), keys, groups, encoded)


@pytest.fixture
def versions(tmp_path, monkeypatch, capsys):
    site = write_site(tmp_path / "city")
    commit(site, f"cp -r {judged_commits.FOLDER}/site/. .; git init -q")
    for name in ("SITE", "STATE", "RUNS"):
        monkeypatch.setenv(f"LAB_{name}", str(site if name == "SITE" else tmp_path / name))
    import lab.cli.commands.verify  # noqa: F401  (its modules must be there to get their doubles)

    return Versions(site, monkeypatch, capsys)


def edit_keepalived(versions, old="advert_int 1", new="advert_int 5"):
    versions.files = {(name, KEEPALIVED): (f"vrrp {{\n  {old}\n}}", f"vrrp {{\n  {new}\n}}") for name in ("lb1", "lb2")}
    return f"echo '{new}' >>{TEMPLATE}; echo 'maxconn 900' >>roles/balancer/templates/haproxy.cfg.j2"


def test_an_own_server_gets_the_sites_rehearsals_and_a_power_loss_on_both_sides(versions):
    assert versions.verify(edit_keepalived(versions)).startswith("GO")
    expected = [HOLDER, "balancers: stop:haproxy, client-address"]
    expected += [f"own-servers: power-loss, {name}" for name in ("lb1", "app1")]
    assert versions.list_runs("new") == versions.list_runs("base") == expected
    assert versions.served == ["new", "base"]


@pytest.mark.parametrize("differing", ["lb1", "lb2"])
@pytest.mark.parametrize("active", ["lb1", "lb2"])
def test_a_power_loss_moves_the_work_both_ways_whichever_partner_is_active(versions, monkeypatch, differing, active):
    monkeypatch.setattr(own_servers, "deliberate_sleep", lambda _seconds: None)
    site = read_site(versions.site)
    chosen = own_servers.select_for_servers([differing], list_offered_rehearsals(site), site.topology)
    (loss,) = (item for item in chosen if item.procedure == "own-servers" and item.target != "app1")
    hospital = MagicMock()
    loss.function(hospital, **loss.parameters)
    moves = set()
    for call in hospital.server.call_args_list:
        if call.args == (active,):
            active = {"lb1": "lb2", "lb2": "lb1"}[active]
            moves.add((*call.args, active))
    assert moves == {("lb1", "lb2"), ("lb2", "lb1")}


@pytest.mark.parametrize(("outage", "answer"), [("3", "GO"), ("12", "NO-GO")])
def test_a_sites_rehearsal_of_one_named_partner_is_only_held_to_its_limit(versions, outage, answer):
    file = versions.site / "rehearsals" / "test_balancers.py"
    file.write_text(file.read_text().replace('case("power-loss", "client-address")', 'case("power-loss", "lb2")'))
    commit(versions.site, "true")
    name = "balancers: power-loss, lb2"
    versions.runs = {("new", name): [outage], ("base", name): ["0"]}
    assert versions.verify(edit_keepalived(versions)).startswith(answer)
    assert name in versions.list_runs("new")


def test_a_harm_ends_the_job_and_the_answer_leads_to_its_cause(versions):
    versions.runs["new", HOLDER] = ["lost"]
    first, values, files, *_rest = versions.verify(edit_keepalived(versions)).splitlines()
    assert (versions.status, first) == (1, f"NO-GO  13 lost [{HOLDER}]")
    assert values == f"NO-GO  what differs: {KEEPALIVED}: from `advert_int 1` to `advert_int 5` (on lb1, lb2)"
    assert files == f"NO-GO  the commit's files: {TEMPLATE}"
    assert versions.list_runs("new") == versions.list_runs("base") == [HOLDER]
    assert not versions.served
    assert HOLDER not in next(line for line in _rest if line.startswith("not tried"))


@pytest.mark.parametrize(
    ("new", "base", "answer", "builds"),
    [
        (["8"], ["3"], "NO-GO  the outage is longer: 3.0 s before, 8.0 s after", 4),
        (["8", "3"], ["3"], "GO", 4),
        (["8"], ["3", "7.5"], "GO", 3),
        (["8"], ["8"], "GO", 3),
        (["12"], ["12"], "CANNOT TELL", 3),
    ],
)
def test_a_later_rehearsal_within_its_limit_is_compared_with_the_base(versions, new, base, answer, builds):
    versions.runs = {("new", "own-servers: power-loss, lb1"): new, ("base", "own-servers: power-loss, lb1"): base}
    assert versions.verify(edit_keepalived(versions)).startswith(answer)
    assert [name for _side, name in versions.events].count("build") == builds


@pytest.mark.parametrize(
    ("mode", "line", "is_shown"),
    [("640", "priority 7", True), ("640", "user tiger", False), ("644", "auth_pass tiger", False)],
)
def test_a_value_that_may_be_secret_is_not_shown(versions, mode, line, is_shown):
    versions.mode, versions.runs["new", HOLDER] = mode, ["lost"]
    answer = versions.verify(edit_keepalived(versions, "priority 1", line))
    assert (line in answer, f"file {KEEPALIVED}: changed" in answer) == (is_shown, not is_shown)


def test_a_setting_that_no_rehearsal_depends_on_gets_no_go_ahead(versions):
    versions.cluster["nvpair lab-failure-timeout"] = ("value=30s", "value=3600s")
    answer = versions.verify("echo '- {hosts: dbservers, tasks: []}' >>playbooks/site.yml")
    assert answer.startswith("CANNOT TELL  not tried: failure_timeout")


def test_an_unknown_setting_of_the_cluster_gets_each_way_to_fail_over(versions):
    versions.cluster[STICKINESS] = ("", "name=resource-stickiness value=INFINITY")
    versions.verify("echo '- {hosts: dbservers, tasks: []}' >>playbooks/site.yml")
    faults = [name.partition(": ")[2].partition(",")[0] for name in versions.list_runs("new")]
    assert faults[faults.index("cut-lan") + 1] == "switchover"
    assert {"bmc-dead", "power-supply", "split-brain", "kill-database"} <= set(faults)
    assert versions.list_runs("base") == versions.list_runs("new")


@pytest.mark.parametrize(
    "file",
    [
        "plan/playbooks/6.1-patch.yml",
        "plan/playbooks/roles/node_patch/tasks/main.yml",
        "plan/procedures/6.1-patch.yml",
        "rehearsals/test_6_1_patch.py",
    ],
)
def test_an_edited_procedure_gets_its_rehearsal_which_decides(versions, file):
    versions.runs["new", "6.1-patch: monthly patch"] = ["never"]
    answer = versions.verify(f"sed -i 's/serial: 1/serial: 2/; s/2027-01/2027-02/; s/rto_s: 15/rto_s: 9/' {file}")
    assert answer.startswith("NO-GO")
    assert f"the commit's files: {file}\n" in answer
    assert set(versions.list_runs("new")) == {"6.1-patch: monthly patch"}


@pytest.mark.parametrize(
    ("script", "words"),
    [
        (f"echo '{{% if false %}}x{{% endif %}}' >>{TEMPLATE}", f"nothing tried {TEMPLATE}"),
        ("mkdir -p roles/db_cluster/vars; echo 'a: 1' >roles/db_cluster/vars/main.yml", "the lab's own role"),
        ("rm rehearsals/test_balancers.py", "nothing tried rehearsals/test_balancers.py"),
        ("echo '[{name: x, version: 2}]' >requirements.yml", "nothing tried requirements.yml"),
    ],
)
def test_a_file_that_nothing_tried_is_cannot_tell_until_it_is_accepted(versions, script, words):
    answer = versions.verify(script)
    assert (versions.status, answer[:11]) == (2, "CANNOT TELL")
    assert words in answer
    line = answer.partition("put this line into site.yml: ")[2].partition("]")[0] + "]"
    commit(versions.site, f"git revert -n HEAD; echo '{line}' >>site.yml")
    assert versions.verify(script).startswith("GO  accepted without a trial")


@pytest.mark.parametrize(
    "script",
    [
        "echo >>drills/quiet-lamp.yml",
        f"echo '{{# why #}}' >>{TEMPLATE}",
        "echo '# why' >>roles/balancer/tasks/main.yml",
    ],
)
def test_other_files_are_listed_without_a_replica(versions, script):
    answer = versions.verify(script)
    assert (versions.status, versions.events) == (0, [])
    assert answer.startswith("NOTHING VERIFIED")
    assert script.rpartition(">")[2] in answer


def test_a_stray_file_is_listed_and_changes_no_exit_status(versions):
    answer = versions.verify("mkdir scripts; echo date >scripts/clock.sh")
    assert answer.startswith("GO  these files differ, but no server or rehearsal is affected: scripts/clock.sh")
    assert versions.list_runs("new") == []


def test_a_removed_partner_gets_the_rehearsals_of_the_server_that_is_left(versions):
    versions.runs["new", HOLDER] = ["71"]
    answer = versions.verify("sed -i /^lb2/d inventory/hosts.ini")
    assert answer.startswith("NO-GO")
    assert "what differs: lb2: gone\nNO-GO  the commit's files: inventory/hosts.ini" in answer


@cache
def read_lab_file(path):
    site = read_site(None)
    reader = EditReader(None, Path("/missing"), list_offered_rehearsals(site), site.topology)
    return reader.read([Path(path)])[0]


def test_a_file_of_the_lab_reaches_its_roles_servers_or_its_procedures_rehearsals():
    assert read_lab_file("ansible/roles/db_cluster/vars/main.yml").servers == {"dbserver-a", "dbserver-b"}
    backup = read_lab_file("ansible/roles/logical_backup/tasks/main.yml")
    assert {item.procedure for item in backup.rehearsals} == {"3.1-one-node", "3.1.1-array"}
    assert not backup.servers
    assert read_lab_file("lab/rehearsal/runner.py").reach is Reach.EVERY_RUN
    assert read_lab_file("tests/unit/conftest.py").reach is Reach.NOTHING


@pytest.mark.skipif(not (PROJECT / ".git").exists() or sys.platform != "linux", reason="needs a clone")
def test_the_benchmark_has_its_patches_and_each_one_applies(tmp_path):
    patches = judged_commits.read_patches()
    assert [sum(getattr(patch, name) for patch in patches) for name in ("is_harmful", "is_held_back")] == [13, 3]
    assert len(patches) == 17
    commit(site := write_site(tmp_path), f"cp -r {judged_commits.FOLDER}/site/. .; git init -q")
    for patch in patches:
        judged_commits.run_git(site if patch.is_of_site else PROJECT, "apply", "--check", str(patch.path))
