"""The PCs and collected files in tests/stored/cashier, each written by the code of its time."""

import gzip
import json
import shutil
from contextlib import closing
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.core.settings import PROJECT
from lab.sample.cashier import collection, localstore, signed
from lab.sample.cashier.desk import CashierApplication
from lab.sample.cashier.download import read_reference_data_version
from lab.sample.cashier.identity import read_pc_settings
from lab.sample.cashier.inspection import RecordValidator
from lab.sample.cashier.records import TRANSACTION_KINDS
from lab.sample.cashier.refusal import BusinessRuleError
from lab.sample.cashier.trail import find_audit_trail_problems
from tests.unit.sample.cashier.test_commands import run
from tests.unit.sample.cashier.world import LI, PASSWORD, sale

STORED = PROJECT / "tests/stored/cashier"
SAMPLES = sorted(path.name for path in STORED.glob("*-*"))
FIRST = "1-08244527"
FILE = "PC007.transactions"
SALES = [("charge", 1005, "0.60"), ("charge", 1006, "4.20"), ("charge", 1007, "0.60"), ("void", 1007, "-0.60")]
every_sample = pytest.mark.parametrize("sample", SAMPLES, indirect=True)
first_sample = pytest.mark.parametrize("sample", [FIRST], indirect=True)
later_samples = pytest.mark.parametrize("sample", sorted(set(SAMPLES) - {FIRST}), indirect=True)


