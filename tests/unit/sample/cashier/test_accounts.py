"""Accounts on a cashier's PC, and their removal."""

import pytest

from lab.core.errors import BadInput
from lab.sample.cashier.refusal import BusinessRuleError
from lab.sample.cashier.shifts import current_shift
from tests.unit.sample.cashier.world import CENTRE, LI, PASSWORD, World


def test_a_removed_account_cannot_log_on(world: World) -> None:
    desk = world.desk()
    desk.log_on("centre", PASSWORD)
    desk.remove_user(CENTRE, "li")
    assert desk.keyring.users() == ["centre"]
    with pytest.raises(BusinessRuleError, match="password"):
        desk.log_on("li", PASSWORD)
    assert desk.get_services_or_raise_if_locked().audit.entries()[-1].action == "remove-user"
    desk.add_user(CENTRE, LI, "another horse")
    assert desk.log_on("li", "another horse") == LI


def test_only_the_centre_removes_accounts_and_never_its_own_or_an_active_one(world: World) -> None:
    desk = world.ready()
    for by, name, code in (
        (LI, "centre", "not_allowed"),
        (CENTRE, "centre", "own_account"),
        (CENTRE, "li", "shift_open"),
        (CENTRE, "wang", "unknown_user"),
    ):
        with pytest.raises(BusinessRuleError) as refused:
            desk.remove_user(by, name)
        assert refused.value.code == code
    assert current_shift(desk.get_services_or_raise_if_locked().store, LI)
    assert desk.keyring.users() == ["centre", "li"]


def test_a_pc_of_a_newer_version_says_what_to_do(world: World) -> None:
    desk = world.ready()
    desk.get_services_or_raise_if_locked().store.execute("PRAGMA user_version = 3")
    desk.close()
    with pytest.raises(BadInput, match=r"newer version .* Update the program"):
        world.desk().log_on("li", PASSWORD)
