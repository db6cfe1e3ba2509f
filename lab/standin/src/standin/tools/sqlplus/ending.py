"""EXIT, by itself and after WHENEVER."""

from __future__ import annotations

from collections.abc import Mapping

from standin.tools.sqlplus.session import BindVariable

SUCCESS, FAILURE, WARNING = 0, 1, 2


class Ended(Exception):
    """The script is over. status: of the process; commit: what becomes of the transaction."""

    def __init__(self, status: int, commit: bool = True) -> None:
        super().__init__(status)
        self.status, self.commit = status, commit


def ended(text: str, code: int, defined: Mapping[str, str], bound: Mapping[str, BindVariable]) -> Ended:
    """`EXIT [SUCCESS|FAILURE|WARNING|number|SQL.SQLCODE|variable|:variable] [COMMIT|ROLLBACK]`. code: of the last
    error. The system keeps a byte of the status."""
    words = text.lower().split()[1:]
    word = next((one for one in words if one not in ("commit", "rollback")), "success")
    known = {"success": SUCCESS, "failure": FAILURE, "warning": WARNING, "sql.sqlcode": code}
    value: object = known.get(word, defined.get(word.upper(), word))
    if word.startswith(":") and word[1:].upper() in bound:
        own = bound[word[1:].upper()].value
        value = own.decode() if isinstance(own, bytes) else value
    return Ended(int(str(value)) % 256 if str(value).isdigit() else FAILURE, "rollback" not in words)
