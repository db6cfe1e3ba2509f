"""PL/SQL as trees: blocks, declarations and statements. Expressions, queries and changes are those of `tree`."""

from __future__ import annotations

from dataclasses import field

from standin.sql.tree import Into, Node, Path, Query, Type


class Anchored(Node):
    """name%TYPE or table%ROWTYPE"""

    path: Path
    word: str


DataType = Type | Anchored


# ---- declarations
class Parameter(Node):
    name: str
    type: DataType
    mode: str = "IN"  # or OUT, INOUT
    default: Node | None = None


class Variable(Node):
    """Or a constant, or a field of a record."""

    name: str
    type: DataType
    first: Node | None = None
    constant: bool = False
    required: bool = False  # NOT NULL


class UserException(Node):
    name: str
    code: int = 0  # of PRAGMA EXCEPTION_INIT, as ORA- numbers are written


class Autonomous(Node):
    """PRAGMA AUTONOMOUS_TRANSACTION"""


class RecordType(Node):
    name: str
    fields: tuple[Variable, ...]


class CollectionType(Node):
    """key: INDEX BY; limit: of a varray, 0 without."""

    name: str
    element: DataType
    key: DataType | None = None
    limit: int = 0


class Subtype(Node):
    """Or REF CURSOR."""

    name: str
    type: DataType
    bounds: tuple[str, ...] = ()  # of RANGE


class CursorDeclaration(Node):
    name: str
    parameters: tuple[Parameter, ...]
    returns: DataType | None
    query: Query | None  # None in a package's specification that keeps it to itself


class Routine(Node):
    """A procedure, or with `returns` a function. block: None when it is only declared."""

    name: str
    parameters: tuple[Parameter, ...]
    returns: DataType | None = None
    pipelined: bool = False
    block: Block | None = None
    invoker: bool = False  # AUTHID CURRENT_USER


# ---- statements
class Statement(Node):
    labels: Path = field(default=(), kw_only=True)


Statements = tuple[Statement, ...]


class Handler(Node):
    exceptions: tuple[Path, ...]  # OTHERS is one
    body: Statements


class Block(Statement):
    declared: tuple[Node, ...]
    body: Statements
    handlers: tuple[Handler, ...] = ()


class Sql(Statement):
    node: Node  # a change, or a query with INTO


class Assign(Statement):
    target: Node
    value: Node


class Invoke(Statement):
    """A procedure, or a method of a collection. of_variable: surely the latter."""

    call: Node
    of_variable: bool = False


class If(Statement):
    """IF and CASE. subject: of CASE value WHEN …; otherwise: None for a CASE that must find its branch."""

    subject: Node | None
    branches: tuple[tuple[Node, Statements], ...]
    otherwise: Statements | None


class Loop(Statement):
    body: Statements


class While(Loop):
    condition: Node


class Count(Loop):
    """FOR name IN [REVERSE] low .. high"""

    name: str
    low: Node
    high: Node
    reverse: bool


class CursorLoop(Loop):
    """FOR name IN (query) or IN cursor [(arguments)]"""

    name: str
    source: Node


class Exit(Statement):
    again: bool  # CONTINUE
    label: str
    condition: Node | None


class Goto(Statement):
    label: str


class Return(Statement):
    value: Node | None


class Pipe(Statement):
    row: Node


class Raise(Statement):
    exception: Path  # none to raise again what is handled


class Nothing(Statement):
    """NULL;"""


class Lock(Statement):
    """LOCK TABLE. mode: PostgreSQL's, with any NOWAIT. seconds: of WAIT."""

    tables: tuple[Path, ...]
    mode: str
    seconds: str


class Transaction(Statement):
    word: str  # COMMIT, ROLLBACK or SAVEPOINT
    savepoint: str = ""  # none for the whole of it


# ---- cursors, dynamic SQL and many rows at once
class Argument(Node):
    """Of USING."""

    value: Node
    mode: str = "IN"


class Open(Statement):
    cursor: Node
    source: Node | None  # a query or a text; None for a declared cursor
    using: tuple[Argument, ...] = ()


class FetchStatement(Statement):
    cursor: Node
    into: Into
    limit: Node | None


class Close(Statement):
    cursor: Node


class ExecuteImmediate(Statement):
    """EXECUTE IMMEDIATE. into: also behind RETURNING."""

    text: Node
    into: Into | None
    using: tuple[Argument, ...]


class Forall(Statement):
    """name IN low .. high, or with a word IN INDICES or VALUES OF a collection. saving: SAVE EXCEPTIONS."""

    name: str
    word: str
    of: Node | None
    low: Node | None
    high: Node | None
    saving: bool
    statement: Statement


# ---- what CREATE makes
class Stored(Node):
    """A function or procedure of a schema."""

    path: Path
    routine: Routine


class Package(Node):
    """initial: what a body does first. of_type: it has the methods of the object type of its name. order: the ORDER
    method among them."""

    path: Path
    is_body: bool
    declared: tuple[Node, ...]
    initial: Block | None = None
    invoker: bool = False
    of_type: bool = False
    order: str = ""


SELF = "SELF"  # a method's first parameter
TIMING_POINTS = ("BEFORE STATEMENT", "BEFORE EACH ROW", "AFTER EACH ROW", "AFTER STATEMENT")


class Trigger(Node):
    """timing: FOR in a compound one. events: with the columns of UPDATE OF. rows: FOR EACH ROW. renamed: what
    REFERENCING calls OLD and NEW."""

    path: Path
    timing: str
    events: tuple[tuple[str, Path], ...]
    table: Path
    rows: bool
    renamed: tuple[tuple[str, str], ...]
    follows: tuple[Path, ...]
    enabled: bool
    when: Node | None
    block: Block


Unit = Stored | Package | Trigger
