"""Logging for the array's programs."""

from __future__ import annotations

import sys


def log_line(line: str) -> None:
    """Log one line to standard error, for the systemd journal."""
    print(line, file=sys.stderr, flush=True)
