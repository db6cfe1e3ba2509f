"""What a thief with a shell and any cashier's password can forge on a PC, and what finds it."""

from decimal import Decimal
from typing import Any

import pytest

from lab.sample.cashier.approval import compute_offline_approval_code
from lab.sample.cashier.collection import export_transaction_file, verify_and_parse_transaction_file
from lab.sample.cashier.inspection import RecordValidator
from lab.sample.cashier.reference_data import OfflineReferenceData
from lab.sample.cashier.shiftreport import shift_report
from lab.sample.cashier.signed import BadSignature
from lab.sample.cashier.trail import find_audit_trail_problems, find_printed_shift_report_mismatches
from tests.unit.sample.cashier.thief import Records, Thief, adding
from tests.unit.sample.cashier.world import LI, World, base_data, sale


def sold(world: World, sales: int = 2) -> str:
    """Make some sales, close the shift and stop the program; return the printed report's proof."""
    desk = world.ready()
    parts = desk.get_services_or_raise_if_locked()
    for number in range(sales):
        parts.sales_service.charge(LI, sale(number, 1005 + number, ((2, 3), (19, 4))))
    parts.shifts.close(LI, Decimal("8.20") * sales)
    proof = shift_report(parts.store, 1).trail
    desk.close()
    assert proof
    return proof


def refusals(world: World, content: bytes, *prices: OfflineReferenceData) -> list[str]:
    """Return what the information centre refuses of a file."""
    collected = verify_and_parse_transaction_file(content, world.public)
    inspection = RecordValidator(collected, {data.version: data for data in prices or (world.data,)})
    refusals = [inspection.rejection_reason(record) for record in collected.records if record["record"] != "shift"]
    return [*filter(None, refusals), *find_audit_trail_problems(collected)]


def cheap(records: Records) -> Records:
    """Reduce the first sale's price to almost zero."""
    lines = [
        {**line, "unit_price": "0.01", "amount": "0.01", "insurance_share": "0.00"} for line in records[0]["lines"]
    ]
    money = {"total": "0.01", "insurance_share": "0.00", "patient_share": "0.01"}
    return [{**records[0], **money, "lines": lines}, *records[1:]]


def test_an_untampered_file_is_accepted(world: World) -> None:
    proof = sold(world)
    content = Thief(world.directory).file(lambda records: records)
    assert refusals(world, content) == []
    assert (
        list(
            find_printed_shift_report_mismatches(
                verify_and_parse_transaction_file(content, world.public), [proof.upper()]
            )
        )
        == []
    )


def test_an_underpriced_sale_is_detected_by_repricing(world: World) -> None:
    sold(world)
    (why,) = refusals(world, Thief(world.directory).file(cheap))
    assert why == "0.01 of 0.01 yuan were charged, price list 1 makes it 8.20 of 8.20"


def test_a_share_that_no_insurance_pays_is_found(world: World) -> None:
    sold(world)
    share = {"insurance_share": "8.19", "patient_share": "0.01"}
    (why,) = refusals(world, Thief(world.directory).file(lambda records: [{**records[0], **share}, records[1]]))
    assert "makes it 8.20 of 8.20" in why


def test_an_old_price_list_is_none_of_those_approved(world: World) -> None:
    sold(world)
    assert (
        refusals(world, Thief(world.directory).file(lambda records: records), base_data(2))
        == ["it was charged by price list 1, which is none of those approved"] * 2
    )


@pytest.mark.parametrize(
    ("change", "why"),
    [
        ({"source": "MAIN"}, "PC007 cannot write records of MAIN"),
        ({"op_key": "DESKTOP-008-key-1"}, "PC007 cannot write records of DESKTOP-007 (DESKTOP-008-key-1)"),
        ({"id": 800_800_000_001}, "cannot have given it the id"),
        ({"id": 800_700_000_002}, "in the file twice"),
        ({"invoice_no": 1004}, "no roll of cashier 11 had this number left"),
        ({"cashier_id": 12}, "no roll of cashier 12 had this number left"),
        ({"pharmacist_id": 11}, "without the pharmacy"),
        ({"lines": []}, "1 to 20 lines"),
    ],
)
def test_impossible_charges_are_refused(world: World, change: dict[str, Any], why: str) -> None:
    sold(world)
    content = Thief(world.directory).file(lambda records: [{**records[0], **change}, records[1]])
    assert why in refusals(world, content)[0]


def test_a_refund_of_somebody_elses_invoice_is_refused(world: World) -> None:
    sold(world)
    money = {"total": "-99.00", "insurance_share": "-0.00", "patient_share": "-99.00"}
    own = {"record": "refund", "op_key": "DESKTOP-007-x-r", "source": "DESKTOP-007", "id": 800_700_000_003}
    foreign = {**own, **money, "of": "a key of the main system", "invoice_no": 77, "cashier_id": 11}
    foreign["at"] = world.clock().isoformat()
    for change, why in (({}, "never charged on it"), ({"source": "MAIN"}, "cannot write records of MAIN")):
        content = Thief(world.directory).file(adding(**{**foreign, **change}))
        assert [why in refusal for refusal in refusals(world, content)] == [True]


