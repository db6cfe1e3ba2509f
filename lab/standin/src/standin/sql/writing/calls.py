"""Function calls: tree to PostgreSQL."""

from __future__ import annotations

import zlib
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.built_ins import KNOWN_PACKAGES, MEMBERS, lack
from standin.sql.checking.arguments import check_arguments
from standin.sql.functions import NATIVE, OWN, RENAMED
from standin.sql.names import fold, literal, quote
from standin.sql.packages import PACKAGES
from standin.sql.refusal import refuse
from standin.sql.shapes import Shape
from standin.sql.writing.arguments import Wrapped, arranged, whole
from standin.sql.writing.dictionary import call as call_of
from standin.sql.writing.literals import alike, is_null, is_number, is_text, typed
from standin.sql.writing.types import assigned
from standin.sql.writing.xml import XML_CALLS, is_xml_method, xml_method

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

# Schemas of PostgreSQL, and of the dictionary's own machinery, in which a statement calls nothing.
_HIDDEN = frozenset({"sys", "pg_catalog", "pg_temp", "pg_toast", "information_schema"})
_MODELS = {
    "TO_DATE": "sys.nls_date_format()",
    "TO_TIMESTAMP": "sys.nls('nls_timestamp_format', 'DD-MON-RR HH.MI.SSXFF AM')",
}


def call(w: Writer, node: tree.Call) -> str:
    """What stands for each of Oracle's functions, packages, constructors and the user's own functions."""
    path, name = node.path, node.path[-1]
    if len(path) == 1 or path[:-1] in (("SYS",), ("STANDARD",)):
        if node.is_missing:
            lack(name, node.start)
        check_arguments(name, len(node.arguments), node.start)
        if name in CALLS:
            return CALLS[name](w, node)
        if name in NATIVE:
            return f"{name.lower()}({', '.join(typed(w, item) for item in node.arguments)})"
        if name in RENAMED:
            return RENAMED[name] + arguments(w, node)
        if name in OWN:
            return f"sys.{quote(fold(name))}{arguments(w, node)}"
    if len(path) == 2 and path[0] in KNOWN_PACKAGES:
        return package_member(path, node.start) + arguments(w, _with_raw_literals(node))
    if path[-2:] == ("XMLTYPE", "CREATEXML"):
        return CALLS["XMLTYPE"](w, node)
    if len(path) > 1 and is_xml_method(name) and w.catalog.package(w.schema, list(map(fold, path[:-1]))) is None:
        return xml_method(w, w.name_text(tree.Name(path[:-1], start=node.start)), name, node)
    return _created(w, node)


def _with_raw_literals(node: tree.Call) -> tree.Call:
    """Return the call so that a text literal is read as hexadecimal digits where UTL_RAW takes a RAW."""
    if node.path[0] != "UTL_RAW" or node.path[1].startswith(("CAST_TO_RAW", "CAST_FROM")):
        return node
    raws = node.arguments[:1] if node.path[1] in ("SUBSTR", "COPIES") else node.arguments
    typed = (Wrapped("", item, "::sys.raw") if isinstance(item, tree.StringLiteral) else item for item in raws)
    return replace(node, arguments=(*typed, *node.arguments[len(raws) :]))


def package_member(path: tree.Path, start: int) -> str:
    """PostgreSQL's name of a member of Oracle's package; what ours has not is refused by name."""
    package, member = path
    if f"{package}.{member}" in MEMBERS:
        lack(f"{package}.{member}", start)
    if member not in PACKAGES.get(package, ()):
        refuse(f"{package}.{member}", start)
    return f"{quote(fold(package))}.{quote(fold(member))}"


def unknown(path: tree.Path, start: int) -> OraError:
    return OraError(904, ".".join(f'"{name}"' for name in path) + ": invalid identifier", start)


def arguments(w: Writer, node: tree.Call) -> str:
    return f"({', '.join(map(w.text, node.arguments))})"


def _created(w: Writer, node: tree.Call) -> str:
    """A constructor of a type, a package's function, or a function by itself or by its synonym."""
    names = list(map(fold, node.path))
    shape = w.catalog.type(w.schema, names)
    if shape is not None:
        return construct(w, shape, node)
    package = w.catalog.package(w.schema, names[:-1]) if len(names) > 1 else None
    if package is not None and names[-1] in package.routines:
        return stored(w, package.routine(names[-1]), node)
    if package is not None:
        raise unknown(node.path, node.start)
    return standalone(w, node)


