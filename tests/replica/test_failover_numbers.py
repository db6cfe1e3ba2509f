"""A failover fails its rehearsal if a step reports success without resetting the numbers."""

import pytest

from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.results.verdict import Outcome
from tests.conftest import say
from tests.mutants.copies import UNWRAP, wrap
from tests.replica.conftest import perform

pytestmark = pytest.mark.thorough


@pytest.mark.table
@pytest.mark.parametrize("command, number", [("raise-sequences", "id "), ("invoice-numbers", "invoice_no ")])
@pytest.mark.catalogue
def test_a_failover_without_a_reset_hands_out_numbers_twice(lab: SiteReplica, command: str, number: str) -> None:
    replicas.add_second_site(lab, say)
    wrap("standby", "lab-failover", f'[ "$1" = {command} ] || exec "$real" "$@"; echo {{}}')(lab)
    try:
        (run,) = perform(lab, "dr-failover: power-loss, main-room")
    finally:
        lab.exec("standby-server", ["sh", "-c", UNWRAP])
    finding = run.verdict.finding_of_checker("numbers-unique")
    assert finding
    assert finding.verdict is run.verdict.verdict is Outcome.FAIL
    assert any(number in problem for problem in finding.details)
