"""No target of the Makefile needs another command before it, even on a machine without Docker."""

from subprocess import check_output

import pytest

from lab.core.settings import PROJECT

WITH_CONTAINERS = [
    *("test-images", "test-containers", "test-replica", "test-standin", "test-setups"),
    *("all-local", "all-replica", "all-setups"),
]


@pytest.mark.parametrize("target", WITH_CONTAINERS)
def test_docker_is_installed_before_the_tests_that_use_it(target):
    commands = check_output(["make", "--dry-run", "--no-print-directory", target], cwd=PROJECT, text=True)
    before, found, after = commands.partition("import connect; connect()")
    assert found
    assert "tests" not in before
    assert "tests" in after
