"""Rehearsals of your own, here of the procedure in plan/. docs/extending.md says what a test can do."""

from lab import rehearses


@rehearses("5.1-standby", label="power-loss, passive")
def test_the_standby_loses_its_power_and_is_repaired(hospital, active, passive):
    """Cut the passive node's power, and repair it with the runbook."""
    passive.strike("power-loss")
    hospital.carry_on()
    assert active.service("pacemaker").is_running
    hospital.follow("5.1-standby")
    assert passive.is_on
