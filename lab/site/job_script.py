"""Finding what is outdated in a site's own copy of the pipelines' script."""

import re
from pathlib import Path

from lab.core.text import _
from lab.site.scaffold import EXAMPLE

JOB = Path(".ci/job")
# A line of the script that the lab once wrote -> what it does.
OUTDATED_LINES = {
    rb"(?m)^[^#\n]*\bfind runs\b.* -mtime ": _("`clean` deletes old dossiers, drills, measurements and runs"),
    rb"(?m)^[^#\n]*\bverify\b[^#\n]*--undecided 3": _("`changes` lets a pipeline pass after CANNOT TELL"),
}


def warn_of_outdated_job_script(site: Path) -> list[str]:
    """Return a warning for each outdated line in the site's `.ci/job`, with the file that replaces it."""
    script = (site / JOB).read_bytes() if (site / JOB).is_file() else b""
    message = _("warning: {}: {}. Replace this file with {}")
    return [
        message.format(JOB, what, EXAMPLE / JOB) for line, what in OUTDATED_LINES.items() if re.search(line, script)
    ]
