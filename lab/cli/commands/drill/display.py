"""Output shared by the drill commands: notifications, tables and status lights."""

from collections.abc import Iterable, Sequence
from typing import Any

from rich.box import SIMPLE_HEAD
from rich.cells import cell_len
from rich.table import Table

from lab.cli.bilingual import echo
from lab.cli.options import Options
from lab.cli.output import wrap_to_terminal
from lab.cli.progress import progress
from lab.core.text import _, local
from lab.results.report.table import literal_console, wide_console
from lab.training.drills import words
from lab.training.drills.state import DrillState

COLUMN_TITLES = (_("server"), _("role"), _("status light"))
ACTIVE = _(" (has the database)")
LIGHTS_ONLY_NOTE = _("In a drill you see only status lights. `lab drill check` suggests where to look.")


def print_unread_and_get_drill_state(options: Options) -> DrillState:
    """Print the drill messages that the trainee has not yet seen, and return the lab's `DrillState`."""
    drill_state = DrillState.for_lab(options.load_saved_lab_settings())
    for call in drill_state.pop_unread_notifications() if drill_state.is_attempt_in_progress() else ():
        echo(
            options.add_options_to_command_hints(
                f"{words.unix_time_to_server_datetime(call.at, drill_state.read_drill_json()['zone']):%H:%M}  "
                + words.describe_event(call)
            ),
            err=True,
        )
    return drill_state


def ask_drill(options: Options, request: str, **detail: Any) -> Any:
    """Print the unread messages, send a request to the running drill, and show progress until it answers."""
    drill_state = print_unread_and_get_drill_state(options)
    with progress(quiet=options.json):
        return drill_state.send_request(request, **detail)


def format_table(headings: Iterable[str], rows: Iterable[Sequence[object]]) -> str:
    """Render a text table in the reader's language, no wider than the terminal."""
    grid = Table(*map(local, headings), box=SIMPLE_HEAD, padding=(0, 1, 0, 0), show_edge=False)
    for row in rows:
        grid.add_row(*(local(str(cell)) for cell in row))
    for column in grid.columns:
        column.overflow = "fold"
        cells = [str(cell) for cell in column.cells]
        if all(cell.isascii() and " " not in cell for cell in cells):  # names and figures stay in one piece
            column.width = max(map(cell_len, [*cells, *str(column.header).split()]))
    console = literal_console(color_system=None, width=wide_console().width)
    with console.capture() as captured:
        console.print(grid)
    return "\n".join(line.rstrip() for line in captured.get().splitlines())


def print_server_states_during_drill(options: Options) -> int:
    """Print the short table of server states that `lab status` shows during a drill.

    Return the exit status: 1 if there is a problem, otherwise 0.
    """
    state = ask_drill(options, "check")
    lights = [light for light in state["lamps"] if not (light["well"] and light["host"].startswith("bmc-"))]
    rows = [
        (light["host"], light["role"], light["lamp"] + (ACTIVE if light["host"] == state["active"] else ""))
        for light in lights
    ]
    down = [words.DOWN.format(words.AREAS[area]) for area in state["desks"]]
    healthy = not down and all(light["well"] for light in lights)
    answer = {"healthy": healthy, "active": state["active"], "lamps": lights, "down": state["desks"]}
    options.print_json_or_text(
        answer,
        words.LINES.join([format_table(COLUMN_TITLES, rows), "", *map(wrap_to_terminal, [*down, LIGHTS_ONLY_NOTE])]),
    )
    return 0 if healthy else 1
