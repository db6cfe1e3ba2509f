"""docs/measurements.md states the conditions of its figures, and `--record` writes only one section."""

import re
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from click.testing import CliRunner

from lab.core.errors import BadInput
from lab.results.metadata import parse_metadata
from lab.results.store import StoredRun
from lab.results.verdict import verdict_from_dict
from tests.bench import commands, recording, takeover
from tests.bench.rehearsals import format_newest_runs

OTHER_SECTION = "<!-- lab bench soak -->\nkept\n<!-- end -->\n"


@pytest.fixture
def page(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    path = tmp_path / "measurements.md"
    path.write_text(f"title\n<!-- lab bench takeover -->\noutdated\n<!-- end -->\n{OTHER_SECTION}")
    monkeypatch.setattr(recording, "PAGE", path)
    return path


def make_run(date: str, outcome: str, trigger: str = "freeze", **metadata: Any) -> StoredRun:
    names = {"procedure": "3.1-one-node", "trigger": trigger, "target": "active", "engine": "standin"}
    verdict = verdict_from_dict({**names, "schema": 1, "verdict": outcome, "findings": [], "figures": {}, "limits": {}})
    return StoredRun(Path(), parse_metadata({**names, "started": date, "wanted": [trigger], **metadata}), verdict)


def test_every_benchmark_can_record() -> None:
    for name, benchmark in commands.command.commands.items():
        assert "record" in [option.name for option in benchmark.params], name


def test_every_section_is_of_a_benchmark_and_states_its_conditions() -> None:
    sections = re.findall(r"(?s)<!-- lab bench (\w+) -->(.*?)<!-- end -->", recording.PAGE.read_text("utf-8"))
    assert len(dict(sections)) == len(sections)
    assert {*dict(sections)} == {*commands.command.commands}
    for name, text in sections:
        conditions = re.findall(r"(?m)^- (Date|Version|Engine|Machine): ", text)
        assert len(conditions) == 4, name


def test_a_benchmark_replaces_its_own_section_only_when_asked(page: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    lab = SimpleNamespace(settings=SimpleNamespace(engine="oracle-xe"))
    monkeypatch.setattr(commands, "_replica", lambda *_: nullcontext((lab, None)))
    monkeypatch.setattr(commands, "store", lambda *_: "")
    monkeypatch.setattr(takeover, "takeover_scenarios", lambda _: [None])
    monkeypatch.setattr(takeover, "measure", lambda *_: takeover.Takeovers("freeze", (44.0,)))
    arguments = ["takeover", "--runs", "1", "--production", "--lab", "private"]
    CliRunner().invoke(commands.command, arguments, catch_exceptions=False)
    assert "outdated" in page.read_text()
    CliRunner().invoke(commands.command, [*arguments, "--record"], catch_exceptions=False)
    text = page.read_text()
    assert text.startswith("title\n")
    assert text.endswith(OTHER_SECTION)
    assert "outdated" not in text
    assert "`lab bench takeover --runs 1 --production`" in text
    assert "Engine: oracle-xe" in text
    assert "44.00  over" in text


def test_a_missing_section_is_added_once(page: Path) -> None:
    before = page.read_text()
    recording.replace_section("alarms", "first")
    recording.replace_section("alarms", "second")
    added = "\n## `lab bench alarms`\n\n<!-- lab bench alarms -->\n\nsecond\n\n<!-- end -->\n"
    assert page.read_text() == before + added


def test_a_section_without_an_end_leaves_the_page_unchanged(page: Path) -> None:
    page.write_text(text := f"<!-- lab bench takeover -->\n{OTHER_SECTION}")
    with pytest.raises(BadInput):
        recording.replace_section("takeover", "new")
    assert page.read_text() == text


def test_the_newest_run_counts_even_if_it_failed() -> None:
    text = format_newest_runs([make_run("2020-01-01", "pass"), make_run("2020-01-02", "fail", machine="9 processors")])
    assert "| fail |" in text
    assert "| pass |" not in text
    assert "Date: 2020-01-02\n" in text
    assert "Machine: 9 processors" in text


def test_runs_of_benchmarks_and_sites_do_not_count() -> None:
    with pytest.raises(BadInput, match="No finished"):
        format_newest_runs([make_run("2020-01-01", "pass", wanted=[]), make_run("2020-01-01", "pass", site="ours")])


def test_runs_of_several_engines_are_refused() -> None:
    with pytest.raises(BadInput, match="several"):
        format_newest_runs([make_run("2020-01-01", "pass"), make_run("2020-01-01", "pass", "cut", engine="oracle-xe")])
