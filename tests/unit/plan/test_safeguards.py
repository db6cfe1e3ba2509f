"""What the lab's programs enforce on the replica is printed on the pages for real servers."""

import re
from importlib.metadata import version
from pathlib import Path

import pytest

from lab.core.text import Language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.commands import REPLICA_ONLY
from lab.plan.guarantees import find_guarantee
from lab.plan.production import EXAMPLE
from lab.plan.runbook import Runbook
from tests.unit.plan.test_own_servers import PLAN, print_step, write_files

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def rac(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Describe a RAC by the smallest change of the example, which leaves Pacemaker's settings in the file."""
    hosts = (EXAMPLE / "hosts.yml").read_text().replace("# rac:", "rac:")
    return write_files(tmp_path_factory.mktemp("rac"), {"hosts.yml": hosts})


@pytest.mark.parametrize(
    "step, pattern",
    [
        ("3.2.1-F", "Suspend the nightly copy.*Keep the last dump"),
        ("3.2.1-I", "nightly copy is suspended.*admit-clients.*Every evening"),
        ("3.2.1-P", "merge-charges.*every sequence of the main.*invoice number.*systemctl start"),
        ("3.2.1-Q", "Check first.*Resume the nightly copy"),
        ("3.1-both-A", "go to step I.*DB_RECOVERY_FILE_DEST_SIZE.*hung RAC instance"),
        ("3.1-both-B", "If it hangs.*go on"),
        ("3.1-both-I", "dr-failover"),
        ("3.1.1-L", "dr-failover"),
        ("3.1.1-E", "GracefulShutdown"),
        ("3.1-both-H", "3.2.1-P.*systemctl start"),
        ("3.1.1-J", "3.2.1-P.*systemctl start"),
        ("dr-failover-F", "3.2.1-P.*admit-clients"),
    ],
)
def test_a_step_has_its_safeguard(rac: Path, step: str, pattern: str) -> None:
    assert re.search(pattern, print_step(rac, step), re.DOTALL)


@pytest.mark.parametrize("step", ["3.1-one-A", "3.1.1-C"])
def test_a_backup_and_its_proof_harm_no_live_system(rac: Path, step: str) -> None:
    text = print_step(rac, step)
    assert "sysdba" not in text
    assert re.search("expdp .*directory=", text)
    (excluded,) = re.findall(r"impdp .*exclude=([\w,]+)", text)
    assert {"job", "procobj", "db_link", "trigger"} <= set(excluded.split(","))


def test_every_command_of_the_hospital_has_a_guarantee() -> None:
    for clause in PLAN.clauses.values():
        for command in clause.list_commands("servers"):
            if REPLICA_ONLY.search(command.run) or "lab.sample" in command.run:
                guarantee = find_guarantee(command.run)
                assert guarantee, command.run
                assert guarantee.en != guarantee.zh, command.run
                assert guarantee in print_step(EXAMPLE, clause.id)


def test_a_sites_own_commands_inherit_the_guarantees_and_the_warning(tmp_path: Path) -> None:
    clauses = """
{section: "3.2.1", procedure: 3.2.1-emergency-server, level: 2, clauses: [
  {id: 3.2.1-G, kind: step, who: cashier, en: Empty., hand: [{check: {en: Sure.}}, {at: [emergency], run: wipe}]}]}"""
    plan = read_emergency_plan(site_plan=write_files(tmp_path, {"clauses/own.yml": clauses}))
    page = Runbook(plan, plan.procedure("3.2.1-emergency-server")).render_markdown()
    assert re.search(r"(?s)### 3.2.1-G.*must guarantee.*DANGER.*Sure. Otherwise: .*wipe", page)


@pytest.mark.parametrize("name", ["3.1-one-node", "3.1-both-nodes", "3.1.1-array", "dr-failover", "dr-switchover"])
def test_a_procedure_that_stops_the_database_suspends_and_resumes_the_nightly_copy(name: str) -> None:
    steps = Runbook(PLAN, PLAN.procedure(name)).render_markdown().partition("\n## Check")[0]
    stop = "--ban|ForceOff|stop pacemaker|sbin/fail-over|sbin/switch-over"
    assert re.search(f"(?s)Suspend the nightly copy.*({stop}).*[Rr]esume the nightly copy", steps)


def test_a_hanging_application_is_restarted_before_the_backup() -> None:
    before_backup = Runbook(PLAN, PLAN.procedure("3.1-one-node")).render_markdown().partition("\n### ")[0]
    assert re.search(r"(?s)Service first.*step C.*\(2\).*restart.*step G.*3.1-both-I", before_backup)
    assert before_backup.count("3.1-both-nodes") == before_backup.count("neither commits, use 3.1-both-nodes")
    assert "test-commit" in print_step(EXAMPLE, "3.1-one-C")
    assert "systemctl restart" in print_step(EXAMPLE, "3.1-one-G")
    assert '(2) of "Service first"' in print_step(EXAMPLE, "3.1-both-A")


def test_every_check_names_its_otherwise() -> None:
    for clause in PLAN.clauses.values():
        for check in clause.checks:
            assert check.otherwise, clause.id
            assert check.otherwise.en != check.otherwise.zh, clause.id


@pytest.mark.parametrize("name", PLAN.procedures)
def test_destructive_commands_stand_out(rac: Path, name: str) -> None:
    page = Runbook(PLAN, PLAN.procedure(name), inventory=rac).render_markdown()
    for line in re.finditer(r".*(ForceOff|sbin/(empty-|fail-over|reinstate|merge-)).*", page):
        assert "**DANGER" in page[: line.start()].rpartition("Check first")[2], line[0]
        assert "only read" not in line[0]


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("name", PLAN.procedures)
def test_a_racs_page_is_a_draft_without_a_release_or_pacemaker(rac: Path, name: str, language: Language) -> None:
    page = Runbook(PLAN, PLAN.procedure(name), language, inventory=rac).render_markdown()
    head = page.partition("\n## ")[0]
    assert version("failover-lab") not in page
    assert re.search("draft|草案", head)
    assert not re.findall(
        r"(?i)pacemaker|crm_|\bban\b|stop repeating|commands move the service|禁止约束|不必再重复", page
    )
    for title in re.findall(r'(?:"([^"\n]+)" below|下文“(.+?)”)', page):
        assert f"### {''.join(title)}\n" in page
