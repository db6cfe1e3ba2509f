"""Who may use this PC: cashiers charge; people of the information centre (`centre`) add users and collect."""

from __future__ import annotations

from dataclasses import dataclass

from lab.core.text import Text
from lab.sample.cashier.localstore import LocalStore
from lab.sample.cashier.refusal import Refusal

ROLES = ("cashier", "centre")


@dataclass(frozen=True)
class PcUser:
    """A user account on the PC. `employee_id` is the id in the main system."""

    name: str
    role: str
    employee_id: int


def find_user(store: LocalStore, name: str) -> PcUser:
    """Return the active user with this name. Raises Refusal if there is none."""
    row = store.row("SELECT name, role, employee_id FROM app_user WHERE name = ? AND active = 1", name)
    if not row:
        raise Refusal("wrong_password", Text("User name or password is wrong", "用户名或密码错误"))
    return PcUser(*row)


def put_user(store: LocalStore, user: PcUser) -> None:
    """Add a user, or change role and employee."""
    if user.role not in ROLES or user.employee_id < 1:
        raise Refusal(
            "bad_user", Text(f"A user is one of {', '.join(ROLES)}, with an employee id", "用户角色或工号不对")
        )
    sql = "INSERT INTO app_user (name, role, employee_id) VALUES (?, ?, ?) ON CONFLICT (name) DO UPDATE SET "
    sql += "role = excluded.role, employee_id = excluded.employee_id, active = 1"
    store.execute(sql, user.name, user.role, user.employee_id)


def deactivate_user(store: LocalStore, by: PcUser, name: str) -> None:
    """Deactivate an account. Raises Refusal if it is the caller's own, is unknown, or has an open shift."""
    if name == by.name:
        raise Refusal("own_account", Text("You cannot remove your own account", "不能删除本人账号"))
    if store.row("SELECT 1 FROM shift WHERE user = ? AND closed_at IS NULL", name):
        raise Refusal(
            "shift_open",
            Text(
                f"The shift of {name} is open: close it first, if need be with a new password",
                f"{name}的班次尚未结账，请先结账（必要时重设密码）",
            ),
        )
    if not store.execute("UPDATE app_user SET active = 0 WHERE name = ? AND active = 1", name):
        raise Refusal("unknown_user", Text(f"There is no user {name}", f"没有用户{name}"))


def require_role(user: PcUser, role: str) -> None:
    """Raise Refusal unless the user has this role."""
    if user.role != role:
        raise Refusal("not_allowed", Text(f"Only a user of the role {role} may do this", "当前用户无权进行此操作"))
