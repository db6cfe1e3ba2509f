"""The options that choose a lab and the form of the answer."""

import functools
import json
import os
import re
import shlex
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

import click

from lab.cli import site_option
from lab.cli.bilingual import echo, lang_option, option, use_language_from_arguments
from lab.cli.output import wrap_prose
from lab.core.errors import Interrupted, LabError
from lab.core.settings import (
    DEFAULT_NAME,
    ENGINES,
    SIZES,
    LabSettings,
    override_settings,
    select_site_from_stored_settings,
    selected_site_folder,
)
from lab.core.text import VARIABLE, Language, Text, _, reader_language
from lab.site.lab_name import load_saved_lab_settings
from lab.training.drills.state import DrillState

# A command that a text tells the reader to type, if it is one of those that take --lab.
QUOTED_COMMAND = re.compile(
    r"`lab ((?:up|stop|down|reset|status|rehearse|faults|inject|heal|bench|"
    r"drill|exercise|shell|serve|plan runbook)\b[^`]*)`"
)
RUN_AGAIN = _("To go on, run the same command again")
ADVICE_AFTER_CTRL_C = {
    "rehearse": _(
        "Finished runs are kept. The same command repairs the replica and starts from its first rehearsal; "
        "`lab stop` switches the replica off"
    ),
    "drill": _("A drill that has begun keeps running. `lab drill` shows how to go on"),
    "exercise": _("An open exercise keeps running. `lab exercise` shows its state"),
    "faults": _("`lab faults heal --all` makes the replica healthy again"),
}


@dataclass(frozen=True)
class Options:
    """The command-line options that many commands share.

    An option that the user did not give is None, except `json`, which is False.
    """

    lab: str | None = None
    subnet: str | None = None
    engine: str | None = None
    size: str | None = None
    inventory: Path | None = None
    json: bool = False
    lang: str | None = None

    @property
    def language(self) -> Language:
        """The language of the command's output.

        `--lang` or $LAB_LANG selects it. If neither is set and a drill in Chinese is running, it is
        Chinese. Otherwise the system locale decides.
        """
        if self.lang:
            return Language(self.lang)
        drilled = (
            not os.environ.get(VARIABLE) and DrillState.for_lab(self.load_saved_lab_settings()).language is Language.ZH
        )
        return Language.ZH if drilled else reader_language()

    def settings_for_new_lab(self) -> LabSettings:
        """Return the settings with which the lab should be built.

        Command-line options have the highest priority. The hospital's configuration comes next, and the
        lab's saved settings come last.
        """
        from lab.site.loader import load_updated_settings  # slow to import

        settings = load_updated_settings(self.lab, self.inventory)
        return override_settings(settings, subnet=self.subnet, engine=self.engine, size=self.size)

    def load_saved_lab_settings(self) -> LabSettings:
        """Return the settings that the lab was built with, or the defaults."""
        return load_saved_lab_settings(self.lab)

    def print_json_or_text(self, json_values: dict[str, Any], text: str) -> None:
        """Print `json_values` as JSON if the user gave `--json`; otherwise print the text `text`."""
        echo(json.dumps(json_values, indent=1) if self.json else self.add_options_to_command_hints(text))

    def print_json_or_prose(self, json_values: dict[str, Any], text: str) -> None:
        """Print like `print_json_or_text`, but fit the text's lines to the terminal."""
        echo(json.dumps(json_values, indent=1) if self.json else wrap_prose(self.add_options_to_command_hints(text)))

    def add_options_to_command_hints(self, text: str) -> str:
        """Add the current `--lab` and `--site` options to each `lab` command that a message suggests.

        Paths in the default lab's state directory are also changed to the selected lab's directory.
        """
        if isinstance(text, Text):
            return Text(self.add_options_to_command_hints(text.en), self.add_options_to_command_hints(text.zh))
        site, lab = selected_site_folder(), f" --lab {self.lab}" if self.lab else ""
        program = shlex.join(["lab", "--site", str(site)]) if site else "lab"
        typed = QUOTED_COMMAND.sub(lambda printed: f"`{program} {printed[1]}{lab}`", text)
        return typed.replace(f".lab/{DEFAULT_NAME}/", f".lab/{self.lab}/") if self.lab else typed


LAB = option("--lab", metavar="NAME", help=_("Name of the lab, if you run several. [default: {}]").format(DEFAULT_NAME))
LANG = lang_option()
ENGINE_AND_SIZE_OPTIONS = (
    option("--engine", type=click.Choice(ENGINES), help=_("Database engine.")),
    option("--size", type=click.Choice(SIZES), help=_("Amount of hospital data.")),
)
INVENTORY = option(
    "--inventory",
    type=click.Path(exists=True, path_type=Path),
    help=_("Description of your real servers. [default: production/ in the site's folder, or in ansible/inventory]"),
)
OPTION_GROUPS = {
    "inventory": (INVENTORY,),
    "new": (
        option("--subnet", metavar="CIDR", help=_("Private subnet for the lab's networks, /20 or larger.")),
        *ENGINE_AND_SIZE_OPTIONS,
        INVENTORY,
    ),
    "kind": ENGINE_AND_SIZE_OPTIONS,
    "lang": (LANG,),
    "json": (option("--json", is_flag=True, help=_("Print the answer as JSON.")),),
}


def add_common_options(*option_groups: str) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """Return a decorator that adds `--lab`, `--site` and other shared options to a command.

    `option_groups` names the options to add, as keys of OPTION_GROUPS. The command's function receives their
    values in one `Options` object, as its first argument.
    """

    def decorate(function: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(function)
        def wrapped(**given: Any) -> Any:
            names = [field.name for field in fields(Options) if field.name in given]
            options = Options(**{name: given.pop(name) for name in names})
            select_site_from_stored_settings(options.lab)
            try:
                with use_language_from_arguments(_lang_arguments_if_language_differs(options)):
                    return function(options, **given)
            except LabError as error:
                error.todo = options.add_options_to_command_hints(error.todo)
                raise
            except KeyboardInterrupt:
                command = click.get_current_context().find_root().invoked_subcommand
                advice = ADVICE_AFTER_CTRL_C.get(str(command), RUN_AGAIN)
                raise Interrupted(
                    _("interrupted", context="Ctrl-C"), todo=options.add_options_to_command_hints(advice)
                ) from None

        for add in reversed([LAB, site_option(), *(add for name in option_groups for add in OPTION_GROUPS[name])]):
            wrapped = add(wrapped)
        return wrapped

    return decorate


def _lang_arguments_if_language_differs(options: Options) -> list[str]:
    """Return `["--lang", options.language]`, or an empty list if that language is already in use."""
    with suppress(LabError):  # reported by whatever needs the settings
        if options.language is not reader_language():
            return ["--lang", options.language]
    return []


@click.command(context_settings={"ignore_unknown_options": True, "allow_extra_args": True})
@LAB
@LANG
def _any_command(**_: object) -> None:
    """Define a dummy command that is used only to read `--lab` and `--lang` from any command line."""


def language_from_arguments(arguments: Sequence[str]) -> Language:
    """Return the language that a command line selects, even if the rest is invalid."""
    try:
        return Options(**_any_command.make_context("lab", list(arguments), resilient_parsing=True).params).language
    except LabError:
        return reader_language()
