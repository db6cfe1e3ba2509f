"""Functions and procedures as functions of PostgreSQL's."""

from __future__ import annotations

import json
from dataclasses import astuple, dataclass, replace
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.checking.programs import surely_needs_steps
from standin.sql.names import dollar_quoted, fold, literal, quote, unfold
from standin.sql.plsql import Routine
from standin.sql.refusal import refuse
from standin.sql.shapes import RECORD, Declared, ParameterShape, Shape
from standin.sql.writing.arguments import MORE, late, must_be_known, surplus, unsized
from standin.sql.writing.programs import stepping
from standin.sql.writing.programs.calls import RESULT
from standin.sql.writing.programs.cursors import attributes
from standin.sql.writing.programs.declarations import parameters_of, shape_of
from standin.sql.writing.programs.layout import block, function, sequence
from standin.sql.writing.programs.members import require_self
from standin.sql.writing.types import from_stored

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import Modes, ProgramWriter

LOCAL = "$local"  # the last part of the path of an autonomous routine inside another one
_MODES = {"IN": "i", "OUT": "o", "INOUT": "b"}
_STATE = ("ora.user", "ora.state", "ora.output", "ora.output_enabled", "ora.handling")  # for an autonomous program
_ASKED_AS = 'IF "by sql$" THEN PERFORM sys.require_opener(); END IF'  # of an invoker's function
_ANSWER = Declared("answer$", Shape("jsonb"))


@dataclass(frozen=True)
class Head:
    """returns: PostgreSQL's type, "" for a procedure. element: of a pipelined function's collection."""

    parameters: tuple[ParameterShape, ...]
    returns: str
    element: Shape | None = None

    @property
    def modes(self) -> Modes:
        return tuple((item.name, _MODES[item.mode], item.pg) for item in self.taken)

    @property
    def packed(self) -> list[ParameterShape]:
        """The parameters that come together in one (writing/arguments.py)."""
        return surplus(self.parameters[self.by_result :])

    @property
    def taken(self) -> list[ParameterShape]:
        """The parameters as PostgreSQL has them."""
        packed, filled = self.packed, late(self.parameters)
        return [
            replace(item, default="NULL", mode="IN" if item.mode == "IN" else "INOUT") if item in filled else item
            for item in self.parameters
            if item not in packed
        ] + ([ParameterShape(MORE, "jsonb", default="'{}'")] if packed else [])

    @property
    def piped(self) -> str:
        """What a pipelined function returns; "" for any other."""
        if self.element is None:
            return ""
        return 'sys.nt_of("pipe$"::text[], 0)' if self.returns == "sys.nested" else '"pipe$"'

    @property
    def by_result(self) -> bool:
        return bool(self.parameters) and self.parameters[0].name == RESULT


def head_of(w: ProgramWriter, node: Routine, full: str) -> Head:
    """Its parameters are variables from here on. full: what PostgreSQL calls it."""
    parameters = _noted(w, node, full, parameters_of(w, node.parameters))
    result = shape_of(w, node.returns, False) if node.returns else None
    if result and any(parameter.mode != "IN" for parameter in parameters):
        return Head((ParameterShape(RESULT, result.pg, "INOUT"), *parameters), "")
    if node.pipelined and not (result and result.kind in ("nested", "table")):
        text = "line 1, column 1:\nPLS-00630: pipelined functions must have a supported collection return type"
        raise OraError(6550, text, node.start)
    if w.package and w.specifies and result and result.kind == "table":
        w.package.results[fold(node.name)] = result
    return Head(parameters, result.pg if result else "", result.element if result and node.pipelined else None)


def _noted(
    w: ProgramWriter, node: Routine, full: str, parameters: tuple[ParameterShape, ...]
) -> tuple[ParameterShape, ...]:
    """Note the parameters for later calls, unless it is overloaded. A body has its specification's defaults."""
    key = " ".join([node.name, *(f"{item.name} {item.pg}" for item in parameters)])
    if w.package and w.specifies and any(item.default for item in parameters):
        w.package.defaults[key] = [item.default for item in parameters]
    elif w.package and key in w.package.defaults:
        pairs = zip(parameters, w.package.defaults[key], strict=True)
        parameters = tuple(replace(item, default=default) for item, default in pairs)
    if not (w.package and fold(node.name) in w.package.routines):
        before = w.signatures.setdefault(full, parameters)
        if before != parameters and (surplus(before) or surplus(parameters)):
            refuse("an overloaded routine with more than 98 parameters", node.start)
        w.signatures[full] = parameters if before == parameters else ()
    return parameters


