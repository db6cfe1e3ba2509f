"""A position in a list of tokens, with the few moves a recursive-descent parser needs."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import TypeVar

from standin.interface import OraError
from standin.sql.depth import MOST, too_deep
from standin.sql.names import fold, quote
from standin.sql.reserved import RESERVED_IN_TABLES
from standin.sql.tokens import Token, TokenKind, tokenize

_PATIENCE = 100
T = TypeVar("T")


class TokenCursor:
    """Walks the tokens of one statement."""

    def __init__(self, sql: str, tokens: list[Token] | None = None) -> None:
        self.sql = sql
        self.tokens = tokenize(sql) if tokens is None else tokens
        self.at = 0
        self._past_end = 0

    @property
    def token(self) -> Token:
        return self.tokens[self.at]

    def peek(self, ahead: int = 1) -> Token:
        return self.tokens[min(self.at + ahead, len(self.tokens) - 1)]

    def ahead(self, distance: int = 1) -> str:
        """The keyword or operator there; "" for anything else, such as the text '+'."""
        token = self.peek(distance)
        return token.value if token.kind in (TokenKind.WORD, TokenKind.OP) else ""

    def next(self) -> Token:
        token = self.tokens[self.at]
        if token.kind is not TokenKind.END:
            self.at += 1
            return token
        self._past_end += 1
        if self._past_end > _PATIENCE:  # a loop that waits for a word which does not come
            raise self.error(921, "unexpected end of SQL command")
        return token

    def at_word(self, *words: str) -> bool:
        """Whether the next tokens are exactly these words."""
        if words and self.at < len(self.tokens) and self.tokens[self.at].value != words[0]:  # the usual answer
            return False
        for ahead, word in enumerate(words):
            token = self.peek(ahead)
            if token.kind is not TokenKind.WORD or token.value != word:
                return False
        return True

    def at_any(self, words: frozenset[str] | set[str]) -> bool:
        token = self.tokens[self.at]
        return token.value in words and token.kind is TokenKind.WORD

    def accept(self, *words: str) -> bool:
        """Step over these words if they are next."""
        if self.at_word(*words):
            self.at += len(words)
            return True
        return False

    def one_of(self, phrases: Iterable[str]) -> str:
        """Step over the first of these phrases that is next, and say which; "" when none is."""
        word = self.peek(0).value
        for phrase in phrases:
            if phrase.startswith(word) and self.accept(*phrase.split()):
                return phrase
        return ""

    def all_of(self, phrases: Iterable[str]) -> tuple[str, ...]:
        """The same for each that follows."""
        return tuple(iter(lambda: self.one_of(phrases), ""))

    def expect(self, *words: str) -> None:
        if not self.accept(*words):
            raise self.error(905, f"missing {' '.join(words)} keyword")

    def at_op(self, op: str) -> bool:
        token = self.tokens[self.at]
        return token.value == op and token.kind is TokenKind.OP

    def accept_op(self, op: str) -> bool:
        if self.at_op(op):
            self.at += 1
            return True
        return False

    def expect_op(self, op: str) -> None:
        if self.accept_op(op):
            return
        known = {"(": (906, "missing left parenthesis"), ")": (907, "missing right parenthesis")}
        code, text = known.get(op, (900, f"invalid SQL statement: '{op}' expected"))
        raise self.error(code, text)

    def word(self) -> str:
        """The next token as a name, in Oracle's spelling."""
        if self.token.kind not in (TokenKind.WORD, TokenKind.QUOTED):
            raise self.error(903 if self.token.kind is TokenKind.END else 904, "invalid identifier")
        return self.next().value

    def listed(self, read: Callable[[], T]) -> tuple[T, ...]:
        """One or more, with commas between them."""
        items = [read()]
        while self.accept_op(","):
            items.append(read())
        return tuple(items)

    def enclosed(self, read: Callable[[], T]) -> T:
        """What stands in parentheses."""
        self.expect_op("(")
        inside = read()
        self.expect_op(")")
        return inside

    def words(self) -> tuple[str, ...]:
        """(a, b, …)"""
        return self.enclosed(lambda: self.listed(self.word))

    def path(self) -> tuple[str, ...]:
        """name{.name}"""
        words = [self.word()]
        while self.at_op(".") and self.peek().kind in (TokenKind.WORD, TokenKind.QUOTED):
            self.next()
            words.append(self.next().value)
        return tuple(words)

    def name(self) -> str:
        """The next token as a PostgreSQL identifier."""
        return quote(fold(self.word()))

    def refuse_reserved(self, code: int, message: str) -> None:
        """Raise this error when a table or column would get a name that Oracle has reserved."""
        if self.at_any(RESERVED_IN_TABLES):
            raise self.error(code, message)

    def dotted_name(self) -> str:
        """name[.name…] as PostgreSQL writes it."""
        parts = [self.name()]
        while self.accept_op("."):
            parts.append(self.name())
        return ".".join(parts)

    def number(self) -> str:
        sign = "-" if self.accept_op("-") else ""
        if self.token.kind is not TokenKind.NUMBER:
            raise self.error(1722, "invalid number")
        return sign + self.next().value

    def string(self) -> str:
        """What a literal says."""
        if self.token.kind is not TokenKind.STRING:
            raise self.error(1780, "string literal required")
        return self.next().value

    def integer(self) -> int:
        text = self.number()
        if not text.lstrip("-").isdecimal():
            raise self.error(1722, "invalid number")
        return int(text)

    def finish(self) -> None:
        """The statement must be over."""
        if self.token.kind is not TokenKind.END:
            raise self.error(933, "SQL command not properly ended")

    def error(self, code: int, message: str) -> OraError:
        return OraError(code, message, self.token.start)

    def skip_parens(self) -> str:
        """Step over one (...) and return its text, parentheses included."""
        start = self.token.start
        self.expect_op("(")
        depth = 1
        while depth:
            token = self.next()
            if token.kind is TokenKind.END:
                raise self.error(907, "missing right parenthesis")
            if token.kind is TokenKind.OP:
                depth += (token.value == "(") - (token.value == ")")
        return self.sql[start : self.tokens[self.at - 1].end]

    def at_subquery(self) -> bool:
        """Whether (SELECT … or (WITH … is next, in any number of parentheses."""
        ahead = 0
        while self.peek(ahead).kind is TokenKind.OP and self.peek(ahead).value == "(":
            ahead += 1
            if ahead > MOST:
                raise too_deep(self.token.start)
        return ahead > 0 and self.peek(ahead).kind is TokenKind.WORD and self.peek(ahead).value in ("SELECT", "WITH")
