"""Cursors: OPEN, FETCH, CLOSE and attributes. A cursor is a refcursor variable NAME with NAME$found, NAME$count and
NAME$moment, its SYSDATE, beside it; a package's is a portal of a fixed name, whose
attributes are in the session's state."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.names import fold, literal, quote
from standin.sql.refusal import refuse
from standin.sql.shapes import Declared, DeclaredCursor, Shape
from standin.sql.tree import Node, Path
from standin.sql.writing.programs.bulk import gathered, stored, target_text
from standin.sql.writing.programs.dynamic import open_for_text
from standin.sql.writing.programs.layout import AT_MOMENT, MOMENT, sequence
from standin.sql.writing.programs.names import Called, changed_place

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter

_OF_SQL = {"ROWCOUNT": "{}", "FOUND": "({} > 0)", "NOTFOUND": "({} = 0)", "ISOPEN": "false"}
_PARTS = {"ERROR_INDEX": 0, "ERROR_CODE": 1}  # of SQL%BULK_EXCEPTIONS
_REF = Shape("refcursor")


@dataclass(frozen=True)
class Meant:
    """A declared cursor and what is given to its parameters. name: PACKAGE.CURSOR for a package's."""

    name: str
    known: DeclaredCursor
    arguments: str

    @property
    def text(self) -> str:
        """The variable of this program's own, with its arguments."""
        return quote(self.name) + (f"({self.arguments})" if self.arguments else "")


def attributes(name: str) -> list[Declared]:
    """The variables beside a cursor."""
    kinds = (("found", "boolean", ""), ("count", "numeric", "0"), ("moment", "text", ""))
    return [Declared(f"{name}${what}", Shape(kind), first) for what, kind, first in kinds]


# ---- which one is meant
def _found(w: ProgramWriter, path: Path) -> tuple[str, DeclaredCursor] | None:
    names = list(map(fold, path))
    if len(names) == 1 and (names[0] in w.cursors or names[0] in w.variables):
        return (names[0], w.cursors[names[0]]) if names[0] in w.cursors else None
    own = w.package
    package = own if own and names[:-1] in ([], [own.name]) else w.catalog.package(w.schema, names[:-1])
    if package is None or names[-1] not in package.cursors:
        return None
    name = f"{package.name}.{names[-1]}"
    w.declare(Declared(name, _REF, literal(name)), *attributes(name))
    return name, package.cursors[names[-1]]


def declared_cursor(w: ProgramWriter, node: Node) -> Meant:
    """A cursor that has a query."""
    found = _found(w, node.path) if isinstance(node, Called) else None
    if found is None or not isinstance(node, Called):
        raise OraError(6550, "line 1, column 1:\nPLS-00201: cursor must be declared", node.start)
    return Meant(*found, ", ".join(_arguments(w, found[1], node.arguments, node.start)))


def _arguments(w: ProgramWriter, cursor: DeclaredCursor, given: tuple[Node, ...], start: int) -> list[str]:
    """What is given and the defaults of the rest, in order."""
    named = {fold(item.name): w.text(item.value) for item in given if isinstance(item, tree.Named)}
    plain = [w.text(item) for item in given if not isinstance(item, tree.Named)]
    out = []
    for number, parameter in enumerate(cursor.parameters):
        value = plain[number] if number < len(plain) else named.get(parameter.name, parameter.default)
        if value is None or len(given) > len(cursor.parameters):
            text = "line 1, column 1:\nPLS-00306: wrong number or types of arguments in call"
            raise OraError(6550, text, start)
        out.append(f"({value})::{parameter.pg}")
    return out


def variable_of(w: ProgramWriter, node: Node) -> str:
    """The name of a cursor or of a cursor variable; "" for what is none of this program's."""
    if isinstance(node, tree.Bind):
        name = "b$" + node.name.lower()
        w.declare(*attributes(name))
        return name
    found = _found(w, node.path) if isinstance(node, tree.Name) else None
    if found is None and isinstance(node, tree.Name) and len(node.path) == 1 and fold(node.path[0]) in w.variables:
        return fold(node.path[0])
    return found[0] if found else ""


# ---- statements
def _fresh(w: ProgramWriter, name: str) -> list[str]:
    values = {"found": "NULL", "count": "0", "moment": MOMENT}
    return [f"{w.own(f'{name}${what}')} := {value}" for what, value in values.items() if name]


def opened(w: ProgramWriter, meant: Meant, looping: bool = False) -> list[str]:
    """OPEN of a declared cursor. looping: by a FOR loop, which leaves it open when it is left early."""
    name = w.own(meant.name)
    if meant.known.opener:
        opening = f"PERFORM sys.opening({name}, {looping})"
        return [opening, f"PERFORM {meant.known.opener}({meant.arguments})", *_fresh(w, meant.name)]
    w.declare(Declared(f"{meant.name}$loop", Shape("boolean")))
    by_loop = w.own(f"{meant.name}$loop")
    return [
        f"{name} := nullif({name}::text, {literal(meant.name)})",  # else all cursors of this name were one
        f"IF {by_loop} AND sys.is_open({name}) THEN CLOSE {name}; END IF",
        f"PERFORM sys.must_be_closed({name})",
        f"OPEN {meant.text}",
        f"{by_loop} := {looping}",
        *_fresh(w, meant.name),
    ]


def open_text(w: ProgramWriter, node: plsql.Open) -> list[str]:
    if node.source is None:
        return opened(w, declared_cursor(w, node.cursor))
    target = target_text(w, node.cursor)
    name = variable_of(w, node.cursor)
    if isinstance(node.source, tree.Query):
        opening = [f"OPEN {target} FOR {w.rows(node.source)}"]
    else:
        opening = open_for_text(w, target, node.source, node.using)
    return [f"{target} := NULL", *opening, *_fresh(w, name)]


