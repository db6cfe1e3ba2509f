"""A county hospital's outpatient system, as its DBA would export it: GBK, packages, RAC's timing and a standby."""

import shutil
from pathlib import Path

SOURCE = Path(__file__).parent


def write_site(folder):
    """Write the site anew, with its SQL in GBK and with the line ends of Windows. Return the folder."""
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(SOURCE, folder, ignore=shutil.ignore_patterns("__*"))
    for path in folder.rglob("*.sql"):
        path.write_text(path.read_text(encoding="utf-8"), encoding="gbk", newline="\r\n")
    return folder
