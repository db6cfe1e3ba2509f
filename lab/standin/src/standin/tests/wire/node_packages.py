"""Programs for Node beside the packages that their folder's lock has."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
from pathlib import Path

import pytest

from standin.tests.paths import DOWNLOADS

_INSTALL = ("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--silent")


def installed(folder: Path) -> Path:
    """A copy of the folder with its packages, made once, outside the project's files. Skips the test without npm."""
    if not (shutil.which("node") and shutil.which("npm")):
        pytest.skip("node and npm are not installed")
    files = sorted(folder.iterdir())
    name = hashlib.sha256(b"".join(path.read_bytes() for path in files)).hexdigest()[:16]
    place = DOWNLOADS / "cache" / f"{folder.name.replace('_', '-')}-{name}"
    if not (place / "complete").exists():
        place.mkdir(parents=True, exist_ok=True)
        for path in files:
            shutil.copy(path, place)
        done = subprocess.run(_INSTALL, cwd=place, capture_output=True, text=True, timeout=300)
        assert done.returncode == 0, done.stderr
        (place / "complete").touch()
    return place


def run(program: Path, *account: str) -> dict[str, str | None]:
    """What each of the program's checks gave: None, or what went wrong."""
    command = ["node", str(program), *account]
    done = subprocess.run(command, cwd=program.parent, capture_output=True, text=True, timeout=180)
    reports = [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]
    assert reports, done.stderr
    assert (done.returncode == 0) == all(one["error"] is None for one in reports), done.stderr
    return {one["name"]: one["error"] for one in reports}
