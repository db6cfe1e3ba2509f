"""A site whose operation calls a procedure, with a merge script that overwrites a total and with a right one."""

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import RunResult
from lab.results.verdict import Outcome
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from tests.conftest import NAME, say

from .conftest import perform

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.catalogue,
    pytest.mark.timeout(1800),
    pytest.mark.usefixtures("runs"),
]
SCHEMA = """
CREATE TABLE payments (id NUMBER(12) PRIMARY KEY, amount NUMBER(10,2) NOT NULL, request VARCHAR2(64) NOT NULL);
CREATE TABLE payment_lines (payment_id NUMBER(12) REFERENCES payments, item NUMBER(2));
CREATE TABLE till_journal (id NUMBER(12) PRIMARY KEY, made TIMESTAMP(6) DEFAULT SYSTIMESTAMP);
CREATE TABLE tills (id NUMBER(2) PRIMARY KEY, total NUMBER(12,2));
INSERT INTO tills VALUES (1, 0);
CREATE SEQUENCE numbers;
CREATE PROCEDURE pay(p_amount NUMBER, p_request VARCHAR2) IS
BEGIN
  INSERT INTO payments VALUES (numbers.NEXTVAL, p_amount, p_request);
  INSERT INTO payment_lines VALUES (numbers.CURRVAL, 1);
  INSERT INTO till_journal (id) VALUES (numbers.NEXTVAL);
  UPDATE tills SET total = total + p_amount;
END;
/
"""
OPERATION = "/*\nevery: 0.5\nbinds: {amount: [8.40, 25]}\n*/\nBEGIN pay(:amount, :lab_key); END;\n/\n"
JOURNAL = """
INSERT INTO till_journal SELECT numbers.NEXTVAL, e.made FROM till_journal@emergency e
WHERE e.made NOT IN (SELECT made FROM till_journal);
"""
OVERWRITE_TOTAL = "UPDATE tills SET total = (SELECT e.total FROM tills@emergency e);"
ADD_TOTAL = """
UPDATE tills SET total = total + (
  SELECT NVL(SUM(e.amount), 0) FROM payments@emergency e WHERE e.request NOT IN (SELECT request FROM payments));
"""
PAYMENTS = """
INSERT INTO payments SELECT numbers.NEXTVAL, e.amount, e.request FROM payments@emergency e
WHERE e.request NOT IN (SELECT request FROM payments);
INSERT INTO payment_lines SELECT p.id, l.item FROM payment_lines@emergency l
JOIN payments@emergency e ON e.id = l.payment_id JOIN payments p ON p.request = e.request
WHERE p.id NOT IN (SELECT payment_id FROM payment_lines);
"""


@pytest.fixture(scope="module")
def rehearse_with(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[[str], RunResult]]:
    """Provide a function that installs a merge script, and rehearses the emergency server with it."""
    write_site(folder := tmp_path_factory.mktemp("merge") / "clinic")
    settings = make_settings(f"{NAME[:14]}-merge", size="tiny")

    def rehearse(script: str) -> RunResult:
        write_file(folder / "emergency/merge.sql", script)
        lab = SiteReplica(read_site(folder).apply_to_settings(settings))
        replicas.up(lab, say)
        (run,) = perform(lab, "3.2.1-emergency-server: power-loss, everything")
        return run

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_SITE", str(folder))
        yield rehearse
        replicas.down(SiteReplica(read_site(folder).apply_to_settings(settings)))


def write_site(folder: Path) -> None:
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    shutil.rmtree(folder / "operations")
    write_file(folder / "schema/030_payments.sql", SCHEMA)
    write_file(folder / "operations/pay.sql", OPERATION)


def write_file(path: Path, text: str) -> None:
    path.parent.mkdir(exist_ok=True)
    path.write_text(text)


def test_a_script_that_overwrites_a_total_fails_and_names_it(rehearse_with: Callable[[str], RunResult]) -> None:
    run = rehearse_with(OVERWRITE_TOTAL + JOURNAL + PAYMENTS)
    merged = run.verdict.finding_of_checker("emergency-merged")
    assert (run.verdict.verdict, merged.verdict, run.verdict.figures["lost"]) == (Outcome.FAIL, Outcome.FAIL, 1)
    (detail,) = merged.details
    assert detail.startswith("tills.total: both sides changed this number in 1 row,")


def test_a_script_that_renumbers_all_rows_passes(rehearse_with: Callable[[str], RunResult]) -> None:
    run = rehearse_with(ADD_TOTAL + JOURNAL + PAYMENTS)
    assert [(item.checker, item.summary) for item in run.verdict.findings if item.prevents_pass] == []
    merged = run.verdict.finding_of_checker("emergency-merged")
    assert (merged.verdict, merged.figures["missing"], merged.figures["unchecked"]) == (Outcome.PASS, 0, 0)
