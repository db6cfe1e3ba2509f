"""INCLUDE and EXCLUDE: `TABLE`, `TABLE:"IN ('A', 'B')"`, `INDEX:"LIKE 'X%'"`, `VIEW:"= 'V'"`."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase

from standin.datapump.messages import JobFailed

# fmt: off
KINDS = (
    "TABLE", "INDEX", "CONSTRAINT", "REF_CONSTRAINT", "VIEW", "MATERIALIZED_VIEW", "SEQUENCE", "FUNCTION",
    "PROCEDURE", "PACKAGE", "TRIGGER", "TYPE", "SYNONYM", "GRANT", "OBJECT_GRANT", "COMMENT", "STATISTICS", "USER",
    "JOB", "PROCOBJ", "DB_LINK", "REFRESH_GROUP",  # no dump of the stand-in has these
)
# fmt: on
_LIST_ITEM = re.compile(r"""(?:"[^"]*"|'[^']*'|\([^)]*\)|[^,])+""")
_NAME = re.compile(r"'((?:[^']|'')*)'")


@dataclass(frozen=True)
class ObjectFilter:
    """kind: an object type; names: upper case patterns (`*`, `?`), empty for all; negated: NOT IN, NOT LIKE, !=."""

    kind: str
    names: tuple[str, ...] = ()
    negated: bool = False

    def matches(self, kind: str, name: str) -> bool:
        """Whether an object (Oracle's type and spelling) is meant."""
        if kind.removeprefix("OBJECT_") != self.kind.removeprefix("OBJECT_"):
            return False
        is_named = not self.names or any(fnmatchcase(name, pattern) for pattern in self.names)
        return is_named != self.negated if self.names else True


def parse_filters(values: Iterable[str]) -> tuple[ObjectFilter, ...]:
    """Parse all values of INCLUDE or EXCLUDE. Each may be a list with commas. Raises JobFailed."""
    filters: list[ObjectFilter] = []
    for value in values:
        filters += map(parse_filter, _LIST_ITEM.findall(value) or [value])
    return tuple(filters)


def parse_filter(text: str) -> ObjectFilter:
    """Raises JobFailed for a kind or an expression that is not supported."""
    kind, _, clause = text.partition(":")
    kind, clause = kind.strip().upper(), clause.strip().strip('"').strip()
    if kind not in KINDS:
        raise JobFailed("ORA-39001: invalid argument value", f"ORA-39038: Object path {kind!r} is not supported.")
    if not clause:
        return ObjectFilter(kind)
    match = re.fullmatch(r"(not\s+)?(in|like|=|!=|<>)\s*(.+)", clause, re.IGNORECASE | re.DOTALL)
    names = [name.replace("''", "'") for name in _NAME.findall(match[3])] if match else []
    if not match or not names:
        raise JobFailed("ORA-39001: invalid argument value", f"ORA-39071: Value for {kind} is badly formed: {clause}")
    if match[2].lower() == "like":
        names = [name.replace("%", "*").replace("_", "?") for name in names]
    return ObjectFilter(kind, tuple(names), bool(match[1]) or match[2] in ("!=", "<>"))


def wanted(kind: str, name: str, include: tuple[ObjectFilter, ...], exclude: tuple[ObjectFilter, ...]) -> bool:
    """Whether the object takes part in the job."""
    return not any(one.matches(kind, name) for one in exclude) and (
        not include or any(one.matches(kind, name) for one in include)
    )
