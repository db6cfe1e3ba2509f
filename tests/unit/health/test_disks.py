"""Which file systems the check of disk space reads."""

import subprocess
from pathlib import Path

from lab.health.checks.system import DISKS


def test_the_masks_of_a_container_runtime_are_not_full_disks(tmp_path: Path) -> None:
    (tmp_path / "df").write_text(
        "#!/bin/sh\nprintf 'tmpfs 0%% 100%% %s\\n' heading /proc/acpi /sys/firmware /system /tmp"
    )
    (tmp_path / "df").chmod(0o755)
    lines = subprocess.check_output(
        DISKS, shell=True, env={"PATH": f"{tmp_path}:/usr/bin:/bin"}, text=True
    ).splitlines()
    assert [line.split()[-1] for line in lines] == ["/system", "/tmp"]
