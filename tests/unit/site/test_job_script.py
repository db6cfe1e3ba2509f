"""`lab site check` recognises an outdated copy of `.ci/job`."""

from pathlib import Path

from lab.cli import main
from lab.site.job_script import warn_of_outdated_job_script
from lab.site.scaffold import EXAMPLE
from tests.unit.site.test_files import make_site

OLD_LINES = """
    [ ! -d runs ] || find runs -mindepth 2 -maxdepth 2 -type d -mtime "+${LAB_KEEP_DAYS:-30}" -exec rm -r {} +
    LAB_SITE=${LAB_SITE:-$PWD} exec "$0" verify --changed-since "$2" --undecided 3
"""


def test_the_check_names_the_file_that_replaces_an_old_script(tmp_path: Path, capsys) -> None:
    assert main(["site", "check", str(make_site(tmp_path, {".ci/job": OLD_LINES}))]) == 0
    deletion, undecided = (line for line in capsys.readouterr().out.splitlines() if line.startswith("warning: .ci/job"))
    assert "deletes old dossiers" in deletion
    assert "CANNOT TELL" in undecided
    assert deletion.endswith(str(EXAMPLE / ".ci/job"))


def test_a_new_or_missing_script_gets_no_warning(tmp_path: Path) -> None:
    assert warn_of_outdated_job_script(tmp_path) == warn_of_outdated_job_script(make_site(tmp_path, {})) == []
