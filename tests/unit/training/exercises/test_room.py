"""What people do on their pages, and what the ledger and the timeline keep of it."""

import asyncio
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta, timezone

import pytest

from lab.core.wait import deliberate_sleep_async, wait_until
from lab.plan.limits import Limits
from lab.results.checkers.validity import check_whole_ledger
from lab.results.metadata import parse_metadata
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from lab.training.exercises.coordinator import ExerciseCoordinator
from lab.training.exercises.players import SimulatedParticipants
from lab.training.exercises.state import ExerciseStage, SystemInUse

from .conftest import RUN, ExerciseDriver


def staff(room: ExerciseDriver) -> list[tuple[str, int]]:
    return [(record.phase, record.attempt) for record in room.ledger if record.desk.startswith("staff")]


def assert_whole(room: ExerciseDriver) -> None:
    rows = tuple({"op_key": key} for system in room.systems.values() for key in system.rows)
    run = RunData(
        parse_metadata({"parameters": {"run": RUN[:8]}}), Limits(), tuple(room.ledger), final={"operations": rows}
    )
    assert check_whole_ledger(run).verdict == "pass"


def test_an_operation_that_is_sent_again_is_done_once_and_serves_one_patient(room: ExerciseDriver) -> None:
    errand, main = room.errand("cashier-1"), room.systems[SystemInUse.MAIN]
    main.mode = "503"
    assert room.serve("cashier-1", "key").status_code == 503
    main.mode = "ok"
    assert room.serve("cashier-1", "key").json()["replayed"] is False
    room.errand("cashier-1")
    assert room.ask("cashier-1", errand.path, errand.body, idempotency_key="key").json()["replayed"]
    assert staff(room) == [("invoke", 1), ("fail", 1), ("invoke", 2), ("ok", 2), ("invoke", 3), ("ok", 3)]
    assert room.desk("cashier-1").served == 1
    assert room.serve("cashier-2", "key").json()["replayed"] is False, "no seat can use another's key"
    assert_whole(room)


def test_attempts_at_once_and_without_an_answer_leave_a_whole_ledger(room: ExerciseDriver) -> None:
    room.errand("nurse-1")
    main = room.systems[SystemInUse.MAIN]
    main.mode = "silent"
    with ThreadPoolExecutor(2) as pool:
        sent = [pool.submit(room.serve, "nurse-1", "key") for _ in range(2)]
        wait_until(lambda: staff(room), 60, "the first attempt", interval=0.01)
        main.thaw.set()
    assert [response.result().status_code for response in sent] == [504, 504]
    assert staff(room) == [("invoke", 1), ("info", 1), ("invoke", 2), ("info", 2)]
    assert_whole(room)


def test_a_key_is_used_neither_for_another_request_nor_with_another_system(room: ExerciseDriver) -> None:
    errand = room.errand("cashier-1")
    room.systems[SystemInUse.MAIN].mode = "503"
    room.serve("cashier-1", "key")
    assert room.ask("cashier-1", errand.path, {"cashier_id": 1}, idempotency_key="key").status_code == 409
    room.inject()
    assert room.declare(2) == room.do("information-centre-1", "tell") == ""
    assert room.ask("cashier-1", errand.path, errand.body, idempotency_key="key").status_code == 409
    assert room.systems[SystemInUse.EMERGENCY].rows == {}


def test_only_the_instructor_learns_of_the_fault(room: ExerciseDriver) -> None:
    room.do("instructor-1", "begin")
    for seat in room.seats:
        room.errand(seat) if room.seats[seat].role == "desk" else room.page(seat)
    before = {seat: room.page(seat) for seat in room.seats}
    room.inject()
    assert [seat for seat in room.seats if room.page(seat) != before[seat]] == ["instructor-1"]


def test_levels_are_declared_by_name_and_in_the_order_of_the_plan(room: ExerciseDriver) -> None:
    assert "向信息中心核实" in room.declare(2)
    assert "尚未完成" in room.declare(3)
    room.inject()
    assert "须由指挥组" in room.do("information-centre-1", "tell")
    assert "应急服务器也无法" in room.declare(1)
    assert "填写完整" in room.do("command-1", "declare", number=2, who=" ", said="x")
    assert room.declare(2) == ""
    assert "已经宣布" in room.declare(2)
    assert "lab-emergency open" in room.page("information-centre-1")
    assert room.do("information-centre-1", "tell") == ""
    assert "尚未完成" in room.declare(3)
    assert room.exercise.due is not None
    assert "重设当日发票号" in room.page("cashier-1")
    assert "<iframe" not in room.page("inpatient-1")
    room.do("cashier-1", "line", number=1)
    assert "免费补一个挂号" in room.page("cashier-1")