def published(w: ProgramWriter) -> dict[str, list[tuple[str, ...]]]:
    """The parameters that a unit's callers must know, by routine."""
    names = [f"{w.inside}.{name}" for name in w.routines] if w.specifies else [w.inside]
    lists = {name: w.signatures.get(f"{quote(w.owner)}.{quote(name)}", ()) for name in names}
    return {name: list(map(astuple, items)) for name, items in lists.items() if must_be_known(items)}


def _pragma(node: Routine) -> tuple[Routine, bool]:
    """The routine without PRAGMA AUTONOMOUS_TRANSACTION, and whether it had it."""
    assert node.block is not None
    declared = tuple(item for item in node.block.declared if not isinstance(item, plsql.Autonomous))
    return replace(node, block=replace(node.block, declared=declared)), declared != node.block.declared


def definition(w: ProgramWriter, node: Routine, full: str, path: tuple[str, ...] = ()) -> str:
    """CREATE FUNCTION or PROCEDURE. path: of a stored program; none of a local one."""
    name = fold(node.name)
    known = {item: w.variables.get(item, RECORD) for item in sorted(w.captures.get(name, ()))}
    if any(shape.pg in ("record", "refcursor") for shape in known.values()):
        refuse("a local routine that uses a cursor or a loop's record of the program round it", node.start)
    with w.function(dict(known)):
        head = head_of(w, node, full)
        w.modes[name] = head.modes
        is_function = bool(head.returns)
        plain, is_autonomous = _pragma(node) if w.owner != "pg_temp" and node.block else (node, False)
        taken = [ParameterShape(item, shape.pg, "IN" if is_function else "INOUT") for item, shape in known.items()]
        if node.block is None:
            why = f'not executed, package body "{unfold(w.owner)}.{unfold(w.inside)}" does not exist'
            text = block([f"PERFORM sys.raise_ora(4067, {literal(why)})"])
        elif is_autonomous:
            program = stepping.program(w, plain)  # what the server will run: it is checked now
            asked = head
            if not path:  # the variables round a local routine travel as further parameters
                w.autonomous.append(replace(program, parameters=(*program.parameters, *taken)))
                asked = replace(head, parameters=(*head.parameters, *taken))
            call = autonomous(asked, [w.owner, *(path or (w.inside, LOCAL))], node.start)
            text = function(_entered(w, node, head, [call]), [])
        else:
            with w.having(captured=dict.fromkeys(known, is_function)):
                text = _text(w, plain, head, _in_steps(plain, head, [w.owner, *path]) if path else [])
    result = 1 if head.by_result else 0
    parameters = ", ".join(map(_parameter, (*head.taken[:result], *taken, *head.taken[result:])))
    returns = f" RETURNS {head.returns}" if is_function else ""
    kind = "FUNCTION" if is_function else "PROCEDURE"
    return (
        f"CREATE OR REPLACE {kind} {full}({parameters}){returns} LANGUAGE plpgsql {w.rights()}AS {dollar_quoted(text)}"
    )


def _parameter(item: ParameterShape) -> str:
    return f"{item.mode} {quote(item.name)} {item.pg}" + (f" DEFAULT {item.default}" if item.default else "")


def _text(w: ProgramWriter, node: Routine, head: Head, first: list[str]) -> str:
    w.returning, w.piped = RESULT if head.by_result else "", head.piped
    if head.element:
        w.lines.append(Declared("pipe$", Shape(f"{head.element.pg}[]"), "'{}'"))
    last = [f"RETURN {head.piped}"] if head.element else []
    statements = [*require_self(w, node), *first, *w.callers_names(), *w.prologue, *w.program(body_of(node)), *last]
    beside = [line for item in head.parameters if item.pg == "refcursor" for line in attributes(item.name)]
    return function(_entered(w, node, head, statements), [*beside, *w.lines])


