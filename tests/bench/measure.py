"""What `lab measure` costs: `python -m tests.bench.measure`. It needs no replica."""

import os
import time
from pathlib import Path

from lab.core.wait import deliberate_sleep
from tests.integration.measure.conftest import start_database
from tests.integration.measure.harness import TABLE, new_command
from tests.unit.results.test_measurement import make_run, served, store

MINUTES, HOURS = 4, 8


def read_usage(pid: int) -> tuple[float, float]:
    """Return a process's CPU seconds, and its resident memory in MB."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    ticks, pages = int(fields[11]) + int(fields[12]), int(fields[21])
    return ticks / os.sysconf("SC_CLK_TCK"), pages * os.sysconf("SC_PAGE_SIZE") / 1e6


def measure_running() -> None:
    with start_database() as primary, start_database(standby=True) as standby, new_command() as command:
        command.start(primary.dsn, "or", standby.dsn, *TABLE, "--rto=60")
        for minute in range(1, MINUTES + 1):
            before, _memory = read_usage(command.process.pid)
            deliberate_sleep(60)
            after, memory = read_usage(command.process.pid)
            print(f"minute {minute}: {(after - before) / 60:.1%} of one core, {memory:.1f} MB", flush=True)
        assert command.interrupt() == 0, command.output  # the figures count only for a healthy measurement


def measure_report() -> None:
    with new_command() as command:
        os.environ["LAB_STATE"], end = str(command.folder / ".lab"), HOURS * 3600
        run_data = make_run(served(1, 0, end // 2), served(2, end // 2 + 10, end, "B"), end=end)
        path = store(run_data, command.folder / "runs")
        print(f"{len(run_data.history)} records, {(path / 'history.jsonl').stat().st_size / 1e6:.0f} MB")
        for words in (("report",), ("report", "--check")):
            began, memory, process = time.monotonic(), 0.0, command.lab(*words).process
            while process.poll() is None:
                memory = max(memory, read_usage(process.pid)[1])
                deliberate_sleep(0.1)
            assert process.returncode == 0, command.output
            print("lab", *words, f"took {time.monotonic() - began:.1f} s and {memory:.0f} MB", flush=True)


if __name__ == "__main__":
    measure_report()
    measure_running()