def test_a_patient_counts_as_served_again_only_after_the_switch(room: ExerciseDriver) -> None:
    room.inject()
    room.serve("records-1")
    assert room.exercise.timeline.marks_of_kind(Kind.SERVED) == []
    assert room.declare(2) == room.do("information-centre-1", "tell") == ""
    room.serve("records-1")
    assert [entry.name for entry in room.exercise.timeline.marks_of_change(Kind.SERVED, "3 to 2")] == ["records-1"]


def test_missing_or_duplicate_paper_forms_are_shown(room: ExerciseDriver) -> None:
    room.go_down_to_paper()
    assert "<iframe" not in room.page("cashier-1")
    assert room.ask("cashier-1", "/api/takings").is_error
    assert "H03000001 至 H03000080" in room.do("cashier-1", "write", number=1, said="G01000001")
    for patient, typed in enumerate(("h03000001", "2", "3"), 1):
        room.page("cashier-1")
        assert room.do("cashier-1", "write", number=patient, said=typed) == ""
    room.page("cashier-2")
    assert "另一位患者" in room.do("cashier-2", "write", number=1, said="3")
    assert "恢复后" in room.do("cashier-1", "enter", said="1")
    assert room.declare(3) == ""
    room.exercise.record_system_switch(SystemInUse.MAIN)
    assert "没有使用过" in room.do("cashier-1", "enter", said="4")
    for seat, typed in (("cashier-1", "1"), ("cashier-1", "3"), ("cashier-2", "3")):
        assert room.do(seat, "enter", said=typed) == ""
        room.serve(seat).raise_for_status()
    forms = room.exercise.timeline.reconcile_paper_forms(room.systems[SystemInUse.MAIN].rows)
    assert forms == room.exercise.timeline.reconcile_paper_forms()
    assert forms[1:] == (["H03000002"], ["H03000003"])
    assert "<td>H03000002</td><td>H03000003</td>" in room.page("screen-1")


def test_injects_ticks_and_feedback_reach_their_readers_as_text(room: ExerciseDriver) -> None:
    assert room.do("instructor-1", "inject", about="cashier", said="<b>两次</b>") == ""
    assert "&lt;b&gt;两次" in room.page("cashier-2")
    assert "两次" not in room.page("nurse-1")
    room.do("nurse-1", "handle", number=0, said="不归我管")
    room.do("cashier-2", "handle", number=0, said="对账后退费")
    assert "两次" not in room.page("cashier-1")
    assert [entry.name for entry in room.exercise.timeline.marks_of_kind(Kind.HANDLED)] == ["cashier-2"]
    assert room.do("observer-1", "tick", about="cashier", item="serve"), "the other observer has the cashiers"
    for kept in ("yes", "no"):
        assert room.do("observer-2", "tick", about="cashier", item="serve", kept=kept) == ""
    assert [tick.detail.kept for tick in room.exercise.timeline.latest_checklist_ticks()] == [False]
    assert room.page("observer-2").count('aria-pressed="true"') == 1


def test_every_page_is_in_chinese_and_each_ready_made_inject_is_accepted(room: ExerciseDriver) -> None:
    hidden = re.findall(
        r'name="about" value="(.*?)"><input type="hidden" name="said" value="(.*?)"', room.page("instructor-1")
    )
    assert [room.do("instructor-1", "inject", about=about, said=text) for about, text in hidden] == [""] * 3
    room.go_down_to_paper()
    for seat in room.seats:
        assert not re.findall("[a-z]+ [a-z]+", re.sub(r"(?s)<code>.*?</code>|<body.*?>|<.*?>", "", room.page(seat))), (
            seat
        )


