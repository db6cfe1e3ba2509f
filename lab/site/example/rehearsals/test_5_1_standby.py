"""Rehearsals of your own, here of the procedure in plan/. docs/how-to/extending.md says what a test can do."""

from lab import rehearses


@rehearses("5.1-standby", label="power-loss, passive")
def test_passive_node_is_repaired_after_power_loss(hospital, active, passive):
    """Cut the passive node's power, and repair it with the runbook."""
    passive.inject("power-loss")
    hospital.hold_fault()
    assert active.service("pacemaker").is_running
    hospital.run_runbook("5.1-standby")
    assert passive.is_on
