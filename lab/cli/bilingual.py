"""click in the reader's language: `--lang` on every command, help texts, and click's own messages."""

from __future__ import annotations

import functools
import os
import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from itertools import pairwise, takewhile
from typing import Any

import click

from lab.core.text import VARIABLE, Language, Text, local, translations

HELP_OPTION = {"help_option_names": ["-h", "--help"]}
EXAMPLE = Text("Example:", "示例：")
LANG_HELP = Text("Language. [default: $LAB_LANG, or the locale's]", "语言。[默认：$LAB_LANG，或系统语言]")
# click's own messages, spelled as its gettext message ids.
CLICK_MESSAGES = (
    Text("Usage:", "用法："),
    Text("Options", "选项"),
    Text("Commands", "命令"),
    Text("required", "必填"),
    Text("default: {default}", "默认：{default}"),
    Text("Error: {message}", "错误：{message}"),
    Text("Try '{command} {option}' for help.", "查看帮助：{command} {option}"),
    Text("Missing command.", "缺少子命令。"),
    Text("Missing argument", "缺少参数"),
    Text("Missing option", "缺少选项"),
    Text("No such command {name!r}.", "没有命令 {name}。"),
    Text("No such option {name!r}.", "没有选项 {name}。"),
    Text("Did you mean {possibility}?", "是不是 {possibility}？"),
    Text("Got unexpected extra argument ({args})", "多余的参数：{args}"),
    Text("Option {name!r} requires an argument.", "选项 {name} 缺少取值。"),
    Text("Option {name!r} does not take a value.", "选项 {name} 不带取值。"),
    Text("Invalid value: {message}", "取值无效：{message}"),
    Text("Invalid value for {param_hint}: {message}", "{param_hint} 的取值无效：{message}"),
    Text("Choose from:\n\t{choices}", "可选：\n\t{choices}"),
    Text("{value!r} is not {choice}.", "不能是 {value!r}，可选：{choice}。"),
    Text("{value!r} is not a valid {number_type}.", "{value!r} 不是有效的数字。"),
    Text("{value} is not in the range {range}.", "{value} 不在 {range} 范围内。"),
    Text("{name} {filename!r} does not exist.", "{filename!r} 不存在。"),
    Text("{name} {filename!r} is a file.", "{filename!r} 是文件，不是目录。"),
    Text("{name} {filename!r} is a directory.", "{filename!r} 是目录，不是文件。"),
    Text("{name} {filename!r} is not readable.", "{filename!r} 无法读取。"),
)


class Option(click.Option):
    """An option that keeps both languages of its help, which click's own would make a plain string."""

    def __init__(self, names: Sequence[str], help: str = "", **settings: Any) -> None:
        super().__init__(names, help=help, **settings)
        self.text = help

    def get_help_record(self, ctx: click.Context) -> tuple[str, str] | None:
        """Return the option's help entry in the reader's language."""
        self.help = local(self.text)
        return super().get_help_record(ctx)


option = functools.partial(click.option, cls=Option)
lang_option = functools.partial(option, "--lang", type=click.Choice([str(code) for code in Language]), help=LANG_HELP)


def echo(text: str = "", *, err: bool = False) -> None:
    """Print a line in the reader's language."""
    click.echo(local(text), err=err)


def localise_command(command: click.Command) -> click.Command:
    """Add `--lang` to a command and its subcommands, and translate their help."""
    description, epilog = vars(command).setdefault("texts", (command.help or "", command.epilog or ""))
    command.help, command.epilog = local(description), local(epilog).replace(EXAMPLE, local(EXAMPLE))
    command.short_help = re.split(r"\n\n|(?<=\.)\s|(?<=。)", command.help)[0]  # which click wraps, and never cuts off
    if not any("--lang" in parameter.opts for parameter in command.params):
        lang_option(expose_value=False)(command)
    if help_option := command.get_help_option(click.Context(command, **{**HELP_OPTION, **command.context_settings})):
        help_option.help = local(Text("Show this message and exit.", "显示本帮助。"))
    for subcommand in getattr(command, "commands", {}).values():
        localise_command(subcommand)
    return command


@contextmanager
def use_language(words: Sequence[str]) -> Iterator[None]:
    """Apply a command line's `--lang` to this process and its children for the duration of the block."""
    before = os.environ.get(VARIABLE)
    arguments = [part for word in takewhile("--".__ne__, words) for part in word.split("=", 1)]
    if language := dict(pairwise(arguments)).get("--lang"):
        os.environ[VARIABLE] = language
    _translate_click()
    try:
        yield
    finally:
        os.environ.pop(VARIABLE, None)
        os.environ.update({VARIABLE: before} if before else {})


def _translate_click() -> None:
    """Replace click's gettext hooks, because it has no catalogues and gettext would ignore `--lang`."""
    chinese = translations(CLICK_MESSAGES)

    def ngettext(singular: str, many: str, count: int) -> str:
        english = singular if count == 1 else many
        return local(Text(english, chinese.get(singular, english)))

    for name in ("core", "exceptions", "formatting", "parser", "types"):
        vars(sys.modules[f"click.{name}"]).update(_=lambda text: ngettext(text, text, 1), ngettext=ngettext)
