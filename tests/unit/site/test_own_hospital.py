"""What a site's files alone show: its lookups, its obstacles, its counters' script and its drills."""

from pathlib import Path

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.rehearsal.obstacles import find_obstacles
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example
from lab.training.drills.course import explain_missing, goes_through_appservers
from lab.training.drills.drill import get_drill_by_name, read_drills
from lab.training.drills.session import build_drill_scenario
from tests.dba_site import write_site

READER = "CREATE PROCEDURE p(k NUMBER) IS n NUMBER; BEGIN SELECT COUNT(*) INTO n FROM brxx; {} END;\n/\n"


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.setenv("LAB_SITE", str(tmp_path / "county"))
    return write_site(tmp_path / "county")


@pytest.mark.parametrize(
    ("operation", "code", "is_lookup"),
    [
        ("WITH x AS (SELECT 1 FROM dual) SELECT * FROM x;", "", True),
        ("BEGIN p(1); END;", "", True),
        ("BEGIN p(1); END;", "DELETE FROM ghjl;", False),
        ("BEGIN p(1); END;", "EXECUTE IMMEDIATE 'x' || k;", False),
        ("BEGIN NULL; END;", "", False),
        ("SELECT 1 FROM dual; UPDATE ksdm SET ksid = ksid;", "", False),
    ],
)
def test_only_what_cannot_write_is_a_lookup(folder, operation, code, is_lookup):
    (folder / "schema/4.sql").write_text(READER.format(code))
    (folder / "operations/new.sql").write_text(f"/* every: 1 */\n{operation}")
    site = read_site(folder)
    assert [lookup.name for lookup in site.lookups] == ["chaxun", "new"][: 1 + is_lookup]
    assert ("new" in site.operation_names) != is_lookup


def test_a_site_that_only_reads_still_commits_its_keys(folder):
    for name in ("guahao", "shoufei"):
        (folder / f"operations/{name}.sql").unlink()
    assert read_site(folder).operation_names == ("chaxun",)


@pytest.mark.parametrize(
    ("options", "procedures"),
    [
        ("maxvalue 9999", ["3.2.1-emergency-server", "dr-failover"]),
        ("MAXVALUE 9999 NOCYCLE", ["3.2.1-emergency-server", "dr-failover"]),
        ("START WITH 850000 MAXVALUE 999999", ["dr-failover"]),
        ("INCREMENT BY 10 MAXVALUE 999999", ["3.2.1-emergency-server", "dr-failover"]),
        ("INCREMENT BY -1 MINVALUE -150000", ["dr-failover"]),
        ("MAXVALUE 9999 CYCLE", []),
        ("MAXVALUE 9999; ALTER SEQUENCE s NOMAXVALUE", []),
        ("MAXVALUE 9999; DROP SEQUENCE s", []),
        ("", []),
    ],
)
def test_a_sequence_without_room_is_named_for_each_procedure(folder, options, procedures):
    (folder / "schema/4.sql").write_text(f"CREATE SEQUENCE s {options};")
    assert [obstacle.procedure for obstacle in find_obstacles(read_site(folder))] == procedures


def test_an_own_step_without_a_person_is_named(tmp_path):
    create_site_folder_from_example(tmp_path, {})
    assert find_obstacles(read_site(tmp_path)) == []
    other = tmp_path / "other"
    create_site_folder_from_example(other, {})
    clauses = other / "plan/clauses/5.1-standby.yml"
    clauses.write_text("".join(line for line in clauses.read_text().splitlines(True) if "person:" not in line))
    assert {obstacle.procedure for obstacle in find_obstacles(read_site(other))} == {"5.1-standby"}


@pytest.mark.parametrize("header", ["", "/* set them */", "/* numbers: DELETE FROM sfjl */"])
def test_the_counters_script_must_say_where_its_numbers_are(folder, header):
    (folder / "standby/counters.sql").write_text(f"{header}\nUPDATE pjkz SET xyh = xyh + 1;")
    with pytest.raises(BadInput, match=r"standby/counters\.sql: `numbers` must be a SELECT"):
        read_site(folder)


def test_each_drill_is_offered_or_has_its_reason(folder):
    site = read_site(folder)
    missing = {drill.id: reason for drill in read_drills() if (reason := explain_missing(drill, site))}
    assert missing.keys() == {"eight-digits", "pen-and-paper", "hotfix", "leaking"}
    assert build_drill_scenario(get_drill_by_name("1"), site).limits.servers == ("appserver-1", "appserver-2")
    assert not goes_through_appservers(get_drill_by_name("nobody-noticed"), site)
    settings = folder / "site.yml"
    settings.write_text(settings.read_text().replace("standby: true", ""))
    assert "standby: true" in explain_missing(get_drill_by_name("flooded"), read_site(folder))


@pytest.mark.parametrize("values", ["[0412\t0413]", "[0412\n    0413]", "\n    - 0412\t张三"])
def test_cells_that_are_pasted_into_binds_are_not_one_value(folder, values):
    (folder / "operations/new.sql").write_text(f"/*\nevery: 1\nbinds:\n  a: {values}\n*/\nSELECT :a FROM dual;")
    with pytest.raises(BadInput, match="tab"):
        read_site(folder)


@pytest.mark.parametrize("values", ["[1,200.50]", "[5, -12,000]", "[1,000,000]"])
def test_a_comma_that_may_separate_thousands_is_refused_in_binds(folder: Path, values: str) -> None:
    (folder / "operations/new.sql").write_text(f"/*\nevery: 1\nbinds: {{a: {values}}}\n*/\nSELECT :a FROM dual;")
    with pytest.raises(BadInput) as error:
        read_site(folder)
    line = error.value.format_one_line()
    assert [text for text in ("new.sql", "line 3", "[1200.50]", "[1, 200.50]") if text not in line] == []


@pytest.mark.parametrize(
    "values", ["[1, 200.50]", "[1,20]", "[101,102]", "[1,2000]", "[1.5,200]", "['1,200',300]", "[1,'200']"]
)
def test_a_list_with_one_meaning_has_two_values(folder: Path, values: str) -> None:
    (folder / "operations/new.sql").write_text(f"/*\nevery: 1\nbinds: {{a: {values}}}\n*/\nSELECT :a FROM dual;")
    (operation,) = (operation for operation in read_site(folder).lookups if operation.name == "new")
    assert len(operation.binds["a"]) == 2


def test_notepads_suffix_is_named_and_the_hidden_files_of_windows_are_ignored(folder):
    for name in ("operations/desktop.ini", "schema/Thumbs.db"):
        (folder / name).write_bytes(b"\xff\xfe")
    read_site(folder)
    (folder / "checks/pym.sql").rename(folder / "checks/pym.sql.txt")
    with pytest.raises(BadInput, match=r"Rename it to pym\.sql"):
        read_site(folder)


@pytest.mark.slow
def test_the_check_says_of_each_procedure_what_it_lacks(folder, capsys):
    (folder / "schema/4.sql").write_text("CREATE SEQUENCE s MAXVALUE 150000;")
    assert main(["site", "check", str(folder)]) == 0
    output = capsys.readouterr().out
    assert "3.2.1-emergency-server: can be rehearsed" in output
    assert "dr-failover: warning: the sequence S has 150,000 numbers left" in output
    assert "3.1.2-appservers: it needs an application" in output
    assert "4.2-departments: it needs the sample hospital's departments" in output
    assert "no problems found" not in output
