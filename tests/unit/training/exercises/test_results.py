"""From an exercise's timeline to its figures, its verdict and its dossier."""

from dataclasses import replace
from pathlib import Path

import docx
import pypdfium2
import pytest

from lab.cli import main
from lab.core.settings import runs_root_folder
from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import load_run_data
from lab.results.timeline import TimelineEntry
from lab.training.dossier.exercise_results import build_result_tables
from lab.training.dossier.wording import WORDING
from lab.training.exercises.folder import ExerciseFolder
from tests.stored_values import make_entry
from tests.unit.results.checkers.exercise_run import (
    CHANGES,
    EXERCISE_CASES,
    SETTING,
    mark,
    marks,
    phase_marks,
    sound_exercise,
)
from tests.unit.training.dossier.conftest import ended, recording

OWN = ("departments-served", "forms-entered", "level-changes")


def test_staff_time_runs_from_the_fault_to_the_last_notification() -> None:
    afternoon = ExerciseTimeline(marks(), SETTING)
    took = {phase.name: (phase.end or 0) - phase.begin for phase in afternoon.phases("3 to 2")}
    assert took == {"detect": 3, "decide": 4, "declare": 5, "switch": 6, "verify": 2, "announce": 7}
    assert [afternoon.seconds_from_outage_to_announcement(change) for change in CHANGES] == [25, 5, None]
    assert [wait[2:4] for wait in afternoon.department_wait_times()] == [
        (20, False),
        (35, True),
        (5, False),
        (5, False),
    ]


@pytest.mark.parametrize(
    ("checker", "expected", "why", "spoil"), EXERCISE_CASES, ids=[case[2] for case in EXERCISE_CASES]
)
def test_a_modified_run_gets_the_expected_finding(checker: str, expected: str, why: str, spoil) -> None:
    assert [
        compute_run_verdict(run, checkers=[checker]).verdict for run in (sound_exercise(), spoil(sound_exercise()))
    ] == [
        "pass",
        expected,
    ]


def test_a_slow_department_and_a_notice_that_was_never_confirmed_fail() -> None:
    run, told = sound_exercise(), [entry for entry in marks() if entry.time != 35]
    run = replace(run, timeline=(*told, *phase_marks(told)), limits=replace(run.limits, rto_s=19))
    late, _, untold = (finding.details for finding in compute_run_verdict(run, checkers=OWN).findings)
    assert (late, untold) == (
        ("cashiers: first patient after 20 s, limit 19 s",),
        ("3 to 2: the notice was not confirmed by inpatient units",),
    )


def test_a_long_list_of_forms_is_cut_short() -> None:
    told = [*marks(), *(mark(58, "written", "cashier", form=f"H030001{number:02}") for number in range(20))]
    *_, forms = build_result_tables(ExerciseTimeline(told, SETTING), None)
    assert forms.rows[0][1].endswith("H03000111, 8 more")


def held(year: int, pace: float, *more: TimelineEntry, until: float = 99, **setting) -> Path:
    folder = recording()
    told = marks(load_run_data(folder.path).final_rows("operations")[0]["op_key"], pace)
    told = [entry for entry in told if entry.time <= until * pace]
    folder.path = folder.path.rename(_place(year))
    folder.timeline = list(load_run_data(folder.path).timeline)
    folder.add_to_timeline(*told, *phase_marks(told), *more)
    setting = {**SETTING.to_json(), "hospital": "仁和医院", "place": "第一会议室", **setting}
    limits = {**folder.run.limits, "rto_s": 900, "level_changes": CHANGES}
    return ended(folder, purpose="exercise", exercise=setting, limits=limits, started=f"{year}-03-05T06:00:00+00:00")


def _place(year: int) -> Path:
    (parent := runs_root_folder() / "drills" / "3.1-one-node").mkdir(parents=True, exist_ok=True)
    return parent / str(year)


