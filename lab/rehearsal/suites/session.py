"""pytest, called as a library: to perform the rehearsals, or to find them for comparisons, benches and coverage."""

import io
import os
import sys
from collections.abc import Sequence
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.core.settings import IS_INSTALLED, RESOURCES, LabSettings, selected_site_folder, state_root_folder
from lab.core.text import _, local
from lab.provision.hospital import SiteReplica
from lab.rehearsal.suites.marks import SUITES, Rehearsal
from lab.rehearsal.suites.suite import RehearsalSuitePlugin

PLUGINS = ("lab.rehearsal.pytest_plugin", "pytest_split.plugin")
# of pytest's own, which reach into the whole process
DISABLED_PLUGINS = ("faulthandler", "logging", "unraisableexception")
DURATIONS = SUITES / "durations.json"  # pytest-split's: `pytest --store-durations` measures them anew
SITE_REHEARSALS = "rehearsals"  # in a site's folder


class _RehearsalCollectionValidator:
    """A pytest plugin that rejects files that cannot be imported and tests that are not rehearsals."""

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.failed:
            why = report.longreprtext.strip().splitlines()[-1].removeprefix("E ").strip()
            raise pytest.UsageError(local(_("The rehearsals cannot be read ({}: {})").format(report.nodeid, why)))

    def pytest_itemcollected(self, item: pytest.Item) -> None:
        if not item.get_closest_marker("rehearses"):
            raise pytest.UsageError(
                local(_("This test is not a rehearsal ({}). Mark it with @rehearses()").format(item.nodeid))
            )

    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        """Keep only the rehearsals that failed last time, if the option --lf (last failed) is given.

        Without this hook, pytest would run all rehearsals when no rehearsal has failed.
        """
        if config.getoption("lf", False):
            items[:] = [item for item in items if item.nodeid in config.cache.get("cache/lastfailed", {})]


def run_pytest(suite: RehearsalSuitePlugin, *options: str, plugins: Sequence[object] = ()) -> str:
    """Run pytest on the built-in rehearsal tests and the hospital's own tests, and return its text output.

    The test results are stored in the `RehearsalSuitePlugin` object `suite`.

    Raises:
        BadInput: A test file or a pytest option is invalid.
        LabError: The replica does not start.
    """
    site_tests = Path(suite.replica.settings.site or os.devnull) / SITE_REHEARSALS
    arguments = [
        "-c",
        os.devnull,
        f"--rootdir={RESOURCES}",
        f"--confcutdir={SUITES}",
        "--disable-plugin-autoload",
        "-s",
    ]
    arguments += [*(f"-p{name}" for name in PLUGINS), *(f"-pno:{name}" for name in DISABLED_PLUGINS)]
    arguments += [f"--durations-path={DURATIONS}", "--color=no", *options]
    if IS_INSTALLED and "-pno:cacheprovider" not in options:
        arguments.insert(0, f"--override-ini=cache_dir={state_root_folder() / 'cache' / 'pytest'}")
    output, errors, path = io.StringIO(), io.StringIO(), list(sys.path)
    with redirect_stdout(output), redirect_stderr(errors):
        status = pytest.main(
            [*arguments, str(SUITES), *[str(site_tests)] * site_tests.is_dir()],
            [suite, _RehearsalCollectionValidator(), *plugins],
        )
    sys.path[:] = path
    for name, module in list(sys.modules.items()):  # another site may have files of the same names
        if str(vars(module).get("__file__")).startswith(f"{site_tests}/"):
            del sys.modules[name]
    if suite.error:
        raise suite.error
    if status == pytest.ExitCode.USAGE_ERROR:
        raise BadInput(errors.getvalue().removeprefix("ERROR: "))
    if status == pytest.ExitCode.INTERRUPTED:
        raise KeyboardInterrupt
    if status == pytest.ExitCode.INTERNAL_ERROR:
        raise RuntimeError(output.getvalue() + errors.getvalue())
    return output.getvalue() + errors.getvalue()


def collect_rehearsals(site: Path | None = None, *, not_offered_too: bool = False) -> list[Rehearsal]:
    """List the rehearsal tests that apply to a hospital, in the order of the plan; or else all, unsorted.

    `site` is the hospital's folder. The default is the currently selected site. Raises BadInput.
    """
    suite = RehearsalSuitePlugin(SiteReplica(LabSettings(site=str(site or selected_site_folder() or ""))))
    run_pytest(suite, "--collect-only", "-qq", "-pno:cacheprovider")
    return list(suite.rehearsals.values()) if not_offered_too else suite.planned


def first_rehearsal_of_procedure(procedure: str, trigger: str | None = None, target: str | None = None) -> Rehearsal:
    """Return the first rehearsal test of a plan procedure.

    If `trigger` (the failure's name) or `target` (the affected server) is given, it must match too.
    Raises BadInput if no test matches.
    """
    for candidate in collect_rehearsals():
        if candidate.matches_filters([procedure], trigger, target):
            return candidate
    raise BadInput(_("No rehearsal matches"), where=procedure, todo=_("`lab rehearse --list --all` names them"))
