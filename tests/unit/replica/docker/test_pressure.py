"""Measurement of CPU pressure."""

from pathlib import Path

import pytest

from lab.replica.docker.pressure import CpuWaitTimeMeter

TEXT = "some avg10=1.00 avg60=2.00 avg300=3.00 total={}\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=7\n"


def test_pressure_is_a_share_of_elapsed_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    source, clock = tmp_path / "cpu", iter([100.0, 110.0])
    monkeypatch.setattr("lab.replica.docker.pressure.time.monotonic", lambda: next(clock))
    source.write_text(TEXT.format(5_000_000))
    measured = CpuWaitTimeMeter(source)
    source.write_text(TEXT.format(8_000_000))
    assert measured.cpu_wait_fraction == 0.3


@pytest.mark.parametrize("text", [None, "", "nothing known\n"])
def test_missing_kernel_pressure_data_is_not_an_error(tmp_path: Path, text: str | None) -> None:
    source = tmp_path / "cpu"
    if text is not None:
        source.write_text(text)
    assert CpuWaitTimeMeter(source).cpu_wait_fraction is None
