"""Who may use this PC: cashiers charge; people of the information centre (`centre`) add users and collect."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from lab.core.text import _
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.reference_data import Employee
from lab.sample.cashier.refusal import BusinessRuleError, NeedsConfirmation

ROLES = ("cashier", "centre")


@dataclass(frozen=True)
class PcUser:
    """A user account on the PC. `employee_id` is the id in the main system."""

    name: str
    role: str
    employee_id: int


def find_user(store: EncryptedSqliteStore, name: str) -> PcUser:
    """Return the active user with this name. Raises BusinessRuleError if there is none."""
    row = store.row("SELECT name, role, employee_id FROM app_user WHERE name = ? AND active = 1", name)
    if not row:
        raise BusinessRuleError("wrong_password", _("User name or password is wrong"))
    return PcUser(*row)


def add_or_update_user(store: EncryptedSqliteStore, user: PcUser) -> None:
    """Add a user, or reactivate an existing user and update their role and employee id."""
    if user.role not in ROLES or user.employee_id < 1:
        raise BusinessRuleError("bad_user", _("A user is one of {}, with an employee id").format(", ".join(ROLES)))
    sql = "INSERT INTO app_user (name, role, employee_id) VALUES (?, ?, ?) ON CONFLICT (name) DO UPDATE SET "
    sql += "role = excluded.role, employee_id = excluded.employee_id, active = 1"
    store.execute(sql, user.name, user.role, user.employee_id)


def require_known_employee(store: EncryptedSqliteStore, user: PcUser, staff: Iterable[Employee]) -> None:
    """Raise BusinessRuleError unless the employee is in the staff list, or this account has that id already."""
    is_unchanged = store.row("SELECT 1 FROM app_user WHERE name = ? AND employee_id = ?", user.name, user.employee_id)
    if not is_unchanged and all(employee.id != user.employee_id for employee in staff):
        text = _("The base data have no employee with the id {}. Enter the id in the main system, not the staff number")
        raise BusinessRuleError("unknown_employee", text.format(user.employee_id))


def require_replaceable_account(store: EncryptedSqliteStore, user: PcUser, confirmed: bool) -> None:
    """Check that `user` may replace the active account of the same name, if there is one.

    Raises:
        BusinessRuleError: The PC would have no centre user, or an open shift would change its owner.
        NeedsConfirmation: There is such an account, and `confirmed` is not set.
    """
    accounts = [PcUser(*row) for row in store.rows("SELECT name, role, employee_id FROM app_user WHERE active = 1")]
    old = next((account for account in accounts if account.name == user.name), None)
    if old is None:
        return
    others = [account for account in accounts if account != old]
    if not any(account.role == "centre" for account in (user, *others)):
        text = _("{} is this PC's only user of the information centre: add another one first")
        raise BusinessRuleError("last_centre_user", text.format(user.name))
    if user != old:
        _require_no_open_shift(store, user.name)
    if not confirmed:
        text = _("User {} exists already. This would replace the account's password, role and employee id.")
        raise NeedsConfirmation(text.format(user.name))


def _require_no_open_shift(store: EncryptedSqliteStore, name: str) -> None:
    if store.row("SELECT 1 FROM shift WHERE user = ? AND closed_at IS NULL", name):
        raise BusinessRuleError(
            "shift_open", _("The shift of {} is open: close it first, if need be with a new password").format(name)
        )


def deactivate_user(store: EncryptedSqliteStore, acting_user: PcUser, name: str) -> None:
    """Deactivate an account. Raises BusinessRuleError if it is the caller's own, is unknown, or has an open shift."""
    if name == acting_user.name:
        raise BusinessRuleError("own_account", _("You cannot remove your own account"))
    _require_no_open_shift(store, name)
    if not store.execute("UPDATE app_user SET active = 0 WHERE name = ? AND active = 1", name):
        raise BusinessRuleError("unknown_user", _("There is no user {}").format(name))


def require_role(user: PcUser, role: str) -> None:
    """Raise BusinessRuleError unless the user has this role."""
    if user.role != role:
        raise BusinessRuleError("not_allowed", _("Only a user of the role {} may do this").format(role))