def test_the_dossier_has_staff_and_their_time_with_last_years(folder: ExerciseFolder) -> None:
    tick = replace(mark(60, "tick", "observer", of="cashier", kept=False), clause="4.2.3-7")
    held(2024, 4)
    held(2026, 1, tick, mark(61, "feedback", "cashier", said=["通知及时", "找不到手工单"]))
    assert main(["evidence", "--lang", "zh", "--out", str(out := folder.path / "dossier")]) == 0
    rows = {
        path.name[:2]: [
            "|".join(cell.text for cell in row.cells) for table in docx.Document(str(path)).tables for row in table.rows
        ]
        for path in out.glob("*.docx")
    }
    assert "由 3 级转为 2 级|0:03|0:04|0:05|0:06|0:07|0:25|1:40" in rows["10"]
    assert {"收费处|0:20|1:20|0:05|0:20", "收费处|通知及时|找不到手工单"} <= set(rows["10"])
    for form, words in (
        ("00", "本院人员实际操作"),
        ("06", "李收费|收费处"),
        ("08", "王院长宣布"),
        ("11", "款项分开保管"),
    ):
        assert words in "\n".join(rows[form])


def write_record(folder):
    """Return the rows of the newest exercise's forms, by the form's number, and the text of its PDF."""
    assert main(["evidence", "--lang", "zh", "--out", str(out := folder.path / "dossier")]) == 0
    rows = {}
    for path in out.glob("*.docx"):
        document = docx.Document(str(path))
        cells = ["|".join(cell.text for cell in row.cells) for table in document.tables for row in table.rows]
        rows[path.name[:2]] = "\n".join([*cells, *(paragraph.text for paragraph in document.paragraphs)])
    pages = pypdfium2.PdfDocument(next(out.glob("*.pdf")).read_bytes())
    return rows, "".join(word for page in pages for word in page.get_textpage().get_text_range().split())


def test_a_department_that_skipped_the_emergency_server_gets_no_time_for_it():
    told = [entry for entry in marks() if entry.time != 30]
    _, waits, *_ = build_result_tables(ExerciseTimeline(told, SETTING), None)
    assert waits.rows[0][1:4] == ["served no patient", "—", "0:05"]
    run = replace(sound_exercise(), timeline=(*told, *phase_marks(told)))
    old, new = (replace(run, run=replace(run.run, schema=schema)) for schema in (8, 9))
    details = [compute_run_verdict(item, checkers=OWN[:1]).findings[0].details for item in (old, new)]
    assert details == [(), ("cashiers: no patient was served on the emergency server",)]


def test_the_record_has_what_was_typed_and_who_was_there(folder):
    requests = (record.request for record in load_run_data(held(2024, 4)).history)
    patient = next(request["patient"]["name"] for request in requests if "patient" in request)
    reason = f"挂号处{patient}报告全部停办"
    held(2025, 1, until=5)
    held(
        2026,
        4.65,
        make_entry(5, "reported", "cashier-1", detail={"department": "cashier", "change": ""}),
        mark(60, "proposed", "information-centre", "3 to 2", who="刘燕", said=reason),
        mark(2, "signed", "information-centre", who="刘燕"),
        mark(61, "signed", "information-centre", who="刘䶮", replaces="刘燕"),
    )
    rows, pdf = write_record(folder)
    assert f"信息中心刘䶮研判：{reason}" in rows["08"]
    assert "误报" in rows["08"]
    assert "刘燕" not in "".join(rows.values())
    assert "\n|住院" in rows["06"]
    assert all("收费处：93 秒" in rows[form] for form in ("07", "10"))
    assert "收费处|1:33|1:20|" in rows["10"]
    assert "刘䶮" in pdf or "刘[U+4DAE]" in pdf


def test_an_exercise_that_was_closed_at_level_2_has_not_reached_its_end(folder):
    held(2026, 1, until=36)
    assert WORDING["record.broken_off"].in_("zh") in write_record(folder)[0]["08"]


def test_the_staff_get_the_credit_for_their_repair(folder):
    pressed = make_entry(20, "typed", "0", detail={"host": "lab", "said": "lab drill power dbserver-a on"})
    held(2026, 1, pressed, level=3, repaired_by_staff=True)
    record = write_record(folder)[0]["08"]
    assert "lab drill power dbserver-a on" in record
    assert "故障由本院人员修复" in record
    assert WORDING["mark.heal"].in_("zh").partition("{")[0] not in record
