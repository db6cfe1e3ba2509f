"""click in the reader's language: `--lang` on every command, help texts, and click's own messages."""

import functools
import os
import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from itertools import pairwise, takewhile
from typing import Any

import click

from lab.core.text import VARIABLE, Language, Text, _, local, translations

HELP_OPTION = {"help_option_names": ["-h", "--help"]}
EXAMPLE = _("Example:")
LANG_HELP = _("Language. [default: $LAB_LANG, or the locale's]")
# click's own messages, spelled as its gettext message ids.
CLICK_MESSAGES = (
    _("Usage:"),
    _("Options"),
    _("Commands"),
    _("required"),
    _("default: {default}"),
    _("Error: {message}"),
    _("Try '{command} {option}' for help."),
    _("Missing command."),
    _("Missing argument"),
    _("Missing option"),
    _("No such command {name!r}."),
    _("No such option {name!r}."),
    _("Did you mean {possibility}?"),
    _("Got unexpected extra argument ({args})"),
    _("Option {name!r} requires an argument."),
    _("Option {name!r} does not take a value."),
    _("Invalid value: {message}"),
    _("Invalid value for {param_hint}: {message}"),
    _("Choose from:\n\t{choices}"),
    _("{value!r} is not {choice}."),
    _("{value!r} is not a valid {number_type}."),
    _("{value} is not in the range {range}."),
    _("{name} {filename!r} does not exist."),
    _("{name} {filename!r} is a file."),
    _("{name} {filename!r} is a directory."),
    _("{name} {filename!r} is not readable."),
)


class BilingualOption(click.Option):
    """A command-line option whose help text can be shown in English or in Chinese.

    A normal `click.Option` converts its help text to a plain string, which loses the Chinese.
    """

    def __init__(self, names: Sequence[str], help: str = "", **settings: Any) -> None:
        super().__init__(names, help=help, **settings)
        self.text = help

    def get_help_record(self, ctx: click.Context) -> tuple[str, str] | None:
        """Return the option's help entry in the reader's language."""
        self.help = local(self.text)
        return super().get_help_record(ctx)


option = functools.partial(click.option, cls=BilingualOption)
lang_option = functools.partial(option, "--lang", type=click.Choice([str(code) for code in Language]), help=LANG_HELP)


def echo(text: str = "", *, err: bool = False) -> None:
    """Print a line in the reader's language."""
    click.echo(local(text), file=sys.stderr if err else sys.stdout)  # click's own streams bypass a progress line


def translate_help_and_add_lang_option(command: click.Command) -> click.Command:
    """Translate the help texts of a command and its subcommands, and give each a `--lang` option."""
    description, epilog = vars(command).setdefault("texts", (command.help or "", command.epilog or ""))
    command.help, command.epilog = local(description), local(epilog).replace(EXAMPLE, local(EXAMPLE))
    command.short_help = re.split(r"\n\n|(?<=\.)\s|(?<=。)", command.help)[0]  # which click wraps, and never cuts off
    if not any("--lang" in parameter.opts for parameter in command.params):
        lang_option(expose_value=False)(command)
    if help_option := command.get_help_option(click.Context(command, **{**HELP_OPTION, **command.context_settings})):
        help_option.help = local(_("Show this message and exit."))
    for subcommand in getattr(command, "commands", {}).values():
        translate_help_and_add_lang_option(subcommand)
    return command


@contextmanager
def use_language_from_arguments(words: Sequence[str]) -> Iterator[None]:
    """Use the language that `--lang` selects in the arguments `words`, until the `with` block ends.

    The language applies to the messages of this process and of its child processes.
    """
    before = os.environ.get(VARIABLE)
    arguments = [part for word in takewhile("--".__ne__, words) for part in word.split("=", 1)]
    if language := dict(pairwise(arguments)).get("--lang"):
        os.environ[VARIABLE] = language
    _translate_click_messages()
    try:
        yield
    finally:
        os.environ.pop(VARIABLE, None)
        os.environ.update({VARIABLE: before} if before else {})


def _translate_click_messages() -> None:
    """Make the click library print its own messages, such as "Usage:", in the user's language.

    Its gettext functions are replaced, because click has no translations and gettext ignores `--lang`.
    """
    chinese = translations(CLICK_MESSAGES)

    def ngettext(singular: str, many: str, count: int) -> str:
        english = singular if count == 1 else many
        return local(Text(english, chinese.get(singular, english)))

    for name in ("core", "exceptions", "formatting", "parser", "types"):
        vars(sys.modules[f"click.{name}"]).update(_=lambda text: ngettext(text, text, 1), ngettext=ngettext)
