"""The packs: made from the plan, numbered, for every department."""

from pathlib import Path

import pypdfium2
import pytest
from click.testing import CliRunner

from lab.cli import cli
from lab.core.errors import BadInput
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import ClauseKind, Language
from lab.plan.paper.forms import generate_form_serial_numbers
from lab.plan.paper.pack import PROCEDURES, list_department_duties, read_serial_numbers, render_department_forms_pdf
from lab.sample.forms import FORMS, REGISTRATION_SLIP

CATALOGUE = read_emergency_plan()


def pages_of(document: pypdfium2.PdfDocument) -> list[pypdfium2.PdfTextPage]:
    return [document[number].get_textpage() for number in range(len(document))]


def pages(pdf: bytes) -> list[str]:
    return [str(page.get_text_bounded()) for page in pages_of(pypdfium2.PdfDocument(pdf))]


def test_every_duty_and_step_of_a_department_is_on_a_card() -> None:
    on_cards = {
        clause.id for department in FORMS for clause in list_department_duties(CATALOGUE, department, forms=FORMS)
    }
    wanted = {
        clause.id
        for name in PROCEDURES
        for clause in CATALOGUE.procedure(name).clauses
        if clause.kind in (ClauseKind.STEP, ClauseKind.DUTY) and clause.who != "information-centre"
    }
    assert wanted - on_cards == set()


@pytest.mark.parametrize("department", FORMS)
@pytest.mark.parametrize("language", Language)
def test_a_pack_has_its_card_and_enough_forms(department: str, language: Language) -> None:
    sheets = pages(render_department_forms_pdf(CATALOGUE, department, language, outage_hours=1, forms=FORMS))
    for clause in list_department_duties(CATALOGUE, department, forms=FORMS):
        assert clause.id in sheets[0]
    forms = sum(-(-form.per_hour // form.forms_per_page) for form in FORMS[department])
    assert len(sheets) == 1 + forms
    for form in FORMS[department]:
        given = generate_form_serial_numbers(form, department, 1, forms=FORMS)
        assert any(given[0] in page for page in sheets)
        assert any(given[-1] in page for page in sheets)


@pytest.mark.parametrize(
    ("department", "wanted"),
    [
        ("doctor", "费别 年龄 性别 临床诊断 用法用量 金额 审核 调配 核对 发药"),
        ("inpatient", "临时医嘱单 床号 住院号 执行时间 执行护士"),
    ],
)
def test_a_clinical_form_has_what_its_reader_needs(department: str, wanted: str) -> None:
    sheet = pages(render_department_forms_pdf(CATALOGUE, department, Language.ZH, outage_hours=1, forms=FORMS))[1]
    assert [word for word in wanted.split() if word not in sheet] == []


def test_form_numbers_are_read_from_packs_only() -> None:
    pack = read_serial_numbers(
        render_department_forms_pdf(CATALOGUE, "doctor", Language.EN, outage_hours=2, first_serial=999_990, forms=FORMS)
    )
    assert pack == {
        form.prefix: generate_form_serial_numbers(form, "doctor", 2, 999_990, forms=FORMS) for form in FORMS["doctor"]
    }
    assert (
        read_serial_numbers(b"%PDF-1.4")
        == read_serial_numbers(
            render_department_forms_pdf(CATALOGUE, "nurse", Language.EN, outage_hours=1, forms=FORMS)
        )
        == {}
    )


def test_a_long_card_goes_on_on_the_next_page(monkeypatch: pytest.MonkeyPatch) -> None:
    own = list_department_duties(CATALOGUE, "pharmacy", forms=FORMS) * 6
    monkeypatch.setattr("lab.plan.paper.pack.list_department_duties", lambda *_: own)
    document = pypdfium2.PdfDocument(
        render_department_forms_pdf(CATALOGUE, "pharmacy", Language.EN, outage_hours=1, forms=FORMS)
    )
    cards = [page for page in pages_of(document) if "Role card" in page.get_text_bounded()]
    assert len(cards) > 1
    assert sum(page.get_text_bounded().count(own[0].id) for page in cards) == 6
    for page in cards:
        assert min(page.get_charbox(n)[1] for n in range(page.count_chars())) > 20, "points from the paper's edge"


def test_no_number_is_given_twice_in_the_hospital() -> None:
    given = [
        number
        for department, forms in FORMS.items()
        for form in forms
        for number in generate_form_serial_numbers(form, department, 3, forms=FORMS)
    ]
    assert len(given) == len(set(given))
    assert not set(generate_form_serial_numbers(REGISTRATION_SLIP, "registration", 2, forms=FORMS)) & set(
        generate_form_serial_numbers(REGISTRATION_SLIP, "registration", 2, first_serial=81, forms=FORMS)
    )


@pytest.mark.parametrize(("hours", "first"), [(0, 1), (73, 1), (1, 0)])
def test_impossible_packs_are_refused(hours: int, first: int) -> None:
    with pytest.raises(BadInput):
        generate_form_serial_numbers(REGISTRATION_SLIP, "registration", hours, first, forms=FORMS)


def test_the_command_writes_files_or_refuses(tmp_path: Path) -> None:
    done = CliRunner().invoke(cli, ["plan", "paper", "nurse", "pharmacy", "--hours", "1", "--out", str(tmp_path)])
    assert done.exit_code == 0
    assert sorted(path.name for path in tmp_path.iterdir()) == ["nurse.pdf", "pharmacy.pdf"]
    assert isinstance(CliRunner().invoke(cli, ["plan", "paper", "barber", "--out", str(tmp_path)]).exception, BadInput)