def _entered(w: ProgramWriter, node: Routine, head: Head, statements: list[str]) -> list[str]:
    """The statements with what a routine needs round them: its parameters as Oracle has them, and in a function the
    end of NO_DATA_FOUND where SQL has called it."""
    statements = [*(f"{quote(item.name)} := NULL" for item in late(head.parameters) if item.mode == "OUT"), *statements]
    packed = head.packed
    if packed:
        statements = [
            block([*map(_unpacked, packed), *statements], [Declared(one.name, unsized(one)) for one in packed])
        ]
    if _qualifies(node):
        aliases = [Declared(item.name, Shape(f"ALIAS FOR {quote(item.name)}")) for item in head.parameters]
        statements = [f"<<{quote(fold(node.name))}>> {block(statements, aliases)}"]
    if not head.returns:
        return statements
    ended = f'IF "by sql$" THEN PERFORM sys.recall(); RETURN {head.piped or "NULL"}; END IF; RAISE;'
    asked = Declared("by sql$", Shape("boolean"), "sys.called_by_sql()")
    return [block([_ASKED_AS] * w.invoker + statements, [asked], ended, "no_data_found OR SQLSTATE 'O1403'")]


def _unpacked(item: ParameterShape) -> str:
    name, key, more = quote(item.name), literal(item.name), quote(MORE)
    given = f"{name} := sys.stored_as({more} ->> {key}, {name})"
    return f"IF {more} ? {key} THEN {given}; ELSE {name} := {item.default or 'NULL'}; END IF"


def _qualifies(node: Routine) -> bool:
    """Whether it writes ROUTINE.PARAMETER or ROUTINE.VARIABLE."""
    return any(isinstance(one, tree.Name) and one.path[:-1] == (node.name,) for one in tree.walk(node, True))


def body_of(node: Routine) -> plsql.Block:
    """Its block, labelled with its name where it uses that."""
    assert node.block is not None
    return replace(node.block, labels=(node.name,)) if _qualifies(node) else node.block


def _in_steps(node: Routine, head: Head, path: list[str]) -> list[str]:
    """What a stored program does first. A function takes its result from the server where that steps through its
    caller. One that will need steps says so now, before it has used up numbers of sequences."""
    assert node.block is not None
    early = ["IF sys.may_step() THEN PERFORM sys.step_needed('COMMIT'); END IF"] * surely_needs_steps(node.block)
    if not node.returns or node.pipelined:
        return early
    taken = f'IF "answer$" IS NOT NULL THEN\n{sequence(_taken(head))}END IF'
    asked = block([f'"answer$" := sys.answered({_question(head, path, node.start)})', taken], [_ANSWER])
    return [f"IF current_setting('ora.answers', true) <> '' THEN\n{asked};\nEND IF", *early]


def autonomous(head: Head, path: list[str], start: int = 0) -> str:
    """The program as PostgreSQL sees it asks the server, which runs it step by step in a session of its own
    (standin/pg/autonomous.py)."""
    settings = ", ".join(f"'{name}', current_setting('{name}', true)" for name in _STATE)
    question = _question(head, path, start, "'as', current_user", f"'settings', jsonb_build_object({settings})")
    asked = [f"\"answer$\" := sys.ask('', {question})", "PERFORM sys.take_settings(\"answer$\" -> 'settings')"]
    return block(["PERFORM sys.before_autonomous()", *asked, *_taken(head)], [_ANSWER])


def _question(head: Head, path: list[str], start: int, *more: str) -> str:
    own = head.parameters[head.by_result :]
    given = ", ".join("NULL" if item.mode == "OUT" else f"({quote(item.name)})::text" for item in own)
    place = f"'path', {literal(json.dumps(path))}::jsonb, 'start', {start}"
    return f"jsonb_build_object({', '.join([place, *more])}, 'arguments', to_jsonb(ARRAY[{given}]::text[]))"


def _taken(head: Head) -> list[str]:
    """The statements that end a program with the server's answer."""
    texts = ["\"answer$\" ->> 'result'"] * head.by_result
    texts += [f"\"answer$\" -> 'out' ->> {number}" for number in range(len(head.parameters) - len(texts))]
    pairs = zip(head.parameters, texts, strict=True)
    back = [f"{quote(item.name)} := {from_stored(text, item.pg)}" for item, text in pairs if item.mode != "IN"]
    result = from_stored("\"answer$\" ->> 'result'", head.returns) if head.returns else ""
    return [*back, f"RETURN {result}"] if head.returns or head.by_result else back


def local_routine(w: ProgramWriter, node: Routine) -> None:
    """FUNCTION or PROCEDURE inside a block, a program or a package's body."""
    name = fold(node.name)
    w.routines[name] = w.member(name)
    if node.block is None and not w.specifies:
        with w.function({}):
            w.modes[name] = head_of(w, node, w.routines[name]).modes
        return
    own = w.package if w.depth == 0 else None
    w.made.append(definition(w, node, w.routines[name], (own.name, name) if own else ()))
