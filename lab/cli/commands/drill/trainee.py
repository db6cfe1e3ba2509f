"""The trainee's commands while the clock runs."""

import sys
from collections.abc import Mapping
from typing import Any

import click

from lab.cli.bilingual import echo
from lab.cli.commands.drill.display import ask_drill, print_unread_and_get_drill_state
from lab.cli.options import Options, add_common_options
from lab.core.errors import BadInput
from lab.core.text import _, local
from lab.training.drills import words
from lab.training.drills.spare_parts import PARTS

STILL_WRONG = _("Still wrong:")
SOLVED_MESSAGE = _("Everything is in order. `lab drill done` ends the drill.")


@click.command("hint", help=_("Get the next hint; it costs ten points."), epilog="Example: lab drill hint")
@add_common_options("lang", "json")
def print_next_hint(options: Options) -> None:
    """Print the drill's next hint."""
    drill_state = print_unread_and_get_drill_state(options)
    text = drill_state.send_request("hint")
    heard = words.LINES.join(map(words.describe_event, drill_state.pop_unread_notifications()))
    options.print_json_or_prose({"hint": text}, heard if text else _("There are no more hints."))


@click.command(
    "call",
    help=_(
        "Call the hardware engineer to SERVER.\n\n"
        "He replaces PART ({}) and switches the server on. Without PART, he asks. "
        "A needless visit costs points and minutes."
    ).format(", ".join(PARTS)),
    epilog="Example: lab drill call dbserver-a power-supply",
)
@click.argument("server")
@click.argument("part", required=False)
@add_common_options("lang", "json")
def ask_engineer_to_replace_part(options: Options, server: str, part: str | None) -> None:
    """Ask the drill's simulated engineer to replace a hardware part of a server, and print the reply."""
    drill_state = print_unread_and_get_drill_state(options)
    drill_state.require_running_drill()
    part = part or _prompt_for_hardware_part(options, server)
    part = next((key for key, spare in PARTS.items() if part in (spare.name.en, spare.name.zh)), part)
    _show_reply(options, ask_drill(options, "call", host=server, part=part))


def _prompt_for_hardware_part(options: Options, server: str) -> str:
    echo(options.add_options_to_command_hints(words.WHICH_PART.format(host=server)), err=True)
    if not sys.stdin.isatty():
        todo = _("Run `lab drill call {} PART`").format(server)
        raise BadInput(_("The engineer has not set off yet"), todo=todo)
    return str(click.prompt(local(_("Part (Ctrl-C hangs up)")), err=True)).strip()


@click.command(
    "power",
    help=_("Switch servers on or off.\n\n`array` stands for the whole disk array."),
    epilog="Example: lab drill power dbserver-a dbserver-b on",
)
@click.argument("servers", nargs=-1, required=True)
@click.argument("state", type=click.Choice(["on", "off"]))
@add_common_options("lang", "json")
def switch_server_power(options: Options, servers: tuple[str, ...], state: str) -> None:
    """Switch servers on or off during a drill."""
    _show_reply(options, ask_drill(options, "power", hosts=servers, on=state == "on"))


@click.command(
    "tell",
    help=_(
        "Telephone departments or a cashier.\n\n"
        "WHOM is the departments' usual application server, and WHAT the server to use now. "
        "Or WHOM is a cashier's PC, and WHAT the code that approves its price list, or `prices` to load the newest."
    ),
    epilog="Example: lab drill tell appserver-2 appserver-1",
)
@click.argument("whom")
@click.argument("what")
@add_common_options("lang", "json")
def simulate_phone_call_to_staff(options: Options, whom: str, what: str) -> None:
    """Simulate a telephone call to the hospital's staff during a drill.

    If `whom` is an application server, its clients move to the server `what`. If `whom` is a cashier's
    PC, `what` is the code that approves its price list, or `prices` to load the newest list.
    """
    _show_reply(options, ask_drill(options, "tell", whom=whom, message=what))


@click.command(
    "check",
    help=_("Show what departments and status lights still report.\n\nExit status: 0 nothing, 1 something."),
    epilog="Example: lab drill check",
)
@add_common_options("lang", "json")
def show_unfixed_problems_command(options: Options) -> int:
    """Print the drill's remaining problems."""
    return print_remaining_drill_problems(options, ask_drill(options, "check"))


def print_remaining_drill_problems(options: Options, recovery_status: Mapping[str, Any]) -> int:
    """Print the problems that the trainee must still fix in the running drill.

    Return the exit status: 1 if a problem remains, otherwise 0.
    """
    concerns = words.describe_remaining_problems(recovery_status)
    working = [] if recovery_status["desks"] or recovery_status.get("elsewhere") else [words.WORKING]
    lines = [STILL_WRONG, *("  " + line for line in concerns), *working] if concerns else [SOLVED_MESSAGE]
    options.print_json_or_prose({"concerns": concerns}, words.LINES.join(lines))
    return 1 if concerns else 0


def _show_reply(options: Options, reply: str) -> None:
    options.print_json_or_prose({"said": reply}, reply)


COMMANDS = (
    print_next_hint,
    ask_engineer_to_replace_part,
    switch_server_power,
    simulate_phone_call_to_staff,
    show_unfixed_problems_command,
)
