"""The second site's data are compared, and a failover that goes wrong is still recorded."""

from collections.abc import Iterable
from unittest.mock import MagicMock, Mock, patch

import oracledb
import pytest

from lab.core.errors import StepFailed, TimedOut
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.provision import connections as database
from lab.rehearsal.run.people import RETRY_TIMEOUT_S
from lab.rehearsal.systems.standby import losses, site
from lab.rehearsal.systems.standby.readings import NewPrimaryReader
from lab.results.history import ClientRequestState, LedgerRecord
from lab.schema.tables.comparison import Contents, KeyedRows, PossibleRowChanges, compare_second_site


def patients(ids: Iterable[int]) -> Contents:
    return {"patients": KeyedRows.from_rows(("id",), ("id",), ((number,) for number in ids))}


@pytest.mark.parametrize("known", [True, False])
@pytest.mark.parametrize(
    ("after", "old_primary"), [(range(120), {}), (range(40, 120), patients(range(105)))], ids=["switchover", "failover"]
)
def test_rows_missing_at_the_second_site_are_counted(known: bool, after: range, old_primary: Contents) -> None:
    start, copy, end = map(patients, (range(100), range(40, 110), after))
    result = compare_second_site(start, copy, end, PossibleRowChanges(statements_known=known), old_primary)
    assert [(difference["problem"], difference["count"]) for difference in result.differences] == [("missing", 40)]


@pytest.mark.parametrize("deletes", [(), ("patients",)])
def test_rows_may_come_and_go_only_where_clients_delete(deletes: tuple[str, ...]) -> None:
    empty, allowed = patients(()), PossibleRowChanges(deletes=deletes)
    assert bool(compare_second_site(empty, patients(range(50)), empty, allowed, {}).differences) != bool(deletes)


@pytest.mark.parametrize(("primary", "times"), [("dr", 1), ("main", 0)])
def test_a_failed_playbook_records_the_losses_of_an_activated_standby(
    monkeypatch: pytest.MonkeyPatch, primary: str, times: int
) -> None:
    monkeypatch.setattr(site, "find_primary_site", lambda topology: primary)
    monkeypatch.setattr(site, "get_losses", get_losses := Mock())
    context = MagicMock(runbook=Mock(run=Mock(side_effect=StepFailed("step D"))))
    with pytest.raises(StepFailed, match="step D"):
        site.StandbySite(context, Mock()).fail_over()
    assert get_losses(context).record_failover.call_count == times


def test_the_final_reads_follow_the_primary(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(database, "find_primary_site", lambda topology: "dr")
    monkeypatch.setattr(database, "make_hospital_database", lambda lab, dsn: Mock(dsn=dsn))
    lab = Mock(topology=read_topology(LabSettings(standby=True)), database=Mock(dsn="pair:1521/XEPDB1"))
    address = lab.topology.host("standby-server").addresses["management"]
    assert database.find_primary_database(lab).dsn == f"{address}:1521/XEPDB1"


def test_staff_go_on_after_a_failed_entry_and_wait_less(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(losses, "make_hospital_database", Mock())
    monkeypatch.setattr(losses, "app_server_url", lambda replica, name: "http://dr")
    context = MagicMock()
    enter = Mock(side_effect=[TimedOut("a"), StepFailed("b"), {}])
    context.staff_ledger.retry_until_outcome_known = enter
    lost = [LedgerRecord(1.0, ClientRequestState.INVOKE, "desk", "charge", key, 1, "appserver-1") for key in "abc"]
    recorder = losses.FailoverLosses(context, lost, ("main", "dr"), _ledger=lost)
    assert recorder.enter_lost_operations("dr").startswith("1 lost")
    assert [call.args[-1] for call in enter.call_args_list] == [RETRY_TIMEOUT_S, *[losses.SHORT_RETRY_S] * 2]


def test_a_refused_password_is_not_tried_until_the_account_is_locked() -> None:
    audit = MagicMock()
    audit.replica.topology = read_topology(LabSettings(standby=True))
    audit.replica.database.configure_mock(dsn="db:1521/XEPDB1", account=("his", "old"))
    with patch.object(oracledb, "connect", side_effect=oracledb.DatabaseError("ORA-01017: denied")) as connect:
        errors = NewPrimaryReader(audit)._log_on_to_services("dr")
    assert connect.call_count == len(errors)
    assert all("ORA-01017" in error for error in errors.values())


def test_a_kept_value_that_no_client_has_sent_is_hashed(monkeypatch) -> None:
    visit = "550e8400-e29b-4114-a716-44665544abcd"  # it has the form of the lab's keys
    monkeypatch.setattr(losses, "load_write_request_records", lambda _path: [Mock(key="sent")])
    monkeypatch.setattr(losses.FailoverLosses, "_read_idempotency_keys", lambda *_: {visit, "sent"})
    losses.FailoverLosses(context := Mock(), [], ("main", "dr")).compare_with_old_primary()
    assert context.record.add_timeline_entry.call_args.args[2].extra == ["sent", losses.make_alias(visit)]
