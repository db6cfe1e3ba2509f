"""The screen and the desk in Chromium, with axe. LAB_PICTURES names a folder for the screenshots."""

import os
import shutil
import socket
import threading
from itertools import product
from pathlib import Path
from types import SimpleNamespace

import pytest
import uvicorn

from lab.results.report.page import write_report
from lab.training.console.app import ConsoleAccessTokens, make_app
from lab.training.console.view import CachedLabStatusView
from standin.tests.wire.node_packages import installed
from tests.unit.training.dossier.conftest import ended, recording

from .conftest import AREAS, Begin, ledger_of
from .test_drills import marked

CHROMIUM = shutil.which("chromium")
pytestmark = [pytest.mark.thorough, pytest.mark.skipif(not CHROMIUM, reason="no chromium: apt-get install chromium")]
SIZES = ((1920, 1080), (1366, 768), (390, 844))
# Without the page's own timers, which would replace what axe is looking at.
STILL = "{const later = setTimeout; window.setTimeout = (f, ...rest) => f.name === 'refresh' || later(f, ...rest)}"


@pytest.fixture(scope="module")
def axe() -> str:
    return (installed(Path(__file__).with_name("axe")) / "node_modules/axe-core/axe.min.js").read_text()


@pytest.fixture
def page(view: CachedLabStatusView):
    from playwright.sync_api import sync_playwright

    server = uvicorn.Server(
        uvicorn.Config(make_app(view, ConsoleAccessTokens("look", "break"), ["127.0.0.1"]), log_level="error")
    )
    with socket.create_server(("127.0.0.1", 0)) as door, sync_playwright() as playwright:
        address, serving = (
            f"http://127.0.0.1:{door.getsockname()[1]}",
            threading.Thread(target=server.run, args=([door],), daemon=True),
        )
        serving.start()
        page = playwright.chromium.launch(executable_path=CHROMIUM).new_page(base_url=address)
        page.set_default_timeout(120_000)
        yield page
        server.should_exit = True
        serving.join()


def examine(page, axe: str, name: str, *, may_scroll: bool) -> None:
    page.evaluate(axe)
    for (width, height), theme in product(SIZES, ("dark", "light")):
        page.set_viewport_size({"width": width, "height": height})
        page.click("#theme")
        if folder := os.environ.get("LAB_PICTURES"):
            page.screenshot(path=f"{folder}/{name}-{width}-{theme}.png", full_page=True)
        wide, high = page.evaluate("[document.documentElement.scrollWidth, document.documentElement.scrollHeight]")
        assert wide <= width
        assert high <= height or may_scroll or width < height
        assert page.evaluate("axe.run()")["violations"] == []


@pytest.mark.parametrize("lang", ["en", "zh"])
@pytest.mark.parametrize(
    ("drill", "down"), [("seat-taken", AREAS), ("wrong-address", ["appserver-2"]), ("nobody-noticed", [])]
)
def test_the_screen_fits_and_is_accessible(axe: str, page, begin: Begin, lang: str, drill: str, down) -> None:
    session = begin(drill, lang=lang)
    session.drill_state.update_drill_json(began=session.work.began - 42)
    session.drill_state.log_event("engineer", session.trouble[-1][1], "power-supply")
    if down:  # the third case is the screen without the servers
        session.drill_state.send_request("hint")
    ledger_of(down)
    page.add_init_script(STILL)
    page.goto(f"/?token=look&lang={lang}")
    examine(page, axe, f"{drill}-{lang}", may_scroll=False)


@pytest.mark.parametrize("lang", ["en", "zh"])
def test_the_desk_is_accessible_and_offers_possible_targets_only(axe: str, page, begin: Begin, lang: str) -> None:
    session = begin("nobody-noticed", lang=lang)
    page.goto(f"/?token=break&lang={lang}")
    session.drill_state.log_event("typed", "dbserver-a", "crm_mon -1")
    page.get_by_text("crm_mon -1").wait_for()
    page.select_option("[name=fault]", "slow-disk")
    assert page.locator("[name=target] option").count() == 2
    with page.expect_response(lambda answer: answer.request.method == "POST"):
        page.click("[value=inject]")
    assert ("slow-disk", "array-disk-1") in session.context.faults.active
    page.add_init_script(STILL)
    page.fill("[name=lab]", "second")
    with page.expect_navigation():
        page.click("[value=seat]")
    examine(page, axe, f"desk-{lang}", may_scroll=True)


