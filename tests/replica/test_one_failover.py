"""The failover of `make test`."""

import pytest

from lab.provision.hospital import SiteReplica
from lab.results.verdict import Outcome
from tests.replica.conftest import perform
from tests.replica.recount import agrees_with_verdict
from tests.replica.test_a_bad_day import adjust_for_gate, not_passed

pytestmark = [pytest.mark.lab, pytest.mark.timeout(1800)]


def test_the_other_node_takes_over_and_nothing_is_lost(steady_lab: SiteReplica) -> None:
    (run,) = perform(steady_lab, "3.1-one-node: power-loss, active", adjust=adjust_for_gate)
    assert run.verdict.verdict is Outcome.PASS, not_passed(run.verdict)
    assert agrees_with_verdict(run.path)
