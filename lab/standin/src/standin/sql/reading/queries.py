"""Queries: text to tree."""

from __future__ import annotations

from standin.sql import tree
from standin.sql.names import is_name
from standin.sql.reading.aggregates import order_by, read_window, sort_keys
from standin.sql.reading.sources import CLAUSES, Sources
from standin.sql.refusal import refuse
from standin.sql.reserved import RESERVED
from standin.sql.tokens import Token, TokenKind
from standin.sql.tree import Node

_SET = {"UNION": "UNION", "MINUS": "MINUS", "INTERSECT": "INTERSECT", "EXCEPT": "MINUS"}
_OPERATORS = frozenset(_SET)
_LONGEST_TITLE = 63  # bytes


class QueryReader(Sources):
    """Reads the tree at the cursor."""

    def query(self) -> tree.Query:
        """[WITH …] block {set operator block} [ORDER BY] [OFFSET] [FETCH] [FOR UPDATE]"""
        start = self.token.start
        factors = self.listed(self._factor) if self.accept("WITH") else ()
        return self._after(self._block(), factors, start)

    def query_after(self, first: tree.Query) -> tree.Query:
        return self._after(first, (), first.start)

    def _after(self, first: tree.Select | tree.Query, factors: tuple[tree.Factor, ...], start: int) -> tree.Query:
        rest: list[tuple[str, tree.Select | tree.Query]] = []
        while self.at_any(_OPERATORS):
            operator = _SET[self.next().value]
            operator += " ALL" if self.accept("ALL") else ""
            rest.append((operator, self._block()))
        body = tree.Combined(first, tuple(rest), start=first.start) if rest else first
        order = order_by(self) if self.at_word("ORDER") else ()
        offset = self._offset() if self.accept("OFFSET") else None
        fetch = self._fetch() if self.accept("FETCH") else None
        lock = self._lock() if self.accept("FOR", "UPDATE") else None
        if isinstance(body, tree.Query) and not (factors or order or offset or fetch or lock):
            return body
        return tree.Query(body, factors, order, offset, fetch, lock, start=start)

    def _block(self) -> tree.Select | tree.Query:
        start = self.token.start
        if self.accept_op("("):
            query = self.query()
            self.expect_op(")")
            return query
        self.expect("SELECT")
        distinct = self.accept("DISTINCT") or self.accept("UNIQUE")
        self.accept("ALL")
        items = self.listed(self._item)
        into = self.into() if self.in_program and self.at_any({"INTO", "BULK"}) else None
        if not self.accept("FROM"):
            raise self.error(923, "FROM keyword not found where expected")
        sources = self.from_list()
        where = self.condition() if self.accept("WHERE") else None
        hierarchy = self._hierarchy() if self.at_any({"CONNECT", "START"}) else None
        having = self.condition() if self.accept("HAVING") else None
        groups = self.listed(self._group) if self.accept("GROUP", "BY") else ()
        having = having or (self.condition() if self.accept("HAVING") else None)
        windows = self.listed(self._window) if self.accept("WINDOW") else ()
        return tree.Select(items, sources, distinct, into, where, hierarchy, groups, having, windows, start=start)

    # ---- the select list
    def _item(self) -> tree.Item | tree.Star:
        begin, start = self.at, self.token.start
        if self.accept_op("*"):
            return tree.Star(start=start)
        value = self._cursor_query(start) if self.at_word("CURSOR") and self.ahead() == "(" else self.selected()
        if isinstance(value, tree.Name) and self.at_op(".") and self.ahead() == "*":
            self.at += 2
            return tree.Star(value.path, start=start)
        end = self.at
        named = self.accept("AS")
        if named and self.at_any(RESERVED):
            raise self.error(923, "FROM keyword not found where expected")
        if named or (is_name(self.token) and not self.at_any(CLAUSES)):
            return tree.Item(value, self.word(), start=start)
        title = value.path[-1] if isinstance(value, tree.Name) else self._title(self.tokens[begin:end])
        return tree.Item(value, "", title, start=start)

    def _cursor_query(self, start: int) -> Node:
        self.next()
        return tree.Unary("CURSOR", self.subquery(), start=start)

    def _title(self, tokens: list[Token]) -> str:
        """What Oracle calls an expression: its text without spaces, in upper case."""
        keep = (TokenKind.STRING, TokenKind.QUOTED)
        texts = ((token.kind in keep, self.sql[token.start : token.end]) for token in tokens)
        raw = "".join(text if kept else text.upper() for kept, text in texts)
        return raw.encode()[:_LONGEST_TITLE].decode(errors="ignore")

    def into(self) -> tree.Into:
        """[BULK COLLECT] INTO target, …"""
        start = self.token.start
        bulk = self.accept("BULK", "COLLECT")
        self.expect("INTO")
        return tree.Into(self.listed(self.target), bulk, start=start)

    def target(self) -> Node:
        """A variable, an element or a placeholder that something is put into."""
        start = self.token.start
        if self.token.kind is TokenKind.BIND:
            return self.trailing(self.bind())
        path = self.member_path()
        called = self.at_op("(")
        node = tree.Call(path, self.arguments(), start=start) if called else tree.Name(path, start=start)
        return self.trailing(node)

    # ---- behind the sources
    def _hierarchy(self) -> tree.Hierarchy:
        """[START WITH …] CONNECT BY [NOCYCLE] … [START WITH …] [ORDER SIBLINGS BY …]"""
        start = self.token.start
        begin = self.condition() if self.accept("START", "WITH") else None
        self.expect("CONNECT", "BY")
        nocycle = self.accept("NOCYCLE")
        step = self.condition()
        begin = self.condition() if self.accept("START", "WITH") else begin
        siblings = sort_keys(self) if self.accept("ORDER", "SIBLINGS") else ()
        return tree.Hierarchy(step, begin, nocycle, siblings, start=start)

    def _group(self) -> Node:
        start = self.token.start
        word = "GROUPING SETS" if self.accept("GROUPING", "SETS") else ""
        if word or self.at_any({"ROLLUP", "CUBE"}):
            return tree.Grouping(word or self.next().value, self._grouped(), start=start)
        empty = self.at_op("(") and self.ahead() == ")"
        return tree.Grouping("", self._grouped(), start=start) if empty else self.value()

    def _grouped(self) -> tuple[Node, ...]:
        """(column, (column, …), …)"""
        self.expect_op("(")
        items: list[Node] = []
        while not self.accept_op(")"):
            if items:
                self.expect_op(",")
            start = self.token.start
            items.append(tree.Grouping("", self._grouped(), start=start) if self.at_op("(") else self._group())
        return tuple(items)

    def _window(self) -> tuple[str, tree.WindowSpecification]:
        name = self.word()
        self.expect("AS")
        return name, read_window(self)

    # ---- behind the blocks
    def _offset(self) -> Node:
        count = self.value()
        self._rows_word()
        return count

    def _fetch(self) -> tree.Fetch:
        """{FIRST | NEXT} [count [PERCENT]] {ROW | ROWS} {ONLY | WITH TIES}"""
        start = self.token.start
        if not self.accept("FIRST"):
            self.expect("NEXT")
        count = tree.Number("1", start=start) if self.at_any({"ROW", "ROWS"}) else self.value()
        percent = self.accept("PERCENT")
        self._rows_word()
        ties = self.accept("WITH", "TIES")
        if not ties:
            self.expect("ONLY")
        return tree.Fetch(count, percent, ties, start=start)

    def _rows_word(self) -> None:
        if not self.accept("ROWS"):
            self.expect("ROW")

    def _lock(self) -> tree.Lock:
        """[OF column, …] [NOWAIT | SKIP LOCKED | WAIT seconds]"""
        start = self.token.start
        columns = self.listed(self.path) if self.accept("OF") else ()
        wait = self.one_of(("NOWAIT", "SKIP LOCKED"))
        return tree.Lock(columns, self.number() if self.accept("WAIT") else wait, start=start)

    # ---- WITH
    def _factor(self) -> tree.Factor:
        """name [(columns)] AS (query) [SEARCH …] [CYCLE …]"""
        start = self.token.start
        if self.at_any({"FUNCTION", "PROCEDURE"}):
            refuse("WITH FUNCTION", start)
        name = self.word()
        columns = self.words() if self.at_op("(") else ()
        self.expect("AS")
        query = self.subquery()
        search = self._search() if self.accept("SEARCH") else None
        cycle = self._cycle() if self.accept("CYCLE") else None
        return tree.Factor(name, columns, query, search, cycle, start=start)

    def _search(self) -> tree.Searched:
        """{DEPTH | BREADTH} FIRST BY column, … SET name"""
        start = self.token.start
        word = "DEPTH" if self.accept("DEPTH") else "BREADTH"
        self.accept("BREADTH")
        self.expect("FIRST", "BY")
        columns = self.listed(self._search_key)
        self.expect("SET")
        return tree.Searched(word, columns, self.word(), start=start)

    def _search_key(self) -> str:
        column = self.word()
        if self.at_any({"DESC", "NULLS"}):
            refuse(f"SEARCH … BY … {self.token.value}", self.token.start)
        self.accept("ASC")
        return column

    def _cycle(self) -> tree.Cycle:
        """column, … SET name TO value DEFAULT value"""
        start = self.token.start
        columns = self.listed(self.word)
        self.expect("SET")
        name = self.word()
        self.expect("TO")
        on = self.next().value
        self.expect("DEFAULT")
        return tree.Cycle(columns, name, on, self.next().value, start=start)
