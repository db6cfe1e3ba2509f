"""Programs that the server takes statement by statement, for COMMIT, ROLLBACK, SAVEPOINT and GOTO anywhere: trees of
`plsql` whose expressions and simple statements are phrases, as PostgreSQL runs them."""

from __future__ import annotations

from standin.sql.plsql import Loop, Statement, Statements
from standin.sql.shapes import Declared, ParameterShape
from standin.sql.tree import Node


class Phrase(Statement):
    """Statements that PostgreSQL runs as one, or an expression. named: the variables in it."""

    text: str
    named: frozenset[str] = frozenset()


class CursorLoopStep(Loop):
    """A loop over the rows of a cursor. opening: the statement that opens it; cursor: the variable of its name."""

    name: str
    opening: Phrase
    cursor: str


class BlockStep(Statement):
    """failure: the variable its handlers look at. handlers: tests and what they do. programs: its local procedures."""

    declared: tuple[Declared, ...]
    body: Statements
    failure: str
    handlers: tuple[tuple[Phrase, Statements], ...]
    programs: dict[str, tuple[Program, ...]]


class Given(Node):
    """An argument. before: the statement that puts it into the variable; after: the one that takes it back, None when
    it is no variable's."""

    name: str
    variable: str
    before: Phrase
    after: Phrase | None


class CallStep(Statement):
    """A call of a procedure. local: its name when it is the program's own; owner and path: of a stored one. otherwise:
    the call as PostgreSQL makes it, for what has no source."""

    local: str
    owner: str
    path: tuple[str, ...]
    given: tuple[Given, ...]
    otherwise: Phrase


class DynamicStep(Statement):
    """EXECUTE IMMEDIATE. plain: as PostgreSQL runs it. given: of USING, with modes for names; types: theirs."""

    plain: Phrase
    text: Given
    given: tuple[Given, ...]
    types: tuple[Phrase, ...]


class WholeStep(Statement):
    """A loop that PostgreSQL runs at full speed. plain: it ends at a failure and keeps what was changed before; failed:
    raises that failure. otherwise: the loop in steps, should one of its functions need them."""

    plain: Phrase
    failed: Phrase
    otherwise: Statement


class Program(Node):
    """lines: hidden variables. owner: the schema whose names and rights it has, "" for the session's. autonomous: it
    has a transaction of its own. first: what initialises its package."""

    parameters: tuple[ParameterShape, ...]
    lines: tuple[Declared, ...]
    block: BlockStep
    owner: str = ""
    autonomous: bool = False
    first: Phrase = Phrase("")
    made: tuple[str, ...] = ()
