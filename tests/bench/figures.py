"""Formatting and storage of benchmark results."""

import json
import os
from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from lab.core.ownership import replace_file
from lab.core.settings import LabSettings, runs_root_folder
from lab.rehearsal.readings.environment import read_git_state


def store(kind: str, figures: Mapping[str, Any], settings: LabSettings) -> Path:
    """Keep the figures: `runs/bench/<kind>-<UTC time>.json`."""
    path = runs_root_folder() / "bench" / f"{kind}-{datetime.now(UTC):%Y%m%dT%H%M%SZ}.json"
    path.parent.mkdir(parents=True, exist_ok=True)
    machine = {"processors": os.cpu_count(), "load": [round(load, 2) for load in os.getloadavg()]}
    circumstances = {
        "engine": settings.engine,
        "size": settings.size,
        "git": read_git_state(),
        "machine": machine,
    }
    replace_file(path, json.dumps({**circumstances, **figures}, indent=1) + "\n")
    return path


def two_digits(value: float | None) -> str:
    """Format with two digits, or as a dash if unknown."""
    return "-" if value is None else f"{value:.2f}"


def markdown_table(titles: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a Markdown table."""
    head, *body = (f"| {' | '.join(cells)} |" for cells in (titles, *rows))
    return "\n".join([head, "|---" * len(titles) + "|", *body])
