"""What the program answers to the page: repeated keys, failing printers, warnings, accounts and typed numbers."""

import subprocess

import pytest
from fastapi.testclient import TestClient

from lab.sample.cashier.app import make_app
from lab.sample.cashier.collection import verify_and_parse_transaction_file
from lab.sample.cashier.print_jobs import SystemQueuePrinter
from lab.sample.cashier.reference_data import Employee
from lab.sample.cashier.typed_numbers import find_employee
from tests.unit.sample.cashier.test_invoice import words
from tests.unit.sample.cashier.world import PASSWORD

SALE = {
    "key": "key-00000001", "lines": [[2, 3]], "invoice_no": 1005, "prescription_kind": "handwritten",
    "tendered": "100", "pharmacist": "P21", "patient_name": "陈",
}  # fmt: skip
SECOND = {"key": "key-00000002", "invoice_no": 1006}
INSURED = {"insurance_type": "URBAN", "insurance_no": "310", "unit_no": "U71"}
VOID = {"kind": "void", "reason": "typo", "witness": "P21", "confirmed": True}


def open_page(desk, user):
    page = TestClient(make_app(desk), base_url="http://127.0.0.1/api", raise_server_exceptions=False)
    page.post("logon", json={"user": user, "password": PASSWORD}).raise_for_status()
    return page


@pytest.fixture
def page(world):
    return open_page(world.ready(), "li")


@pytest.fixture
def centre(world):
    return open_page(world.ready(), "centre")


@pytest.fixture
def papers(world, monkeypatch):
    """The text of each page that is printed."""
    texts = []
    monkeypatch.setattr(world.printer, "send", lambda name, pdf: texts.append(words(pdf)))
    return texts


def charge(page, **changes):
    return page.post("charge", json=SALE | changes).json()


def fail(*_args, **_options):
    raise RuntimeError("a defect")


@pytest.mark.parametrize(
    "change",
    [{"lines": [[4, 3]]}, {"lines": [[2, 4]]}, {"patient_name": "王"}, {"card_no": "C1"}, {"tendered": "50"}, INSURED],
)
def test_a_key_with_other_content_is_refused(page, change):
    charge(page)
    error = charge(page, **change)["error"]
    assert error["code"] == "key_reused"
    assert "1005" in error["en"]
    assert "1005" in error["zh"]
    assert page.get("shift/report").json()["charges"] == 1


def test_the_same_sale_is_replayed_until_it_is_voided(page, world):
    first = charge(page)["record"]
    assert charge(page)["record"] == first | {"replayed": True}
    assert world.printer.pages == ["1005"]
    page.post("invoices/1005/reverse", json=VOID).raise_for_status()
    assert charge(page)["error"]["code"] == "key_reused"


def test_a_key_tells_whether_its_sale_was_charged(page):
    assert page.get(f"sales/{SALE['key']}").json() == {"record": None}
    record = charge(page)["record"]
    assert page.get(f"sales/{SALE['key']}").json() == {"record": record}


def test_a_sale_is_confirmed_when_the_print_command_hangs(page, world, monkeypatch):
    def hang(command, timeout, **_options):
        raise subprocess.TimeoutExpired(command, timeout)

    monkeypatch.setattr(subprocess, "run", hang)
    monkeypatch.setattr(world.printer, "send", SystemQueuePrinter("queue").send)
    answer = charge(page)
    assert (answer["record"]["invoice_no"], answer["job"]["state"]) == (1005, "sending")
    assert charge(page, **SECOND, lines=[[20, 140]], tendered="280")["record"]["total"] == "280.00"


def test_a_sale_is_confirmed_when_its_invoice_cannot_be_drawn(page, monkeypatch, tmp_path):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    monkeypatch.setattr("lab.sample.cashier.invoice.render_invoice_pdf", fail)
    answer = charge(page)
    assert (answer["record"]["invoice_no"], answer["job"]["state"]) == (1005, "failed")


def test_an_unexpected_error_is_a_message_in_both_languages(page, monkeypatch, tmp_path):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    monkeypatch.setattr("lab.sample.cashier.api.build_page_header_status", fail)
    answer = page.get("state")
    assert answer.status_code == 500
    assert answer.json()["error"]["en"] != answer.json()["error"]["zh"]


def test_a_report_survives_a_failed_printer_and_a_restart(world):
    desk = world.ready()
    world.printer.broken = True
    closed = open_page(desk, "li").post("shift/close", json={"counted": "0", "confirmed": True}).json()
    assert closed["problem"] == "out of paper"
    desk.close()
    world.printer.broken = False
    desk = world.desk()
    page = open_page(desk, "li")
    assert [shift["id"] for shift in page.get("state").json()["closed_shifts"]] == [1]
    assert page.get("shifts/1/report").json()["trail"] == closed["trail"]
    assert page.post("shifts/1/print").json() == {"problem": ""}
    assert len(world.printer.pages) == 1
    content = open_page(desk, "centre").post("collect").content
    (report,) = verify_and_parse_transaction_file(content, (world.directory / "pc.pub").read_text()).records
    assert report["trail"] == closed["trail"]


