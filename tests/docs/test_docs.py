"""The documents name what exists, and what exists is named in the documents."""

import re
from pathlib import Path

import pytest

from lab.core.settings import ANSIBLE, PROJECT

pytestmark = pytest.mark.style
TOUR = (PROJECT / "docs" / "tour.md").read_text()


@pytest.mark.parametrize("role", sorted(path.name for path in (ANSIBLE / "roles").iterdir() if path.is_dir()))
def test_every_role_is_in_the_tour_and_has_a_readme(role: str) -> None:
    assert f"`{role}`" in TOUR
    test_no_link_is_broken(f"ansible/roles/{role}/README.md")


@pytest.mark.parametrize("document", ["README.md", "README.zh.md"])  # `make docs` checks the pages of the site
def test_no_link_is_broken(document: str) -> None:
    path = PROJECT / document
    for target in re.findall(r"\]\(([^)#:]+)[)#]", path.read_text()):
        assert (path.parent / target).exists(), f"{document}: {target}"


def test_every_path_in_the_tour_exists() -> None:
    for row in re.findall(r"^\| (`[^|]+`[^|]*) \|", TOUR, re.MULTILINE):
        for place in re.findall(r"`([^`]+)`", row):
            exists = any((base / place).exists() for base in (PROJECT, ANSIBLE))
            assert exists, f"docs/tour.md: {place}"


def test_the_makefile_documents_its_targets() -> None:
    text = Path(PROJECT / "Makefile").read_text()
    phony = re.search(r"^\.PHONY: (.*)$", text, re.MULTILINE)
    assert phony
    in_guide = re.findall(r"^\| `(test-[a-z]+)` \|", (PROJECT / ".github/CONTRIBUTING.md").read_text(), re.MULTILINE)
    for target in set(phony.group(1).split()) - set(in_guide):
        assert re.search(rf"^{target}:.*## ", text, re.MULTILINE), f"make {target} has no description"
