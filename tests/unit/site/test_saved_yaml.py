"""A site's YAML files and its inventory, as people type them and as Windows saves them."""

import datetime
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.plan.catalogue import read_emergency_plan
from lab.plan.inventory import find_inventory_file, read_inventory_hosts
from lab.plan.letterhead import hospital_name, read_letterhead
from lab.site.lab_name import read_lab_name
from lab.site.loader import check_site, read_site
from lab.site.unused_files import list_unused_files

SITE = "name: ward\nowner: WARD\n"
GBK_SITE = SITE + "character_set: ZHS16GBK\n"
OPERATION = "\n/*\nevery: 1\nbinds:\n  code: {}\n*/\nINSERT INTO beds VALUES (:code);\n"
HOSTS = "# 生产数据库\ndbservers:\n  hosts:\n    db1: {room: 一号机房}\n"
VARIABLES = "production/group_vars/dbservers.yml"


@pytest.fixture
def save(tmp_path: Path):
    def save(name: str, text: str, encoding: str = "utf-8") -> Path:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding=encoding, newline="\r\n")
        return tmp_path

    save("site.yml", SITE)
    save("schema/beds.sql", "CREATE TABLE beds (code VARCHAR2(20));")
    save("operations/admit.sql", OPERATION.format("[1]"))
    return save


def read_variables(site: Path) -> dict:
    (host,) = read_inventory_hosts(find_inventory_file(site / "production"))
    return host.variables


def test_codes_in_binds_stay_as_written(save):
    site = read_site(save("operations/admit.sql", OPERATION.format("[0412, 0418, 010, 14:30, no, 412]")))
    assert site.operations[0].binds == {"code": ["0412", "0418", "010", "14:30", "no", 412]}


def test_a_full_width_comma_in_binds_is_named_with_the_line_of_its_file(save):
    (problem,) = check_site(save("operations/admit.sql", OPERATION.format("[陈敏，刘洋]"))).problems
    assert problem.startswith("operations/admit.sql: Invalid YAML in line 5: a full-width comma")


def test_codes_in_the_environment_stay_as_written(save):
    save("application/server.py", "")
    application = "application: {start: x, creates_schema: no, environment: {A: 0412, B: 1.10, C: off, D: 22:00}}"
    site = read_site(save("site.yml", f"{SITE}standby: yes\n{application}"))
    assert site.application_settings.environment == {"A": "0412", "B": "1.10", "C": "off", "D": "22:00"}
    assert (site.standby, site.application_settings.creates_schema) == (True, False)


@pytest.mark.parametrize(("text", "encoding"), [(SITE, "utf-16"), (SITE, "utf-8-sig"), (GBK_SITE, "gbk")])
def test_the_site_file_is_read_as_windows_saves_it(save, monkeypatch, text, encoding):
    folder = save("site.yml", text + "title: 第二人民医院", encoding)
    monkeypatch.setenv("LAB_SITE", str(folder))
    assert read_site(folder).title == hospital_name() == "第二人民医院"


def test_gbk_is_not_guessed_for_another_site(save):
    problems = check_site(save("site.yml", SITE + "title: 第二人民医院", "gbk")).problems
    assert problems == [
        "site.yml: The file's encoding is not UTF-8 in line 3. "
        "Save it as UTF-8, or add its encoding to your site's site.yml, such as `encoding: GBK`"
    ]


def test_suffixes_are_read_in_any_letter_case(save):
    save("letterhead.Yml", "version: 2.10\ndate: 2027/1/31")
    folder = save("plan/roles.YML", "porter: {en: Porter}")
    (folder / "site.yml").rename(folder / "site.YML")
    letterhead = read_letterhead(folder)
    assert (letterhead.version, letterhead.date) == ("2.10", datetime.date(2027, 1, 31))
    assert read_emergency_plan(site_plan=folder / "plan").roles["porter"] == "Porter"
    assert read_lab_name(folder) == "ward"
    assert list_unused_files(read_site(folder)) == []


def test_an_inventory_is_read_by_ansibles_rules_in_any_encoding_of_its_site(save):
    save("site.yml", GBK_SITE)
    save("production/hosts.YML", HOSTS, "gbk")
    save("production/group_vars/retired.yml", "a: 1\na: 2")  # no host has this group
    folder = save(VARIABLES, "now: &now {mode: 010, home: /a}\nnext: {<<: *now, home: /b}", "utf-16")
    assert read_variables(folder) == {
        "room": "一号机房",
        "now": {"mode": 8, "home": "/a"},
        "next": {"mode": 8, "home": "/b"},
    }


def test_a_repeated_variable_is_refused_with_its_own_file_and_line(save):
    save("production/hosts.yml", HOSTS)
    with pytest.raises(BadInput, match=rf"line 3: the key 'a' is there twice.*{VARIABLES}"):
        read_variables(save(VARIABLES, "a: 1\nb: 2\na: 3"))


@pytest.mark.parametrize(
    ("text", "encoding", "cause"),
    [
        (HOSTS, "gbk", "encoding is not UTF-8"),
        (HOSTS + "    db2: {ansible_host：192.0.2.2}", "utf-8", "line 5: a full-width colon"),
        (HOSTS + "    db2:\n      ansible_host：192.0.2.2", "utf-8", "line 6: a full-width colon"),
        (HOSTS + "    db2: &a {next: *a}", "utf-8", "line 5: no complete value"),
    ],
)
def test_the_cause_is_named_when_an_inventory_is_refused(save, text, encoding, cause):
    with pytest.raises(BadInput, match=rf"{cause}.*production/hosts.yml"):
        read_variables(save("production/hosts.yml", text, encoding))
