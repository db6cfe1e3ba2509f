"""The pytest plugin: a test marked `@rehearses` runs on the replica under workload, and is then checked.

Every pytest of this environment loads it, so it imports the lab only once it meets such a test.
"""

import inspect
import os
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from lab.core.errors import LabError
from lab.core.suffixes import find_file

if TYPE_CHECKING:
    from lab.rehearsal.hospital import Hospital, Server
    from lab.rehearsal.suites.suite import RehearsalSuitePlugin

SUITE_PLUGIN = "lab-suite"  # the name under which a session's `RehearsalSuitePlugin` is registered


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options --lab and --site."""
    group = parser.getgroup("lab", "rehearsals of the emergency plan")
    group.addoption("--lab", metavar="NAME", help="The lab to rehearse on; it is started if need be, and stays up.")
    group.addoption("--site", metavar="FOLDER", help="Your hospital's folder. Default: the tests' own, or the lab's.")


def pytest_configure(config: pytest.Config) -> None:
    """Register the markers `rehearses`, `daily` and `thorough`."""
    config.addinivalue_line("markers", "rehearses: a rehearsal; see lab.rehearses")
    config.addinivalue_line("markers", "daily: a rehearsal of the default suite, which performs every clause once")
    config.addinivalue_line("markers", "thorough: a long test, which the project's plain `pytest` leaves out")


@pytest.hookimpl(tryfirst=True, specname="pytest_collection_modifyitems")
def pytest_read_marks(config: pytest.Config, items: list[pytest.Function]) -> None:
    """Read the `@rehearses` marks of the collected tests, before pytest filters the tests.

    The user can then select rehearsals by name with `-k`, or select the default suite with `-m daily`.
    """
    if marked := [item for item in items if item.get_closest_marker("rehearses")]:
        try:
            suite = config.pluginmanager.get_plugin(SUITE_PLUGIN) or _register_suite(config, marked)
            suite.read_rehearsal_marks(marked)
        except LabError as error:
            raise pytest.UsageError(error.format_one_line()) from None


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Remove the rehearsal tests that should not run, and sort the others in the order of the plan.

    The hook runs after pytest applies `-k` and `-m`, and before pytest-split divides the tests into groups.
    """
    if suite := config.pluginmanager.get_plugin(SUITE_PLUGIN):
        suite.select_and_sort_tests(config, items)


def _register_suite(config: pytest.Config, items: list[pytest.Function]) -> RehearsalSuitePlugin:
    from lab.provision.hospital import SiteReplica
    from lab.rehearsal.suites.suite import RehearsalSuitePlugin
    from lab.site.lab_name import SITE
    from lab.site.loader import load_updated_settings

    site_folders = (folder for item in items for folder in item.path.parents if find_file(folder / SITE).is_file())
    if site := config.getoption("site") or next(site_folders, None):
        os.environ["LAB_SITE"] = str(Path(site).resolve())
    settings = load_updated_settings(config.getoption("lab"))
    worker = os.environ.get("PYTEST_XDIST_WORKER", "gw0")  # with -n, each further worker has a replica of its own
    is_first = worker == "gw0"
    own = settings if is_first else settings.settings_for_second_lab(worker)
    suite = RehearsalSuitePlugin(SiteReplica(own), keep=is_first)
    config.pluginmanager.register(suite, SUITE_PLUGIN)
    return suite


@pytest.fixture
def hospital(request: pytest.FixtureRequest) -> Hospital:
    """Provide the `Hospital` object, through which a test controls the lab's servers.

    The servers are started if necessary. The fixture fails if the test has no `@rehearses` mark.
    """
    suite: RehearsalSuitePlugin | None = request.config.pluginmanager.get_plugin(SUITE_PLUGIN)
    if suite is None or request.node not in suite.rehearsals:
        pytest.fail("Only a rehearsal has a hospital. Mark this test with @rehearses()", pytrace=False)
    return suite.start_or_reuse_replica(request.node)


@pytest.fixture
def active(hospital: Hospital) -> Server:
    """Provide the database node that is active when the rehearsal begins."""
    return hospital.active


@pytest.fixture
def passive(hospital: Hospital) -> Server:
    """Provide the database node that is passive when the rehearsal begins."""
    return hospital.passive


@pytest.fixture
def server(hospital: Hospital, target: str) -> Server:
    """Provide the server that the test's parameter `target` refers to when the rehearsal begins."""
    return hospital.server(target)


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> bool | None:
    """Run a rehearsal test with its preparation, clean-up and checks.

    Return None for any other test, so that pytest runs it as usual.
    """
    __tracebackhide__ = True
    suite: RehearsalSuitePlugin | None = pyfuncitem.config.pluginmanager.get_plugin(SUITE_PLUGIN)
    if suite is None or pyfuncitem not in suite.rehearsals:
        return None
    parameters = inspect.signature(pyfuncitem.obj).parameters
    arguments = {name: value for name, value in pyfuncitem.funcargs.items() if name in parameters}
    suite.run_and_check_test(pyfuncitem, lambda _: pyfuncitem.obj(**arguments))
    return True
