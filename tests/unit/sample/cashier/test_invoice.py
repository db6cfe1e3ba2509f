"""The content of a printed invoice, and the marking of reprints."""

import re
from decimal import Decimal

import pypdfium2
import pytest

from lab.core.fonts import register_chinese_pdf_font
from lab.sample.cashier.invoice import render_invoice_pdf
from lab.sample.cashier.refusal import BusinessRuleError
from lab.sample.cashier.reportpage import render_shift_report_pdf
from lab.sample.cashier.shiftreport import shift_report
from tests.unit.sample.cashier.world import LI, World, sale


def words(pdf: bytes) -> str:
    document = pypdfium2.PdfDocument(pdf)
    assert len(document) == 1
    return str(document[0].get_textpage().get_text_bounded())


@pytest.fixture
def record(world: World) -> dict[str, object]:
    lines = tuple((n, 3) for n in range(1, 21))
    who = {"insurance_type": "URBAN", "insurance_no": "310-22", "unit_no": "U71", "card_no": "C0012345"}
    return world.ready().get_services_or_raise_if_locked().sales_service.charge(LI, sale(1, 1005, lines, **who))


def test_an_invoice_fits_on_one_page(record: dict[str, object]) -> None:
    text = words(render_invoice_pdf(record, "PC007", "11", is_reprint=False))
    for part in (
        "1005",
        "310-22",
        "U71",
        "C0012345",
        "C000020",
        "63.00",
        "31.71",
        "31.29",
        "68.71",
        "PC007",
        "EMERGENCY",
    ):
        assert part in text, part
    assert "REPRINT" not in text


def test_a_reprint_says_so(record: dict[str, object]) -> None:
    assert "REPRINT" in words(render_invoice_pdf(record, "PC007", "11", is_reprint=True))


def test_lines_do_not_overlap(record: dict[str, object]) -> None:
    page = pypdfium2.PdfDocument(render_invoice_pdf(record, "PC007", "11", is_reprint=False))[0].get_textpage()
    boxes = [page.get_charbox(match.start()) for match in re.finditer(r"C0000\d\d", page.get_text_range())]
    bottoms = sorted((box[1] for box in boxes), reverse=True)
    tops = sorted((box[3] for box in boxes), reverse=True)
    assert len(boxes) == 20
    assert all(top < bottom for top, bottom in zip(tops[1:], bottoms, strict=False))


def test_a_shift_report_bears_the_proof_and_the_next_form(world: World) -> None:
    parts = world.ready().get_services_or_raise_if_locked()
    parts.sales_service.charge(LI, sale(1, 1005))
    with pytest.raises(BusinessRuleError, match="still open"):
        parts.print_shift_report("li", 1)
    parts.shifts.close(LI, Decimal("0.60"))
    report = shift_report(parts.store, 1)
    text = words(render_shift_report_pdf(report, "PC007"))
    for part in (report.trail, "1005-1005", "1006", "PC007 / 1", "0.60"):
        assert part, part
        assert part in text, part
    world.printer.broken = True
    assert parts.print_shift_report("li", 1) == "out of paper"
    world.printer.broken = False
    assert parts.print_shift_report("li", 1) == ""
    assert shift_report(parts.store, 1) == report
    assert [name.rsplit("-", 1)[0] for name in world.printer.pages] == ["shift-1"]


def test_an_invalid_font_is_skipped() -> None:
    assert register_chinese_pdf_font.__wrapped__(__file__, ()) == "STSong-Light"
