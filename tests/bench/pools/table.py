"""The table of pools as Markdown, and the copy of its figures that the diagnosis reads."""

from typing import Any

import yaml

from lab.results.diagnosis.pools import MEASUREMENTS_FILE


def format_tables(columns: dict[str, Any]) -> str:
    """Return the figures, the settings and the versions as Markdown. `columns` has the measurement of each fault."""
    first = next(iter(columns.values()))
    rows = [["pool", *columns], ["---"] * (len(columns) + 1)]
    rows += [["*a new logon*", *(str(column["database_s"]) for column in columns.values())]]
    rows += [[name, *(_format_cell(column["cells"][name]) for column in columns.values())] for name in first["cells"]]
    rows += [[], ["pool", "recommended settings"], ["---"] * 2]
    rows += [[pool, ", ".join(f"`{text}`" for text in settings)] for pool, settings in first["settings"].items()]
    cells = [cell for column in columns.values() for cell in column["cells"].values()]
    commits, lost = (sum(cell[figure] for cell in cells) for figure in ("commits", "lost"))
    note = f"{', '.join(first['versions'])}. Of {commits} confirmed rows, {lost} were lost."
    return "\n".join([*(f"| {' | '.join(row)} |" if row else "" for row in rows), "", note])


def save_figures_for_diagnosis(columns: dict[str, Any]) -> None:
    """Replace the figures in the package, which the diagnosis quotes."""
    data = yaml.safe_dump(columns, sort_keys=False, default_flow_style=None, width=200)
    MEASUREMENTS_FILE.write_text(f"# Written by `lab bench pools --record`.\n{data}", encoding="utf-8")


def _format_cell(cell: dict[str, Any]) -> str:
    outage = "**not back**" if cell["outage_s"] is None else cell["outage_s"]
    wait = f"**{cell['hanging']} hanging**" if cell["hanging"] else cell["longest_wait_s"]
    return f"{outage} / {wait}" + (f" / {cell['late_errors']} failed" if cell["late_errors"] else "")
