"""docs/measurements.md states the conditions of its figures, and `--record` writes only one section."""

import re
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from click.testing import CliRunner

from lab.core.errors import BadInput
from lab.results.analysis.phases import EVENT_NAMES, FIRST_COMMIT
from lab.results.metadata import parse_metadata
from lab.results.store import StoredRun
from lab.results.verdict import Verdict, verdict_from_dict
from tests.bench import alarms, commands, emergency, incidents, nightly, recording, rehearsals, soak, takeover
from tests.bench.detection import format_random_changes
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


def make_verdict(trigger: str, outcome: str = "pass", **figures: float) -> Verdict:
    names = {"procedure": "p", "trigger": trigger, "target": "", "engine": "standin"}
    return verdict_from_dict(
        {**names, "schema": 1, "verdict": outcome, "findings": [], "figures": figures, "limits": {}}
    )


def test_every_benchmark_can_record() -> None:
    for name, benchmark in commands.command.commands.items():
        assert "record" in [option.name for option in benchmark.params], name


def test_every_section_is_of_a_benchmark_and_states_its_conditions() -> None:
    sections = re.findall(r"(?s)<!-- lab bench (\w+) -->(.*?)<!-- end -->", recording.PAGE.read_text("utf-8"))
    assert len(dict(sections)) == len(sections)
    assert sections
    assert {*dict(sections)} <= {*commands.command.commands}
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
    assert "| 44.00 | 44.00 | 10, **missed** |" in text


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
    assert "| `3.1-one-node` | 0/1 |" in text
    assert "- **fail**: `3.1-one-node: freeze, active`" in text
    assert "Date: 2020-01-02\n" in text
    assert "Machine: 9 processors" in text


def test_runs_of_benchmarks_and_sites_do_not_count() -> None:
    with pytest.raises(BadInput, match="No finished"):
        format_newest_runs([make_run("2020-01-01", "pass", wanted=[]), make_run("2020-01-01", "pass", site="ours")])


def test_runs_of_several_engines_are_refused() -> None:
    with pytest.raises(BadInput, match="several"):
        format_newest_runs([make_run("2020-01-01", "pass"), make_run("2020-01-01", "pass", "cut", engine="oracle-xe")])


def test_the_page_has_no_raw_output() -> None:
    assert "```" not in recording.PAGE.read_text("utf-8")


def test_a_long_outage_does_not_hide_a_short_one_over_its_limit() -> None:
    long = make_verdict("long", outage_s=100, outage_limit_s=3600, simulated=True, planned_s=0, lost=0, operations=900)
    short = make_verdict("short", "fail", outage_s=11, outage_limit_s=10, planned_s=0, lost=2, operations=200)
    text = rehearsals.format_section([long, short])
    assert r"| `p` | 1/2 | \*100.00 / 3600 | 11.00 / 10 (short) | none | 2 | 1,100 |" in text
    assert "1 of 2 passed, and 1 have a time with simulated steps." in text
    assert text.endswith("- **fail**: `p: short`")


def test_a_missing_figure_is_not_counted_as_zero() -> None:
    verdicts = [make_verdict("a", outage_s=0, planned_s=0, lost=0, operations=9), make_verdict("b", "unknown")]
    assert "| none (1 not measured) | - | none | 0 (1 not measured) |" in rehearsals.format_section(verdicts)
    assert "| 7 | unknown | - | - | - |" in soak.format_section(verdicts[1], 7)


def test_the_failover_table_uses_the_names_of_the_recorded_phases() -> None:
    names = {*EVENT_NAMES.values(), FIRST_COMMIT, "storage started", "database started"}
    assert takeover.PHASE_TITLES.keys() <= names


def test_a_section_says_what_went_wrong() -> None:
    assert "did not pass: 1" in alarms.format_section(alarms.Watch(1, 2, (), None, ("outage: too long",), ""))
    assert "**not met**" in emergency.format_section(emergency.Openings((None,), (None,), ("fail",)))
    lost_data = incidents.Endured("a then b", 1.0, True, (), ("lost-operations: 1",), "")
    assert incidents.format_section([lost_data]).startswith("Of 1 pairs, 0 recovered by themselves, 0 needed")
    text = format_random_changes("p: a", 9, ["samples[1] removed", "state.tables.a id: 1 to 2", "samples[2] removed"])
    assert text.endswith("6 of 9 changes.\nThe others were in `samples` (2), `state` (1).")


def test_the_nightly_copy_has_a_column_for_each_size() -> None:
    round_ = {
        "seconds": {"export": 1.0, "import": 3.0, "verify": 2.0},
        "urgent_s": {"status": 0.5},
        "dump_bytes": 10**8,
        "by_hand_s": {"plain": {"dump": 1.0, "restore": 1.0}},
        "memory_mib": 60.0,
    }
    sizes = [nightly.of_rounds(size, [round_]) for size in (10**8, 10**9)]
    text = nightly.format_section({"sizes": sizes, "projection": nightly.project(sizes), **nightly.judged(sizes)})
    assert text.startswith("| database | 0.10 GB | 1.00 GB |")
    assert "| by hand, plain, MB/s (ratio) | 50.0 (0.50) | 500.0 (0.50) |" in text
    assert "The budget is **not met**" in text
