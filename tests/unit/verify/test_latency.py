"""Response times and errors of each operation, measured without a fault."""

import json
from dataclasses import replace
from math import inf
from pathlib import Path

import pytest

from lab.plan.limits import Limits
from lab.rehearsal.runner import RunResult
from lab.results.verdict import Finding, Outcome, Verdict
from lab.verify.answer.page import write_decision_html
from lab.verify.answer.text_report import format_report_for_terminal
from lab.verify.comparison.latency import LatencyComparison, estimate_shift
from lab.verify.comparison.measurement import WITHOUT_FAULT, Measurement, read_measurement
from tests.stored_values import make_state
from tests.unit.verify.test_comparison import decide, parse


def stored(folder: Path, charge_s: float, *, errors: int = 0, charges: int = 40) -> RunResult:
    """Return a run with registrations and charges. Those after the measured period are very slow."""
    folder.mkdir(parents=True)
    limits = Limits(operations=("register", "charge"), added_latency_s=1.0, rto_s=10).as_dict()
    (folder / "run.json").write_text(json.dumps({"limits": limits, "purpose": "change"}))
    (folder / "state.json").write_text(json.dumps(make_state(time=200, unix=1200).to_json()))
    (folder / "timeline.json").write_text(json.dumps([{"time": 0.0, "until": 90.0, "kind": "fault", "name": "none"}]))
    lines = []
    for operation, usual, count in (("register", 0.02, 40), ("charge", charge_s, charges)):
        for number in range(count):
            begin, phase = number * 5.0, "fail" if operation == "charge" and number < errors else "ok"
            took = (3.0 if begin > 90 else usual) * (0.8 + number % 5 / 10)
            record = {"desk": operation, "operation": operation, "key": f"{operation}-{number}", "attempt": 1}
            record |= {"server": "a", "request": {}, "response": None, "error": None}
            answer = {"time": begin + took, "phase": phase, "error": "500 (ORA-04098)" if phase == "fail" else None}
            lines += [{"time": begin, "phase": "invoke", **record}, record | answer]
    (folder / "history.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
    return RunResult(
        folder, Verdict("", WITHOUT_FAULT, "", "standin", Outcome.PASS, (), {"outage_s": 0}, limits), folder
    )


def read(run: RunResult, pressure: float = 0.3) -> Measurement:
    """Return the figures of a run on a machine with this CPU pressure."""
    write_cpu_samples(run, (0, 1000, pressure))
    return read_measurement(run)


def write_cpu_samples(run: RunResult, *periods: tuple[float, float, float]) -> None:
    samples = [{"start": start, "end": end, "pressure": pressure} for start, end, pressure in periods]
    (run.path / "cpu.json").write_text(json.dumps({"samples": samples}))


def measured(folder: Path, charge_s: float = 0.03, **after: int) -> LatencyComparison:
    """Compare a replica whose charges take 30 ms with one whose charges take `charge_s`."""
    runs = stored(folder / "before", 0.03), stored(folder / "after", charge_s, **after)
    return LatencyComparison(WITHOUT_FAULT, *([read(run)] for run in runs))


def test_the_interval_holds_the_true_difference(tmp_path: Path) -> None:
    charge, register = (operation.as_dict() for operation in measured(tmp_path, 0.08).operations)
    assert 40 < charge["interval_ms"][0] < 50 < charge["interval_ms"][1] < 60
    assert charge["answers"] == [19, 19]
    assert register["interval_ms"][0] < 0 < register["interval_ms"][1]


def test_what_was_not_measured_is_not_zero(tmp_path: Path) -> None:
    comparison = measured(tmp_path, charges=0)
    charge = comparison.operations[1].as_dict()
    assert charge["median_ms"][1] is charge["errors"][1] is charge["difference_ms"] is None


@pytest.mark.parametrize(
    ("charges", "first_line"),
    [
        ([{"charge_s": 0.01}], "GO  no problems found"),
        ([{"charge_s": 0.045}], "GO  no problems found"),
        ([{"charge_s": 0.08}], "GO  `charge` is slower"),
        ([{"charge_s": 0.13}] * 2, "CANNOT TELL  `charge` may be too slow"),
        ([{"charge_s": 0.3}] * 2 + [{}], "NO-GO  `charge` is slower: "),
        ([{"charge_s": 0.3}] * 3, "CANNOT TELL  `charge` may be too slow"),
        ([{"charge_s": 0.5, "charges": 4}, {}], "CANNOT TELL  `charge` "),
        ([{"charge_s": 0.5}, {"charges": 4}], "CANNOT TELL  `charge` "),
        ([{"errors": 5}, {}], "CANNOT TELL  `charge` fails"),
        ([{"charges": 1}] * 2, "CANNOT TELL  `charge` has too few answers"),
        ([{"charges": 2}, {}], "GO  no problems found"),
        ([{"errors": 1}, {}], "CANNOT TELL  `charge` fails without a fault: 0 errors before, 1 after"),
        ([{"errors": 5}] * 2 + [{}], "NO-GO  ORA-04098; `charge` fails without a fault: 0 errors before, 5 after"),
    ],
)
def test_exactly_these_runs_after_the_baseline_give_the_answer(tmp_path: Path, charges: list, first_line: str) -> None:
    options = ({"charge_s": 0.03, **changed} for changed in ({}, *charges))
    served = (read(stored(tmp_path / str(number), **values)) for number, values in enumerate(options))
    report = decide(parse("5 | 5 | 5"), served)
    assert next(format_report_for_terminal(report)).startswith(first_line)
    assert list(served) == []


def test_the_terminal_shows_only_the_operations_that_differ(tmp_path: Path) -> None:
    served = measured(tmp_path, 0.08)
    report = decide(parse("5 | 5 | 5"), iter([*served.before, *served.after]), folder=tmp_path)
    rows = [line.split()[0] for line in format_report_for_terminal(report) if " ms  " in line]
    assert rows == ["charge"]
    assert "register" in write_decision_html(report, "").read_text()


@pytest.mark.parametrize(("m", "n", "critical_u"), [(3, 4, None), (4, 4, 0), (5, 5, 2), (6, 8, 8), (10, 10, 23)])
def test_the_bounds_agree_with_the_published_table_for_five_percent(m: int, n: int, critical_u: int | None) -> None:
    lower = estimate_shift([-old for old in range(m)], [m * new for new in range(n)])[1]  # the differences: 0, 1, 2, …
    assert lower == (-inf if critical_u is None else critical_u)


@pytest.mark.parametrize(
    ("pressure", "starved", "overloaded"), [(0.79, False, False), (0.8, False, True), (0, True, True)]
)
def test_a_run_from_80_percent_or_a_starved_one_is_overloaded(tmp_path: Path, pressure, starved, overloaded) -> None:
    run = stored(tmp_path / "run", 0.03)
    assert read(replace(run, verdict=replace(run.verdict, starved=starved)), pressure).overloaded is overloaded


def test_the_longest_wait_is_counted_from_the_first_attempt(tmp_path: Path) -> None:
    run = stored(tmp_path / "run", 0.03)
    record = {"desk": "pharmacy", "operation": "dispense", "key": "locked", "server": "a", "request": {}}
    record |= {"response": None, "error": None}
    with (run.path / "history.jsonl").open("a") as ledger:
        for attempt, (begin, phase, end) in enumerate(((110.0, "info", 112.0), (112.1, "ok", 125.0)), 1):
            for time, what in ((begin, "invoke"), (end, phase)):
                ledger.write(json.dumps({"time": time, "phase": what, "attempt": attempt, **record}) + "\n")
    write_cpu_samples(run, (0, 110, 0.1), (110, 125, 0.9), (125, 200, 0.1))
    result = read_measurement(run)
    assert result.outage_s == 15
    assert result.reason.startswith("a client waited 15.0 s for `dispense`")
    assert result.overloaded, "the load during that wait counts"


def test_a_failed_test_transaction_is_followed_by_the_failing_operations(tmp_path: Path) -> None:
    run = stored(tmp_path / "run", 0.03)
    health = Finding("steady-state", Outcome.FAIL, "not healthy", {}, ("after: a: the test transaction failed",))
    abort = Finding("completed", Outcome.UNKNOWN, "The rehearsal did not complete: Waited (still not: charge at a)")
    result = read(replace(run, verdict=replace(run.verdict, findings=(health, abort))))
    assert result.reason == "a: the test transaction failed; Waited (still not: charge at a)"


def test_an_operation_that_the_change_removes_is_named(tmp_path: Path) -> None:
    comparison = measured(tmp_path)
    del comparison.after[0].times_ms["charge"]
    assert comparison.added_or_removed_operations == ["charge"]
    assert [operation.name for operation in comparison.operations] == ["register"]


def test_a_single_error_is_only_a_doubt(tmp_path: Path) -> None:
    comparison = measured(tmp_path, errors=1)
    assert not comparison.reason_to_reject
    assert "`charge` fails without a fault" in comparison.doubt


def test_the_usual_errors_of_more_runs_are_not_more_errors(tmp_path: Path) -> None:
    runs = measured(tmp_path, errors=3).after
    comparison = LatencyComparison(WITHOUT_FAULT, runs, runs * 3)
    assert not (comparison.reason_to_reject)
    assert not (comparison.doubt)


def test_without_samples_for_the_period_the_whole_runs_pressure_counts(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("lab.results.run_data.RunData.cpu_pressure", 0.9)
    assert read_measurement(stored(tmp_path / "run", 0.03)).overloaded


@pytest.mark.parametrize(("fault", "outage_s"), [("hang-ce00", 2.3), ("power-loss", 0)])
def test_a_broken_program_is_timed_by_the_probe_that_waited_for_it(tmp_path: Path, fault: str, outage_s: float) -> None:
    run = stored(tmp_path / "run", 0.03)
    (run.path / "run.json").write_text("{}")
    (run.path / "timeline.json").write_text(json.dumps([{"time": 50.0, "kind": "fault", "name": fault}]))
    record = {"desk": "a probe", "operation": "(probe)", "server": "a", "attempt": 1, "request": {}}
    record |= {"response": None, "error": None}
    with (run.path / "history.jsonl").open("a") as ledger:
        for key, begin, end in (("hung", 50.1, 52.4), ("much later", 80.0, 89.0)):
            for time, phase in ((begin, "invoke"), (end, "info")):
                ledger.write(json.dumps({"time": time, "phase": phase, "key": key, **record}) + "\n")
    assert read(run).outage_s == outage_s
