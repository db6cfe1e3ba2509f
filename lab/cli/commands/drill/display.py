"""What the drill's commands share: the telephone, tables, and the lamps that stand in for `lab status`."""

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

HEADS = (Text("server", "服务器"), Text("role", "用途"), Text("lamp", "指示灯"))
ACTIVE = Text(" (has the database)", "（数据库在此运行）")
LAMPS_ONLY = Text(
    "In a drill you see lamps only. `lab drill check` suggests where to look.",
    "演练中只显示指示灯。`lab drill check` 会建议从哪里查起。",
)


def trainees_room(options: Options) -> Room:
    """Where this lab's drill is asked. Calls that have come in meanwhile are printed first."""
    room = Room.of(options.stored_settings())
    for call in room.calls() if room.running() else ():
        echo(options.pasteable(f"{words.clock(call.at, room.facts()['zone']):%H:%M}  " + words.told(call)), err=True)
    return room


def table(heads: Iterable[str], rows: Iterable[Sequence[object]]) -> str:
    """In the reader's language."""
    made = Table(*map(local, heads), box=SIMPLE_HEAD, pad_edge=False, show_edge=False)
    for row in rows:
        made.add_row(*(local(str(cell)) for cell in row))
    console = Console(width=200, markup=False, highlight=False)
    with console.capture() as captured:
        console.print(made)
    return "\n".join(line.rstrip() for line in captured.get().splitlines())


def show_lamps(options: Options) -> int:
    """`lab status` during a drill. Exit status: 0 no lamp or department reports a problem, 1 one does."""
    state = trainees_room(options).ask("check")
    lamps = [one for one in state["lamps"] if not (one["well"] and one["host"].startswith("bmc-"))]
    rows = [
        (one["host"], one["role"], one["lamp"] + (ACTIVE if one["host"] == state["active"] else "")) for one in lamps
    ]
    down = [words.DOWN.format(words.AREAS[area]) for area in state["desks"]]
    healthy = not down and all(one["well"] for one in lamps)
    answer = {"healthy": healthy, "active": state["active"], "lamps": lamps, "down": state["desks"]}
    options.show(answer, words.LINES.join([table(HEADS, rows), "", *down, LAMPS_ONLY]))
    return 0 if healthy else 1