def test_a_seat_cannot_flood_the_record(room: ExerciseDriver, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lab.training.exercises.state.MAX_MARKS_PER_SEAT", 3)
    assert [bool(room.do("nurse-1", "sign", who="李")) for _ in range(3)] == [False, False, True]


def test_simulated_participants_complete_the_exercise(
    hall: ExerciseCoordinator, applications, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("lab.training.exercises.players.THINK_TIME_S", 0.03)
    exercise = hall.exercise

    async def session() -> None:
        while exercise.step is not ExerciseStage.RETURNING:
            await deliberate_sleep_async(0.01)
            if exercise.due is not None and exercise.due <= exercise.now():
                applications[exercise.system].mode = "503"
                exercise.record_outage_start()
        applications[SystemInUse.MAIN].mode = "ok"
        exercise.record_system_switch(SystemInUse.MAIN)

    async def play() -> None:
        await asyncio.gather(SimulatedParticipants(hall, hall.tell).simulate_exercise(threading.Event()), session())
        await hall.shut_down()

    asyncio.run(play())
    afternoon = exercise.timeline
    assert afternoon.level_change_names == ["3 to 2", "2 to 1", "1 to 3"]
    assert afternoon.reconcile_paper_forms().written
    assert all(wait.seconds for wait in afternoon.department_wait_times())
    assert afternoon.reconcile_paper_forms()[1:] == ([], [])
    assert all(span.end for change in afternoon.level_change_names for span in afternoon.phases(change))


def return_with_forms(room, seat, *numbers):
    room.go_down_to_paper()
    for patient, typed in enumerate(numbers, 1):
        room.page(seat)
        assert room.do(seat, "write", number=patient, said=typed) == ""
    assert room.declare(3) == ""
    room.exercise.record_system_switch(SystemInUse.MAIN)


def missing_and_doubled(room):
    forms = room.exercise.timeline.reconcile_paper_forms(room.systems[SystemInUse.MAIN].rows)
    assert forms == room.exercise.timeline.reconcile_paper_forms()
    return [[int(number[3:]) for number in numbers] for numbers in forms[1:]]


def test_a_form_counts_as_often_as_the_database_has_its_patient(room):
    return_with_forms(room, "cashier-1", "1", "2")
    room.do("cashier-1", "enter", said="1")
    first = room.errand("cashier-1")
    for key in ("once", "once", "again"):
        room.ask("cashier-1", first.path, first.body, idempotency_key=key).raise_for_status()
    room.do("cashier-1", "enter", said="2")
    second = room.errand("cashier-1")
    room.ask(
        "cashier-1", second.path, second.body | {"prescription_id": 987654}, idempotency_key="x"
    ).raise_for_status()
    assert missing_and_doubled(room) == [[2], [1]]
    room.serve("cashier-1").raise_for_status()
    assert missing_and_doubled(room) == [[], [1]]


@pytest.mark.parametrize("folder", [{"doctor": 1}], indirect=True)
def test_a_form_is_entered_by_the_hospitals_own_field_also_after_a_typo(room):
    usual, request, *_ = (pack[0] for pack in room.desk("doctor-1").packs)
    wide = "".join(chr(ord(sign) + 0xFEE0) for sign in request.lower())
    return_with_forms(room, "doctor-1", "１", wide)
    assert sorted(room.desk("doctor-1").written) == sorted([usual, request])
    errand, main = room.errand("doctor-1"), room.systems[SystemInUse.MAIN]
    main.mode = "503"
    room.ask("doctor-1", errand.path, errand.body | {"note": "typo"}, idempotency_key=f"PAPER-{usual}")
    main.mode = "ok"
    for _ in range(2):
        room.ask("doctor-1", errand.path, errand.body, idempotency_key=f"PAPER-{usual}").raise_for_status()
    body = {"registration_id": errand.body["registration_id"], "item_id": 1}
    room.ask("doctor-1", "/api/examinations", body, idempotency_key=f"PAPER-{request}/1").raise_for_status()
    assert missing_and_doubled(room) == [[], []]
    assert_whole(room)


def test_each_report_is_kept_and_only_the_instructor_learns_that_it_is_false(room):
    for _ in range(2):
        room.do("cashier-1", "report")
    room.inject()
    room.do("cashier-1", "report")
    assert [room.page(seat).count("<time>") for seat in ("command-1", "instructor-1")] == [3, 3]
    assert [room.page(seat).count("误报") for seat in ("command-1", "instructor-1")] == [0, 2]


def test_a_corrected_name_replaces_the_mistyped_one(room):
    room.do("information-centre-1", "sign", who="赵主人")
    room.do("information-centre-1", "assess", said="阵列坏了")
    assert 'value="赵主人"' in room.page("information-centre-1")
    room.do("information-centre-1", "sign", who="赵主任")
    assert "赵主人" not in room.page("command-1")


def test_the_pages_show_the_servers_time(hall):
    hall.zone, hall.zero = timezone(timedelta(hours=8)), datetime(2026, 3, 5, 6, tzinfo=UTC)
    assert hall.format_local_time(61) == "14:01:01"


def test_the_last_forms_number_can_be_corrected_until_it_is_entered(room):
    return_with_forms(room, "cashier-1", "1", "3")
    assert "另一位患者" in room.do("cashier-1", "rewrite", said="1")
    assert room.do("cashier-1", "rewrite", said="2") == room.do("cashier-1", "enter", said="2") == ""
    room.serve("cashier-1").raise_for_status()
    room.do("cashier-1", "rewrite", said="4")
    assert room.exercise.timeline.reconcile_paper_forms() == (["H03000001", "H03000002"], ["H03000001"], [])
