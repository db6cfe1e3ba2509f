"""Every kind of event that the code can record has a text, and the forms say only what the run recorded."""

import ast
import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC
from functools import cache
from pathlib import Path
from types import SimpleNamespace

import pytest

from lab.core.settings import PROJECT
from lab.core.text import Language, local
from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from lab.training.dossier.events import NOT_LOGGED, describe_timeline_entry
from lab.training.dossier.run_summary import RunSummary
from lab.training.dossier.wording import WORDING
from lab.training.drills.words import EVENTS
from tests.stored_values import make_entry
from tests.unit.results.checkers.sound_run import sound_run

parse = cache(ast.parse)


@cache
def read_sources() -> tuple[str, ...]:
    """Read the code that can record events. A measurement has a dossier of its own, without a log of events."""
    paths = [*PROJECT.glob("lab/**/*.py"), *PROJECT.glob("tests/rehearsals/**/*.py")]
    return tuple(path.read_text() for path in paths if path.relative_to(PROJECT).parts[1] not in ("standin", "measure"))


def find_calls(sources: tuple[str, ...], name: str) -> Iterator[tuple[ast.FunctionDef, ast.Call]]:
    nodes = (node for source in sources if f"{name}(" in source for node in ast.walk(parse(source)))
    for function in (node for node in nodes if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)):
        for call in (node for node in ast.walk(function) if isinstance(node, ast.Call)):
            if name == getattr(call.func, "attr", getattr(call.func, "id", "")):
                yield function, call


class KindFinder:
    """Follows the `kind` of an event back through callers, variables and constants to its possible strings."""

    def __init__(self, sources: tuple[str, ...]) -> None:
        self.sources, self.seen = sources, set()

    def passed_to(self, name: str, position: int = 1, keyword: str = "kind") -> Iterator[str]:
        if (name, position, keyword) in self.seen:
            return
        self.seen.add((name, position, keyword))
        for function, call in find_calls(self.sources, name):
            named = {item.arg: item.value for item in call.keywords}
            for argument in filter(None, [*call.args[position : position + 1], named.get(keyword)]):
                for kind in self.values_of(argument, function):
                    if kind == "decision":  # each decision needs its own text
                        yield from (f"decision.{what}" for what in self.values_of(named["name"], function))
                    else:
                        yield kind

    def values_of(self, node: ast.expr, function: ast.FunctionDef) -> list[str]:
        if isinstance(node, ast.Constant):
            return [node.value]
        if isinstance(node, ast.IfExp):
            return self.values_of(node.body, function) + self.values_of(node.orelse, function)
        if isinstance(node, ast.Attribute) and ast.unparse(node.value) == "Kind":
            return [getattr(Kind, node.attr)]
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "EntryKind":
            return self.values_of(node.args[0], function)
        if ast.unparse(node) == "event.kind":  # copied from a line of a log
            parsed = {"record_cluster_events": "ClusterEvent"}.get(function.name, "DrillTimelineEvent")
            return list(self.passed_to(parsed))
        assert isinstance(node, ast.Name), f"{function.name}: write the kind {ast.unparse(node)} as a constant"
        args = function.args
        positional = [arg.arg for arg in args.args if arg.arg != "self"]
        defaults = dict(zip(positional[::-1], args.defaults[::-1], strict=False))
        defaults |= {arg.arg: value for arg, value in zip(args.kwonlyargs, args.kw_defaults, strict=True)}
        if node.id in (*positional, *defaults):
            position = positional.index(node.id) if node.id in positional else 99
            default = self.values_of(defaults[node.id], function) if defaults.get(node.id) else []
            return [*default, *self.passed_to(function.name, position, node.id)]
        scopes: list[ast.AST] = [function]
        if node.id.isupper():
            modules = (parse(text) for text in self.sources if node.id in text and f"def {function.name}(" in text)
            scopes = [find_defining_module(tree, node.id) for tree in modules if function in ast.walk(tree)]
        values = [value for tree in scopes for value in assigned(tree, node.id)]
        assert values, f"{function.name}: write the kind {node.id} as a constant"
        return [kind for value in values for kind in self.values_of(value, function)]


