"""A file system that is filled, until the fault is healed."""

import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.replica.faults.full_disk import FILLER
from tests.unit.replica.faults.test_program_faults import fill

pytestmark = pytest.mark.machine


@pytest.fixture
def disk(tmp_path: Path) -> Iterator[Path]:
    """Provide a file system of one MiB."""
    place = tmp_path / "disk"
    place.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "lab-test", str(place)], check=True)
    try:
        yield place
    finally:
        subprocess.run(["umount", str(place)], check=True)


def test_a_full_disk_takes_not_a_byte_more(disk: Path) -> None:
    assert fill(disk).returncode == 0
    with pytest.raises(OSError, match="No space left"):
        (disk / "more").write_text("x" * 8192)
    (disk / FILLER).unlink()
    assert shutil.disk_usage(disk).free == 1 << 20
