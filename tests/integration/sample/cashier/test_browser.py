"""The cashier's page in a real browser, when the printer, the answers and the program fail.

Needs Debian's Chromium; skipped where there is none.
"""

import shutil
import socket
import threading

import pytest
import uvicorn

from lab.sample.cashier.app import make_app
from lab.sample.cashier.print_jobs import PrinterHung
from lab.sample.cashier.sessions import WebLogonSessions
from tests.unit.sample.cashier.world import PASSWORD, World

playwright = pytest.importorskip("playwright.sync_api")
CHROMIUM = shutil.which("chromium")
pytestmark = pytest.mark.skipif(CHROMIUM is None, reason="no chromium: apt-get install chromium")


class Counter:
    """A PC with an open shift, and the cashier in front of it."""

    def __init__(self, world, app, page):
        self.world, self.app, self.page = world, app, page

    def submit(self, form, **fields):
        for name, text in fields.items():
            self.page.fill(f"#{form} [name={name}]", text)
        self.page.click(f"#{form} button")

    def log_on(self, user="li"):
        self.submit("logon", user=user, password=PASSWORD)
        playwright.expect(self.page.locator("#user")).to_have_text(user)

    def enter(self, code="c000020", quantity="6"):
        """Replace the lines. One piece costs 2 yuan."""
        while self.page.locator("#lines button").count():
            self.page.click("#lines button")
        self.page.fill("#find", code)
        self.page.keyboard.press("Enter")
        self.page.fill("#lines input", quantity)
        self.page.keyboard.press("Enter")

    def charge(self, name="陈", **fields):
        self.submit("pay", patient_name=name, pharmacist="p21", tendered="１,000", **fields)

    def sees(self, text, colour="bad"):
        playwright.expect(self.page.locator(f"#message.{colour}")).to_contain_text(text)
        self.page.wait_for_selector("#charge:not([inert])", state="attached")

    def lose_answers(self):
        def carry_out_and_drop(route):
            route.fetch()
            route.abort()

        self.page.route("**/api/**", carry_out_and_drop)

    def restart_program(self):
        self.page.unroute("**/api/**")
        self.app.state.desk.close()
        self.app.state.sessions = WebLogonSessions()

    def totals(self):
        rows = self.app.state.desk.get_services_or_raise_if_locked().store.rows
        return [total for (total,) in rows("SELECT json_extract(record, '$.total') FROM sale ORDER BY id")]


@pytest.fixture(scope="module")
def browser():
    playwright.expect.set_options(timeout=30_000)
    with playwright.sync_playwright() as running:
        made = running.chromium.launch(executable_path=CHROMIUM, args=["--no-sandbox"])
        yield made
        made.close()


@pytest.fixture
def pc(browser, tmp_path, monkeypatch):
    monkeypatch.setattr("lab.sample.cashier.keyring.SCRYPT_COST", 2**10)
    world = World(tmp_path)
    app, listener = make_app(world.ready()), socket.create_server(("127.0.0.1", 0))
    server = uvicorn.Server(uvicorn.Config(app, log_level="critical"))
    thread = threading.Thread(target=server.run, args=([listener],))
    thread.start()
    page, errors = browser.new_page(viewport={"width": 1280, "height": 900}), []
    page.on("pageerror", errors.append)
    try:
        page.goto(f"http://127.0.0.1:{listener.getsockname()[1]}/")
        page.click("#language")
        counter = Counter(world, app, page)
        counter.log_on()
        yield counter
    finally:
        server.should_exit = True
        page.close()
        thread.join()
    assert errors == []


def fail_with(error):
    def fail(*_arguments):
        raise error

    return fail


