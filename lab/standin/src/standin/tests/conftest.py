"""Set the defaults for the stand-in's tests."""

import pytest


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    """Limit each test's time, and make Hypothesis try the same examples in every run."""
    for name, value in {"hypothesis_profile": "ci", "timeout": 300, "timeout_method": "signal"}.items():
        if config.getoption(name, None) is None:
            setattr(config.option, name, value)
