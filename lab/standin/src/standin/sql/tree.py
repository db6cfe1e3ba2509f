"""Expressions, queries and changes as trees: what Oracle's text says and nothing of PostgreSQL. Oracle's spelling."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from threading import RLock
from typing import Any, Self, dataclass_transform

Path = tuple[str, ...]  # a name behind its qualifiers


_made: set[type] = set()
_making = RLock()


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
@dataclass(frozen=True)
class Node:
    """start: where it stands in the statement, for errors. Nodes that say the same are equal wherever they stand.

    Every kind of node is a frozen dataclass; it becomes one with its first node, as all 135 would delay the start."""

    start: int = field(default=0, compare=False, repr=False, kw_only=True)

    def __new__(cls, *_: object, **__: object) -> Self:
        if cls not in _made:
            _make(cls)
        return object.__new__(cls)


def _make(kind: type[Node]) -> None:
    """A dataclass of a class, after those that it inherits from."""
    with _making:
        for one in reversed(kind.__mro__[: kind.__mro__.index(Node)]):
            if one not in _made:
                dataclass(frozen=True)(one)
                _made.add(one)


# ---- values
class Number(Node):
    text: str


class StringLiteral(Node):
    value: str  # an empty one is NULL


class Moment(Node):
    word: str  # DATE or TIMESTAMP
    text: str


class Interval(Node):
    text: str
    units: tuple[str, ...]  # one, or two with TO between them


class Bind(Node):
    name: str
    number: int = 0  # which of the statement's placeholders it is, from 1; each occurrence counts


class Word(Node):
    word: str  # that is a value: NULL, SYSDATE, ROWNUM, LEVEL …


class Name(Node):
    path: Path  # of a column, a variable, a sequence's number or a function without parentheses
    outer: bool = False  # (+) follows

    arguments = ()  # as those of a Call


class Star(Node):
    path: Path = ()  # of what all columns are meant, of everything without one


class Group(Node):
    items: tuple[Node, ...]  # (a), or the row (a, b)


class Unary(Node):
    operator: str  # + - NOT EXISTS PRIOR CONNECT_BY_ROOT, or CURSOR of a query in a select list
    value: Node


class Chain(Node):
    """Operators of the same rank, computed from the left: a + b - c, a MULTISET UNION b"""

    first: Node
    rest: tuple[tuple[str, Node], ...]


class Case(Node):
    subject: Node | None  # None for CASE WHEN condition
    branches: tuple[tuple[Node, Node], ...]  # condition or value, and result
    otherwise: Node | None


class AtZone(Node):
    value: Node
    zone: Node | None  # None for AT LOCAL


# ---- calls
class Call(Node):
    path: Path
    arguments: tuple[Node, ...]
    fallback: Node | None = None  # DEFAULT … ON CONVERSION ERROR
    is_missing: bool = False  # a function that the stand-in lacks, whose arguments were not read


class Named(Node):
    name: str  # => value
    value: Node


class Field(Node):
    of: Node  # more than a name
    name: str


class Element(Node):
    of: Node  # more than a name
    arguments: tuple[Node, ...]  # a subscript, or those of a method


class Attribute(Node):
    of: Node
    word: str  # behind % in PL/SQL


class Type(Node):
    words: Path  # (TIMESTAMP, ZONE), or the path of a created one
    sizes: tuple[str, ...] = ()
    created: bool = False
    in_bytes: bool = False  # CHAR or VARCHAR2, unless it is (n CHAR)


class Cast(Node):
    value: Node
    type: Type
    fallback: Node | None = None  # DEFAULT … ON CONVERSION ERROR
    model: Node | None = None


class Convertible(Node):
    """VALIDATE_CONVERSION(value AS type, model)"""

    value: Node
    type: Type
    model: Node | None


class Extract(Node):
    unit: str
    value: Node


class Trim(Node):
    side: str  # LEADING, TRAILING or BOTH
    characters: Node | None
    value: Node


class XmlElement(Node):
    name: str
    values: tuple[Node, ...]
    attributes: tuple[tuple[str, Node], ...] = ()


class XmlForest(Node):
    elements: tuple[tuple[str, Node], ...]


class XmlRows(Node):
    """DBMS_XMLGEN.GETXMLTYPE"""

    query: Query


# ---- aggregates and analytic functions
class Key(Node):
    """Of ORDER BY. nulls: FIRST, LAST or, for the default, empty."""

    value: Node
    down: bool = False
    nulls: str = ""

    @property
    def nulls_first(self) -> bool:
        return self.nulls == "FIRST" if self.nulls else self.down


Keys = tuple[Key, ...]


class Bound(Node):
    word: str  # PRECEDING, FOLLOWING or CURRENT ROW
    distance: Node | None = None  # None for UNBOUNDED


class Frame(Node):
    unit: str  # ROWS, RANGE or GROUPS
    low: Bound
    high: Bound | None  # None without BETWEEN
    excluded: str = ""


class WindowSpecification(Node):
    base: str = ""  # a window that WINDOW names
    partition: tuple[Node, ...] = ()
    order: Keys = ()
    frame: Frame | None = None


class Overflow(Node):
    mark: Node | None  # of ON OVERFLOW TRUNCATE
    counted: bool


class Aggregate(Node):
    """A function of many rows. order: inside its parentheses; keep: KEEP (DENSE_RANK …), last or first of this order;
    within: WITHIN GROUP (ORDER BY …); rows: a condition that they must fulfil, which only PIVOT sets."""

    name: str
    arguments: tuple[Node, ...]
    distinct: bool = False
    ignoring: bool = False
    order: Keys = ()
    overflow: Overflow | None = None
    keep: Keys = ()
    last: bool = False
    within: Keys = ()
    over: WindowSpecification | None = None
    rows: Node | None = None


# ---- conditions
class Logic(Node):
    operator: str  # AND or OR
    parts: tuple[Node, ...]


class Compare(Node):
    operator: str
    left: Node
    right: Node
    quantifier: str = ""  # ANY or ALL of a Group or Query


class Is(Node):
    value: Node
    what: str  # NULL, EMPTY, JSON …
    negated: bool = False


class In(Node):
    value: Node
    choices: Node  # a Group, a Query, or a single value without parentheses
    negated: bool = False


class Like(Node):
    value: Node
    pattern: Node
    escape: Node | None = None
    negated: bool = False


class Between(Node):
    value: Node
    low: Node
    high: Node
    negated: bool = False


class Member(Node):
    word: str  # MEMBER or SUBMULTISET
    value: Node
    collection: Node
    negated: bool = False


# ---- JSON
class Handling(Node):
    """What is given ON ERROR and ON EMPTY: NULL, ERROR, EMPTY, OBJECT, TRUE, FALSE or DEFAULT, which has a value"""

    error: str = ""
    error_value: Node | None = None
    empty: str = ""
    empty_value: Node | None = None


class JsonRead(Node):
    function: str  # JSON_VALUE, JSON_QUERY, JSON_EXISTS or JSON_SERIALIZE
    document: Node
    path: str
    type: Type | None = None
    wrapper: str = "never"  # or always, or conditional
    handling: Handling = Handling()
    passing: tuple[tuple[str, Node], ...] = ()


class JsonItem(Node):
    key: Node | None  # None in an array
    value: Node
    formatted: bool = False  # FORMAT JSON follows


class JsonMade(Node):
    function: str  # JSON_OBJECT, JSON_ARRAY, JSON_OBJECTAGG or JSON_ARRAYAGG
    items: tuple[JsonItem, ...]
    absent: bool  # NULLs are left out
    order: Keys = ()
    rows: Node | None = None  # as in Aggregate


class JsonColumn(Node):
    name: str
    kind: str  # VALUE, QUERY, EXISTS or ORDINALITY
    path: str
    type: Type | None = None
    wrapper: str = "never"
    handling: Handling = Handling()


class JsonRows(Node):
    path: str  # of the items whose columns these are
    columns: tuple[JsonColumn | JsonRows, ...]


# ---- sources of rows
class Table(Node):
    path: Path
    alias: str = ""


class Derived(Node):
    query: Query
    alias: str = ""
    lateral: bool = False


class Collection(Node):
    value: Node  # of TABLE(…)
    alias: str = ""


class JsonTable(Node):
    document: Node
    rows: JsonRows
    alias: str = ""


class XmlColumn(Node):
    name: str
    type: Type | None = None  # None for the row's number, FOR ORDINALITY
    path: str = ""
    default: Node | None = None


class XmlTable(Node):
    path: str  # of the elements that are rows
    document: Node
    columns: tuple[XmlColumn, ...]
    alias: str = ""


class Values(Node):
    """Rows written out, the same for each row of the sources before them: what UNPIVOT becomes"""

    rows: tuple[tuple[Node, ...], ...]
    alias: str
    columns: Path


class Join(Node):
    kind: str  # as in LEFT JOIN, NATURAL JOIN, CROSS APPLY
    source: Source
    on: Node | None = None
    using: Path = ()


class Joined(Node):
    first: Source
    joins: tuple[Join, ...]  # performed from the left
    enclosed: bool = False  # in parentheses


class Pivot(Node):
    source: Source
    aggregates: tuple[Item, ...]
    keys: Path
    values: tuple[Item, ...]  # each a Group where there are several keys
    alias: str = ""


class Unpivot(Node):
    source: Source
    values: Path
    keys: Path
    columns: tuple[tuple[Path, tuple[Node, ...]], ...]  # and what stands for them in the keys
    nulls: bool
    alias: str = ""


Source = Table | Derived | Collection | JsonTable | XmlTable | Values | Joined | Pivot | Unpivot


# ---- queries
class Item(Node):
    """Of a select list. title: what Oracle calls the column without an alias."""

    value: Node
    alias: str = ""
    title: str = field(default="", compare=False)

    @property
    def name(self) -> str:
        return self.alias or self.title


class Into(Node):
    targets: tuple[Node, ...]
    bulk: bool  # BULK COLLECT INTO


class Hierarchy(Node):
    step: Node  # CONNECT BY
    begin: Node | None = None  # START WITH
    nocycle: bool = False
    siblings: Keys = ()


class Grouping(Node):
    word: str  # ROLLUP, CUBE or GROUPING SETS; none for a list of columns in these
    items: tuple[Node, ...]


class Select(Node):
    """SELECT … up to its HAVING and WINDOW"""

    items: tuple[Item | Star, ...]
    sources: tuple[Source, ...]
    distinct: bool = False
    into: Into | None = None
    where: Node | None = None
    hierarchy: Hierarchy | None = None
    groups: tuple[Node, ...] = ()
    having: Node | None = None
    windows: tuple[tuple[str, WindowSpecification], ...] = ()


class Combined(Node):
    first: Select | Query
    rest: tuple[tuple[str, Select | Query], ...]  # with set operators, UNION ALL or the like, from the left


class Searched(Node):
    word: str  # DEPTH or BREADTH
    columns: Path
    name: str


class Cycle(Node):
    columns: Path
    name: str
    on: str
    off: str


class Factor(Node):
    """name [(columns)] AS (query), of WITH"""

    name: str
    columns: Path
    query: Query
    search: Searched | None = None
    cycle: Cycle | None = None


class Fetch(Node):
    count: Node
    percent: bool = False
    ties: bool = False


class Lock(Node):
    columns: tuple[Path, ...]
    wait: str = ""  # for ever, or NOWAIT, SKIP LOCKED or seconds


class Query(Node):
    body: Select | Combined | Query  # a Query where it stands in parentheses of its own
    factors: tuple[Factor, ...] = ()
    order: Keys = ()
    offset: Node | None = None
    fetch: Fetch | None = None
    lock: Lock | None = None


# ---- changes
class Assignment(Node):
    columns: Path  # none for SET ROW = record
    value: Node  # a Query where there are several columns


class Insert(Node):
    target: Table | Derived
    columns: Path
    rows: Node | None  # a Group of values, a Query or a record; None in INSERT ALL for its whole rows


class InsertAll(Node):
    first: bool  # only the first branch whose condition is true
    branches: tuple[tuple[Node | None, tuple[Insert, ...]], ...]
    otherwise: tuple[Insert, ...]
    query: Query


class Update(Node):
    target: Table | Derived
    assignments: tuple[Assignment, ...]
    where: Node | None


class Delete(Node):
    target: Table | Derived
    where: Node | None


class MergeUpdate(Node):
    assignments: tuple[Assignment, ...]
    where: Node | None
    deleted: Node | None  # DELETE WHERE


class MergeInsert(Node):
    columns: Path
    values: Group
    where: Node | None


class Merge(Node):
    target: Table
    source: Source
    on: Node
    branches: tuple[MergeUpdate | MergeInsert, ...]


class Logged(Node):
    """INSERT … LOG ERRORS"""

    change: Insert
    log: Path
    tag: Node | None
    most: int | None  # rows that may be rejected; None for any number


class Returning(Node):
    change: Node
    items: tuple[Node, ...]
    into: Into


# ---- walking
def _inside(value: object) -> Iterator[Node]:
    if isinstance(value, Node):
        yield value
    elif isinstance(value, tuple):
        for item in value:
            yield from _inside(item)


def children(node: Node) -> Iterator[Node]:
    """The nodes that a node holds, in the order of the text."""
    for value in vars(node).values():
        yield from _inside(value)


def walk(node: Node, into_queries: bool = False) -> Iterator[Node]:
    """The node and everything below it; queries inside it only when they are wanted."""
    left = [node]
    while left:
        current = left.pop()
        yield current
        if into_queries or not isinstance(current, Query):
            left += reversed(list(children(current)))


def changed(node: Node, change: Callable[[Node], Node], into_queries: bool = False) -> Node:
    """The same tree with every node replaced by what `change` makes of it, the innermost first."""
    if isinstance(node, Query) and not into_queries:
        return node

    def inside(value: Any) -> Any:
        if isinstance(value, Node):
            return changed(value, change, into_queries)
        return tuple(map(inside, value)) if isinstance(value, tuple) else value

    return change(replace(node, **{name: inside(value) for name, value in vars(node).items()}))
