"""A count of one is followed by the singular."""

import pytest

from lab.core.text import Text
from lab.results.checkers.plurals import with_singulars


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("PATIENTS: 1 rows are missing, 1 harmless ones", "PATIENTS: 1 row is missing, 1 harmless one"),
        ("11 rows, 0.1 rows, 1,001 rows; appserver-1 answers late", None),
    ],
)
def test_only_a_count_of_one_is_changed(message: str, expected: str | None) -> None:
    assert with_singulars(Text(message, "")) == (expected or message)
