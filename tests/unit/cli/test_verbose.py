"""`lab -v`."""

import logging
from pathlib import Path

import pytest

from lab.cli.verbose import log_to_standard_error
from lab.core.wait import wait_until


def test_the_log_shows_steps_and_no_secret(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setenv("LAB_DUMP_PASSWORD", "tiger1")
    with log_to_standard_error():
        wait_until(lambda: True, 5, "the cluster")
        (tmp_path / "new").mkdir()
        (tmp_path / "new/secrets.yml").write_text("bmc_passwords: {a: tiger234567890123456}")
        for text in ("echo tiger1", "echo tiger234567890123456", "sqlplus scott/tiger", "ORA-01722: 'tiger'"):
            logging.getLogger("lab.any").debug("%s", text)
    wait_until(lambda: True, 5, "a tiger")
    log = capsys.readouterr().err
    assert "wait: waiting up to 5 s for the cluster" in log
    assert log.count("***") == 4
    assert "tiger" not in log