def test_a_refund_above_the_charge_is_refused(world: World) -> None:
    sold(world)

    def refund(records: Records) -> Records:
        first = records[0]
        own = {name: first[name] for name in ("source", "at", "invoice_no", "cashier_id")}
        money = {"total": "-82.00", "insurance_share": "-0.00", "patient_share": "-82.00"}
        back = {"record": "refund", "op_key": f"{first['op_key']}-r", "id": 800_700_000_003, "of": first["op_key"]}
        return [*records, {**own, **money, **back}]

    assert refusals(world, Thief(world.directory).file(refund)) == ["-82.00 yuan were given back of 8.20"]


def test_a_pc_cannot_sign_for_another(world: World) -> None:
    sold(world)
    other = f"PC008 {world.public.split()[1][::-1]}"
    content = Thief(world.directory).file(lambda records: records, pc="PC008", pc_no=8, source="DESKTOP-008")
    with pytest.raises(BadSignature):
        verify_and_parse_transaction_file(content, f"{world.public}\n{other.replace('=', '')}=")


@pytest.mark.parametrize("head", [{"pc_no": 8}, {"source": "MAIN"}, {"pc_no": "7"}, {"audit_problems": [7]}])
def test_a_header_naming_another_pc_is_refused(world: World, head: dict[str, Any]) -> None:
    sold(world)
    with pytest.raises(BadSignature, match="file is invalid"):
        verify_and_parse_transaction_file(Thief(world.directory).file(lambda records: records, **head), world.public)


@pytest.mark.parametrize(
    "change", [{"id": "1"}, {"total": "1e9"}, {"at": "yesterday"}, {"record": "gift"}, {"lines": 7}]
)
def test_a_record_of_another_shape_is_refused_in_one_line(world: World, change: dict[str, Any]) -> None:
    sold(world)
    with pytest.raises(BadSignature, match="file is invalid") as refused:
        verify_and_parse_transaction_file(
            Thief(world.directory).file(lambda records: [{**records[0], **change}]), world.public
        )
    assert "http" not in refused.value.format_one_line()


def test_a_sale_deleted_with_its_trail_is_not_what_was_printed(world: World) -> None:
    """File, shift report and audit trail are consistent; only the printed report differs. The paper is not."""
    proof = sold(world)
    content = Thief(world.directory).file(lambda records: records[:1])
    assert refusals(world, content) == []
    first, *_ = find_printed_shift_report_mismatches(verify_and_parse_transaction_file(content, world.public), [proof])
    assert first == f"the shift report {proof} is not this file's: sales were changed or deleted since it was printed"


def test_a_sale_deleted_without_its_trail_is_reported(world: World) -> None:
    sold(world)
    thief = Thief(world.directory)
    thief.store.execute("DROP TRIGGER sale_kept_too")
    thief.store.execute("DELETE FROM print_job WHERE id = 2")
    thief.store.execute("DELETE FROM sale WHERE invoice_no = 1006")
    thief.store.close()
    desk = world.desk()
    desk.log_on("centre", "correct horse")
    content = export_transaction_file(
        desk.get_services_or_raise_if_locked().store,
        desk.identity,
        desk.get_services_or_raise_if_locked().audit,
        "centre",
    )
    assert refusals(world, content) == ["invoice 1006: the audit trail has its charge, the file has not"]


def test_records_without_a_shift_report_are_listed(world: World) -> None:
    proof = sold(world)
    content = Thief(world.directory).file(lambda records: records)
    assert "was not compared" in next(
        find_printed_shift_report_mismatches(verify_and_parse_transaction_file(content, world.public), [])
    )
    desk = world.desk()
    desk.log_on("li", "correct horse")
    desk.get_services_or_raise_if_locked().shifts.open(
        LI, desk.get_services_or_raise_if_locked().require_reference_data(), 1007, Decimal(0)
    )
    desk.get_services_or_raise_if_locked().sales_service.charge(LI, sale(9, 1007))
    desk.close()
    content = Thief(world.directory).file(lambda records: records)
    doubtful = list(
        find_printed_shift_report_mismatches(verify_and_parse_transaction_file(content, world.public), [proof])
    )
    assert doubtful == ["invoice 1007: no shift was closed, and no report printed, after it"]


def test_no_secret_on_a_pc_approves_prices_on_another(world: World) -> None:
    store = Thief(world.directory).store
    today = world.clock().astimezone().date()
    codes = [compute_offline_approval_code(value, 1, today) for (value,) in store.rows("SELECT value FROM secret")]
    assert world.code(pc="PC007") in codes
    assert world.code(pc="PC008") not in codes
