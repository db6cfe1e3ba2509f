"""`lab bench NAME --record` replaces the section NAME of docs/measurements.md."""

import os
import platform
import re
import shlex
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import click

from lab.core.errors import BadInput
from lab.core.ownership import replace_file
from lab.core.settings import PROJECT
from lab.rehearsal.readings.environment import describe_machine, package_versions, read_git_state

PAGE = PROJECT / "docs/measurements.md"
CPU_INFO = Path("/proc/cpuinfo")
END_MARKER = "\n<!-- end -->"
UNRECORDED_OPTIONS = ("--record", "--json", "--lab", "--subnet", "--inventory", "--lang", "--against", "--only")
RECORD_OPTION = click.option("--record", is_flag=True, help="Replace this benchmark's section of docs/measurements.md.")


def record_markdown(figures: str, engine: str) -> None:
    """Record the running benchmark's figures, with its command, today's date and a description of this machine."""
    context = click.get_current_context()
    kernel = platform.release().split("-")[0]  # the suffix can name the machine's owner
    conditions = format_conditions(
        dates=[f"{datetime.now(UTC):%Y-%m-%d}"],
        versions=[format_version(package_versions(), read_git_state())],
        engines=[engine],
        machines=[f"{describe_machine()}, {_read_processor_model()}, Linux {kernel}, load {os.getloadavg()[1]:.1f}"],
    )
    replace_section(str(context.command.name), f"- Command: `{_format_command(context)}`\n{conditions}\n\n{figures}")


def format_conditions(
    *, dates: Sequence[str], versions: Sequence[str], engines: Sequence[str], machines: Sequence[str]
) -> str:
    """Return a Markdown list of when and where figures were measured. Equal values are named once."""
    conditions = {"Date": dates, "Version": versions, "Engine": engines, "Machine": machines}
    return "\n".join(f"- {name}: " + ";\n  ".join(sorted(set(values))) for name, values in conditions.items())


def format_version(versions: Mapping[str, str], git: Mapping[str, Any]) -> str:
    """Return the lab's version and, if it is known, the commit."""
    return versions.get("lab", "not recorded") + (f", commit {git['commit'][:8]}" if git else "")


def replace_section(name: str, markdown: str) -> None:
    """Replace the text between a benchmark's two markers, or add its section. Raises BadInput if it has no end."""
    start_marker, text = f"<!-- lab bench {name} -->", PAGE.read_text(encoding="utf-8")
    if start_marker not in text:
        text += f"\n## `lab bench {name}`\n\n{start_marker}{END_MARKER}\n"
    before, _, rest = text.partition(start_marker)
    old_section, end_marker, after = rest.partition(END_MARKER)
    if not end_marker or "<!-- lab bench " in old_section:
        todo = f"Add the line {END_MARKER.strip()} after {start_marker}"
        raise BadInput("This benchmark's section has no end", where=str(PAGE), todo=todo)
    replace_file(PAGE, f"{before}{start_marker}\n\n{markdown}\n{END_MARKER}{after}")
    click.echo(f"recorded: {PAGE}", err=True)


def _read_processor_model() -> str:
    model = re.search(r"(?m)^model name\s*: (.+)", CPU_INFO.read_text(encoding="utf-8"))
    return " ".join(model[1].split()) if model else platform.machine()


def _format_command(context: click.Context) -> str:
    """Return the command with the options that affect its figures. Paths and the lab's name are left out."""
    words = ["lab", "bench", str(context.command.name)]
    for option in context.command.params:
        given, flag = context.params.get(str(option.name)), option.opts[0]
        if not isinstance(option, click.Option) or flag in UNRECORDED_OPTIONS or given is None or given is False:
            continue
        for value in given if option.multiple else [given]:
            words += [flag] if option.is_flag else [flag, str(value)]
    return shlex.join(words)