def standalone(w: Writer, node: tree.Call | tree.Name) -> str:
    """The call of a schema's function; never of an internal one, by whatever synonym or current schema."""
    names = w.names.resolved(list(map(fold, node.path)))
    if len(names) == 1 and w.schema:
        names = [w.schema, *names]
    if "." in names[-1]:  # a part of another program
        raise unknown(node.path, node.start)
    if _HIDDEN & {*names[:-1]} and not (names[:-1] == ["sys"] and names[-1] in w.catalog.functions_of_sys):
        raise unknown(node.path, node.start)
    if tuple(names) in w.catalog.invalid and not w.in_program:
        raise OraError(6575, f"Package or function {node.path[-1]} is in an invalid state", node.start)
    return stored(w, ".".join(map(quote, names)), node)


def stored(w: Writer, routine: str, node: tree.Call | tree.Name, first: Sequence[str] = ()) -> str:
    """The call of a stored function, which can see that SQL calls it. first: arguments before its own."""
    given = [w.text(whole(w, item)) for item in arranged(w, routine, node)]
    text = f"{borrowed(w, routine)}({', '.join([*first, *given])})"
    if w.changes:
        table = literal(w.mutating) if w.mutating else "NULL"
        return f"sys.after_change(CASE WHEN sys.before_change({table}) THEN {text} END)"
    return f"sys.after_call(CASE WHEN sys.before_call({w.opener}) THEN {text} END)" if w.asks else text


def borrowed(w: Writer, routine: str) -> str:
    """What is called for a routine: where the owner's right to execute it counts, and not the user's, a stand-in of
    the owner's (pg/sql/640_rights_of_views.sql)."""
    w.called.add(routine)
    if not w.borrows(routine):
        return routine
    name = f"${zlib.crc32((routine + str(w.in_view)).encode()):08x}." + routine.rpartition(".")[2].strip('"')
    w.lending[name] = call_of("lend_routine", w.schema, name, routine, w.in_view)
    return f"{quote(w.schema)}.{quote(name)}"


def construct(w: Writer, shape: Shape, node: tree.Call) -> str:
    """type(value, …)"""
    items = list(map(w.text, node.arguments))
    if shape.kind == "nested" and shape.element is not None:
        items = [assigned(item, shape.element.pg) for item in items]
        return f"(ARRAY[{', '.join(items)}]::{shape.element.pg}[])::{shape.pg}"
    if shape.kind == "table" and shape.element is not None:
        texts = [f"({assigned(item, shape.element.pg)})::text" for item in items]
        return f"sys.nt_of(ARRAY[{', '.join(texts)}]::text[], {shape.limit})"
    if shape.kind != "record":
        text = "line 1, column 1:\nPLS-00222: no function with this name exists in this scope"
        raise OraError(6550, text, node.start)
    if len(items) != len(shape.fields):
        raise OraError(2315, "incorrect number of arguments for default constructor", node.start)
    pairs = zip(items, shape.fields, strict=True)
    values = [
        f"sys.as_raw({item})" if field.pg.startswith("raw") else assigned(item, field.pg) for item, (_, field) in pairs
    ]
    return f"ROW({', '.join(values)})::{shape.pg}"