@pytest.mark.parametrize(("kind", "mark"), [("void", "VOID"), ("refund", "REFUNDED")])
def test_the_reprint_of_a_reversed_invoice_is_marked(page, papers, kind, mark):
    charge(page)
    page.post("invoices/1005/reverse", json=VOID | {"kind": kind}).raise_for_status()
    page.post("invoices/1005/reprint", json={"reason": "torn"}).raise_for_status()
    assert [mark in "".join(text.split()) for text in papers] == [False, True]


def test_the_report_leaves_out_voided_insurance_and_prints_the_difference(page, papers):
    assert charge(page, **INSURED, lines=[[6, 10]])["record"]["insurance_share"] == "5.40"
    charge(page, **SECOND, **INSURED, lines=[[6, 1]])
    page.post("invoices/1005/reverse", json=VOID).raise_for_status()
    report = page.post("shift/close", json={"counted": "7.83", "confirmed": True}).json()
    assert (report["insurance"], report["difference"]) == ("0.54", "7.77")
    assert "Difference 7.77" in papers[-1]


def test_a_void_and_the_closing_show_their_amounts_and_wait_for_an_answer(page):
    charge(page)
    asked = page.post("invoices/1005/reverse", json=VOID | {"confirmed": False}).json()["error"]
    assert (asked["code"], asked["en"]) == ("confirm", "Void invoice 1005 of 陈 (阿莫西林2 x 3), and give back ¥0.60?")
    asked = page.post("shift/close", json={"counted": "6"}).json()["error"]
    assert asked["en"].endswith("Cash due ¥0.60, counted ¥6.00, difference ¥5.40.")
    report = page.get("shift/report").json()
    assert (report["reversals"], report["closed_at"]) == (0, None)


def test_the_report_adds_up_when_an_insured_refund_exceeds_the_takings(page, papers):
    charge(page, **INSURED, lines=[[6, 100]])
    page.post("shift/close", json={"counted": "6", "confirmed": True}).raise_for_status()
    page.post("shift", json={"invoice_no": 1006, "cash_before": "300"}).raise_for_status()
    charge(page, **SECOND, **INSURED, lines=[[6, 10]])
    page.post("invoices/1005/reverse", json=VOID | {"kind": "refund"}).raise_for_status()
    report = page.post("shift/close", json={"counted": "－5.40", "confirmed": True}).json()
    names = ["charged", "insurance_charged", "cash_taken", "reversed", "insurance_reversed", "cash_given_back"]
    names += ["cash", "difference"]
    assert [report[name] for name in names] == ["6.00", "5.40", "0.60", "60.00", "54.00", "6.00", "-5.40", "0.00"]
    assert all(part in papers[-1] for part in ("¥60.00", "Insurance 54.00", "Cash due -5.40"))


def test_a_mistyped_form_number_blocks_only_itself(world):
    page = open_page(world.ready(1007), "li")
    charge(page, invoice_no=1007)
    assert (
        page.post("shift/number", json={"invoice_no": 1007, "reason": "typo"}).json()["error"]["code"] == "number_used"
    )
    page.post("shift/number", json={"invoice_no": 1006, "reason": "typo"}).raise_for_status()
    assert charge(page, **SECOND)["record"]["invoice_no"] == 1006
    assert charge(page, key="key-00000003", invoice_no=1007)["error"]["code"] == "number_used"


@pytest.mark.parametrize("role", ["cashier", "centre"])
def test_an_unknown_employee_gets_no_account_but_an_account_keeps_its_employee(centre, role):
    account = {"name": "zhou", "role": role, "employee_id": 900, "password": PASSWORD, "confirmed": True}
    assert centre.post("users", json=account).json()["error"]["code"] == "unknown_employee"
    assert centre.post("users", json=account | {"name": "centre", "role": "centre"}).json() == {"done": True}


@pytest.mark.parametrize("again", [{"prescription_no": "ｈ 77"}, {"prescription_kind": "printed"}])
def test_a_prescription_is_charged_again_only_if_confirmed(page, again):
    charge(page, prescription_no="H77")
    second = SECOND | {"prescription_no": "H77"} | again
    error = charge(page, **second)["error"]
    assert (error["code"], "1005" in error["en"], "1005" in error["zh"]) == ("confirm", True, True)
    assert charge(page, **second, confirmed=True)["record"]["invoice_no"] == 1006


