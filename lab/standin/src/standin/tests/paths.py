"""Name the folders that the tests use."""

import os
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
DOCS = SOURCE.parent / "docs"
WORKSPACE = SOURCE.parent.parent.parent  # its lock file pins the drivers
DOWNLOADS = Path(os.environ.get("LAB_STATE") or WORKSPACE / ".lab").resolve()
