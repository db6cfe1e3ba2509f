"""Expressions and conditions: text to tree. Each method reads one rank of operators, the loosest first."""

from __future__ import annotations

from collections.abc import Callable

from standin.sql import tree
from standin.sql.built_ins import KNOWN_PACKAGES
from standin.sql.cursor import TokenCursor
from standin.sql.functions import ABSENT, RESERVED, WORDS
from standin.sql.reading.aggregates import AGGREGATES, read_aggregate
from standin.sql.reading.calls import SPECIAL
from standin.sql.refusal import refuse
from standin.sql.tokens import Token, TokenKind
from standin.sql.tree import Node

_COMPARE = {"=": "=", "<>": "<>", "!=": "<>", "^=": "<>", "<": "<", ">": ">", "<=": "<=", ">=": ">="}
_LIKE = frozenset({"LIKE", "LIKEC", "LIKE2", "LIKE4"})  # the last three compare Unicode characters, as all text here is
_NEGATED = frozenset({"IN", "BETWEEN", "MEMBER", "SUBMULTISET", *_LIKE})
_CONDITIONS = (tree.Logic, tree.Compare, tree.In, tree.Like, tree.Between, tree.Is, tree.Member)
_NAMES = (TokenKind.WORD, TokenKind.QUOTED)
_LONGEST_TEXT = 4000  # bytes of a literal; of PL/SQL's, 32,767


