"""FROM: text to tree."""

from __future__ import annotations

from dataclasses import replace

from standin.sql import tree
from standin.sql.names import is_name, word_set
from standin.sql.reading.expressions import Expressions
from standin.sql.reading.json import json_table
from standin.sql.reading.xml import xml_table
from standin.sql.refusal import refuse
from standin.sql.reserved import RESERVED
from standin.sql.tokens import TokenKind
from standin.sql.tree import Node, Path, Source

# words that are no alias
CLAUSES = RESERVED | word_set("""
    APPLY BULK CROSS EXCEPT FETCH FULL INNER JOIN LEFT LOG LOOP MATCH_RECOGNIZE MODEL NATURAL OFFSET OUTER PARTITION
    PIVOT RETURN RETURNING RIGHT SAMPLE UNPIVOT USING VERSIONS WHEN WINDOW
""")


class Sources(Expressions):
    """Where rows come from."""

    def from_list(self) -> tuple[Source, ...]:
        return self.listed(self._joined)

    def _joined(self) -> Source:
        first = self.source()
        joins: list[tree.Join] = []
        start = self.token.start
        while kind := self._join_kind():
            source = self.source()
            condition = self.condition() if self.accept("ON") else None
            using = self.words() if condition is None and self.accept("USING") else ()
            joins.append(tree.Join(kind, source, condition, using, start=start))
            start = self.token.start
        return tree.Joined(first, tuple(joins), start=first.start) if joins else first

    def _join_kind(self) -> str:
        for word in ("CROSS", "OUTER"):
            if self.accept(word, "APPLY"):
                return f"{word} APPLY"
        natural = "NATURAL " if self.accept("NATURAL") else ""
        if self.at_any({"CROSS", "INNER", "LEFT", "RIGHT", "FULL"}) and self.ahead() in ("JOIN", "OUTER"):
            word = self.next().value
            self.accept("OUTER")
            self.expect("JOIN")
            return f"{natural}{word} JOIN"
        return f"{natural}JOIN" if self.accept("JOIN") else ""

    def source(self) -> Source:
        """One table, subquery or parenthesised join, with its alias."""
        start = self.token.start
        lateral = self.accept("LATERAL")
        if self.at_op("("):
            return self._in_parentheses(start, lateral)
        if self.ahead() == "(" and self.accept("TABLE"):
            if self.ahead() == "SELECT":
                refuse("TABLE of a subquery", start)
            return tree.Collection(self.enclosed(self.value), self.alias(), start=start)
        if self.ahead() == "(" and self.accept("JSON_TABLE"):
            return self._pivoted(tree.JsonTable(*json_table(self), self._alias_before_pivot(), start=start))
        if self.ahead() == "(" and self.accept("XMLTABLE"):
            return self._pivoted(tree.XmlTable(*xml_table(self), self._alias_before_pivot(), start=start))
        return self._table(start)

    def _in_parentheses(self, start: int, lateral: bool) -> Source:
        """(query) or (join); a query may begin with one in parentheses of its own."""
        self.expect_op("(")
        if self.at_any({"SELECT", "WITH"}):
            query = self.query()
        else:
            inner = self._joined()
            if not isinstance(inner, tree.Derived) or inner.alias:
                self.expect_op(")")
                return replace(inner, enclosed=True) if isinstance(inner, tree.Joined) else inner
            query = self.query_after(inner.query)
        self.expect_op(")")
        return self._pivoted(tree.Derived(query, self._alias_before_pivot(), lateral, start=start))

    def _table(self, start: int) -> Source:
        path = self.table_name()
        if self.at_op("@"):
            refuse("database links", self.token.start)
        if self.at_word("AS", "OF") or self.at_word("VERSIONS"):
            refuse("flashback query (AS OF)", self.token.start)
        if self.at_any({"SAMPLE", "MODEL", "MATCH_RECOGNIZE"}):
            refuse(self.token.value, self.token.start)
        if self.at_any({"PARTITION", "SUBPARTITION"}) and self.ahead() in ("(", "FOR"):
            refuse("PARTITION of a table", self.token.start)
        return self._pivoted(tree.Table(path, self._alias_before_pivot(), start=start))

    def table_name(self) -> tree.Path:
        """[owner.]name, where a table must stand."""
        if not is_name(self.token):
            raise self.error(903, "invalid table name")
        return self.path()

    def alias(self) -> str:
        """The alias of a table, "" without one."""
        if self.at_word("AS"):
            raise self.error(933, "SQL command not properly ended")
        return self.word() if is_name(self.token) and not self.at_any(CLAUSES) else ""

    def _alias_before_pivot(self) -> str:
        return "" if self.at_any({"PIVOT", "UNPIVOT"}) else self.alias()

    # ---- PIVOT and UNPIVOT
    def _pivoted(self, source: Source) -> Source:
        """The source with what follows it."""
        while self.at_any({"PIVOT", "UNPIVOT"}):
            start = self.next()
            source = self._pivot(source, start.start) if start.value == "PIVOT" else self._unpivot(source, start.start)
        return source

    def _pivot(self, source: Source, start: int) -> Source:
        """[XML] (aggregate [[AS] name], … FOR keys IN (value [[AS] name], …)) [alias]"""
        if self.at_word("XML"):
            refuse("PIVOT XML", self.token.start)
        self.expect_op("(")
        aggregates = self.listed(self._pivot_aggregate)
        self.expect("FOR")
        keys = self._columns()
        self.expect("IN")
        values = self.enclosed(lambda: self.listed(lambda: self._pivot_value(len(keys))))
        self.expect_op(")")
        return tree.Pivot(source, aggregates, keys, values, self._alias_before_pivot(), start=start)

    def _pivot_aggregate(self) -> tree.Item:
        value = self.value()
        named = self.accept("AS") or not (self.at_word("FOR") or self.at_op(","))
        return tree.Item(value, self.word() if named else "", start=value.start)

    def _pivot_value(self, keys: int) -> tree.Item:
        first, start = self.at, self.token.start
        if self.at_any({"SELECT", "ANY", "WITH"}):
            raise self.error(936, "missing expression")
        value = self.value()
        self._row(value, keys)
        title = "_".join(self.sql[t.start : t.end] for t in self.tokens[first : self.at] if t.value not in "(),")
        if self.accept("AS") or self.token.kind in (TokenKind.WORD, TokenKind.QUOTED):
            title = self.word()
        return tree.Item(value, title, start=start)

    def _unpivoted(self, keys: int) -> tuple[Path, tuple[Node, ...]]:
        """column or (column, …) [AS value or (value, …)]"""
        return self._columns(), self._row(self.value(), keys) if self.accept("AS") else ()

    def _row(self, value: Node, count: int) -> tuple[Node, ...]:
        """The so many values of value or (value, …)"""
        row = value.items if isinstance(value, tree.Group) else (value,)
        if len(row) != count:
            raise self.error(913, "too many values")
        return row

    def _columns(self) -> Path:
        """column or (column, …)"""
        return self.words() if self.at_op("(") else (self.word(),)

    def _unpivot(self, source: Source, start: int) -> Source:
        """[INCLUDE | EXCLUDE NULLS] (values FOR keys IN (columns [AS marks], …)) [alias]"""
        nulls = self.accept("INCLUDE", "NULLS")
        self.accept("EXCLUDE", "NULLS")
        self.expect_op("(")
        values = self._columns()
        self.expect("FOR")
        keys = self._columns()
        self.expect("IN")
        columns = self.enclosed(lambda: self.listed(lambda: self._unpivoted(len(keys))))
        self.expect_op(")")
        return tree.Unpivot(source, values, keys, columns, nulls, self._alias_before_pivot(), start=start)
