"""What runs the lab and what ships into the containers is locked to the versions that the tests run with."""

import re
from pathlib import Path

import pytest

from lab.core.settings import PROJECT

WHOLE = "requirements-dev.lock"
LOCKS = [
    "requirements.lock",
    "docs/requirements.lock",
    *(f"lab/{part}/requirements.lock" for part in ("standin/image", "sample/his", "sample/cashier")),
]


def pins(path: Path) -> dict[str, str]:
    return dict(re.findall(r"^([A-Za-z0-9_.-]+)==([^ ;\\]+)", path.read_text(), re.MULTILINE))


@pytest.mark.parametrize("lock", LOCKS)
def test_each_lock_file_agrees_with_the_full_lock_file(lock: str) -> None:
    whole, part = pins(PROJECT / WHOLE), pins(PROJECT / lock)
    assert part, f"{lock} pins nothing"
    assert {name: version for name, version in part.items() if whole.get(name) != version} == {}


@pytest.mark.parametrize("lock", [WHOLE, *LOCKS])
def test_a_lock_names_no_registry(lock: str) -> None:
    assert not re.search(r"https?://|--index|--find-links", (PROJECT / lock).read_text())
