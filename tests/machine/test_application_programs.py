"""CE00 or CE01 is hit alone: two stand-ins for the programs in a process namespace of their own, as in a server."""

import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.core.wait import wait_until
from lab.replica.faults import processes
from lab.replica.faults.application_programs import list_application_pids
from lab.replica.faults.processes import read_process_state
from lab.replica.faults.registry import get_fault_by_name

pytestmark = pytest.mark.machine
HOST = "appserver-1"
PROGRAM = "HIS_INSTANCE={} bash -c 'exec -a \"any application\" sleep 600' &"


class Server:
    """A minimal fake lab for the program faults."""

    topology: Any = read_topology(LabSettings("ceprog", "10.208.48.0/20"))


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    script = f"{PROGRAM.format('CE00')} {PROGRAM.format('CE01')} wait; sleep 600"
    unshare = subprocess.Popen(["unshare", "--pid", "--fork", "--kill-child", "bash", "-c", script])
    try:
        first = wait_until(lambda: _child(unshare.pid), 60, "the first process of the namespace")
        monkeypatch.setattr(processes, "get_container_init_pid", lambda _, host: first if host == HOST else 0)
        lab = Server()
        wait_until(
            lambda: all(list_application_pids(lab, HOST, name) for name in ("CE00", "CE01")), 60, "both programs"
        )
        yield lab
    finally:
        unshare.kill()
        unshare.wait()


def _child(pid: int) -> int:
    children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, text=True).stdout.split()
    return int(children[0]) if children else 0


def test_killing_one_program_leaves_the_other_running(server: Any) -> None:
    other = list_application_pids(server, HOST, "CE01")
    assert get_fault_by_name("kill-ce00").inject(server, HOST) == "processes of CE00 gone: 1 of 1"
    assert not list_application_pids(server, HOST, "CE00")
    assert list_application_pids(server, HOST, "CE01") == other
    assert get_fault_by_name("kill-ce00").leftovers(server) == []


def test_a_hung_program_is_detected_and_resumes(server: Any) -> None:
    fault = get_fault_by_name("hang-ce01")
    fault.inject(server, HOST)
    wait_until(lambda: fault.leftovers(server) == [HOST], 60, "the hung program to show")
    assert get_fault_by_name("hang-ce00").leftovers(server) == []
    fault.heal(server, HOST)
    fault.heal(server, HOST)
    (pid,) = list_application_pids(server, HOST, "CE01")
    wait_until(lambda: read_process_state(pid) != "T", 60, "it to go on")
    assert fault.leftovers(server) == []


def test_a_server_that_is_off_has_no_programs(server: Any) -> None:
    assert list_application_pids(server, "appserver-2", "CE00") == []
