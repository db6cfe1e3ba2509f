"""The check of a real node's paths to the array, on the kernel's files and multipathd's answer."""

import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from testinfra.backend.base import BaseBackend

from lab.health.checks import paths
from lab.health.runner import RunnableHealthCheck
from lab.health.server import HealthCheckTarget
from lab.plan.production import ProductionServerSettings

# A path is a word such as `1A`: its fabric (0: no Fibre Channel), its port group, and one of these marks.
STATES = {
    "": ("running", "active ready "),
    "~": ("running", "active ghost "),  # to the passive controller
    "^": ("running", "active i/o pending"),
    "?": ("running", "failed faulty"),
    "*": ("running", "active shaky "),
    "!": ("transport-offline", "failed faulty"),
    "#": ("offline", "failed faulty"),  # and its identity cannot be read
}


def write(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def make_sysfs(folder: Path, routes: str) -> str:
    """Write the kernel's files for a disk with these paths, and return what multipathd would say of them."""
    answer = "hcil    dev dev_t pri dm_st  chk_st dev_st  next_check\n"
    answer += "0:2:0:0 sda 8:0   -1  undef  undef  running orphan\n"
    write(folder / "block/dm-0/dm/uuid", b"mpath-3600a\n")
    write(folder / "block/dm-1/dm/uuid", b"LVM-root\n")
    for target, (fabric, group, *mark) in enumerate(routes.split()):
        scsi, multipath = STATES["".join(mark)]
        device = folder / f"devices/{fabric}:0:{target}:1"
        write(device / "state", f"{scsi}\n".encode())
        if mark != ["#"]:
            designators = [1, 0x14, 0, 4, 0, 0, 0, target, 1, 0x15, 0, 4, 0, 0, 0, ord(group)]
            write(device / "vpd_pg83", b"\0\x83\0\x10" + bytes(designators))
        if fabric != "0":
            write(folder / f"class/fc_host/host{fabric}/fabric_name", f"0x10000{fabric}\n".encode())
            write(folder / f"class/fc_transport/target{fabric}:0:{target}/node_name", b"0x5000\n")
        (slave := folder / f"block/dm-0/slaves/sd{target}").mkdir(parents=True)
        (slave / "device").symlink_to(device)
        answer += f"{device.name} sd{target} 8:{target + 1}6  50  {multipath} {scsi} XX...... 4/20\n"
    return answer


def check(folder: Path, ours: str, partners: str | None, multipathd: tuple[int, str] | None = None) -> list[str]:
    """Return the codes of the first node's problems, with `(warning)` where it is one. None: the partner hangs."""
    site: list[HealthCheckTarget] = []
    for name, routes in (("a", ours), ("b", partners)):
        answers = {"id -u": (0, "0"), paths.SHOW_PATHS: (0, make_sysfs(folder / name, routes or ""))}
        answers[paths.SHOW_PATHS] = multipathd or answers[paths.SHOW_PATHS]
        listed = subprocess.check_output(paths.LIST_PATHS.argv(str(folder / name)), text=True)
        answers[paths.LIST_PATHS.command(paths.SYSFS)] = (124, "") if routes is None else (0, listed)

        def execute(line: str, answers: dict = answers) -> SimpleNamespace:
            return SimpleNamespace(rc=answers[line][0], stdout=answers[line][1], stderr="")

        described = ProductionServerSettings(name=name, group="dbservers", ansible_host=name)
        site.append(HealthCheckTarget(described, SimpleNamespace(run=execute, backend=BaseBackend), site))
    problems = RunnableHealthCheck(paths.check_fibre_channel_paths_are_redundant, site[0], ()).run().problems
    return [f"{problem.code}{' (warning)' * (problem.severity == 'warning')}" for problem in problems]


@pytest.mark.parametrize(
    ("ours", "partners", "expected"),
    [
        ("1A 1B 2A 2B", "1A 2B", []),
        ("1A 1B~ 2A^ 2B~", "1A 2B", []),
        ("1A 1B", "1A 2B", ["paths-on-one-fabric"]),
        ("1A 1B 2A! 2B!", "1A 2B", ["paths-on-one-fabric", "paths-failed"]),
        ("1A 2A", "1A 2B", ["paths-to-one-controller"]),
        ("1A 2A", "1A 2A", ["paths-not-known"]),
        ("0A 0B", "0A 0B", ["paths-not-known"]),
        ("1A 1B! 2A 2B!", "1A 1B! 2A 2B!", ["paths-to-one-controller", "paths-failed"]),
        ("1A 1B? 2A 2B*", "1A 1B 2A 2B", ["paths-to-one-controller", "paths-failed"]),
        ("1A 1B# 2A 2B#", "1A 1B# 2A 2B#", ["paths-failed"]),
        ("1A 1A! 2A 2A!", "1A 1A! 2A 2A!", ["paths-failed"]),  # a symmetric array
        ("1A 2A", "1A 2A#", ["paths-not-known"]),
        ("1A 1B 2A 2B?", "1A 2B", ["paths-failed (warning)"]),
        ("0A 0B?", "0A 0B", ["paths-not-known", "paths-failed"]),
        ("1A! 2B?", "1A 2B", ["no-path"]),
        ("", "", ["paths-not-known", "no-path"]),
        ("1A 1B", None, ["paths-on-one-fabric"]),
    ],
)
def test_a_real_nodes_paths_use_two_fabrics_and_two_controllers(tmp_path, ours, partners, expected) -> None:
    assert check(tmp_path, ours, partners) == expected


@pytest.mark.parametrize(("answer", "code"), [((1, ""), "not-asked"), ((0, "timeout"), "answer-not-understood")])
def test_without_multipathd_no_disk_is_ready_and_offline_paths_are_still_reported(tmp_path, answer, code) -> None:
    assert check(tmp_path / "sound", "1A 2B", "1A 2B", answer) == [code]
    assert check(tmp_path / "broken", "1A 2A 2B!", "1A 2B", answer) == [code, "paths-to-one-controller", "paths-failed"]
