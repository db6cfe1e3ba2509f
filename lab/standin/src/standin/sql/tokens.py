"""Oracle's lexical rules: text to tokens. Comments and white space are no tokens."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum
from functools import lru_cache

from standin.interface import OraError
from standin.sql.refusal import refuse


class TokenKind(Enum):
    """What a token is."""

    WORD = "word"  # unquoted name or keyword; value is upper case
    QUOTED = "quoted"  # "Name"; value as written, without the quotes
    STRING = "string"  # value is the text, quotes undone
    NUMBER = "number"
    BIND = "bind"  # :name; value is the name as the client knows it
    OP = "op"
    END = "end"


@dataclass(slots=True, unsafe_hash=True)  # never changed; a frozen one takes three times as long to make
class Token:
    """One token. start, end: character positions in the statement."""

    kind: TokenKind
    value: str
    start: int
    end: int


_PATTERN = re.compile(
    r"""
    \s*+(?:
    (?P<plain>[(),])
   |(?P<skip>--[^\n]*|/\*.*?\*/|\Z)
   |(?P<q>[nN]?[qQ]'(?:\[.*?\]|\{.*?\}|<.*?>|\(.*?\)|(?P<qd>[^\s]).*?(?P=qd))')
   |(?P<string>[nN]?(?:'[^']*')+)
   |(?P<quoted>"[^"]*")
   |(?P<bind>:\s*(?:"[^"]+"|\d+|[^\W\d_][\w$\#]*))
   |(?P<word>(?:\$\$)?[^\W\d][\w$\#]*)
   |(?P<number>(?:\d+(?:\.(?!\.)\d*)?|\.\d+)(?:[eE][+-]?\d+)?[fFdD]?(?![\w]))
   |(?P<op>:=|=>|\|\||\.\.|<<|>>|<>|!=|\^=|<=|>=|\*\*|.)
    )
    """,
    re.X | re.S,
)


_LONGEST_NAME, _LONGEST_HERE = 128, 63  # bytes of a name: Oracle's, PostgreSQL's
_SURELY_SHORT = 15  # characters


def _string(text: str) -> str:
    text = text[1:] if text[0] in "nN" else text
    return text[1:-1].replace("''", "'")


def _q_string(text: str) -> str:
    return text[text.index("'") + 2 : -2]


def _bind(text: str) -> str:
    name = text[1:].strip()
    return name[1:-1] if name[0] == '"' else name.upper()


_VALUES: dict[str, tuple[TokenKind, Callable[[str], str]]] = {
    "q": (TokenKind.STRING, _q_string),
    "qd": (TokenKind.STRING, _q_string),
    "string": (TokenKind.STRING, _string),
    "quoted": (TokenKind.QUOTED, lambda text: text[1:-1]),
    "bind": (TokenKind.BIND, _bind),
    "word": (TokenKind.WORD, str.upper),
    "number": (TokenKind.NUMBER, str),
    "op": (TokenKind.OP, str),
}


def tokenize(sql: str) -> list[Token]:
    """All tokens and one END. Raises OraError 1756, 1740, 1742 for an open string, quoted name or comment."""
    return list(_tokenize(sql))


@lru_cache(maxsize=1)  # a statement's kind is found first, and then it is read
def _tokenize(sql: str) -> list[Token]:
    tokens: list[Token] = []
    for match in _PATTERN.finditer(sql):
        group = match.lastgroup or "op"
        start, end = match.span(group)
        if group == "plain":  # half of all tokens
            tokens.append(Token(TokenKind.OP, sql[start], start, end))
            continue
        if group == "skip":
            continue
        kind, make = _VALUES[group]
        value = make(sql[start:end])
        if group == "op":
            if value in ("'", '"') or (value == "/" and sql.startswith("*", end)):
                raise _unterminated(value, start)
        elif group == "word" and value in ("Q", "NQ") and sql.startswith("'", end):
            raise _unterminated("'", start)
        elif len(value) > _SURELY_SHORT and group in ("word", "quoted"):
            _check_length(value, start)
        tokens.append(Token(kind, value, start, end))
    tokens.append(Token(TokenKind.END, "", len(sql), len(sql)))
    return tokens


def _check_length(name: str, offset: int) -> None:
    """Of a name, in bytes."""
    size = len(name.encode())
    if size > _LONGEST_NAME:
        raise OraError(972, "identifier is too long", offset)
    if size > _LONGEST_HERE:
        refuse(f"a name of more than {_LONGEST_HERE} bytes ({name})", offset)


def _unterminated(quote: str, offset: int) -> OraError:
    if quote == "'":
        return OraError(1756, "quoted string not properly terminated", offset)
    if quote == "/":
        return OraError(1742, "comment not terminated properly", offset)
    return OraError(1740, "missing double quote in identifier", offset)
