"""The sections of `lab bench mutants` and `lab bench changes`: how many defects the checkers found."""

import re
from collections import Counter
from collections.abc import Sequence


def format_mutants(*, detected: int, planted: int, skipped: int) -> str:
    """Return the result of the planted defects as Markdown sentences."""
    return f"The checkers found {detected} of {planted} defects. {skipped} more had no suitable stored run."


def format_random_changes(rehearsal: str, count: int, unnoticed: Sequence[str]) -> str:
    """Return the result of the random changes as Markdown sentences.

    Args:
        rehearsal: The name of the changed run.
        count: The number of all changes.
        unnoticed: A description of each change that no checker noticed. It begins with the part of the run.
    """
    text = f"In a run of `{rehearsal}`, the checkers noticed {count - len(unnoticed)} of {count} changes."
    parts = Counter(re.split(r"\W", change)[0] for change in unnoticed)
    places = ", ".join(f"`{part}` ({number})" for part, number in sorted(parts.items()))
    return f"{text}\nThe others were in {places}." if parts else text