@pytest.fixture
def sample(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Work in a copy of a sample."""
    monkeypatch.chdir(shutil.copytree(STORED / request.param, tmp_path / "sample"))


def on_pc(*words: str, user: str = "centre"):
    return run(*words, "--data", "pc", "--user", user, typed=f"{PASSWORD}\n")


def read(file: str, keys: str = "pc/pc.pub"):
    return run("read", file, "--keys", keys)


def list_sales(output: str) -> list[tuple]:
    rows = [json.loads(line) for line in output.splitlines()]
    return [(row["record"], row["invoice_no"], row["total"]) for row in rows if row.get("record") in TRANSACTION_KINDS]


def open_store() -> closing[localstore.EncryptedSqliteStore]:
    key = CashierApplication(Path("pc")).keyring.decrypt_database_key("li", PASSWORD)
    return closing(localstore.EncryptedSqliteStore(Path("pc/store.db"), key, accept_first_format=True))


def edit_store(*statements: str) -> None:
    with open_store() as store:
        for statement in ("PRAGMA query_only = OFF", *statements):
            store.execute(statement)


def test_each_format_has_a_sample(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    versions, kinds, envelopes = set(), set(), set()
    for name in SAMPLES:
        monkeypatch.chdir(shutil.copytree(STORED / name, tmp_path / name))
        head = json.loads(Path(FILE).read_bytes().partition(b"\n")[0])
        kinds.add(head["kind"])
        envelopes.add(head["format"])
        with open_store() as store:
            versions.add(store.row("PRAGMA user_version")[0])
    assert versions == {localstore.FIRST_VERSION, *range(2, localstore.VERSION + 1)}
    assert kinds == {collection.FIRST_KIND, collection.KIND}
    assert signed.FORMAT in envelopes


@every_sample
def test_a_collected_file_is_read_whole(sample) -> None:
    result = read(FILE)
    assert (result.exit_code, list_sales(result.stdout)) == (0, SALES)
    assert '"patient_name": "陈"' in result.stdout


@every_sample
def test_a_store_is_collected_with_its_trail(sample) -> None:
    assert json.loads(on_pc("audit").stdout) == {"problems": []}
    assert on_pc("collect", "--out", "again").exit_code == 0
    result = read("again")
    assert (result.exit_code, list_sales(result.stdout)) == (0, SALES)
    assert '"action": "close-shift"' in result.stdout


@every_sample
def test_a_cashier_may_not_collect(sample) -> None:
    assert isinstance(on_pc("collect", "--out", "again", user="li").exception, BusinessRuleError)
    assert not Path("again").exists()


@every_sample
def test_base_data_are_read_unless_they_were_edited(sample) -> None:
    identity = read_pc_settings(Path("pc"))
    assert len(read_reference_data_version(Path("pc"), identity, 1)[0].items) == 4
    file = Path("pc/base.data")
    file.write_bytes(file.read_bytes().replace(b'"version": 1', b'"version": 2'))
    assert read_reference_data_version(Path("pc"), identity, 2)[0] is None


@every_sample
@pytest.mark.parametrize("part", ["head", "records", "kind"])
def test_an_edited_file_is_refused(sample, part: str) -> None:
    head, signature, body = Path(FILE).read_bytes().split(b"\n", 2)
    if part == "records":
        body = gzip.compress(gzip.decompress(body).replace(b'"4.20"', b'"0.20"'))
    else:
        values = json.loads(head)
        (other_kind,) = {collection.FIRST_KIND, collection.KIND} - {values["kind"]}
        head = json.dumps(values | ({"kind": other_kind} if part == "kind" else {"batches": []})).encode()
    Path(FILE).write_bytes(b"\n".join([head, signature, body]))
    result = read(FILE)
    assert isinstance(result.exception, BadInput)
    assert not result.stdout


@every_sample
def test_an_edited_trail_is_reported(sample) -> None:
    edit_store("DROP TRIGGER audit_kept", "UPDATE audit SET who = 'wang' WHERE seq = 4")
    result = on_pc("audit")
    assert (result.exit_code, json.loads(result.stdout)) == (1, {"problems": ["entry 4 was changed"]})


@later_samples
def test_a_later_file_passes_the_imports_checks(sample) -> None:
    file = collection.verify_and_parse_transaction_file(Path(FILE).read_bytes(), Path("pc/pc.pub").read_text())
    prices = {1: read_reference_data_version(Path("pc"), read_pc_settings(Path("pc")), 1)[0]}
    sales = [record for record in file.records if record["record"] in TRANSACTION_KINDS]
    assert [RecordValidator(file, prices).rejection_reason(record) for record in sales] == [""] * len(SALES)
    assert not list(find_audit_trail_problems(file))


@later_samples
def test_a_later_pc_goes_on_charging(sample) -> None:
    with closing(CashierApplication(Path("pc"))) as desk:
        desk.log_on("li", PASSWORD)
        parts = desk.get_services_or_raise_if_locked()
        parts.shifts.open(LI, parts.require_reference_data(), 1008, 0)
        assert parts.sales_service.charge(LI, sale(4, 1008))["total"] == "0.60"
        assert parts.audit.find_tampering() == []


@first_sample
def test_the_first_store_does_not_charge_and_is_never_changed(sample) -> None:
    before = {path: path.read_bytes() for path in Path("pc").iterdir()}
    with pytest.raises(BadInput, match=r"hospital's secret .* Get its charges out with `collect` and `read`"):
        CashierApplication(Path("pc")).log_on("li", PASSWORD)
    assert (on_pc("audit").exit_code, on_pc("collect", "--out", "again").exit_code) == (0, 0)
    assert {path: path.read_bytes() for path in Path("pc").iterdir()} == before


@first_sample
@pytest.mark.parametrize(
    "edit",
    [
        "DELETE FROM sale WHERE invoice_no = 1006",
        "UPDATE sale SET record = json_set(record, '$.total', '0.20') WHERE invoice_no = 1006",
    ],
)
def test_an_edited_sale_of_the_first_store_is_reported(sample, edit: str) -> None:
    edit_store("DROP TRIGGER sale_kept", "DROP TRIGGER sale_kept_too", "DELETE FROM print_job", edit)
    assert on_pc("audit").exit_code == 1
    on_pc("collect", "--out", "again")
    result = read("again")
    assert (result.exit_code, result.stderr) == (1, "cashier: invoice 1006 is not as the trail has it\n")


@first_sample
def test_the_first_file_is_not_imported_and_the_reason_is_given(sample) -> None:
    Path("centre.pub").write_text(read_pc_settings(Path("pc")).centre_key)
    keys = ("--keys", "pc/pc.pub", "--centre-key", "centre.pub")
    result = run("import", FILE, *keys, "--prices", "pc/base.data", "--dsn", "")
    assert "no report can prove" in result.exception.what
    assert "Print it with `read`" in result.exception.todo


@first_sample
def test_the_first_file_needs_its_own_pcs_key(sample) -> None:
    Path("pcs.pub").write_text(f"PC007 {Path('pc/pc.pub').read_text()}")
    assert read(FILE, "pcs.pub").exit_code == 0
    Path("other.pub").write_text(read_pc_settings(Path("pc")).centre_key)
    assert isinstance(read(FILE, "other.pub").exception, signed.BadSignature)
