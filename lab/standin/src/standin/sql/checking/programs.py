"""What a program does, as far as it decides how the program is written."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace

from standin.sql import plsql, tree
from standin.sql.built_ins import KNOWN_PACKAGES
from standin.sql.names import fold
from standin.sql.plsql import Block, Routine, Statement
from standin.sql.tree import Node

RAISING = ("RAISE_APPLICATION_ERROR",)
_STRUCTURES = (Block, plsql.If, plsql.Loop, plsql.Forall)


def last_statements(block: Block) -> tuple[Statement, ...]:
    """Those after which the program of this block is over."""
    bodies = (block.body, *(handler.body for handler in block.handlers))
    return tuple(body[-1] for body in bodies if body)


def needs_steps(block: Block) -> bool:
    """Whether PL/pgSQL cannot run it. A COMMIT at its end can wait for the end of the call."""
    waiting = [item for item in last_statements(block) if isinstance(item, plsql.Transaction) and item.word == "COMMIT"]
    return any(
        isinstance(node, plsql.Transaction | plsql.Goto) and not any(node is item for item in waiting)
        for node in tree.walk(replace(block, declared=()))
    )


def surely_needs_steps(block: Block) -> bool:
    """The same, of a program that changes rows, without its handlers."""
    plain = replace(block, declared=(), handlers=())
    handled = {id(one) for node in tree.walk(plain) if isinstance(node, plsql.Handler) for one in tree.walk(node)}
    nodes = [node for node in tree.walk(plain) if id(node) not in handled and node is not block.body[-1]]
    return any(isinstance(node, plsql.Transaction) for node in nodes) and any(map(is_change, tree.walk(plain)))


def runs_whole(loop: Statement) -> bool:
    """Whether PL/pgSQL can run a loop of a program that needs steps: nothing in it leaves it or may need them."""
    for node in tree.walk(loop):
        called = node.call if isinstance(node, plsql.Invoke) and not node.of_variable else None
        supplied = isinstance(called, tree.Call | tree.Name) and called.path[0] in (*RAISING, *KNOWN_PACKAGES)
        if (
            isinstance(node, plsql.Transaction | plsql.Goto | plsql.Return | plsql.ExecuteImmediate | Routine)
            or (called and not supplied)
            or (isinstance(node, plsql.Exit) and node.label)
            or (isinstance(node, plsql.Raise) and not node.exception)
        ):
            return isinstance(loop, plsql.Forall)
    return True


def is_change(node: Node) -> bool:
    """Whether it is a statement that may change rows by itself."""
    if isinstance(node, plsql.Sql):
        return not isinstance(node.node, tree.Query)
    return isinstance(node, plsql.ExecuteImmediate) and not node.into


# ---- exceptions
def keeps_changes(block: Block) -> bool:
    """Whether a handler goes on after changes of the block's, which PL/pgSQL would undo. What its last statement
    changed is undone in any case when it fails, unless it is made of others."""
    whole = isinstance(block.body[-1], _STRUCTURES) if block.body else False
    nodes = (node for statement in (block.body if whole else block.body[:-1]) for node in tree.walk(statement))
    return any(map(_changes, nodes)) and not all(map(only_raises, block.handlers))


def only_raises(handler: plsql.Handler) -> bool:
    """Whether it ends with an exception, and looks at no rows and no cursor before."""
    looks = any(isinstance(node, tree.Into | plsql.CursorLoop | plsql.Close) for node in tree.walk(handler, True))
    return bool(handler.body) and _raises(handler.body[-1]) and not looks


def _changes(node: Node) -> bool:
    calls = isinstance(node, plsql.Invoke) and not node.of_variable and not _raises(node)
    return calls or is_change(node) or isinstance(node, plsql.ExecuteImmediate | plsql.Open | plsql.Lock)


def _raises(node: Statement) -> bool:
    called = node.call if isinstance(node, plsql.Invoke) else None
    return isinstance(node, plsql.Raise) or (isinstance(called, tree.Call) and called.path == RAISING)


# ---- local routines
def captured(nodes: Iterable[Node], known: Mapping[str, frozenset[str]], outer: set[str]) -> dict[str, frozenset[str]]:
    """PL/pgSQL has no closures: the variables of the program round them (`outer`) that declared routines use, by
    themselves or by what they call. known: those of routines that were declared before. Names are PostgreSQL's."""
    used: dict[str, frozenset[str]] = {}
    for node in nodes:
        if isinstance(node, Routine):
            used[fold(node.name)] = used.get(fold(node.name), frozenset()) | _free_names(node)
    found = {name: names & outer for name, names in used.items()}
    while True:
        every = {**known, **found}
        more = {
            name: names.union(*(every[called] for called in used[name] if called in every))
            for name, names in found.items()
        }
        if more == found:
            return found
        found = more


def _free_names(routine: Routine) -> frozenset[str]:
    """What it names and does not declare itself."""
    found: set[str] = set()
    left: list[tuple[Node, frozenset[str]]] = [(routine, frozenset())]
    while left:
        node, bound = left.pop()
        match node:
            case tree.Name(path=path) | tree.Call(path=path) if path[0] not in bound:
                found.add(fold(path[0]))
            case Routine():
                bound |= {item.name for item in node.parameters}
            case Block():
                bound |= {
                    item.name for item in node.declared if isinstance(item, plsql.Variable | plsql.CursorDeclaration)
                }
            case plsql.Count(name=name) | plsql.CursorLoop(name=name) | plsql.Forall(name=name):
                bound |= {name}
            case plsql.CursorDeclaration():
                bound |= {item.name for item in node.parameters}
        left += [(child, bound) for child in tree.children(node)]
    return frozenset(found)