class Expressions(TokenCursor):
    """in_program: it is PL/SQL, which has truth values, attributes and elements. own: the names (PostgreSQL's spelling)
    of its variables and routines, which win over functions. binds: how many placeholders were read."""

    in_program = False
    own: frozenset[str] = frozenset()
    binds = 0

    def query(self) -> tree.Query:
        raise NotImplementedError

    # ---- conditions
    def condition(self) -> Node:
        first = self._all()
        if not self.at_word("OR"):
            return first
        parts = [first]
        while self.accept("OR"):
            parts.append(self._all())
        return tree.Logic("OR", tuple(parts), start=first.start)

    def _all(self) -> Node:
        first = self._negation()
        if not self.at_word("AND"):
            return first
        parts = [first]
        while self.accept("AND"):
            parts.append(self._negation())
        return tree.Logic("AND", tuple(parts), start=first.start)

    def _negation(self) -> Node:
        start = self.token.start
        if self.accept("NOT"):
            return tree.Unary("NOT", self._negation(), start=start)
        left = tree.Unary("EXISTS", self.subquery(), start=start) if self.accept("EXISTS") else self.value()
        while (more := self._tested(left)) is not None:
            left = more
        return left

    def _tested(self, left: Node) -> Node | None:
        """The condition whose left side was just read; None when none follows."""
        token = self.token
        if token.kind is TokenKind.OP and token.value in _COMPARE:
            self.next()
            return self._compared(left, _COMPARE[token.value])
        if token.kind is not TokenKind.WORD:
            return None
        if self.accept("IS"):
            return self._is(left)
        negated = token.value == "NOT" and self.ahead() in _NEGATED and self.accept("NOT")
        if self.accept("IN"):
            return tree.In(left, self._choices(), negated, start=token.start)
        if self.at_any(_LIKE):
            self.next()
            pattern = self.value()
            return tree.Like(left, pattern, self.value() if self.accept("ESCAPE") else None, negated, start=token.start)
        if self.accept("BETWEEN"):
            low = self.value()
            self.expect("AND")
            return tree.Between(left, low, self.value(), negated, start=token.start)
        if self.at_any({"MEMBER", "SUBMULTISET"}):
            word = self.next().value
            self.accept("OF")
            return tree.Member(word, left, self.value(), negated, start=token.start)
        return None

    def _compared(self, left: Node, operator: str) -> Node:
        quantifier = ""
        if self.at_any({"ANY", "SOME", "ALL"}) and self.ahead() == "(":
            quantifier = "ALL" if self.next().value == "ALL" else "ANY"
        return tree.Compare(operator, left, self.value(), quantifier, start=left.start)

    def _is(self, left: Node) -> Node:
        negated = self.accept("NOT")
        start = self.token.start
        if self.accept("JSON"):
            return tree.Is(left, self._json_kind(), negated, start=start)
        if self.at_any({"EMPTY", "OF", "NAN", "INFINITE"}):
            return tree.Is(left, self.next().value, negated, start=start)
        self.expect("NULL")
        return tree.Is(left, "NULL", negated, start=start)

    def _json_kind(self) -> str:
        """Behind IS JSON: what else it must be."""
        if self.accept("FORMAT") and not self.accept("JSON"):
            return f"JSON FORMAT {self.next().value}"
        return f"JSON {self.next().value}" if self.at_any({"STRICT", "LAX", "WITH", "WITHOUT", "VALIDATE"}) else "JSON"

    def _choices(self) -> Node:
        """What stands behind IN."""
        choices = self.value()
        if isinstance(choices, tree.Query) and choices.order and not choices.fetch:
            raise self.error(907, "missing right parenthesis")
        return choices

    # ---- values
    def operand(self) -> Node:
        """A value; in PL/SQL it may be a truth value."""
        return self.condition() if self.in_program else self.selected()

    def selected(self) -> Node:
        """A value that a statement returns or stores: no truth value, in PL/SQL neither."""
        value = self.value()
        if isinstance(value, tree.Group) and isinstance(value.items[0], _CONDITIONS):
            raise self.error(907, "missing right parenthesis")
        return value

    def value(self) -> Node:
        left = self._product()
        rest = []
        while (self.token.kind is TokenKind.OP and self.token.value in ("+", "-", "||")) or self.at_word("MULTISET"):
            operator = self.next().value
            if operator == "MULTISET":
                operator += f" {self.next().value}{' DISTINCT' if self.accept('DISTINCT') else ''}"
                self.accept("ALL")
            rest.append((operator, self._product()))
        return tree.Chain(left, tuple(rest), start=left.start) if rest else left

    def _product(self) -> Node:
        left = self.unary()
        if not (self.token.kind is TokenKind.OP and self.token.value in ("*", "/")):
            return left
        rest = []
        while self.token.kind is TokenKind.OP and self.token.value in ("*", "/"):
            operator = self.next().value
            rest.append((operator, self.unary()))
        return tree.Chain(left, tuple(rest), start=left.start)

    def unary(self) -> Node:
        token = self.token
        signed = token.kind is TokenKind.OP and token.value in ("+", "-")
        if signed or (token.kind is TokenKind.WORD and token.value in ("PRIOR", "CONNECT_BY_ROOT")):
            self.next()
            return tree.Unary(token.value, self.unary(), start=token.start)
        base = self._primary(token)
        if self.at_word("AT") and self.ahead() in ("TIME", "LOCAL"):
            base = self._at_zone(base)
        return tree.Chain(base, (("**", self.unary()),), start=token.start) if self.accept_op("**") else base

    def _at_zone(self, value: Node) -> Node:
        self.next()
        if self.accept("LOCAL"):
            return tree.AtZone(value, None, start=value.start)
        self.expect("TIME", "ZONE")
        return tree.AtZone(value, self.unary(), start=value.start)

    def _primary(self, token: Token) -> Node:
        if token.kind is TokenKind.NUMBER:
            return tree.Number(self.next().value, start=token.start)
        if token.kind is TokenKind.STRING:
            return self._text(token)
        if token.kind is TokenKind.BIND:
            return self.trailing(self.bind())
        if token.kind in _NAMES:
            return self._word(token)
        if token.kind is TokenKind.OP and token.value == "(":
            return self._parenthesis(token)
        raise self.error(936, "missing expression")

    def _text(self, token: Token) -> Node:
        longest = 32_767 if self.in_program else _LONGEST_TEXT
        if len(token.value) * 4 > longest and len(token.value.encode()) > longest:
            raise self.error(1704, "string literal too long")
        self.next()
        return tree.StringLiteral(token.value, start=token.start)

    def bind(self) -> tree.Bind:
        token = self.next()
        self.binds += 1
        return tree.Bind(token.value, self.binds, start=token.start)

    def _parenthesis(self, token: Token) -> Node:
        """(a), (a, b) or (query). A query in parentheses of its own may go on behind them."""
        self.next()
        if self.at_any({"SELECT", "WITH"}):
            items: list[Node] = [self.query()]
        else:
            items = [self.condition()]
            if isinstance(items[0], tree.Query) and not (self.at_op(")") or self.at_op(",")):
                items = [self.query_after(items[0])]
        while self.accept_op(","):
            items.append(self.condition())
        self.expect_op(")")
        alone = len(items) == 1 and isinstance(items[0], tree.Query)
        group = items[0] if alone else tree.Group(tuple(items), start=token.start)
        return self.trailing(group) if self.at_op(".") else group

    def query_after(self, first: tree.Query) -> tree.Query:
        """What follows a query in parentheses with which a query begins."""
        raise NotImplementedError

    def subquery(self) -> tree.Query:
        """(query)"""
        return self.enclosed(self.query)

    # ---- words
    def _word(self, token: Token) -> Node:
        following = self.peek()
        if token.kind is TokenKind.WORD:
            if token.value == "CASE":
                return self._case()
            if following.kind is TokenKind.STRING and token.value in ("DATE", "TIMESTAMP", "INTERVAL"):
                return self._time(token)
            if token.value in WORDS and following.value not in (".", "("):
                if token.value in ("TRUE", "FALSE") and not self.in_program:
                    raise self.error(904, f'"{token.value}": invalid identifier')
                return tree.Word(self.next().value, start=token.start)
            if token.value == "CURSOR" and following.value == "(":
                raise self.error(22902, "CURSOR expression not allowed")
            is_name = (token.value, following.value) == ("SET", "(") or (token.value == "SESSION" and self.in_program)
            if token.value in RESERVED and not is_name:
                raise self.error(936, "missing expression")
        path = self.member_path()
        if not self.at_op("("):
            return self.trailing(tree.Name(path, start=token.start))
        if self.ahead() == "+" and self.ahead(2) == ")":
            self.at += 3
            return tree.Name(path, True, start=token.start)
        return self.trailing(self._call(path, token.start))

    def member_path(self) -> tree.Path:
        """Read a dotted name, in which SYS.DBMS_LOB is the same as DBMS_LOB."""
        path = self.path()
        return path[1:] if len(path) == 3 and path[0] == "SYS" and path[1] in KNOWN_PACKAGES else path

    def trailing(self, left: Node) -> Node:
        """What may follow a name, a call or a placeholder: .name, (arguments) and, in PL/SQL, %attribute."""
        while self.token.kind is TokenKind.OP:
            start = self.token.start
            if self.token.value == "." and self.peek().kind in _NAMES:
                self.next()
                left = tree.Field(left, self.next().value, start=start)
            elif self.at_op("(") and not isinstance(left, tree.Bind):
                left = tree.Element(left, self.arguments(), start=start)
            elif self.in_program and self.token.value == "%" and self.peek().kind is TokenKind.WORD:
                self.next()
                left = tree.Attribute(left, self.next().value, start=start)
            else:
                break
        return left

    def _call(self, path: tree.Path, start: int) -> Node:
        name = path[-1]
        if (len(path) == 1 and name.swapcase() not in self.own) or path[:-1] in (("SYS",), ("STANDARD",)):
            special: Callable[[Expressions, int], Node] | None = SPECIAL.get(name)
            if special is not None:
                return special(self, start)
            if name in AGGREGATES:
                return read_aggregate(self, name, start)
            if name in ABSENT and self.in_program:
                self.skip_parens()  # several have a syntax of their own
                return tree.Call(path, (), is_missing=True, start=start)
            if name in ABSENT:
                refuse(f"function {name}", start)
        if len(path) == 2 and (special := SPECIAL.get(".".join(path))) is not None:
            return special(self, start)
        return tree.Call(path, self.arguments(), start=start)

    def arguments(self) -> tuple[Node, ...]:
        """(value, name => value, …)"""
        return self.enclosed(lambda: () if self.at_op(")") else self.listed(self._argument))

    def _argument(self) -> Node:
        token = self.token
        if token.kind is TokenKind.WORD and self.ahead() == "=>":
            self.at += 2
            return tree.Named(token.value, self.operand(), start=token.start)
        return self.operand()

    def _time(self, token: Token) -> Node:
        self.next()
        text = self.next().value
        if token.value != "INTERVAL":
            return tree.Moment(token.value, text, start=token.start)
        units: list[str] = []
        while not units or self.accept("TO"):
            units.append(self.next().value)
            if self.at_op("("):
                self.skip_parens()
        return tree.Interval(text, tuple(units), start=token.start)

    def _case(self) -> Node:
        start = self.next().start
        subject = None if self.at_word("WHEN") else self.value()
        branches: list[tuple[Node, Node]] = []
        while self.accept("WHEN"):
            condition = self.condition()
            self.expect("THEN")
            branches.append((condition, self.operand()))
        otherwise = self.operand() if self.accept("ELSE") else None
        self.expect("END")
        return tree.Case(subject, tuple(branches), otherwise, start=start)