def find_defining_module(tree: ast.Module, name: str) -> ast.Module:
    for node in tree.body:
        if isinstance(node, ast.ImportFrom) and node.module and any(alias.name == name for alias in node.names):
            return parse((PROJECT / f"{node.module.replace('.', '/')}.py").read_text())
    return tree


def assigned(tree: ast.AST, name: str) -> Iterator[ast.expr]:
    for node in (node for node in ast.walk(tree) if isinstance(node, ast.Assign)):
        targets, values = (getattr(side, "elts", [side]) for side in (node.targets[0], node.value))
        yield from (value for target, value in zip(targets, values, strict=False) if getattr(target, "id", "") == name)


def find_kinds_without_text(sources: tuple[str, ...]) -> set[str]:
    kinds = set(KindFinder(sources).passed_to("TimelineEntry"))
    assert kinds >= {*NOT_LOGGED, "change", "fenced", "takeover", "site_failover"}
    return {kind for kind in kinds - NOT_LOGGED if not {f"mark.{kind}", f"mark.{kind}.ok", f"told.{kind}"} & {*WORDING}}


def test_every_kind_of_timeline_entry_has_a_text() -> None:
    assert find_kinds_without_text(read_sources()) == set()


def test_every_kind_of_drill_event_has_a_text() -> None:
    assert {"typed", "hint"} <= set(KindFinder(read_sources()).passed_to("DrillTimelineEvent")) <= set(EVENTS)


@pytest.mark.thorough
def test_new_kinds_and_decisions_without_a_text_are_found() -> None:
    planted = """
FLOODED = "flood"
def rehearse(record, hospital):
    record.add_timeline_entry(FLOODED, 1)
    record.add_timeline_entry("decision", 2, name="go home")
    hospital.inject("freeze", "active", kind="surprise")
"""
    assert find_kinds_without_text((*read_sources(), planted)) == {"flood", "decision.go home", "surprise"}


def summarise(run_data: RunData) -> RunSummary:
    return RunSummary(1, SimpleNamespace(), Path("/missing"), run_data, compute_run_verdict(run_data), UTC)


def test_entries_are_described_by_what_they_record() -> None:
    summary = summarise(sound_run())
    for kind, name, detail, text in [
        ("decision", "fail over to the standby", {}, "simulated decision to fail over to the standby"),
        ("decision", "go home", {}, "recorded as: decision: go home"),
        ("flood", "", {}, "recorded as: flood"),
        ("fault", "switchover", {"host": ""}, "staged by the test: switchover"),  # not the fault of that name
        ("change", "standby-transport-stopped", {"host": "standby-server"}, "stops the redo transport"),
        ("step", "", {"status": "ok"}, "run by the lab"),
    ]:
        assert text in describe_timeline_entry(summary, make_entry(1, kind, name, detail=detail))


def test_every_text_can_be_filled_in() -> None:
    summary, detail = summarise(sound_run()), {"to": "dr", "desks_of": "appserver-1", "change": "3 to 2"}
    detail |= {"lost": [], "services": {}, "wanted": "refused", "said": "no"}
    for key in (key for key in WORDING if key.startswith("mark.")):
        status = 2 if key == "mark.attempt" else "ok"
        text = describe_timeline_entry(summary, make_entry(1, *key.split(".")[1:], detail={**detail, "status": status}))
        assert local(text, Language.ZH) != text
        assert "recorded as" not in text


def test_each_outage_has_its_group_and_limit() -> None:
    run_data = sound_run()
    late = summarise(replace(run_data, limits=replace(run_data.limits, rto_s=0.5)))
    assert len(re.findall(r"\S+: [\d.]+ s \(limit 0.5 s\)", late.outages_text)) == 2
    assert summarise(run_data).was_back_in_time
    assert not late.was_back_in_time