def test_the_sale_after_a_hanging_printer_gets_its_own_invoice(pc, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(pc.world.printer, "send", fail_with(PrinterHung("lp: no answer")))
        pc.enter()
        pc.charge()
        pc.sees("Charged, invoice 1005, ¥12.00, Change ¥988.00 · Look whether the invoice came out")
    pc.enter(quantity="１４０")
    pc.charge("王")
    pc.sees("Charged, invoice 1006, ¥280.00", "good")
    assert pc.totals() == ["12.00", "280.00"]


def test_a_sale_that_is_edited_after_a_lost_answer_is_not_confirmed_as_the_first(pc):
    pc.enter()
    pc.lose_answers()
    pc.charge()
    pc.sees("It is not known whether this sale was charged")
    pc.page.unroute("**/api/**")
    pc.enter(quantity="140")
    pc.charge("王")
    pc.sees("Charged, invoice 1005, ¥12.00 · That was the sale as it was first sent")
    pc.charge("王")
    pc.sees("Charged, invoice 1006, ¥280.00", "good")
    assert pc.totals() == ["12.00", "280.00"]


@pytest.mark.thorough
def test_an_error_of_the_program_says_whether_the_sale_was_charged(pc, monkeypatch, tmp_path):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    pc.enter()
    with monkeypatch.context() as patch:
        patch.setattr("lab.sample.cashier.sales.SalesService.charge", fail_with(RuntimeError()))
        pc.charge()
        pc.sees("Not charged")
    monkeypatch.setattr("lab.sample.cashier.print_jobs.PrintSpooler.send", fail_with(RuntimeError()))
    pc.charge()
    pc.sees("Charged, invoice 1005, ¥12.00, Change ¥988.00 · The invoice is not printed")
    assert pc.totals() == ["12.00"]


@pytest.mark.thorough
def test_after_a_restart_the_cashier_logs_on_and_learns_of_the_last_sale(pc):
    pc.enter()
    pc.lose_answers()
    pc.charge()
    pc.sees("It is not known")
    pc.restart_program()
    pc.charge()
    pc.sees(
        "It is not known whether this sale was charged. Charge it again unchanged: it is charged only once · Log on"
    )
    pc.log_on()
    pc.sees("Charged, invoice 1005", "good")
    pc.page.reload()
    playwright.expect(pc.page.locator("#last")).to_contain_text("Last invoice 1005")
    assert pc.totals() == ["12.00"]


@pytest.mark.thorough
def test_nothing_that_failed_to_print_is_done_and_the_report_survives_a_reload(pc):
    pc.enter()
    pc.charge()
    pc.sees("Charged", "good")
    pc.world.printer.broken = True
    pc.page.keyboard.press("F2")
    pc.submit("reprint", invoice_no="1005", reason="torn")
    pc.sees("The invoice is not printed")
    pc.page.keyboard.press("F3")
    pc.submit("close-shift", counted="12")
    pc.page.click("#warning [value=yes]")
    pc.sees("printing its report failed")
    pc.world.printer.broken = False
    pc.page.reload()
    pc.page.click("[data-tab=shift]")
    pc.page.click("#closed-shifts button")
    pc.sees("Done", "good")
    assert pc.world.printer.pages[-1].startswith("shift-1-")


@pytest.mark.thorough
def test_a_warning_is_a_question_and_the_next_user_sees_no_patient(pc):
    pc.enter()
    pc.charge(insurance_no="310")
    playwright.expect(pc.page.locator("#warning")).to_contain_text("no insurance is chosen")
    pc.page.keyboard.press("Enter")
    pc.sees("Not charged")
    pc.charge()
    pc.page.click("#warning [value=yes]")
    pc.sees("Charged, invoice 1005", "good")
    pc.enter()
    pc.page.fill("[name=patient_name]", "王")
    pc.page.click("#logoff")
    pc.log_on()
    assert (pc.page.input_value("[name=patient_name]"), pc.page.locator("#lines tr").count()) == ("", 0)


@pytest.mark.parametrize("is_list_late", [False, True])
def test_enter_takes_the_highlighted_item(pc, is_list_late):
    held = []
    if is_list_late:
        pc.page.route("**/api/search?q=amxl1", lambda route: held.append(route))
    pc.page.fill("#find", "amxl1")
    if not is_list_late:
        playwright.expect(pc.page.locator("#found li")).to_have_count(9)
    for key in ("ArrowDown", "ArrowDown", "Enter"):
        pc.page.keyboard.press(key)
    for route in held:
        route.continue_()
    playwright.expect(pc.page.locator("#lines td").first).to_have_text("C000011")


@pytest.mark.thorough
def test_a_failed_download_hides_no_result_and_a_refusal_ends_with_its_cause(pc):
    pc.enter()
    pc.submit("pay", patient_name="陈", pharmacist="p21", tendered="1")
    pc.sees("12.00 yuan is due")
    pc.page.fill("[name=tendered]", "20")
    playwright.expect(pc.page.locator("#message")).to_be_empty()
    pc.charge()
    pc.sees("Charged", "good")
    pc.app.state.desk.get_services_or_raise_if_locked().problem = "The base data cannot be downloaded"
    pc.page.keyboard.press("F2")
    pc.submit("reverse", invoice_no="1005", reason="typo", witness="P21")
    playwright.expect(pc.page.locator("#warning")).to_contain_text("give back ¥12.00?")
    pc.page.keyboard.press("Enter")
    pc.sees("Nothing was changed")
    pc.submit("reverse")
    pc.page.click("#warning [value=yes]")
    playwright.expect(pc.page.locator("#last")).to_contain_text("Taken back")
    pc.sees("Cash given back ¥12.00", "good")
    pc.world.printer.broken = True
    pc.page.keyboard.press("F3")
    pc.submit("close-shift", counted="0")
    pc.page.click("#warning [value=yes]")
    playwright.expect(pc.page.locator("#closed-shifts tr")).to_have_count(1)
    pc.sees("printing its report failed")
    pc.page.click("#close-batch")
    playwright.expect(pc.page.locator("#problem")).to_contain_text("cannot be downloaded")
    pc.sees("Done", "good")


@pytest.mark.thorough
def test_the_total_follows_the_quantity_and_an_item_that_was_not_taken_stops_the_sale(pc):
    pc.enter()
    pc.page.fill("#lines input", "50")
    playwright.expect(pc.page.locator("#to-pay")).to_have_text("100.00")
    pc.page.fill("#find", "c000010")
    pc.charge()
    pc.sees("The item in the search field is not on the invoice")
    pc.page.fill("#find", "")
    pc.submit("pay", pharmacist="P99")
    pc.sees("No pharmacist has the staff number P99")
    playwright.expect(pc.page.locator("[name=pharmacist]")).to_be_focused()
    assert pc.totals() == []
