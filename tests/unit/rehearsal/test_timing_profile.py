"""The timing profile `rac`: its limit, its name in the verdict, and the switch of Corosync."""

import subprocess
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import LabSettings
from lab.core.timing import TimingProfile
from lab.core.topology import read_topology
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.readings.departures import find_unproved_clauses
from lab.replica.cluster_timing import CONFIGURATION, apply_timing_profile, restore_default_timing
from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import RunData
from lab.results.verdict import Outcome, verdict_from_dict
from tests.sample_site import SAMPLE
from tests.stored_values import with_detail, with_metadata
from tests.unit.rehearsal.test_proof import AUTOMATIC, claiming
from tests.unit.results.checkers.sound_run import BACK_AT, FAULT_AT, sound_run

PLAN_LIMITS = read_emergency_plan().limits("3.1-one-node", [AUTOMATIC])


def run_with_outage(seconds: float, timing: str, cpu_pressure: float) -> RunData:
    """Return a sound run in which everything after the outage happens later."""

    def delayed(time: float) -> float:
        return time + seconds - (BACK_AT - FAULT_AT) if time >= BACK_AT else time

    run = sound_run()
    workload = run.timeline_entries("workload")[0]
    return replace(
        with_metadata(run, timing=timing, plan_limits=PLAN_LIMITS.as_dict()),
        limits=PLAN_LIMITS.for_timing(TimingProfile(timing)),
        history=tuple(replace(record, time=delayed(record.time)) for record in run.history),
        probes=tuple(replace(record, time=delayed(record.time)) for record in run.probes),
        timeline=(*run.faults, replace(with_detail(workload, cpu_pressure=cpu_pressure), until=delayed(workload.end))),
    )


@pytest.mark.parametrize("cpu_pressure", [0.1, 0.79])
@pytest.mark.parametrize(
    ("seconds", "timing", "expected"),
    [(34, "rac", Outcome.PASS), (57, "rac", Outcome.FAIL), (34, "default", Outcome.FAIL)],
)
def test_each_profile_has_its_own_limit(seconds: int, timing: str, expected: Outcome, cpu_pressure: float) -> None:
    verdict = compute_run_verdict(run_with_outage(seconds, timing, cpu_pressure), checkers=["outage"])
    assert (verdict.verdict, verdict.timing) == (expected, timing)
    assert not any("looser" in caveat for caveat in verdict.caveats)


@pytest.mark.parametrize(("timing", "rto_s", "proves"), [("rac", 40, True), ("rac", 60, False), ("default", 40, False)])
def test_a_clause_is_proved_only_within_the_limit_of_the_profile(timing: str, rto_s: int, proves: bool) -> None:
    run = claiming(AUTOMATIC, rto_s=rto_s)
    run = with_metadata(run, timing=timing)
    assert (find_unproved_clauses(read_emergency_plan(), SAMPLE, run) == {}) is proves


def test_a_verdict_of_an_earlier_version_has_the_default_profile() -> None:
    stored = compute_run_verdict(sound_run(), checkers=["outage"]).as_dict()
    del stored["timing"]
    assert verdict_from_dict(stored).timing == "default"


def test_a_profile_that_corosync_ignores_is_reported_and_removed_later(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("lab.replica.cluster_timing.PAUSE_TIMER_S", 0)

    def run_on_node(node: str, argv: list[str]) -> SimpleNamespace:
        if any("sed -i" in word for word in argv):
            subprocess.run([word.replace(CONFIGURATION, str(tmp_path / node)) for word in argv], check=True)
        return SimpleNamespace(stdout="totem.token (u32) = 1000\ntotem.token_retransmit (u32) = 238")

    lab: Any = SimpleNamespace(
        exec=run_on_node, topology=read_topology(LabSettings()), settings=SimpleNamespace(state=tmp_path)
    )
    files = [tmp_path / "dbserver-a", tmp_path / "dbserver-b"]
    for file in files:
        file.write_text("token: 1000\n")
    with pytest.raises(StepFailed, match="does not run with the timing profile rac"):
        apply_timing_profile(lab, TimingProfile.RAC)
    assert all("token: 30000" in file.read_text() for file in files)
    assert restore_default_timing(lab)
    assert {file.read_text() for file in files} == {"token: 1000\n"}
    assert not restore_default_timing(lab)