def test_a_voided_prescription_and_a_request_form_of_its_number_give_no_warning(page):
    charge(page, prescription_no="77")
    assert "record" in charge(page, **SECOND, prescription_no="77", prescription_kind="request")
    page.post("invoices/1005/reverse", json=VOID).raise_for_status()
    assert "record" in charge(page, key="key-00000003", invoice_no=1007, prescription_no="77")


@pytest.mark.parametrize("field", ["insurance_no", "unit_no"])
def test_insurance_numbers_without_an_insurance_need_confirmation(page, field):
    assert charge(page, **{field: "310"})["error"]["code"] == "confirm"
    assert charge(page, **{field: "310"}, confirmed=True)["record"]["insurance_share"] == "0.00"


def test_an_account_is_replaced_only_if_confirmed(centre):
    account = {"name": "li", "role": "cashier", "employee_id": 11, "password": "another horse"}
    logon = {"user": "li", "password": "another horse"}
    assert centre.post("users", json=account).json()["error"]["code"] == "confirm"
    assert centre.post("logon", json=logon).status_code == 401
    centre.post("users", json=account | {"confirmed": True}).raise_for_status()
    assert centre.post("logon", json=logon).status_code == 200


@pytest.mark.parametrize(("name", "code"), [("centre", "last_centre_user"), ("li", "shift_open")])
def test_the_only_centre_user_and_the_owner_of_an_open_shift_stay(centre, name, code):
    account = {"name": name, "role": "cashier", "employee_id": 12, "password": PASSWORD, "confirmed": True}
    assert centre.post("users", json=account).json()["error"]["code"] == code


@pytest.mark.parametrize("typed", ["1,200.50", "１２００．５０", "１，２００。５", " ¥1 200.5 ", "1200.50元"])
def test_amounts_are_taken_as_typed(page, typed):
    assert charge(page, tendered=typed)["record"]["tendered"] == "1200.50"
    assert page.post("shift/close", json={"counted": typed, "confirmed": True}).json()["counted"] == "1200.50"


def test_numbers_are_taken_as_typed(world):
    page = open_page(world.desk(), "li")
    code = "".join(chr(ord(digit) + 0xFEE0) for digit in world.code())
    page.post("approve", json={"code": f"{code[:4]} {code[4:]}", "told_by": "Zhao"}).raise_for_status()
    page.post("shift", json={"invoice_no": "００ １００５", "cash_before": "３００"}).raise_for_status()
    assert page.get("search", params={"q": "Ｃ０００００２"}).json()[0]["id"] == 2
    record = charge(page, lines=[[2, "３"]], pharmacist="ｐ２１", card_no="Ｃ００１ ２")["record"]
    assert (record["total"], record["pharmacist_id"], record["card_no"]) == ("0.60", 21, "C0012")
    assert page.post("invoices/１００５/reverse", json=VOID | {"witness": "ｓ12"}).json()["witness_id"] == 12


def test_a_staff_number_needs_no_leading_zeros_unless_two_fit():
    staff = [Employee(1, "000226", "李", "CASHIER"), Employee(2, "07", "王", "CASHIER"), Employee(3, "007", "张", "")]
    found = [find_employee(staff, typed) for typed in ("226", "２２６", "007", "7", "26", "")]
    assert found == [staff[0], staff[0], staff[2], None, None, None]


@pytest.mark.parametrize(
    ("path", "body", "start"),
    [
        *(("charge", SALE | {"tendered": typed}, "Cash received: ") for typed in ("1,20", "-1", "1.234", "NaN", "²")),
        *(("charge", SALE | {"lines": [[2, typed]]}, "A quantity is") for typed in ("1.5", "", "x", None, "9" * 5000)),
        ("charge", SALE | {"patient_name": "陈" * 61}, "Patient's name: enter at most 60"),
        ("charge", SALE | {"card_no": "1" * 61}, "Card number: enter at most 60"),
        ("charge", SALE | {"lines": [[2, 1]] * 21}, "A prescription has 1 to 20"),
        ("charge", SALE | {"other": 1}, "The program does not understand"),
        ("shift/close", {"counted": "much"}, "Cash counted: "),
        ("shift/number", {"invoice_no": "9" * 30, "reason": "torn"}, "Invoice number: "),
        ("invoices/10%2F05/reprint", {"reason": "torn"}, "Invoice number: "),
        ("invoices/0/reverse", VOID, "Invoice number: "),
        ("users", {"name": " ", "role": "cashier", "employee_id": 1, "password": PASSWORD}, "User name: fill in"),
    ],
)
def test_bad_input_names_its_field_in_the_pages_words(page, path, body, start):
    error = page.post(path, json=body).json()["error"]
    assert error["en"].startswith(start)
    assert not any(letter.isascii() and letter.isalpha() for letter in error["zh"])
