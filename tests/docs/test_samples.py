"""The sample reports in docs/samples. After a whole suite, `python -m tests.docs.test_samples` renews them."""

import os
import re

import pytest

from lab.core.settings import PROJECT, runs_root_folder
from lab.core.text import VARIABLE, Language
from lab.rehearsal.suites.overview import write_newest_overview
from lab.results.report.page import write_report
from lab.results.store import stored_runs

SAMPLES = PROJECT / "docs" / "samples"
PROCEDURES = ("3.1-one-node", "3.1-both-nodes", "dr-failover")
MAX_BYTES = 1_000_000


def write_samples(language: Language) -> None:
    """Copy the overview of the stored runs, and the newest report of each of PROCEDURES."""
    os.environ[VARIABLE] = language
    folder = SAMPLES / language
    folder.mkdir(parents=True, exist_ok=True)
    overview = write_newest_overview().path.read_text(encoding="utf-8")
    for procedure in PROCEDURES:
        report = write_report(stored_runs(procedure)[-1].path)
        (folder / f"{procedure}.html").write_bytes(report.read_bytes())
        overview = overview.replace(str(report.relative_to(runs_root_folder())), f"{procedure}.html")
    without_other_links = re.sub(r'<a href="[^"]*/report.html">(.*?)</a>', r"\1", overview, flags=re.DOTALL)
    (folder / "index.html").write_text(without_other_links, encoding="utf-8")


@pytest.mark.parametrize("language", Language)
def test_the_overview_links_to_three_reports_in_its_language(language: Language) -> None:
    folder = SAMPLES / language
    links = set(re.findall(r'<a href="([^#"]+)"', (folder / "index.html").read_text(encoding="utf-8")))
    assert links == {f"{procedure}.html" for procedure in PROCEDURES}
    for name in ("index.html", *links):
        page = (folder / name).read_text(encoding="utf-8")
        assert f'<html lang="{language}">' in page
        assert not re.findall(r"\S*/(?:runs|\.lab|\.venv|home|root|tmp)/\S*", page)


@pytest.mark.style
def test_the_samples_are_small() -> None:
    assert sum(page.stat().st_size for page in SAMPLES.glob("*/*")) < MAX_BYTES


if __name__ == "__main__":
    for each in Language:
        write_samples(each)
