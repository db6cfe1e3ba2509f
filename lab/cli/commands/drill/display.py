"""Output shared by the drill commands: notifications, tables and status lights."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from rich.box import SIMPLE_HEAD
from rich.console import Console
from rich.table import Table

from lab.cli.bilingual import echo
from lab.cli.options import Options
from lab.core.text import Text, local
from lab.training.drills import words
from lab.training.drills.state import Room

HEADS = (Text("server", "服务器"), Text("role", "用途"), Text("status light", "指示灯"))
ACTIVE = Text(" (has the database)", "（数据库在此运行）")
LAMPS_ONLY = Text(
    "In a drill you see only status lights. `lab drill check` suggests where to look.",
    "演练中只显示指示灯。`lab drill check` 会建议从哪里查起。",
)


def trainees_room(options: Options) -> Room:
    """Print the trainee's unread notifications, and return the lab's drill state."""
    room = Room.of(options.stored_settings())
    for call in room.calls() if room.running() else ():
        echo(options.pasteable(f"{words.clock(call.at, room.facts()['zone']):%H:%M}  " + words.told(call)), err=True)
    return room


def table(heads: Iterable[str], rows: Iterable[Sequence[object]]) -> str:
    """Render a text table in the reader's language."""
    grid = Table(*map(local, heads), box=SIMPLE_HEAD, pad_edge=False, show_edge=False)
    for row in rows:
        grid.add_row(*(local(str(cell)) for cell in row))
    console = Console(width=200, markup=False, highlight=False)
    with console.capture() as captured:
        console.print(grid)
    return "\n".join(line.rstrip() for line in captured.get().splitlines())


def show_lamps(options: Options) -> int:
    """Print the status lights, as `lab status` does during a drill. Return 1 if there is a problem, else 0."""
    state = trainees_room(options).ask("check")
    lamps = [light for light in state["lamps"] if not (light["well"] and light["host"].startswith("bmc-"))]
    rows = [
        (light["host"], light["role"], light["lamp"] + (ACTIVE if light["host"] == state["active"] else ""))
        for light in lamps
    ]
    down = [words.DOWN.format(words.AREAS[area]) for area in state["desks"]]
    healthy = not down and all(light["well"] for light in lamps)
    answer = {"healthy": healthy, "active": state["active"], "lamps": lamps, "down": state["desks"]}
    options.show(answer, words.LINES.join([table(HEADS, rows), "", *down, LAMPS_ONLY]))
    return 0 if healthy else 1
