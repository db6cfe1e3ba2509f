"""Detection of false alarms by `lab bench alarms`."""

import subprocess
import sys
from types import SimpleNamespace
from typing import Any

from tests.bench.alarms import LOOP, Watch, alarms_since, busy_machine, lines

LOG = """\
1797842411.100000 dbserver-a corosync[12]:   [TOTEM ] A processor failed, forming new configuration
1797842411.200000 dbserver-a pacemaker-controld[14]:  notice: Result of monitor operation for database on dbserver-a: ok
"""


class Quiet:
    """A lab whose first database server has this log, and the second one an empty one."""

    topology = SimpleNamespace(group=lambda _: [SimpleNamespace(name=name) for name in ("dbserver-a", "dbserver-b")])

    def exec(self, host: str, command: list[str]) -> Any:
        assert command[-2:] == ["--since", "@1797842400"]
        return SimpleNamespace(stdout=LOG if host == "dbserver-a" else "")


def test_lost_heartbeat_is_an_alarm_and_a_successful_probe_is_not() -> None:
    alarms = alarms_since(Quiet(), 1797842400.0)  # type: ignore[arg-type]
    assert len(alarms) == 1
    assert alarms[0].startswith("dbserver-a: ")
    assert "A processor failed" in alarms[0]


def test_any_event_is_reported_and_is_not_quiet() -> None:
    good = Watch(60.0, 2, (), 0.3, (), "run")
    assert good.quiet
    assert lines(good) == ["60 min beside 2 busy programs: 0 false alarms, longest outage 0.3 s"]
    bad = Watch(60.0, 2, ("dbserver-a: A processor failed",), None, ("lost-operations: 1 lost",), "run")
    assert not bad.quiet
    assert len(lines(bad)) == 3


def test_the_busy_programs_are_ended_with_the_measurement() -> None:
    with busy_machine(1, 3600.0):
        pass  # leaving waits for them


def test_a_busy_program_ends_by_itself_when_its_time_is_over() -> None:
    subprocess.run([sys.executable, "-c", LOOP, "0"], check=True, timeout=60)
