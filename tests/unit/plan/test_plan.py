"""The catalogue holds the whole plan, rejects invalid input, and counts only real coverage."""

import re
import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.core.text import Language
from lab.plan.catalogue import PLAN_FOLDER, read_emergency_plan
from lab.plan.oracle_notes import HEADING, read_oracle_notes
from lab.plan.procedure import Procedure
from lab.plan.runbook import Runbook
from lab.plan.runbook_words import HEADINGS
from lab.rehearsal.suites.coverage import coverage_claimed_by_tests
from lab.rehearsal.suites.session import collect_rehearsals
from lab.replica.faults.catalogue import chinese_fault_titles_by_name
from tests.sample_site import CHECKERS

CATALOGUE = read_emergency_plan()
LETTERS = {
    "3.1-one": "ABCDEFGH",
    "3.1-both": "ABCDEFGHI",
    "3.1.1": "ABCDEFGHIJKL",
    "3.1.2": "ABC",
    "3.2.1": "ABCDEFGHIJKLMNOPQR",
    "3.3.1": "ABCDEFGH",
}


@pytest.mark.parametrize("stem", LETTERS)
def test_every_lettered_clause_of_the_plan_is_there(stem: str) -> None:
    assert [f"{stem}-{letter}" for letter in LETTERS[stem] if f"{stem}-{letter}" not in CATALOGUE.clauses] == []


@pytest.mark.parametrize("number", range(1, 11))
def test_every_department_has_its_duties(number: int) -> None:
    assert f"4.2.{number}-1" in CATALOGUE.clauses


def test_every_chinese_text_is_chinese() -> None:
    assert [c.id for c in CATALOGUE.clauses.values() if not any("\u4e00" <= x <= "\u9fff" for x in c.text.zh)] == []


@pytest.mark.parametrize("procedure", CATALOGUE.procedures.values(), ids=lambda p: p.id)
def test_every_named_checker_and_play_exists(procedure) -> None:  # type: ignore[no-untyped-def]
    assert {name for names in procedure.checks.values() for name in names} <= set(CHECKERS)
    assert {clause.id for clause in procedure.steps} <= procedure.playbook_clause_ids


@pytest.mark.style
@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("procedure", CATALOGUE.procedures.values(), ids=lambda p: p.id)
def test_every_runbook_exists_and_matches_the_plan(procedure: Procedure, language: Language) -> None:
    text = procedure.runbook_path(language).read_text(encoding="utf-8")
    assert (
        text == Runbook(CATALOGUE, procedure, language, fault_titles=chinese_fault_titles_by_name()).render_markdown()
    ), "run `make generate`"
    wanted = [heading.in_(language) for heading in HEADINGS]
    if any(procedure.id in note.runbooks for note in read_oracle_notes().values()):
        wanted.append(HEADING.in_(language))
    assert [line[3:] for line in text.splitlines() if line.startswith("## ")] == wanted


@pytest.mark.parametrize("procedure", CATALOGUE.procedures.values(), ids=lambda p: p.id)
def test_a_runbook_uses_only_one_language(procedure: Procedure) -> None:
    english, chinese = (procedure.runbook_path(language).read_text(encoding="utf-8") for language in Language)
    assert re.findall(r"[\u4e00-\u9fff]+", english) == []
    text = re.sub(r"```.*?```|`[^`]*`|^- [\d.]+-\S+: [a-z, -]+$| then ", "", chinese, flags=re.DOTALL | re.MULTILINE)
    assert re.findall(r"[A-Za-z']+ [a-z]+ [a-z]+", text) == []


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("procedure", CATALOGUE.procedures.values(), ids=lambda p: p.id)
def test_a_runbook_begins_with_its_approval(procedure: Procedure, language: Language) -> None:
    text = procedure.runbook_path(language).read_text(encoding="utf-8")
    assert re.search(r"1\.0 .*\d{4}-\d\d-\d\d .*(Approved by|批准人).*\n.*8000", text.partition("## ")[0])


@pytest.mark.parametrize(
    ("on", "typed"),
    [
        ("servers", r"curl -f -m 30 --cacert \S+ -u admin .*ForceOff.* https://203.0.113.211/redfish/.*"),
        (
            "replica",
            r"curl .* https://10.213.5.211/redfish/[^#]*\nansible-playbook -i .lab/hospital/inventory .*--tags C",
        ),
        ("drill", "lab drill power dbserver-a off"),
    ],
)
def test_a_step_has_the_commands_of_one_place_only(on: str, typed: str) -> None:
    text = Runbook(CATALOGUE, CATALOGUE.procedures["3.1-one-node"], on=on).render_markdown()
    assert re.search(rf"### 3.1-one-C(?s:.*?)Only if dbserver-a failed:\n\n```sh\n{typed}\n```", text)
    assert ("srvctl" in text) == (on == "servers")


