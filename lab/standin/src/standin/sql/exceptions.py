"""Named exceptions. In a handler an exception is its SQLCODE, or for a user's own its SQLSTATE (EU…); when it is
raised it is a SQLSTATE: ORA-20nnn is E2nnn, ORA-0nnnn is Onnnn, larger numbers are Q and four digits of base 36."""

from __future__ import annotations

_ROWS = [
    row.split(maxsplit=2)
    for row in """-6530 ACCESS_INTO_NULL Reference to uninitialized composite
-6592 CASE_NOT_FOUND CASE not found while executing CASE statement
-6531 COLLECTION_IS_NULL Reference to uninitialized collection
-6511 CURSOR_ALREADY_OPEN PL/SQL: cursor already open
-1 DUP_VAL_ON_INDEX unique constraint violated
-1001 INVALID_CURSOR invalid cursor
-1722 INVALID_NUMBER invalid number
-1017 LOGIN_DENIED invalid username/password; logon denied
-1403 NO_DATA_FOUND no data found
-6548 NO_DATA_NEEDED no more rows needed
-1012 NOT_LOGGED_ON not logged on
-6501 PROGRAM_ERROR PL/SQL: program error
-6504 ROWTYPE_MISMATCH PL/SQL: Return types of Result Set variables or query do not match
-30625 SELF_IS_NULL method dispatch on NULL SELF argument is disallowed
-6500 STORAGE_ERROR PL/SQL: storage error
-6533 SUBSCRIPT_BEYOND_COUNT Subscript beyond count
-6532 SUBSCRIPT_OUTSIDE_LIMIT Subscript outside of limit
-1410 SYS_INVALID_ROWID invalid ROWID
-51 TIMEOUT_ON_RESOURCE timeout occurred while waiting for a resource
-1422 TOO_MANY_ROWS exact fetch returns more than requested number of rows
-6502 VALUE_ERROR PL/SQL: numeric or value error
-1476 ZERO_DIVIDE divisor is equal to zero""".splitlines()
]
PREDEFINED = {name: code for code, name, _ in _ROWS}
_MESSAGES = {-int(code): message for code, _, message in _ROWS}
_KNOWN = {1403: "P0002", 1422: "P0003"}  # PostgreSQL's own; its others stand for several of Oracle's errors
_DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"


def base36(number: int, width: int) -> str:
    """The last `width` digits of a number in base 36."""
    return "".join(_DIGITS[number // 36**place % 36] for place in reversed(range(width)))


def state_of(code: int) -> str:
    """The SQLSTATE that stands for an ORA- number (given without its sign)."""
    return _KNOWN.get(code) or own_state(code)


def own_state(code: int) -> str:
    """The same, never one of PostgreSQL's own SQLSTATEs."""
    if 20000 <= code <= 20999:
        return f"E2{code - 20000:03d}"
    return f"O{code:04d}" if code < 10000 else f"Q{base36(code, 4)}"


def message_of(code: int) -> str:
    """What RAISE of a named exception says; "" when Oracle's text is not known."""
    return _MESSAGES.get(code, "")
