"""A replica that is broken on purpose must turn the rehearsal red, and for the right reason (`tests/mutants/live/`)."""

from dataclasses import replace

import pytest

from lab import Hospital
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import rehearse
from lab.replica.faults import registry
from lab.results.verdict import Outcome
from tests.mutants.catalogue import read_live_mutants
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.live_runner import rehearse_mutant
from tests.mutants.replica import one_node

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
say = print
# What a breakage must not be found for: there the other half of the defence holds.
SOUND = {"no-fencing": {"lost-operations"}, "mirror-silently-off": {"lost-operations", "array-redundancy", "outage"}}


@pytest.mark.table
@pytest.mark.parametrize("mutant", read_live_mutants(), ids=lambda mutant: mutant.name)
@pytest.mark.catalogue
def test_the_breakage_is_found(lab: SiteReplica, mutant: LiveMutant) -> None:
    result = rehearse_mutant(lab, mutant, say)
    assert result.killed, result.red
    assert not SOUND.get(mutant.name, set()) & set(result.red), result.red


def stumble(hospital: Hospital) -> None:
    hospital.active.inject("freeze")
    raise ZeroDivisionError("a defect of our own")


@pytest.mark.catalogue
def test_an_internal_error_gives_unknown_and_leaves_no_fault(lab: SiteReplica) -> None:
    done = rehearse(Hospital(lab), one_node(), stumble, say)
    assert done.verdict.verdict is Outcome.UNKNOWN
    assert "ZeroDivisionError" in (done.path / "logs" / "traceback.txt").read_text()
    assert registry.describe_detected_faults(lab) == []
    assert lab.status().has_containers


@pytest.mark.catalogue
def test_a_rehearsal_without_workload_fails(lab: SiteReplica) -> None:
    idle = one_node("kill-database")
    done = rehearse(
        Hospital(lab),
        replace(idle, home_servers=(), limits=idle.limits.with_overrides({"servers": ()})),
        idle.call_test_function,
        say,
    )
    assert done.verdict.verdict is Outcome.FAIL
    assert done.verdict.figures["operations"] == 0
