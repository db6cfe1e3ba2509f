"""A site's texts stay text in a dossier's files and in the calendar."""

import csv
from decimal import Decimal
from xml.etree import ElementTree

import pytest
import yaml
from icalendar import Calendar

from lab.cli import main
from lab.site.scaffold import create_site_folder_from_example
from lab.training.dossier.writer import _write_csv
from tests.unit.training.dossier.conftest import ended, recording
from tests.unit.training.dossier.test_dossier import form, printed, written

TEXT = '=1+1 <b>parts</b> & "a|b"; {{c}}, \\d *.dmp 备件'


def read_csv(path):
    with path.open(encoding="utf-8-sig", newline="") as file:
        return list(csv.reader(file))


def test_only_a_text_that_looks_like_a_formula_gets_an_apostrophe(tmp_path):
    formulas = ["=1+1", "+86 10 1234", "-1+2", "- spare", "@all", " =A1", "\t=A1", "\x00=A1", "＝1", "=\n1"]
    others = [-1, -0.5, Decimal("-12.30"), "-12.5", "-", "", "a=1", 'a,"b"\nc', "备件"]
    _write_csv(tmp_path / "a.csv", [formulas, others])
    assert read_csv(tmp_path / "a.csv") == [["'" + text.lstrip("\0") for text in formulas], [*map(str, others)]]


@pytest.mark.thorough
def test_a_dossier_shows_a_clause_as_typed(tmp_path):
    ended(
        recording(), {"3.1-one-automatic": {"en": TEXT, "zh": TEXT, "who": "vendor-engineer"}}, trigger="power\x1b-loss"
    )
    folder = written(tmp_path / "dossier")
    assert f"'{TEXT}" in [row[1] for row in read_csv(folder / "controls.csv")]
    assert any(TEXT in form(folder, f"{number:02}") for number in range(13))
    assert "".join(TEXT.split()) in "".join(printed(folder).split())
    assert " power-loss" in ElementTree.parse(folder / "run/junit.xml").find("testcase").attrib["name"]


def test_the_calendar_shows_a_title_as_typed(tmp_path, monkeypatch):
    create_site_folder_from_example(tmp_path / "site", {})
    monkeypatch.setenv("LAB_SITE", str(tmp_path / "site"))
    file = tmp_path / "site/plan/procedures/5.1-standby.yml"
    title = TEXT + " D:\\new"
    file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()) | {"title": {"en": title}}))
    assert main(["due", "--calendar", str(tmp_path / "due.ics")]) == 1
    events = Calendar.from_ical((tmp_path / "due.ics").read_bytes()).walk("VEVENT")
    assert sum(title in str(event["summary"]) for event in events) == 1
