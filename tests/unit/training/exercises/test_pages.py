"""The exercise's pages in a browser of a phone's size. Needs Debian's Chromium; skipped where there is none."""

import shutil
import socket
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from lab.rehearsal.runner import RunResult
from lab.results.exercise_details import InjectAnswerDetail, InjectDetail
from lab.results.store import read_verdict_checking_signature
from lab.results.timeline import Kind
from lab.training.exercises.server import serve_exercise_pages, show_result
from lab.training.exercises.state import SystemInUse

from .test_results import held

playwright = pytest.importorskip("playwright.sync_api")
CHROMIUM = shutil.which("chromium")
pytestmark = [
    pytest.mark.skipif(CHROMIUM is None, reason="no chromium: apt-get install chromium"),
    pytest.mark.thorough,
]


@pytest.fixture
def local_folder(folder):
    with socket.create_server(("127.0.0.1", 0)) as free:
        return replace(folder, programme=folder.programme.model_copy(update={"port": free.getsockname()[1]}))


@pytest.fixture
def scan(local_folder):
    playwright.expect.set_options(timeout=30_000)
    with playwright.sync_playwright() as running:
        browser = running.chromium.launch(executable_path=CHROMIUM, args=["--no-sandbox"])

        def open_seat(name):
            page = browser.new_page(viewport={"width": 360, "height": 640}, ignore_https_errors=True)
            page.goto(
                local_folder.sign_in_url(next(seat for seat in local_folder.programme.seats if seat.name == name))
            )
            return page

        yield open_seat
        browser.close()


def test_a_double_tap_on_start_injects_no_fault(hall, local_folder, scan):
    with serve_exercise_pages(hall, local_folder):
        page = scan("instructor-1")
        page.click("#next button")
        playwright.expect(page.locator("#next button")).to_have_attribute("value", "hurry")
        due = hall.exercise.due
        page.click("#next button")  # the question is dismissed
        page.evaluate("refresh()")
        assert hall.exercise.due == due
        page.close()


def test_a_notice_is_in_sight_and_covers_no_value_of_the_patient(hall, local_folder, scan):
    covered = """[...document.querySelectorAll("#patient dd")].filter((value) => {
      const { x, y } = value.getBoundingClientRect();
      return document.elementFromPoint(x + 2, y + 2)?.closest(".urgent");
    }).length"""
    with serve_exercise_pages(hall, local_folder):
        page = scan("cashier-1")
        page.evaluate("document.body.style.paddingBottom = '2000px'; scrollTo(0, 900)")
        hall.exercise.record_outage_start()
        hall.exercise.record_system_switch(SystemInUse.EMERGENCY)
        playwright.expect(page.locator("#notice button")).to_be_in_viewport()
        page.wait_for_selector("#patient dd")
        page.evaluate("scrollTo(0, 900)")
        assert page.evaluate(covered) == 0
        page.close()


def test_the_big_screen_shows_the_verdict_and_the_losses_after_the_close(hall, local_folder, scan):
    with serve_exercise_pages(hall, local_folder) as gateway:
        page = scan("screen-1")
    verdict = read_verdict_checking_signature(run := held(2026, 1, until=36))
    with ThreadPoolExecutor(1) as pool:
        pool.submit(show_result, gateway, local_folder, RunResult(run, verdict, run))
        playwright.expect(page.locator("#head")).to_contain_text("未通过")
    playwright.expect(page.locator("#verdict")).to_contain_text(verdict.summary["lost"].in_("zh"))


def test_enter_in_the_name_declares_nothing_and_a_colleagues_answer_drops_no_text(hall, local_folder, scan):
    with serve_exercise_pages(hall, local_folder):
        hall.exercise.record_outage_start()
        page = scan("command-1")
        page.fill("#declare textarea", "还不确定")
        page.press("#declare [name=who]", "Enter")
        hall.exercise.add_timeline_event(Kind.INJECT, InjectDetail(to="command", said="记者来电"))
        page.fill("#inject textarea", "请找发言人")
        hall.exercise.add_timeline_event(Kind.HANDLED, InjectAnswerDetail(number=0, said="无可奉告"))
        page.evaluate("refresh()")
        page.click("#inject button")
        playwright.expect(page.locator("#inject")).to_be_empty()
        assert [mark.detail.said for mark in hall.exercise.timeline.inject_answers] == ["无可奉告", "请找发言人"]
        assert hall.exercise.level == 3
        page.close()