def test_a_double_click_sends_one_request_and_the_reply_keeps_its_lines(page, begin: Begin, monkeypatch) -> None:
    output = SimpleNamespace(returncode=0, stdout="healed one\nswitched on two\n")
    monkeypatch.setattr("lab.training.console.classroom.subprocess", SimpleNamespace(run=lambda *_, **__: output))
    posts = []
    page.on("request", lambda request: request.method == "POST" and posts.append(request))
    page.goto("/?token=break")
    page.dblclick("[value=heal_added]")
    assert page.get_by_text("switched on two").inner_text().splitlines() == output.stdout.splitlines()
    assert len(posts) == 1


def test_the_next_drill_clears_the_form_and_keeps_the_focus_in_its_seat(page, begin: Begin) -> None:
    page.goto("/?token=break")
    page.fill("[name=staff_number]", "A1001")
    page.select_option("[name=drill]", "nobody-noticed")
    page.focus("[value=start]")
    begin("nobody-noticed").drill_state.update_drill_json(pid=os.getpid())
    page.locator("[data-lab] h2:focus").wait_for(timeout=15_000)
    assert [page.input_value(f"[name={name}]") for name in ("staff_number", "drill")] == ["", ""]


def test_a_reply_goes_when_its_drill_ends(page, begin: Begin) -> None:
    session = begin("nobody-noticed")
    page.goto("/?token=break")
    page.click("[value=hint]")
    page.get_by_text("The trainee sees it").wait_for()
    session.drill_state.update_drill_json(result=marked(session.drill))
    page.get_by_text("Wang Fang: 100 points").wait_for(timeout=15_000)
    assert page.text_content("[data-lab] output") == ""


def test_a_phone_shows_the_tables_with_whole_words(page) -> None:
    ended(recording("site-failover"))
    page.set_viewport_size({"width": 360, "height": 640})
    page.goto("/?token=break")
    assert len({cell.bounding_box()["height"] for cell in page.locator(".results th").all()}) == 1
    page.goto("/trends")
    boxes = [cell.bounding_box() for cell in page.locator(".recent td").all()]
    assert boxes
    assert max(box["x"] + box["width"] for box in boxes) <= 360


def test_an_open_page_says_that_there_is_a_new_address(page) -> None:
    page.goto("/?token=look")
    page.context.clear_cookies()  # a restart makes them worthless
    page.get_by_role("alert").get_by_text("prints a new address").wait_for()
    assert page.evaluate("getComputedStyle(document.querySelector('main')).filter") == "grayscale(1)"


def test_a_phone_opens_each_chart_at_the_outage(page, tmp_path: Path) -> None:
    run = ended(recording("site-failover"))
    page.set_viewport_size({"width": 390, "height": 844})
    page.goto(write_report(run).as_uri())
    figures = page.locator("details.figure:has(.band .outage)").all()
    assert len(figures) > 1
    for figure in figures:
        figure.evaluate("figure => figure.open = true")
        figure.scroll_into_view_if_needed()
        figure.locator(".focus i").evaluate("i => Promise.all(i.getAnimations().map(animation => animation.finished))")
        boxes = [outage.bounding_box() for outage in figure.locator(".band .outage").all()]
        longest = max(boxes, key=lambda box: box["width"])
        assert 100 < longest["x"] + longest["width"] / 2 < 300
        assert figure.locator(".scroll").evaluate("box => (box.scrollLeft = 0, box.scrollLeft)") == 0
    assert page.evaluate("document.documentElement.scrollWidth") <= 390