# ---- functions with rules of their own
def _decode(w: Writer, node: tree.Call) -> str:
    """The first result decides on the type of all."""
    subject, items = w.text(node.arguments[0]), node.arguments[1:]
    searches, otherwise = items[: len(items) // 2 * 2 : 2], items[len(items) // 2 * 2 :]
    results = alike(w, [*items[1::2], *otherwise])
    out = "CASE"
    for search, result in zip(searches, results, strict=False):
        out += f" WHEN {_same(w, subject, search)} THEN {result}"
    return out + (f" ELSE {results[-1]} END" if otherwise else " END")


def _same(w: Writer, subject: str, search: tree.Node) -> str:
    """Two NULLs are the same to DECODE; a literal is none."""
    if is_null(search):
        return f"{subject} IS NULL"
    text = w.text(search)
    test = f"{subject} = {text}"
    return test if _is_literal(search) else f"({test} OR ({subject} IS NULL AND {text} IS NULL))"


def _is_literal(node: tree.Node) -> bool:
    return is_text(node) or is_number(node) or isinstance(node, tree.Moment)


def _extreme(w: Writer, node: tree.Call) -> str:
    """NULL when any argument is; all are as the first one."""
    items = alike(w, node.arguments)
    pairs = zip(node.arguments, items, strict=True)
    absent = " OR ".join(f"{text} IS NULL" for item, text in pairs if not _is_literal(item))
    text = f"{node.path[-1].lower()}({', '.join(items)})"
    return f"CASE WHEN {absent} THEN NULL ELSE {text} END" if absent else text


def _nvl2(w: Writer, node: tree.Call) -> str:
    first, other = alike(w, node.arguments[1:])
    return f"CASE WHEN {w.text(node.arguments[0])} IS NOT NULL THEN {first} ELSE {other} END"


def _grouping(w: Writer, node: tree.Call) -> str:
    return f"(GROUPING{arguments(w, node)})::numeric"


def _path(w: Writer, node: tree.Call) -> str:
    if w.scope.hierarchy is None:
        raise OraError(30002, "SYS_CONNECT_BY_PATH function is not allowed here", node.start)
    return w.scope.hierarchy.path(w, node)


def _value(w: Writer, node: tree.Call) -> str:
    """VALUE(alias) of TABLE(…) over single values. With any other argument, it is a user's function."""
    match node.arguments:
        case (tree.Name((alias,)),) if w.scope.is_alias(fold(alias)):
            return w.name_text(tree.Name((alias, "COLUMN_VALUE"), start=node.start))
    return _created(w, node)


# ---- conversions
def _conversion(w: Writer, node: tree.Call) -> str:
    """TO_NUMBER, TO_DATE, TO_TIMESTAMP"""
    name = node.path[-1]
    if node.fallback is None:
        return f"sys.{name.lower()}{arguments(w, node)}"
    value, model = w.text(node.arguments[0]), w.text(node.arguments[1]) if node.arguments[1:] else ""
    fallback = f"({w.text(node.fallback)})::text"
    if name == "TO_NUMBER":
        return f"sys.number_or(({value})::text, {model or 'NULL'}, {fallback})"
    text = f"sys.moment_or(({value})::text, {model or _MODELS[name]}, {fallback})"
    return f"{text}::sys.oradate" if name == "TO_DATE" else text


def _cast(w: Writer, node: tree.Cast) -> str:
    target = w.type_text(node.type)
    if node.model is None and node.fallback is None:
        text = f"CAST({w.text(node.value)} AS {target})"
        if node.type.in_bytes and target.startswith("varchar("):
            return f"CAST(sys.cut_to_bytes({text}, {node.type.sizes[0]}) AS {target})"
        return text
    value = w.text(node.value)
    given = value if node.fallback is None else w.text(node.fallback)  # without a default what fails fails again
    model = "" if node.model is None else w.text(node.model)
    word = node.type.words[0]
    if target.startswith("numeric"):
        text = f"sys.number_or(({value})::text, {model or 'NULL'}, ({given})::text)"
    elif node.type.words in (("DATE",), ("TIMESTAMP",)):
        text = f"sys.moment_or(({value})::text, {model or _MODELS[f'TO_{word}']}, ({given})::text)"
    else:
        refuse("CAST with DEFAULT or a model to this type", node.start)
    return f"CAST({text} AS {target})"


def _convertible(w: Writer, node: tree.Convertible) -> str:
    """1 when the value could be converted."""
    value, model = f"({w.text(node.value)})::text", "" if node.model is None else w.text(node.model)
    word = node.type.words[0]
    if word in ("NUMBER", "INTEGER", "BINARY_DOUBLE", "BINARY_FLOAT"):
        test = f"(SELECT failed FROM sys.try_number({value}, {model or 'NULL'}))"
    elif word in ("DATE", "TIMESTAMP"):
        test = f"(SELECT failed FROM sys.try_moment({value}, {model or _MODELS[f'TO_{word}']}))"
    else:
        refuse(f"VALIDATE_CONVERSION … AS {word}", node.start)
    return f"CASE WHEN {test} THEN 0 ELSE 1 END::numeric"


def _extract(w: Writer, node: tree.Extract) -> str:
    return f"sys.extract_part({literal(node.unit.lower())}, {w.text(node.value)})"


def _trim(w: Writer, node: tree.Trim) -> str:
    function = {"LEADING": "ltrim", "TRAILING": "rtrim", "BOTH": "btrim"}[node.side]
    characters = "' '" if node.characters is None else w.text(node.characters)
    return f"nullif({function}(({w.text(node.value)})::text, {characters}), '')"


CALLS: dict[str, Callable[[Writer, tree.Call], str]] = {
    "CARDINALITY": lambda w, node: f"sys.cardinality_of{arguments(w, node)}",
    "DECODE": _decode,
    "GREATEST": _extreme,
    "GROUPING": _grouping,
    "GROUPING_ID": _grouping,
    "JSON_SCALAR": lambda w, node: f"CAST(sys.json_written{arguments(w, node)} AS json)",
    "LEAST": _extreme,
    "LNNVL": lambda w, node: f"({arguments(w, node)} IS NOT TRUE)",
    "NVL2": _nvl2,
    "VALUE": _value,
    "SET": lambda w, node: f"sys.set_of{arguments(w, node)}",
    "SYS_CONNECT_BY_PATH": _path,
    **dict.fromkeys(("TO_DATE", "TO_NUMBER", "TO_TIMESTAMP"), _conversion),
    **XML_CALLS,
}
WRITERS: Writers = {
    tree.Call: lambda w, node: w.call_text(node),
    tree.Cast: _cast,
    tree.Convertible: _convertible,
    tree.Extract: _extract,
    tree.Trim: _trim,
}
