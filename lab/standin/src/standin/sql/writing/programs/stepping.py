"""Programs as steps: what holds other statements stays, and so does what PL/pgSQL cannot do; all else is written."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from standin.sql import plsql, steps, tree
from standin.sql.built_ins import KNOWN_PACKAGES, MissingBuiltIn
from standin.sql.checking.programs import runs_whole
from standin.sql.names import fold, quote, unfold
from standin.sql.plsql import Routine, Statement, Statements
from standin.sql.shapes import Declared, Shape
from standin.sql.steps import Phrase
from standin.sql.tree import Node
from standin.sql.writing.programs.calls import modes_of
from standin.sql.writing.programs.cursors import declared_cursor, opened
from standin.sql.writing.programs.declarations import declarations, parameters_of
from standin.sql.writing.programs.handlers import FAILURE, guarded_body, new_failure, test
from standin.sql.writing.programs.layout import HIDDEN
from standin.sql.writing.programs.locators import follow_argument, follow_stepped_row
from standin.sql.writing.programs.names import Called, changed_place, meant
from standin.sql.writing.programs.places import Place
from standin.sql.writing.programs.statements import MISSING, condition_of
from standin.sql.writing.types import from_stored

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter


def anonymous(w: ProgramWriter, node: plsql.Block) -> steps.Program:
    with w.having(stepping=True):
        block = _block(w, plsql.Block((), (node,)))
        return steps.Program((), (*HIDDEN, *w.lines), block, made=tuple(w.made))


def program(w: ProgramWriter, node: Routine) -> steps.Program:
    """A procedure or function; it sees the variables round it."""
    assert node.block is not None
    autonomous = any(isinstance(item, plsql.Autonomous) for item in node.block.declared)
    with w.having(variables=dict(w.variables), lines=[], stepping=True, failure="", guard=""):
        parameters = parameters_of(w, node.parameters)
        block = _block(w, replace(node.block, labels=(node.name,)))
        return steps.Program(parameters, (*HIDDEN, *w.lines), block, autonomous=autonomous, start=node.start)


def _all(w: ProgramWriter, statements: Statements) -> Statements:
    return tuple(_whole(w, node, replace(_step(w, node), labels=node.labels)) for node in statements)


def _whole(w: ProgramWriter, node: Statement, step: Statement) -> Statement:
    if not isinstance(node, plsql.Loop | plsql.Forall) or not runs_whole(node):
        return step
    failure = new_failure(w)
    w.lines.append(Declared(failure, FAILURE))
    with w.having(stepping=False, raised_here=False, called=set()):
        plain = w.phrase(lambda: ";\n".join(guarded_body(w, (node,), failure)))
        may_be_undone = bool(w.called)
    if may_be_undone and any(isinstance(one, plsql.FetchStatement) for one in tree.walk(node)):  # a FETCH cannot
        return step
    failed = f"IF {quote(failure)}.state IS NOT NULL THEN PERFORM sys.raise_again({quote(failure)}); END IF"
    return steps.WholeStep(plain, Phrase(failed, frozenset({failure})), step, labels=node.labels)


def _value(w: ProgramWriter, node: Node | None) -> Phrase | None:
    return None if node is None else w.phrase(w.value, node)


def _step(w: ProgramWriter, node: Statement) -> Statement:
    try:
        return _supported_step(w, node)
    except MissingBuiltIn as missing:
        return Phrase(f"PERFORM {missing.call}")


def _supported_step(w: ProgramWriter, node: Statement) -> Statement:
    match node:
        case plsql.Block():
            return _block(w, node)
        case plsql.If():
            return _if(w, node)
        case plsql.Count(name=name):
            low, high = w.phrase(w.value, node.low), w.phrase(w.value, node.high)
            with w.inner_names(fold(name), Shape("int")):
                return replace(node, low=low, high=high, body=_all(w, node.body))
        case plsql.CursorLoop():
            return _rows(w, node)
        case plsql.While():
            return replace(node, condition=w.phrase(w.value, node.condition), body=_all(w, node.body))
        case plsql.Loop():
            return replace(node, body=_all(w, node.body))
        case plsql.Exit():
            return replace(node, condition=_value(w, node.condition))
        case plsql.Return():
            return replace(node, value=_value(w, node.value))
        case plsql.Transaction() | plsql.Goto() | plsql.Raise(exception=()):
            return node
        case plsql.Invoke():
            return _call(w, node)
        case plsql.ExecuteImmediate(into=None):
            return _dynamic(w, node)
    return _leaf(w, node)


def _leaf(w: ProgramWriter, statement: Statement) -> Phrase:
    return w.phrase(lambda: ";\n".join(w.statement(statement)))


def _block(w: ProgramWriter, node: plsql.Block) -> steps.BlockStep:
    procedures = {fold(item.name) for item in node.declared if isinstance(item, Routine) and not item.returns}
    with w.inner_names(), w.having(programs={}, local=w.local | procedures, labels=(*w.labels, *node.labels)):
        declared = tuple(declarations(w, node.declared))
        body, failure = _all(w, node.body), new_failure(w)
        with w.having(failure=failure):
            handlers = tuple((w.phrase(test, w, item), _all(w, item.body)) for item in node.handlers)
        return steps.BlockStep(declared, body, failure, handlers, w.programs, labels=node.labels)


def _if(w: ProgramWriter, node: plsql.If) -> plsql.If:
    branches = tuple(
        (w.phrase(condition_of, w, node.subject, condition), _all(w, body)) for condition, body in node.branches
    )
    otherwise = (Phrase(MISSING),) if node.otherwise is None else _all(w, node.otherwise)
    return plsql.If(None, branches, otherwise)


def _rows(w: ProgramWriter, node: plsql.CursorLoop) -> steps.CursorLoopStep:
    source = node.source
    if isinstance(source, tree.Query):
        cursor = w.new_variable(Shape("refcursor"))
        opening = w.phrase(lambda: f"{w.own(cursor)} := NULL;\nOPEN {quote(cursor)} FOR {w.rows(source)}")
    else:
        found = declared_cursor(w, source)
        cursor, opening = found.name, w.phrase(lambda: ";\n".join(opened(w, declared_cursor(w, source), looping=True)))
    with w.inner_names(fold(node.name)), w.having(looping=w.looping | {cursor}):
        first = (w.phrase(follow_stepped_row, w, node.name, cursor),) if w.uses_locators else ()
        return steps.CursorLoopStep((*first, *_all(w, node.body)), node.name, opening, cursor)


# ---- calls
def _call(w: ProgramWriter, node: plsql.Invoke) -> Statement:
    plain, call = _leaf(w, node), node.call
    if not isinstance(call, Called) or meant(w, call) is not None:
        return plain
    if call.path[-1] == "RAISE_APPLICATION_ERROR" or (len(call.path) == 2 and call.path[0] in KNOWN_PACKAGES):
        return plain
    names, own = list(map(fold, call.path)), w.package
    local = names[0] if len(names) == 1 and names[0] in w.local else ""
    if len(names) == 1 and names[0] in w.routines and own is None and not local:
        return plain
    given = tuple(_argument(w, call, position) for position in range(len(call.arguments)))
    if local:
        return steps.CallStep(local, "", (), given, plain)
    package = own if own and len(names) == 1 and names[0] in w.routines else None
    package = package or (w.catalog.package(w.schema, names[:-1]) if len(names) > 1 else None)
    if package is not None:
        return steps.CallStep("", package.owner, (package.name, names[-1]), given, plain)
    owner, target = w.catalog.resolve(w.schema, names)
    return steps.CallStep("", owner, (target,), given, plain)


def _argument(w: ProgramWriter, call: Called, position: int) -> steps.Given:
    """Return how an argument passes to a procedure and back, a LOB together with its address."""
    node = call.arguments[position]
    given, modes = _given(w, node), modes_of(w, call.path)
    parameters = [item for item in modes if item[0] == given.name] if given.name else modes[position:]
    if not parameters or parameters[0][1] == "i" or given.after is None:
        return given
    (name, mode, kind), value = parameters[0], node.value if isinstance(node, tree.Named) else node
    with w.having(before=[given.before.text], after=[given.after.text], named=set()):
        follow_argument(w, call, value, unfold(name), mode, kind)
        before = Phrase(";\n".join(w.before), given.before.named | w.named)
        return replace(given, before=before, after=Phrase(";\n".join(w.after), given.after.named | w.named))


def _dynamic(w: ProgramWriter, node: plsql.ExecuteImmediate) -> steps.DynamicStep:
    text = _given(w, node.text)
    given = tuple(replace(_given(w, item.value), name=item.mode) for item in node.using)
    types = tuple(w.phrase(lambda one: f"pg_typeof({w.value(one)})", item.value) for item in node.using)
    known = node.text if isinstance(node.text, tree.StringLiteral) else tree.Name((unfold(text.variable),))
    with w.inner_names(text.variable, Shape("text")):
        return steps.DynamicStep(_leaf(w, replace(node, text=known)), text, given, types)


def _given(w: ProgramWriter, node: Node) -> steps.Given:
    name, value = (fold(node.name), node.value) if isinstance(node, tree.Named) else ("", node)
    variable = w.new_variable(Shape("text"))
    before = w.phrase(lambda: f"{w.own(variable)} := ({w.value(value)})::text")
    after = w.phrase(_taken_back, w, value, variable)
    return steps.Given(name, variable, before, after if after.text else None)


def _taken_back(w: ProgramWriter, node: Node, variable: str) -> str:
    """The statement that puts the variable's text into what an argument names; "" when nothing can be put there."""
    place = changed_place(w, node) if isinstance(node, tree.Bind) else meant(w, node)
    if not isinstance(place, Place):
        return ""
    own = w.own(variable)
    if place.shape.is_anchor:
        return place.write(f"sys.stored_as({own}, {place.read})")
    if place.shape.pg == "record" or place.shape.kind == "unknown":
        return place.write(own)
    return place.write(from_stored(own, place.shape.pg))
