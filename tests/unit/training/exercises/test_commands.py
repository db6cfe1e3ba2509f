"""`lab exercise` as far as it needs no replica: questions, papers and refusals."""

import io
import zipfile
from pathlib import Path

import pypdfium2
import pytest
import yaml

from lab.cli import main
from lab.training.dossier.form import QrCode
from lab.training.dossier.words import role_card_instruction_text
from lab.training.exercises import questions, role_cards
from lab.training.exercises.folder import FILE, ExerciseFolder
from tests.sample_site import SAMPLE


def test_ten_answers_become_papers_and_printing_again_keeps_the_old_ones(folder: ExerciseFolder, monkeypatch) -> None:
    answers = ("仁和医院", "2027-03-05", "", "1", "3，分诊护士", "", "王院长", "", "1", "192.168.8.2")
    monkeypatch.setattr("sys.stdin", io.StringIO("\n".join(answers)))
    assert main(["exercise", "new", str(path := folder.path / "new"), "--lang", "zh"]) == 0
    made = ExerciseFolder.read(path, SAMPLE)
    assert made.programme.departments == {"cashier": 1, "nurse": 1}
    pages = [
        page.get_textpage().get_text_range() for page in pypdfium2.PdfDocument(made.printouts_folder / "exercise.pdf")
    ]
    for seat in made.programme.seats:
        assert sum(made.sign_in_url(seat) in page for page in pages) == 1
    cashier = made.sign_in_url(made.programme.seats[4])
    assert "重设当日发票号" in next(page for page in pages if cashier in page)
    with zipfile.ZipFile(made.printouts_folder / "岗位卡.docx") as word:
        assert QrCode(cashier).png().read() in map(word.read, word.namelist())
    assert main(["exercise", "new", str(path)]) == 2
    assert main(["exercise", "print", str(path)]) == 0
    assert sorted(document.name for document in made.printouts_folder.iterdir()) == sorted(
        document.name for document in (path / "papers-1").iterdir()
    )
    assert {file.stat().st_mode & 0o077 for file in (path, *made.printouts_folder.iterdir())} == {0}
    assert ExerciseFolder.read(path, SAMPLE).sign_in_url(made.programme.seats[4]) == cashier


def test_a_wrong_answer_is_explained_and_asked_for_again() -> None:
    answers, asked = iter(["", "soon", "", "", "4", "2", "dentist", "", "0", "6", "", "", "", "0.0.0.0", ""]), []

    def prompt(question: str, default: str, wrong) -> str:
        asked.append(wrong)
        return next(answers) or default

    programme = questions.prompt_for_exercise_settings(SAMPLE, prompt)
    assert (programme.level, sum(programme.departments.values()), programme.address) == (2, 60, "127.0.0.1")
    assert asked.count(None) == 10
    assert len(asked) == 15


@pytest.mark.parametrize(
    ("words", "line", "expected_text"),
    [
        (["open", "."], "address: example.org", "is not the IPv4 address"),
        (["open", "."], "address: 192.0.2.1", "cannot be served at https://192.0.2.1:8443"),
        (["try", "."], "drill: not-before-tomorrow", "Unknown drill"),
        (["print", "."], "departments: {dentist: 1}", "Unknown department 'dentist'"),
        (["print", "."], "departments: {}", "at least one department"),
        (["open", "elsewhere"], "", "There is no exercise in this folder"),
        (["close"], "", "No exercise was opened"),
    ],
)
def test_bad_input_gives_a_one_line_error(
    folder: ExerciseFolder, monkeypatch, capsys, words: list[str], line: str, expected_text: str
) -> None:
    monkeypatch.chdir(folder.path)
    Path(FILE).write_text(yaml.safe_dump(yaml.safe_load(Path(FILE).read_text() + line)))  # the line replaces its key
    assert main(["exercise", *words]) == 2
    (error,) = capsys.readouterr().err.splitlines()
    assert expected_text in error


def test_every_card_line_has_a_text() -> None:
    cards = (
        role_cards.role_card_instruction_ids_by_phase(name, 1, SAMPLE.paper_forms_by_role)
        for name in (*role_cards.LEADER_CARDS, *SAMPLE.paper_forms_by_role)
    )
    assert [
        item for card in cards for part in card.values() for item in part if role_card_instruction_text(item) == item
    ] == []
