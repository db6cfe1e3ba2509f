"""Physical attributes: where Oracle puts the bytes. They change no result and are read over
(lab/standin/docs/fidelity.md)."""

from __future__ import annotations

from standin.sql.cursor import TokenCursor
from standin.sql.names import is_name
from standin.sql.tokens import TokenKind

_WITH_A_VALUE = "TABLESPACE PCTFREE PCTUSED INITRANS MAXTRANS DEGREE"
_WITH_OR_WITHOUT = """LOGGING NOLOGGING COMPRESS NOCOMPRESS CACHE NOCACHE NOPARALLEL PARALLEL MONITORING NOMONITORING
ONLINE REVERSE VISIBLE COMPUTE STATISTICS"""
_OTHERS = """STORAGE (); NESTED TABLE _ STORE AS _ [()]; LOB () STORE AS [_] [()]; JSON () STORE AS [_] [()];
SEGMENT CREATION _; ORGANIZATION HEAP; ORGANIZATION INDEX; ROW STORE; USING INDEX; COMPRESS ADVANCED LOW;
COMPRESS ADVANCED HIGH; COMPRESS ADVANCED; COMPRESS BASIC; COMPRESS FOR OLTP"""
# _ is any word or number, () what stands in parentheses; # is a number; it and what has brackets may be missing.
# Of those that begin alike, the longest is the first.
_PHRASES = [
    *(phrase.split() for phrase in _OTHERS.split(";")),
    *([word, "_"] for word in _WITH_A_VALUE.split()),
    *([word, "#"] for word in _WITH_OR_WITHOUT.split()),
]
_BY_FIRST_WORD = {word: [phrase for phrase in _PHRASES if phrase[0] == word] for word, *_rest in _PHRASES}


def skip_physical(cursor: TokenCursor) -> bool:
    """Step over all that are next; whether there was one."""
    begin = cursor.at
    while any(_skip(cursor, phrase) for phrase in _BY_FIRST_WORD.get(cursor.ahead(0), ())):
        pass
    return cursor.at > begin


def _skip(cursor: TokenCursor, phrase: list[str]) -> bool:
    begin = cursor.at
    for part in phrase:
        if (
            part == "_"
            or part == "[_]"
            and is_name(cursor.token)
            or part == "#"
            and cursor.token.kind is TokenKind.NUMBER
        ):
            cursor.next()
        elif part in ("()", "[()]") and cursor.at_op("("):
            cursor.skip_parens()
        elif part[0] not in "[#" and not cursor.accept(part):
            cursor.at = begin
            return False
    return True