def test_each_note_on_oracle_has_both_languages_and_known_runbooks() -> None:
    for note in read_oracle_notes().values():
        assert all(text.en != text.zh for text in (note.title, note.signs, note.repair, note.differs)), note.title
        assert set(note.runbooks) <= set(CATALOGUE.procedures)


def test_every_clause_of_the_plan_is_performed_and_checked() -> None:
    assert [
        item.clause.id
        for item in coverage_claimed_by_tests(CATALOGUE, collect_rehearsals())
        if not item.is_rehearsed_and_checked
    ] == []


def test_a_clause_without_a_rehearsal_is_not_covered() -> None:
    fewer = [
        replace(scenario, clauses=tuple(set(scenario.clauses) - {"3.2.1-A-time"})) for scenario in collect_rehearsals()
    ]
    assert [
        item.clause.id for item in coverage_claimed_by_tests(CATALOGUE, fewer) if not item.is_rehearsed_and_checked
    ] == ["3.2.1-A-time"]


def test_a_step_that_no_play_is_named_by_is_not_covered(tmp_path: Path) -> None:
    (tmp_path / "playbooks").mkdir()
    (tmp_path / "playbooks" / "3.1.2-appservers.yml").write_text("- name: 3.1.2-A Shut it down\n- name: Other things\n")
    coverage = coverage_claimed_by_tests(read_emergency_plan(site_plan=tmp_path), collect_rehearsals())
    assert [item.clause.id for item in coverage if not item.performed_by] == ["3.1.2-B", "3.1.2-C"]


@pytest.mark.parametrize(
    ("file", "old", "new", "expected"),
    [
        ("clauses/3.1-one-node.yml", "kind: limit", "kind: wish", "[3.1-one-only].kind` must be one of"),
        ("clauses/3.1-one-node.yml", "who: vendor-engineer", "who: ghost", "[3.1-one-E].who: unknown role"),
        ("clauses/3.1.1-array.yml", "as: 3.1-one-A", "as: 3.1.1-C", "must name a clause with"),
        ("clauses/3.1-one-node.yml", "id: 3.1-one-B", "id: 3.1-one-A", "Clause 3.1-one-A occurs twice"),
        (
            "clauses/3.1-one-node.yml",
            "    en: Stop the application servers.\n    zh: 停掉各应用服务器。\n",
            "",
            "[3.1-one-B]: `en` or `zh` is missing",
        ),
        ("clauses/3.1-one-node.yml", "level: 3", "level: 9", "`level` must be one of 1, 2, 3, not 9"),
        ("procedures/3.1.1-array.yml", "takeover: forbidden", "takeover: maybe", "allowed, not 'maybe'"),
        ("procedures/3.1-one-node.yml", "back_out:", "backout:", "unknown key 'backout'"),
        ("clauses/3.3.1-desktop.yml", "where: centre", "where: moon", "[3.3.1-A].hand[3]: unknown place 'moon'"),
        ("clauses/3.1-one-node.yml", "person: repair", "person: nap", "[3.1-one-E].person` must be"),
        ("roles.yml", "cashier:", "cashier: [", "Invalid YAML in line"),
    ],
)
def test_a_broken_catalogue_gives_a_one_line_error(
    tmp_path: Path, file: str, old: str, new: str, expected: str
) -> None:
    shutil.copytree(PLAN_FOLDER, tmp_path / "plan")
    path = tmp_path / "plan" / file
    assert old in path.read_text(encoding="utf-8")
    path.write_text(path.read_text(encoding="utf-8").replace(old, new, 1), encoding="utf-8")
    with pytest.raises(BadInput) as caught:
        read_emergency_plan(tmp_path / "plan")
    assert expected in caught.value.format_one_line()
    assert Path(file).name in caught.value.format_one_line()
    assert "\n" not in caught.value.format_one_line()


@pytest.mark.parametrize(
    "words", [["list"], ["list", "--lang", "zh"], ["show", "3.1-one-A", "--json"], ["coverage", "--runs"]]
)
def test_the_command_answers(words: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["plan", *words]) == 0
    assert capsys.readouterr().out.strip()


def test_an_unknown_clause_gives_a_one_line_error(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["plan", "show", "9.9-Z"]) == 2
    assert capsys.readouterr().err == "lab: No clause '9.9-Z' in the plan. `lab plan list` names them\n"


@pytest.mark.parametrize(("language", "heading"), [(Language.EN, "Measured times"), (Language.ZH, "实测时间")])
def test_a_runbook_has_times_only_if_they_are_given(language: Language, heading: str) -> None:
    runbook = Runbook(CATALOGUE, CATALOGUE.procedures["3.1-one-node"], language)
    assert heading not in runbook.render_markdown()
    assert runbook.render_markdown("| 4.2 |") == f"{runbook.render_markdown()}\n## {heading}\n\n| 4.2 |\n"
