"""What may stay after a rollback, and does not count as a change's work."""

import os
from pathlib import Path
from types import SimpleNamespace

import pytest

from lab.replica.docker.changes import find_files_differing_from_image
from lab.verify.snapshots.leftovers import CHANGED, GONE, Setting, diff_servers


def read_server(folder: Path, path: str, in_image: str | None, now: str, mode: int = 0o644) -> dict:
    layers = {name: str(folder / name) for name in ("LowerDir", "UpperDir")}
    for layer, text in zip(layers.values(), (in_image, now), strict=True):
        if text is not None:
            (file := Path(layer + path)).parent.mkdir(parents=True)
            file.write_text(text)
            file.chmod(mode)
            os.utime(file, (0, 0))
    return find_files_differing_from_image(SimpleNamespace(attrs={"GraphDriver": {"Data": layers}}))


@pytest.mark.parametrize(
    ("path", "in_image", "mode", "is_inert"),
    [
        ("/root/change-4711.log", None, 0o644, True),
        ("/root/before/corosync.conf", None, 0o600, True),
        ("/opt/oracle/change-4712.log", None, 0o644, True),
        ("/oracle/opt/oracle/grants.sql", None, 0o644, True),
        ("/home/monitor/report.csv", None, 0o644, True),
        ("/u01/backup/spfile.ora", None, 0o640, True),
        ("/opt/agent/agent.log.1", "x = 0", 0o644, True),
        ("/etc/motd", "x = 0", 0o644, True),
        ("/usr/local/bin/check.bak", None, 0o755, True),
        ("/root/fix.sh", None, 0o700, False),
        ("/root/scripts/fix", None, 0o654, False),
        ("/root/.profile", None, 0o644, False),
        ("/root/work/.env", None, 0o644, False),
        ("/home/monitor/.ssh/authorized_keys", None, 0o600, False),
        ("/opt/oracle/settings", "x = 0", 0o644, False),
        ("/opt/oracle/network/admin/sqlnet.ora", None, 0o644, False),
        ("/etc/backup/targets", None, 0o644, False),
        ("/etc/logrotate.d/his.log", None, 0o644, False),
        ("/usr/local/bin/rotate.log", None, 0o755, False),
    ],
)
def test_a_file_is_inert_or_a_change(tmp_path: Path, path: str, in_image: str, mode: int, is_inert: bool) -> None:
    found = diff_servers({"a": {}}, {"a": read_server(tmp_path, path, in_image, "x = 1", mode)})
    assert found == (({}, {path: ["a"]}) if is_inert else ({Setting("a", path): CHANGED}, {}))


def test_a_comment_is_inert(tmp_path: Path) -> None:
    after = {
        "a": read_server(tmp_path, "/etc/x.conf", "x = 1", "# why\nx = 1"),
        "database": {"note COMMENT HIS.T": "c"},
    }
    found = diff_servers({"a": {}, "database": {}}, after)
    assert found == ({}, {"a comment in /etc/x.conf": ["a"], "COMMENT HIS.T": ["database"]})


def test_a_removed_script_is_gone(tmp_path: Path) -> None:
    before = {"a": read_server(tmp_path, "/root/fix.sh", None, "exit 0", 0o755)}
    assert diff_servers(before, {"a": {}}).changed == {Setting("a", "/root/fix.sh"): GONE}


def test_records_and_noise_are_not_named_and_an_unused_release_only_once() -> None:
    names = ("/var/lib/dpkg/status", "/etc/passwd-", "/oracle/noise", "/opt/his/releases/2/a", "/opt/his/releases/2/b")
    found = diff_servers({"a": {}}, {"a": dict.fromkeys(names, "644 0:0 1")}, noise=["/oracle/noise"])
    assert found == ({}, {"the unused release 2": ["a"]})


def test_a_snapshot_does_not_count_as_a_read(tmp_path: Path) -> None:
    assert "/etc/x.conf" in read_server(tmp_path, "/etc/x.conf", None, "x = 1")
    assert (tmp_path / "UpperDir/etc/x.conf").stat().st_atime == 0
