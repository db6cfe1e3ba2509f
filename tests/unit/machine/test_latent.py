"""Reading systemd's account of its units. tests/replica/test_every_fault.py plants every latent fault on a replica."""

import time

import pytest

from lab.machine.latent import CRASH_NAMED_S, HELD, read_units

WELL = {"Type": "simple", "RemainAfterExit": "no", "ActiveState": "active", "UnitFileState": "enabled", "MainPID": "41"}


@pytest.mark.parametrize(
    ("changed", "said"),
    [
        ({}, []),
        ({"ActiveState": "inactive", "MainPID": "0"}, ["a.service is stopped"]),
        ({"UnitFileState": "disabled"}, ["a.service does not start at boot"]),
        ({"UnitFileState": "static"}, []),
        ({"MainPID": "412"}, ["a.service hangs"]),
        ({"Type": "oneshot", "ActiveState": "inactive"}, []),
        ({"Type": "oneshot", "RemainAfterExit": "yes", "ActiveState": "inactive"}, ["a.service is stopped"]),
        ({"Id": HELD, "ActiveState": "inactive"}, []),
        ({"Id": HELD, "ActiveState": "inactive", "UnitFileState": "disabled"}, [f"{HELD} does not start at boot"]),
    ],
)
def test_a_unit_is_named_only_if_it_is_not_as_it_should_be(changed: dict[str, str], said: list[str]) -> None:
    unit = "".join(f"{key}={value}\n" for key, value in {"Id": "a.service", **WELL, **changed}.items())
    assert list(read_units(f"{unit}\nStopped=7 412\n")) == said


@pytest.mark.parametrize(
    ("name", "restarts", "ago", "named"),
    [
        ("ce@00.service", 3, 20, True),
        ("haproxy.service", 1, 20, True),
        ("ce@00.service", 0, 20, False),
        ("ce@00.service", 3, CRASH_NAMED_S + 1, False),
        ("corosync-qdevice.service", 1, 20, False),
    ],
)
def test_a_crash_of_the_application_is_named_for_a_while(name: str, restarts: int, ago: int, named: bool) -> None:
    began = round((time.monotonic() - ago) * 1e6)
    values = {"Id": name, **WELL, "NRestarts": restarts, "InactiveExitTimestampMonotonic": began}
    unit = "".join(f"{key}={value}\n" for key, value in values.items())
    assert [text.startswith(f"{name} crashed") for text in read_units(f"{unit}\nStopped=\n")] == [True] * named
