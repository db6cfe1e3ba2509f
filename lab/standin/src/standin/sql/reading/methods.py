"""The methods of an object type: text to tree. They are read as a package of the type's name, whose functions take
the object first."""

from __future__ import annotations

from dataclasses import replace

from standin.sql import plsql, tree
from standin.sql.reading.declarations import data_type
from standin.sql.reading.objects import METHOD_WORDS
from standin.sql.reading.programs import Programs
from standin.sql.refusal import refuse


def read_methods(reader: Programs, start: int) -> plsql.Package:
    """What follows CREATE TYPE: a body, or a specification that declares methods."""
    is_body, path = reader.accept("BODY"), reader.path()
    reader.accept("FORCE")
    if not reader.accept("IS"):
        reader.expect("AS")
    reader.know([plsql.SELF])
    methods = _defined(reader) if is_body else _declared(reader)
    own = plsql.Parameter(plsql.SELF, tree.Type(path[-1:], created=True, start=start))
    functions = tuple(_with_self(function, own) for function, _ in methods)
    order = next((function.name for function, orders in methods if orders), "")
    return plsql.Package(path, is_body, functions, of_type=True, order=order, start=start)


def _declared(reader: Programs) -> list[tuple[plsql.Routine, bool]]:
    """OBJECT (attribute, … method, …) [FINAL]"""
    reader.expect("OBJECT")
    elements = reader.enclosed(lambda: reader.listed(lambda: _element(reader)))
    reader.accept("FINAL")
    return [method for method in elements if method]


def _element(reader: Programs) -> tuple[plsql.Routine, bool] | None:
    if reader.at_any(METHOD_WORDS):
        return _method(reader)
    if reader.accept("PRAGMA", "RESTRICT_REFERENCES"):
        reader.skip_parens()
    else:
        reader.word()
        data_type(reader)
    return None


def _defined(reader: Programs) -> list[tuple[plsql.Routine, bool]]:
    """{method;} END"""
    methods = []
    while not reader.accept("END"):
        methods.append(_method(reader))
        reader.expect_op(";")
    reader.closing_name()
    return methods


def _method(reader: Programs) -> tuple[plsql.Routine, bool]:
    """[ORDER] MEMBER FUNCTION …, and whether it says ORDER."""
    start, orders = reader.token.start, reader.accept("ORDER")
    if reader.at_any(METHOD_WORDS - {"MEMBER"}):
        refuse(f"{reader.token.value} methods of an object type", start)
    reader.expect("MEMBER")
    if reader.at_word("PROCEDURE"):
        refuse("MEMBER PROCEDURE of an object type", start)
    reader.expect("FUNCTION")
    function = reader.routine_after("FUNCTION", reader.word(), start)
    if any(parameter.mode != "IN" for parameter in function.parameters):
        refuse("a method with OUT parameters", start)
    reader.know([function.name])
    return function, orders


def _with_self(function: plsql.Routine, own: plsql.Parameter) -> plsql.Routine:
    others = (parameter for parameter in function.parameters if parameter.name != plsql.SELF)
    return replace(function, parameters=(own, *others))
