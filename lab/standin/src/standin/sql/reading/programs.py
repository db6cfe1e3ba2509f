"""PL/SQL: text to tree."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from standin.sql import plsql
from standin.sql.names import fold, is_name
from standin.sql.plsql import Statement, Statements
from standin.sql.reading.changes import CHANGES, read_change
from standin.sql.reading.declarations import data_type, read_declaration, read_parameter
from standin.sql.reading.queries import QueryReader
from standin.sql.reading.statements import STATEMENTS, assignment_or_call
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Node


class Programs(QueryReader):
    """Reads blocks, their declarations and their statements."""

    in_program = True

    def anonymous(self) -> plsql.Block:
        """[<<label>>] DECLARE … or BEGIN …, or CALL p(…)"""
        start = self.token.start
        if self.accept("CALL"):
            block = plsql.Block((), (self.statement(),), start=start)
        else:
            labels = self.labels()
            block = replace(self.block(), labels=labels)
        self.accept_op(";")
        self.finish()
        return block

    def block(self) -> plsql.Block:
        """[DECLARE …] BEGIN … [EXCEPTION …] END [name]"""
        start, own = self.token.start, self.own
        declared = self.declarations() if self.accept("DECLARE") else ()
        block = self.body(declared, start)
        self.own = own
        return block

    def body(self, declared: tuple[Node, ...], start: int) -> plsql.Block:
        """What follows the declarations."""
        self.expect("BEGIN")
        body, handlers = self.statements({"EXCEPTION", "END"}), list[plsql.Handler]()
        if self.accept("EXCEPTION"):
            while self.at_word("WHEN"):
                if handlers and ("OTHERS",) in handlers[-1].exceptions:
                    why = "PLS-00370: OTHERS handler must be last among the exception handlers of a block"
                    raise self.error(6550, f"line 1, column 1:\n{why}")
                handlers.append(self._handler())
        self.expect("END")
        self.closing_name()
        return plsql.Block(declared, body, tuple(handlers), start=start)

    def closing_name(self) -> None:
        """Behind END."""
        if is_name(self.token):
            self.next()

    def _handler(self) -> plsql.Handler:
        start = self.next().start
        exceptions = [self.path()]
        while self.accept("OR"):
            exceptions.append(self.path())
        self.expect("THEN")
        return plsql.Handler(tuple(exceptions), self.statements({"WHEN", "END"}), start=start)

    # ---- statements
    def statements(self, stop: set[str]) -> Statements:
        """Everything up to one of these words."""
        found: list[Statement] = []
        while not self.at_any(stop):
            if self.token.kind is TokenKind.END:
                raise self.error(6550, 'line 1, column 1:\nPLS-00103: Encountered the symbol "end-of-file"')
            found.append(self.statement())
            self.expect_op(";")
        return tuple(found)

    def labels(self) -> tuple[str, ...]:
        """<<name>> …"""
        labels: list[str] = []
        while self.accept_op("<<"):
            labels.append(self.word())
            self.expect_op(">>")
        return tuple(labels)

    def statement(self) -> Statement:
        labels, start = self.labels(), self.token.start
        self._refuse_conditional()
        word = self.token.value if self.token.kind is TokenKind.WORD and self.ahead() not in (":=", ".") else ""
        if word in ("DECLARE", "BEGIN"):
            found: Statement = self.block()
        elif word in ("SELECT", "WITH", *CHANGES):
            found = plsql.Sql(read_change(self) if word in CHANGES else self.query())
        elif word in STATEMENTS:
            self.next()
            found = STATEMENTS[word](self)
        else:
            found = assignment_or_call(self)
        return replace(found, labels=labels, start=start)

    def _refuse_conditional(self) -> None:
        if self.sql[self.token.start : self.token.start + 3].upper() == "$IF":
            refuse("conditional compilation", self.token.start)

    # ---- declarations
    def declarations(self, stop: Iterable[str] = ()) -> tuple[Node, ...]:
        """Everything up to BEGIN, END or a word of `stop`; the names are known from there on."""
        declared: list[Node] = []
        while not self.at_any({"BEGIN", "END", *stop}):
            self._refuse_conditional()
            routine = self.at_any({"FUNCTION", "PROCEDURE"})
            declared.append(self.routine() if routine else read_declaration(self))
            self.expect_op(";")
            if isinstance(declared[-1], plsql.Variable | plsql.Routine):
                self.know([declared[-1].name])
        return tuple(declared)

    def know(self, names: Iterable[str]) -> None:
        """These are variables and routines from here on."""
        self.own = self.own | set(map(fold, names))

    def routine(self) -> plsql.Routine:
        """FUNCTION or PROCEDURE name [(…)] [RETURN type] … [{IS | AS} … BEGIN … END]"""
        kind = self.next()
        return self.routine_after(kind.value, self.word(), kind.start)

    def routine_after(self, kind: str, name: str, start: int) -> plsql.Routine:
        """What follows its name."""
        own = self.own
        parameters = self.enclosed(lambda: self.listed(lambda: read_parameter(self))) if self.at_op("(") else ()
        returns, invoker = None, False
        if kind == "FUNCTION":
            self.expect("RETURN")
            returns = data_type(self)
        while self.at_any({"DETERMINISTIC", "PARALLEL_ENABLE", "AUTHID", "RESULT_CACHE"}):
            if self.next().value == "AUTHID":
                invoker = self.next().value == "CURRENT_USER"
        pipelined = kind == "FUNCTION" and self.accept("PIPELINED")
        if self.at_any({"ACCESSIBLE", "AGGREGATE", "LANGUAGE", "PIPELINED"}):
            refuse(self.token.value, self.token.start)
        block = None
        if self.accept("IS") or self.accept("AS"):
            self.know([name, *(item.name for item in parameters)])
            block = self.body(self.declarations(), self.token.start)
        self.own = own
        return plsql.Routine(name, parameters, returns, pipelined, block, invoker, start=start)
