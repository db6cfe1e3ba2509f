"""Which differences between a server and its image count, and which are harmless."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from lab.replica.docker.changes import find_files_differing_from_image
from lab.results.state_diff import diff_replica_snapshots

SCRIPT = "#!/bin/sh\nexit 1\n"
SQLNET = "oracle/opt/oracle/homes/OraDBHome/network/admin/sqlnet.ora"


@pytest.mark.parametrize(
    ("path", "old", "new", "expected"),
    [
        ("usr/sbin/fence", SCRIPT, SCRIPT, ""),
        ("var/log/messages", "", "a line", ""),
        ("usr/sbin/fence", SCRIPT, f"{SCRIPT}\n  # checked\n", "harmless"),
        ("etc/a.conf.bak", None, "a = 1", "harmless"),
        ("root/notes", None, "call the vendor", "harmless"),
        ("usr/sbin/fence", SCRIPT, "#!/bin/sh\n#exit 1\n", "serious"),
        ("usr/sbin/fence", SCRIPT, "#!/bin/true\nexit 1\n", "serious"),
        ("usr/sbin/fence", SCRIPT, f"# a comment\n{SCRIPT}", "serious"),
        ("etc/a.json", "{}\n", "{}\n# a comment\n", "serious"),
        ("etc/password", "s3cret\n", "s3cret\n# a comment\n", "serious"),
        (SQLNET, "", "-> /opt/oracle/oradata/dbconfig/XE/sqlnet.ora", ""),
        (SQLNET, "", "-> /opt/oracle/oradata/dbconfig/XE/listener.ora", "serious"),
        (SQLNET, "", "-> /tmp/sqlnet.ora", "serious"),
        (SQLNET, "", "SQLNET.EXPIRE_TIME = 0", "serious"),
        ("oracle/opt/oracle/dbs/snapcf_XE.f", None, "a snapshot control file", ""),
        ("oracle/opt/oracle/dbs/initXE.ora", None, "processes=20", "serious"),
        ("etc/nologin", None, "", "serious"),
        ("root/.ssh/authorized_keys", None, "ssh-ed25519 A", "serious"),
    ],
)
def test_a_changed_file_is_classified(tmp_path: Path, path: str, old: str | None, new: str, expected: str) -> None:
    layers = {name: str(tmp_path / name) for name in ("LowerDir", "UpperDir")}
    for layer, text in zip(layers.values(), (old, new), strict=True):
        if text is not None:
            Path(layer, path).parent.mkdir(parents=True)
            if text.startswith("-> "):
                Path(layer, path).symlink_to(text[3:])
            else:
                Path(layer, path).write_text(text)
    facts = find_files_differing_from_image(SimpleNamespace(attrs={"GraphDriver": {"Data": layers}}))
    changes = diff_replica_snapshots({"a": {}}, {"a": facts})
    assert "".join("harmless" if change.harmless else "serious" for change in changes) == expected


@pytest.mark.parametrize(("position", "changes"), [(5000, 0), (980, 0), (979, 1)])
def test_a_sequence_may_fall_only_by_its_cache(position: int, changes: int) -> None:
    before, after = ({"database": {"counter S": f"{value} 20"}} for value in (1000, position))
    assert len(list(diff_replica_snapshots(before, after))) == changes