def _fetched(w: ProgramWriter, node: Node) -> str:
    """The variable of the cursor that FETCH or CLOSE names."""
    name = variable_of(w, node)
    if not name:
        copy = Declared(f"cursor${node.start}", _REF)
        w.declare(copy, *attributes(copy.name))
        w.before.append(f"{w.own(copy.name)} := {w.value(node)}")
        return copy.name
    return name


def fetch_text(w: ProgramWriter, node: plsql.FetchStatement) -> list[str]:
    """FETCH cursor [BULK COLLECT] INTO … [LIMIT n]. A cursor FOR UPDATE ends with its transaction."""
    name = _fetched(w, node.cursor)
    count, found, moment = (w.own(f"{name}${what}") for what in ("count", "found", "moment"))
    lines = [
        f"{moment} := coalesce({moment}, clock_timestamp()::text)",
        AT_MOMENT.format(moment),
        *_fetch(w, node, name),
    ]
    w.after += [AT_MOMENT.format(w.moment)] * bool(w.moment)
    if "." in name:
        noted = f"PERFORM sys.note_fetched({literal(name)}, {count}, {found})"
        lines = [f"{count} := {_noted(w, name, 'count')}", *lines, noted]
    if not w.stepping:
        return [f"PERFORM sys.before_fetch({w.own(name)})"] * (name not in w.cursors) + lines
    lost = f"{_noted(w, name, 'found')} IS NOT NULL AND NOT sys.is_open({w.own(name)})"
    return [f"PERFORM sys.raise_ora(1002, 'fetch out of sequence') WHERE {lost}", *lines]


def _fetch(w: ProgramWriter, node: plsql.FetchStatement, name: str) -> list[str]:
    cursor, found, count = w.own(name), w.own(f"{name}$found"), w.own(f"{name}$count")
    if not node.into.bulk:
        places = [changed_place(w, target) for target in node.into.targets]
        copies = [w.temporary(place.shape) for place in places]
        writes = [place.write(copy) for place, copy in zip(places, copies, strict=True)]
        taken = sequence([f"{count} := {count} + 1", *writes])
        return [f"FETCH {cursor} INTO {', '.join(copies)}", f"{found} := FOUND", f"IF {found} THEN\n{taken}END IF"]
    places = gathered(w, node.into)
    limit = f"({w.value(node.limit)})::int" if node.limit else "2147483646"
    elements = [place.shape.element or Shape("text") for place in places]
    arrays, items = [w.temporary(Shape(f"{item.pg}[]")) for item in elements], list(map(w.temporary, elements))
    grown = [f"{array} := array_append({array}, {item})" for array, item in zip(arrays, items, strict=True)]
    rounds = [
        f"FETCH {cursor} INTO {', '.join(items)}",
        f"{found} := FOUND",
        "EXIT WHEN NOT FOUND",
        f"{count} := {count} + 1",
        *grown,
    ]
    loop = f'FOR "bulk$i" IN 1..{limit} LOOP\n{sequence(rounds)}END LOOP'
    return [*(f"{array} := '{{}}'" for array in arrays), loop, *stored(places, arrays)]


def close_text(w: ProgramWriter, node: plsql.Close) -> list[str]:
    name = _fetched(w, node.cursor)
    noted = [f"PERFORM sys.note_fetched({literal(name)}, NULL, NULL)"] if "." in name else _fresh(w, name)
    return [f"CLOSE {w.own(name)}", *noted]


# ---- attributes
def attribute(w: ProgramWriter, node: tree.Field | tree.Element | tree.Attribute) -> str:
    """cursor%FOUND and its like; SQL%…; "" for anything else"""
    match node:
        case tree.Element(tree.Attribute(tree.Name(("SQL",)), "BULK_ROWCOUNT"), (index,)):
            return f"({w.own('sql$counts')} ->> sys.ix({w.text(index)}))::numeric"
        case tree.Field(tree.Attribute(tree.Name(("SQL",)), "BULK_EXCEPTIONS"), "COUNT"):
            return f"jsonb_array_length(coalesce({w.own('sql$errors')}, '[]'))::numeric"
        case tree.Field(tree.Element(tree.Attribute(tree.Name(("SQL",)), "BULK_EXCEPTIONS"), (index,)), part):
            if part not in _PARTS:
                refuse(f"SQL%BULK_EXCEPTIONS(…).{part}", node.start)
            return f"({w.own('sql$errors')} -> (({w.text(index)})::int - 1) ->> {_PARTS[part]})::numeric"
        case tree.Attribute(tree.Name(("SQL",)), word) if word in _OF_SQL:
            return _OF_SQL[word].format(w.own("sql$rowcount"))
        case tree.Attribute(of, word):
            return _of_cursor(w, variable_of(w, of), word, node.start)
    return ""


def _noted(w: ProgramWriter, name: str, what: str) -> str:
    """A cursor's `count` or `found`."""
    if "." not in name or name in w.looping:
        return w.own(f"{name}${what}")
    return f"sys.state_get({literal(f'{name}${what}')})::{'numeric' if what == 'count' else 'boolean'}"


def _of_cursor(w: ProgramWriter, name: str, word: str, start: int) -> str:
    if not name:
        refuse(f"%{word} of a cursor that is no variable of this program", start)
    match word:
        case "ROWCOUNT":
            return _noted(w, name, "count")
        case "FOUND":
            return _noted(w, name, "found")
        case "NOTFOUND":
            return f"(NOT {_noted(w, name, 'found')})"
        case "ISOPEN":
            return f"sys.is_open({w.own(name)})"
    refuse(f"%{word}", start)
