"""What a hospital's own command must guarantee, where it takes the place of one of the replica's."""

from functools import cache
from pathlib import Path

from lab.core.text import Text
from lab.core.yamlfile import BilingualText, read_and_validate_yaml


def find_guarantee(run: str) -> Text | None:
    """Return the entry of guarantees.yml with the longest key that begins a command line, or None."""
    guarantees = _read_guarantees()
    starts = [start for start in guarantees if f"{run} ".startswith(f"{start} ")]
    return guarantees[max(starts, key=len)] if starts else None


@cache
def _read_guarantees() -> dict[str, Text]:
    return read_and_validate_yaml(Path(__file__).with_suffix(".yml"), dict[str, BilingualText])
