"""A text keeps both languages on its way to the reader, and the source has no message that lacks one."""

import ast
import copy
import json
import re
from collections.abc import Iterator
from string import Formatter

import pytest

from lab.core.errors import BadInput, LabError
from lab.core.settings import PROJECT
from lab.core.text import COMMA, LOCALE, Language, Text, reader_language, restored, translations

DOWN = Text("{} is down", "{} 已停机")
# Programs that run on the replica's servers or on a cashier's PC, and pytest's own options.
EXEMPT = (
    "bundle/installer.py",  # runs before the lab and its catalogue are installed
    "standin/",
    "sample/his/",
    "sample/cashier/",
    "services/array/",
    "services/bmc/",
    "services/dbclient/",
    "services/emergency/",
    "services/standby/",
    "sample/emergency/",
    "rehearsal/pytest_plugin",
    "health/suite/conf",
)
# Function -> the position of the argument that a user reads.
READ = dict.fromkeys(("say", "_say", "send_progress", "progress", "echo", "CheckFailed", "assert_none", "LabError"), 0)
READ |= {error.__name__: 0 for error in LabError.__subclasses__()} | {
    "print_json_or_text": 1,
    "wait_until": 2,
    "Finding": 2,
}
COLLECTED = ("wrong", "problems", "concerns", "reasons")


def test_a_text_inside_a_text_keeps_its_chinese() -> None:
    error = BadInput("[" + COMMA.join([DOWN.format("a"), "{b}"]) + "]", todo=Text("Wait", "请稍候"))
    line = Text("failed: {why}", "失败：{why}").format(why=error)
    assert line == "failed: [a is down, {b}]. Wait"
    assert copy.deepcopy(line).zh == "失败：[a 已停机，{b}]。请稍候"


def test_json_is_english_and_the_chinese_comes_back() -> None:
    values = {"details": (DOWN.format("a"), "name", 7)}
    read, chinese = json.loads(json.dumps([values, translations(values)]))
    assert read == {"details": ["a is down", "name", 7]}
    assert restored(read, chinese)["details"][0].zh == "a 已停机"


@pytest.mark.parametrize(
    ("environment", "language"),
    [({}, "en"), ({"LANG": "zh_CN.UTF-8"}, "zh"), ({"LANG": "zh_CN", "LAB_LANG": "en"}, "en"), ({"LANG": "de"}, "en")],
)
def test_explicit_language_overrides_the_locale(monkeypatch, environment: dict[str, str], language: str) -> None:
    for name in ("LAB_LANG", *LOCALE):
        monkeypatch.setenv(name, environment.get(name, ""))
    assert reader_language() is Language(language)


def name_of(node: ast.AST) -> str:
    return getattr(node, "id", getattr(node, "attr", ""))


def literals(node: ast.AST | None, names: dict[str, ast.expr]) -> Iterator[str]:
    """Yield the plain strings that an expression may give."""
    match node:
        case ast.Constant(value=str(text)):
            yield text
        case ast.JoinedStr(values=parts):
            yield "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in parts)
        case ast.Name(id=name):
            yield from literals(names.get(name), {})
        case ast.IfExp(body=one, orelse=other) | ast.BinOp(left=one, right=other):
            yield from (*literals(one, names), *literals(other, names))
        case ast.ListComp(elt=one) | ast.GeneratorExp(elt=one) | ast.Call(func=ast.Attribute(value=one, attr="format")):
            yield from literals(one, names)
        case ast.List(elts=parts) | ast.BoolOp(values=parts):
            yield from (text for part in parts for text in literals(part, names))


def messages(node: ast.AST, yields: bool) -> Iterator[ast.AST | None]:
    """Yield what this node hands to a reader. yields: generators give messages here, as in checkers."""
    match node:
        case ast.Call(func=ast.Attribute(value=to, attr="append"), args=[value]) if name_of(to) in COLLECTED:
            yield value
        case ast.Call(func=function, args=args, keywords=keywords):
            yield from args[READ.get(name_of(function), len(args)) :][:1]
            yield from (keyword.value for keyword in keywords if keyword.arg in ("todo", "help"))
        case ast.Assign(targets=[to]) | ast.AugAssign(target=to) | ast.AnnAssign(target=to) if name_of(to) in COLLECTED:
            yield node.value
        case ast.Yield() if yields:
            yield node.value


def is_english(text: str) -> bool:
    return bool(re.search(r"[A-Za-z]{2} [a-z{`]|\} [a-z]{2}", re.sub(r"(?<=`)[^`]*(?=`)|(?<=\{)[^}]*| -\w+", "", text)))


def fields(template: str) -> set[str]:
    names = [name for _, name, _, _ in Formatter().parse(template) if name is not None]
    return {name or str(number) for number, name in enumerate(names)}


def lacking(source: str, yields: bool = True) -> Iterator[str]:
    """Messages without Chinese, and those whose Chinese asks for a value that the English is not given."""
    nodes = list(ast.walk(ast.parse(source)))
    names = {name_of(child.targets[0]): child.value for child in nodes if isinstance(child, ast.Assign)}
    for node in nodes:
        yield from (text for message in messages(node, yields) for text in literals(message, names) if is_english(text))
        if isinstance(node, ast.Call) and name_of(node.func) == "Text" and len(node.args) == 2:
            en, zh = ("".join(literals(argument, {})) for argument in node.args)
            templates = all(isinstance(argument, ast.Constant) for argument in node.args)
            if (is_english(en) and zh.isascii() and is_english(zh) and " -" not in en) or (
                templates and not fields(zh) <= fields(en)
            ):
                yield en


@pytest.mark.style
def test_every_message_has_both_languages() -> None:
    files = {str(path.relative_to(PROJECT / "lab")): path for path in (PROJECT / "lab").rglob("*.py")}
    untranslated = [
        f"{name}: {text}"
        for name, path in files.items()
        if not name.startswith(EXEMPT)
        for text in lacking(
            path.read_text(encoding="utf-8"),
            name.startswith(
                (
                    "results/analysis/",
                    "results/checkers/",
                    "health/suite/",
                    "site/",
                    "provision/",
                    "schema/",
                    "cli/site_check",
                    "sample/checkers/",
                )
            ),
        )
    ]
    assert not untranslated, "write _(english):\n" + "\n".join(untranslated)


@pytest.mark.parametrize(
    "source",
    [
        'raise BadInput(f"No host {name}")',
        'raise BadInput(WHAT, todo="Run `lab up`")',
        'summary = "not healthy" if wrong else GOOD\nFinding(name, verdict, summary)',
        'wrong += [f"{key} is missing" for key in keys]',
        'say(Text("starting the servers", "starting the servers"))',
        'Text("{host} is down", "{hots} 已停机")',
    ],
)
def test_a_message_that_lacks_a_language_is_found(source: str) -> None:
    assert list(lacking(source))
