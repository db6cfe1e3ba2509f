"""Mapping of database errors to client outcomes."""

import pytest

from lab.services.dbclient.loss import ConnectionLossScope, classify_connection_loss, describe_error
from lab.services.dbclient.refusals import (
    RequestRefusedError,
    RetryableNotExecutedError,
    StatementFailed,
    to_client_error,
)


class Detail:
    def __init__(self, code: int, full_code: str) -> None:
        self.code, self.full_code = code, full_code

    def __str__(self) -> str:
        return f"{self.full_code}: text"


def error(full_code: str) -> Exception:
    import oracledb

    prefix, _, number = full_code.partition("-")
    return oracledb.DatabaseError(Detail(int(number) if prefix == "ORA" else 0, full_code))


@pytest.mark.parametrize(
    "code", ["DPY-4011", "DPY-6005", "ORA-03113", "ORA-12514", "ORA-01089", "ORA-00257", "ORA-16000"]
)
def test_a_server_that_closed_or_refuses_is_lost(code: str) -> None:
    assert classify_connection_loss(error(code)) is ConnectionLossScope.DATABASE
    assert classify_connection_loss(ConnectionResetError()) is ConnectionLossScope.DATABASE


@pytest.mark.parametrize("failure", [error("DPY-4024"), error("ORA-00028"), TimeoutError()])
def test_a_timeout_or_a_killed_session_costs_one_connection_only(failure: Exception) -> None:
    assert classify_connection_loss(failure) is ConnectionLossScope.CONNECTION


@pytest.mark.parametrize("code", ["ORA-00001", "ORA-02290", "ORA-00942", "DPY-4008"])
def test_an_ordinary_error_costs_no_connection(code: str) -> None:
    assert classify_connection_loss(error(code)) is ConnectionLossScope.NONE


def test_a_timeout_is_not_an_empty_line_in_the_log() -> None:
    assert describe_error(TimeoutError()) == "TimeoutError"


@pytest.mark.parametrize(("code", "status"), [("ORA-00001", 409), ("ORA-02290", 409), ("ORA-02291", 404)])
def test_a_rules_refusal_is_certain(code: str, status: int) -> None:
    meaning = to_client_error(error(code))
    assert isinstance(meaning, RequestRefusedError)
    assert meaning.status == status


@pytest.mark.parametrize(
    "failure", [TimeoutError(), OSError(), error("DPY-4024"), error("ORA-00060"), error("ORA-01033")]
)
def test_a_transient_error_means_not_done(failure: Exception) -> None:
    assert isinstance(to_client_error(failure), RetryableNotExecutedError)


@pytest.mark.parametrize("code", ["ORA-00942", "ORA-01031", "ORA-01653", "DPY-4008"])
def test_any_other_error_failed_and_is_logged_but_not_shown_to_the_desk(
    code: str, caplog: pytest.LogCaptureFixture
) -> None:
    meaning = to_client_error(error(code))
    assert isinstance(meaning, StatementFailed)
    assert "-0" not in str(meaning)
    assert code in caplog.text
    assert caplog.records[-1].levelname == "ERROR"
