import pytest


@pytest.fixture(autouse=True)
def own_runs_folder(tmp_path_factory, monkeypatch) -> None:
    """Keep made-up runs and suites out of the user's runs/, where they would count as results."""
    monkeypatch.setenv("LAB_RUNS", str(tmp_path_factory.mktemp("runs")))
