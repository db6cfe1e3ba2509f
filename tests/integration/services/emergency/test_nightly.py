"""A failed nightly copy keeps the previous copy and raises an alarm with the cause."""

import asyncio
import fcntl
import getpass
import hashlib
import json
import socket
import time
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import asdict, replace
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from lab.core.errors import BadInput, LabBusy, LabError, StepFailed
from lab.sample import PACKAGE
from lab.services.emergency import commands, declaration, nightly
from lab.services.emergency.__main__ import print_emergency_server_status
from lab.services.emergency.business import EmergencyDbActivationStep
from lab.services.emergency.commands import DataPumpDumpFile, Deadline, MainServerDumpClient
from lab.services.emergency.copies import (
    DatabaseCopy,
    DatabaseCopyCatalog,
    NightlyCopyAlarm,
    read_database_copy_catalog,
    utc_now,
    write_database_copy_catalog,
)
from lab.services.emergency.facts import SchemaStatistics, list_statistics_differences
from lab.services.emergency.nightly import PROGRESS, NightlyCopyJob
from lab.services.emergency.owner_code import SchemaCode
from lab.services.emergency.owner_names import OwnerNames
from lab.services.emergency.settings import EmergencySettings, MainServerSettings, read_settings
from tests.unit.services.dbclient.jumping_clock import JumpingLoop

MAIN = SchemaStatistics({"TABLE": 30, "VIEW": 4}, 500, "2026-11-23 00:59:58.000000", 180, {"INSURED_PERSONS": 120})
SUMS = {"PATIENTS": "1"}
YESTERDAY = DatabaseCopy(
    "COPY1", (utc_now() - timedelta(hours=24)).isoformat(), 30, 4_000, "whole", 1_000, {}, checksums=SUMS
)
EQUAL = {"tables": 30, "rows_restored": 5_000, "checksums_equal": True}


def settings_in(directory: Path, **changed: Any) -> EmergencySettings:
    """Settings whose places are below a directory of the test's own."""
    source = MainServerSettings(
        "db-vip", 2222, "oracle", str(directory / "key"), str(directory / "known_hosts"), "db-vip:1521/X"
    )
    (directory / "password").write_text("secret\n")
    (directory / "dumps").mkdir(exist_ok=True)
    made = EmergencySettings(
        source=source,
        dsn="127.0.0.1:1521/X",
        owner="HIS",
        password_file=directory / "password",
        main_password_file=directory / "password",
        scope="whole",
        way="copy",
        generations=2,
        limit_hours=6.0,
        stale_hours=30,
        spare_mib=1,
        rooms=(directory,),
        dumps=directory / "dumps",
        parfile=directory / "parfile",
        dump_owner=getpass.getuser(),
        state=directory / "state",
        notice=(),
        package=PACKAGE,
    )
    return replace(made, **changed)


def format_settings(settings: EmergencySettings) -> str:
    """The settings as the role writes them for a site without a file of SQL."""
    return json.dumps(asdict(settings) | {"own": ""}, default=str)


@pytest.fixture
def settings(tmp_path: Path) -> EmergencySettings:
    made = settings_in(tmp_path)
    write_database_copy_catalog(made.state, DatabaseCopyCatalog(YESTERDAY))
    return made


@pytest.fixture(autouse=True)
def unchanged_copies(monkeypatch: pytest.MonkeyPatch) -> None:
    for module in (declaration, nightly):
        monkeypatch.setattr(module, "with_current_checksums", lambda _, copy: replace(copy, checksums=SUMS))
    monkeypatch.setattr(declaration, "describe_checksum_mismatch", lambda *_: "")


class World:
    """A fake of both databases; `main` and `copy` hold what each reports."""

    def __init__(self) -> None:
        self.main, self.copy = MAIN, replace(MAIN, operations=510)
        self.dropped: list[str] = []
        self.settings: EmergencySettings | None = None
        self.fail_at: dict[str, Callable[[], None]] = {}

    def step(self, name: str) -> None:
        self.fail_at.get(name, lambda: None)()

    def require_space_on_main(self, name: str, needed: int) -> None:
        self.step("room")

    def export(self, name: str, empty: list[str]) -> DataPumpDumpFile:
        self.step("export")
        return DataPumpDumpFile(name, 1_000)

    def fetch(self, dump: DataPumpDumpFile, target: Path) -> None:
        self.step("copy")
        target.write_bytes(b"dump")

    def recreate_schema(self, schema: str) -> None:
        assert self.settings is None or read_database_copy_catalog(self.settings.state).rejected is None, (
            "its schema may be this one"
        )
        self.dropped.append(schema)

    def import_dump(self, dump: Path, schema: str) -> str:
        self.step("import")
        return ""

    def compare_with_dump(self, dump: Path, schema: str, complaint: str) -> dict[str, Any]:
        self.step("verify")
        return EQUAL

    def remove(self, name: str) -> None:
        self.step("remove")

    @contextmanager
    def connected(self, dsn: str, user: str, password: str) -> Iterator[SchemaStatistics]:
        yield self.main if dsn.startswith("db-vip") else self.copy


@pytest.fixture
def world(monkeypatch: pytest.MonkeyPatch) -> World:
    made = World()
    monkeypatch.setattr(nightly, "MainServerDumpClient", lambda *_: made)
    monkeypatch.setattr(nightly, "LocalDatabase", lambda *_: made)
    monkeypatch.setattr(nightly, "open_connection", made.connected)
    monkeypatch.setattr(nightly, "read_schema_statistics", lambda facts, _: facts)
    monkeypatch.setattr(nightly, "read_main_code", lambda _: SchemaCode(OwnerNames("HIS", ())))
    monkeypatch.setattr(nightly, "list_transaction_tables", lambda *_: ["OPERATIONS"])
    return made


def run(settings: EmergencySettings) -> DatabaseCopy:
    return NightlyCopyJob(settings, lambda _: None).run()


def test_a_good_night_switches_to_the_new_copy_and_keeps_the_old_one(settings: EmergencySettings, world: World) -> None:
    copy = run(settings)
    copies = read_database_copy_catalog(settings.state)
    assert (copies.current, copies.kept, copies.alarm) == (copy, (YESTERDAY,), None)
    assert copy.schema == "COPY2"
    assert (copy.tables, copy.rows) == (30, 5_000)
    progress = json.loads((settings.state / PROGRESS).read_text())
    assert set(progress["seconds"]) == {"begin", "export", "copy", "import", "verify", "switch"}
    assert list(settings.dumps.iterdir()) == []
    assert copies.list_problems(settings, utc_now()) == []


def test_a_warning_is_reported_and_kept_with_the_copy(
    settings: EmergencySettings, world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(world, "export", lambda name, _: DataPumpDumpFile(name, 1_000, warning="ORA-39127"))
    told: list[str] = []
    copy = NightlyCopyJob(settings, told.append).run()
    assert "warning: ORA-39127" in told
    assert copy.warning == "ORA-39127"
    assert read_database_copy_catalog(settings.state).current == copy


def test_a_failed_object_that_is_not_compared_leaves_the_copy_unproved(
    settings: EmergencySettings, world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(world, "import_dump", lambda *_: "ORA-39127: a\nORA-39083: Object type SYNONYM failed")
    with pytest.raises(StepFailed, match="not proved"):
        run(settings)
    copies = read_database_copy_catalog(settings.state)
    assert copies.current == YESTERDAY
    assert copies.rejected


def test_successive_nights_never_overwrite_a_retained_copy(settings: EmergencySettings, world: World) -> None:
    for _ in range(5):
        kept = {copy.schema for copy in read_database_copy_catalog(settings.state).verified_copies}
        run(settings)
        assert world.dropped[-1] not in kept
    assert len(read_database_copy_catalog(settings.state).verified_copies) == settings.generations


@pytest.mark.parametrize("stage", ["export", "copy", "import", "verify"])
def test_a_night_that_fails_leaves_yesterdays_copy_and_an_alarm(
    settings: EmergencySettings, world: World, stage: str
) -> None:
    def fail() -> None:
        raise StepFailed("It failed", where="ORA-31693")

    world.fail_at[stage] = fail
    with pytest.raises(StepFailed, match="ORA-31693"):
        run(settings)
    copies = read_database_copy_catalog(settings.state)
    assert copies.current == YESTERDAY
    assert copies.alarm is not None
    assert copies.alarm.stage == stage
    assert any("ORA-31693" in text for text in copies.list_problems(settings, utc_now()))
    assert list(settings.dumps.iterdir()) == []
    world.fail_at.clear()
    run(settings)
    assert read_database_copy_catalog(settings.state).alarm is None


@pytest.mark.parametrize(
    ("copy", "words"),
    [
        (replace(MAIN, operations=400, newest="2026-11-22 00:59:58.000000"), "400 of at least 500 operations"),
        (replace(MAIN, newest="2026-11-21 00:59:58.000000"), "the last operation is of 2026-11-21"),
        (replace(MAIN, objects={"TABLE": 30}), "0 of 4 objects of the kind VIEW"),
        (replace(MAIN, rows={"INSURED_PERSONS": 0}), "0 of 120 rows of INSURED_PERSONS"),
    ],
)
def test_a_successful_job_with_wrong_contents_is_detected(
    settings: EmergencySettings, world: World, copy: SchemaStatistics, words: str
) -> None:
    world.copy = copy
    with pytest.raises(StepFailed, match=words):
        run(settings)
    assert read_database_copy_catalog(settings.state).current == YESTERDAY


def test_a_copy_with_only_base_data_is_accepted(settings: EmergencySettings) -> None:
    empty = replace(MAIN, operations=0, newest="")
    assert list_statistics_differences(MAIN, empty, "base-data") == []
    assert list_statistics_differences(MAIN, empty, "whole")


def test_a_late_night_does_not_switch(
    settings: EmergencySettings, world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    late = replace(settings, limit_hours=1e-9)
    with pytest.raises(StepFailed, match="would be late"):
        run(late)
    assert read_database_copy_catalog(settings.state).current == YESTERDAY


def test_a_full_disk_is_seen_before_anything_begins(settings: EmergencySettings, world: World) -> None:
    with pytest.raises(StepFailed, match="The disk is too full"):
        run(replace(settings, spare_mib=1 << 40))
    assert world.dropped == []
    assert read_database_copy_catalog(settings.state).alarm is not None


def test_a_disk_without_room_for_a_dump_like_the_last_one_is_seen_before_the_export(
    settings: EmergencySettings, world: World
) -> None:
    def exported() -> None:
        raise AssertionError("the export began")

    world.fail_at["export"] = exported
    write_database_copy_catalog(settings.state, DatabaseCopyCatalog(replace(YESTERDAY, size=1 << 60)))
    with pytest.raises(StepFailed, match="The disk is too full"):
        run(settings)
    copies = read_database_copy_catalog(settings.state)
    assert copies.alarm is not None
    assert copies.alarm.stage == "begin"


def test_a_main_server_without_room_for_the_dump_is_seen_before_the_export(
    settings: EmergencySettings, world: World
) -> None:
    def full() -> None:
        raise StepFailed("The main server's disk is too full")

    world.fail_at["room"] = full
    with pytest.raises(StepFailed, match="main server's disk"):
        run(settings)
    world.fail_at.clear()
    assert run(replace(settings, way="copy")).schema == "COPY2"


def test_a_copy_that_failed_its_verification_is_opened_by_its_name_alone(
    settings: EmergencySettings, world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail() -> None:
        raise StepFailed("The copy differs from its dump")

    world.settings, world.fail_at["verify"] = settings, fail
    with pytest.raises(StepFailed):
        run(settings)
    copies = read_database_copy_catalog(settings.state)
    assert copies.current == YESTERDAY
    assert copies.rejected is not None
    assert copies.rejected.schema == "COPY2"
    monkeypatch.setattr(declaration, "_is_main_database_reachable", lambda _: False)
    with pytest.raises(BadInput, match="COPY1 should not be opened"):
        declare(settings)
    with pytest.raises(BadInput, match="COPY2, not verified"):
        declare(settings, accept_copy="COPY9")
    opening = declare(settings, accept_copy="COPY2")
    assert (opening.schema, opening.overridden) == ("COPY2", ("COPY2 did not pass its verification",))
    (settings.state / declaration.FILE).unlink()
    world.fail_at.clear()
    assert run(settings).schema == "COPY2"
    assert read_database_copy_catalog(settings.state).rejected is None


def test_an_unverified_copy_is_not_used_by_default(settings: EmergencySettings) -> None:
    write_database_copy_catalog(settings.state, DatabaseCopyCatalog(rejected=YESTERDAY))
    with pytest.raises(BadInput, match=r"no verified copy"):
        declare(settings)


def test_a_concurrent_nightly_copy_is_refused(settings: EmergencySettings, world: World) -> None:
    with (settings.state / "nightly.lock").open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        with pytest.raises(LabBusy):
            run(settings)
    assert read_database_copy_catalog(settings.state).alarm is None


def test_the_copy_waits_for_the_proof_of_a_backup(settings: EmergencySettings, world: World) -> None:
    with ThreadPoolExecutor() as pool, nightly.hold_lock(settings, nightly.IMPORT_LOCK):
        job = pool.submit(run, settings)
        with pytest.raises(TimeoutError):
            job.result(timeout=0.5)
        assert world.dropped == []
    assert job.result()


def test_while_the_emergency_system_is_in_use_its_database_is_left_alone(
    settings: EmergencySettings, world: World
) -> None:
    opening = declaration.EmergencyActivationRecord("COPY1", YESTERDAY.moment, "Zhao", utc_now().isoformat())
    (settings.state / declaration.FILE).write_text(json.dumps(asdict(opening)))
    with pytest.raises(BadInput, match="opened by Zhao"):
        run(settings)
    assert world.dropped == []


def test_a_stale_or_missing_copy_is_a_problem(settings: EmergencySettings) -> None:
    old = replace(YESTERDAY, moment=(utc_now() - timedelta(hours=31)).isoformat())
    assert "31.0 hours old" in DatabaseCopyCatalog(old).list_problems(settings, utc_now())[0]
    assert DatabaseCopyCatalog().list_problems(settings, utc_now()) == ["there is no verified copy"]
    assert DatabaseCopyCatalog(YESTERDAY, alarm=NightlyCopyAlarm("x", "copy", "why")).list_problems(
        settings, utc_now()
    ) == ["the nightly copy failed at stage copy: why"]


SSH = """#!/bin/sh
case "$*" in
*export*) echo '{"size": 9}' ;;
*fetch*) printf '%s'; echo '{"size": 9, "sha256": "%s"}' >&2 ;;
esac
"""


@pytest.fixture
def ssh(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str], None]:
    """Puts an `ssh` in place that hands over this text as the dump."""

    def place(arrives: str) -> None:
        path = tmp_path / "bin" / "ssh"
        path.parent.mkdir(exist_ok=True)
        path.write_text(SSH % (arrives, hashlib.sha256(b"dump dump").hexdigest()))
        path.chmod(0o755)
        monkeypatch.setenv("PATH", f"{path.parent}:/usr/bin:/bin")

    return place


@pytest.mark.parametrize(
    ("arrives", "words"), [("dump dump", ""), ("dump", "truncated"), ("dump dumq", "damaged"), ("", "truncated")]
)
def test_a_dump_arrives_whole_and_unchanged_or_not_at_all(
    settings: EmergencySettings, ssh: Callable[[str], None], tmp_path: Path, arrives: str, words: str
) -> None:
    ssh(arrives)
    source = MainServerDumpClient(settings.source, Deadline(time.monotonic() + 60))
    dump, target = source.export("nightly.dmp", ["OPERATIONS"]), tmp_path / "arrived"
    if words:
        with pytest.raises(StepFailed, match=words):
            source.fetch(dump, target)
    else:
        source.fetch(dump, target)
        assert target.read_text() == "dump dump"
        assert target.stat().st_mode & 0o077 == 0
    assert target.exists() == (not words)
    assert not list(tmp_path.glob("*.part"))


def test_a_program_that_fails_is_reported_by_its_oracle_error() -> None:
    with pytest.raises(StepFailed, match="ORA-31640"):
        commands.run_program(
            ["sh", "-c", "echo Import; echo 'ORA-31640: no file'; echo bye; exit 1"], 5, "The import failed"
        )
    with pytest.raises(StepFailed, match="did not finish in time"):
        commands.run_program(["sleep", "5"], 0.05, "The import failed")
    with pytest.raises(StepFailed):
        commands.run_program(["no-such-program"], 5, "The import failed")


def test_settings_that_cannot_be_used_give_a_one_line_error(tmp_path: Path) -> None:
    path = tmp_path / "emergency.json"
    with pytest.raises(BadInput, match="settings cannot be read"):
        read_settings(path)
    values = json.loads(format_settings(settings_in(tmp_path, scope="half")))
    path.write_text(json.dumps(values))
    with pytest.raises(BadInput, match="Unknown scope"):
        read_settings(path)


def test_a_custom_site_has_its_own_ledger_table(tmp_path: Path) -> None:
    path, own = tmp_path / "emergency.json", tmp_path / "own.json"
    own.write_text(json.dumps({"ledger": "lab_operations", "operations": {"hire": [["DELETE FROM t", []]]}}))
    values = json.loads(format_settings(settings_in(tmp_path)))
    for setting, ledger in (("", "operations"), (str(own), "lab_operations")):
        path.write_text(json.dumps({**values, "own": setting}))
        assert read_settings(path).own.ledger == ledger


def declare(settings: EmergencySettings, **options: Any) -> declaration.EmergencyActivationRecord:
    return declaration.declare_emergency_and_select_copy(settings, "Zhao", **options)


def test_an_unresponsive_main_system_counts_as_down(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    waited = []

    def run(work: Coroutine[Any, Any, None]) -> None:
        with asyncio.Runner(loop_factory=JumpingLoop) as runner:
            try:
                runner.run(work)
            finally:
                waited.append(runner.get_loop().time())

    monkeypatch.setattr("lab.services.emergency.declaration.asyncio.run", run)
    with socket.create_server(("127.0.0.1", 0)) as frozen:
        settings = settings_in(tmp_path)
        dsn = f"127.0.0.1:{frozen.getsockname()[1]}/X"
        settings = replace(settings, source=replace(settings.source, dsn=dsn))
        write_database_copy_catalog(settings.state, DatabaseCopyCatalog(YESTERDAY))
        assert declare(settings).schema == YESTERDAY.schema
    assert waited == [pytest.approx(declaration.LOGON_TIMEOUT_S)]


def test_a_declaration_needs_a_name_a_good_copy_and_a_main_system_that_is_down(
    settings: EmergencySettings, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(declaration, "_is_main_database_reachable", lambda _: True)
    with pytest.raises(BadInput, match="has no name"):
        declaration.declare_emergency_and_select_copy(settings, " ")
    with pytest.raises(BadInput, match="two systems would do business"):
        declare(settings)
    monkeypatch.setattr(declaration, "_is_main_database_reachable", lambda _: False)
    write_database_copy_catalog(
        settings.state,
        DatabaseCopyCatalog(YESTERDAY).with_nightly_job_failure(NightlyCopyAlarm("x", "verify", "differs")),
    )
    with pytest.raises(BadInput, match="--accept-copy COPY1"):
        declare(settings)
    with pytest.raises(BadInput, match="no verified copy COPY9"):
        declare(settings, accept_copy="COPY9")
    opening = declare(settings, accept_copy="COPY1")
    assert opening.overridden == ("the nightly copy failed at stage verify: differs",)
    assert declare(settings) == opening


def test_a_closed_day_reopens_if_the_main_system_fails_again(
    settings: EmergencySettings, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(declaration, "_is_main_database_reachable", lambda _: False)
    with pytest.raises(BadInput, match="has not been declared"):
        declaration.reopen_emergency_system(settings)
    declare(settings)
    with pytest.raises(BadInput, match="was not closed"):
        declaration.reopen_emergency_system(settings)
    declaration.close_emergency_system(settings)
    again = declaration.reopen_emergency_system(settings)
    assert again.closed == ""
    assert (settings.state / declaration.APPLICATION).read_text().startswith("HIS_USER=COPY1\n")
    declaration.close_emergency_system(settings)
    declaration.record_emergency_data_merged(settings)
    with pytest.raises(BadInput, match="has not been declared"):
        declaration.reopen_emergency_system(settings)


def test_a_copy_can_be_reused_but_an_older_one_cannot(
    settings: EmergencySettings, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(declaration, "_is_main_database_reachable", lambda _: False)
    older = replace(YESTERDAY, schema="COPY3", moment=(utc_now() - timedelta(hours=48)).isoformat())
    write_database_copy_catalog(settings.state, DatabaseCopyCatalog(YESTERDAY, (older,)))
    assert declare(settings).used == 0
    opening = declaration.read_last_emergency_activation(settings.state)
    assert opening is not None
    served = replace(opening, opened="x", closed="x", merged="x")
    (settings.state / declaration.FILE).write_text(json.dumps(asdict(served)))
    with pytest.raises(BadInput, match="numbers would be issued twice"):
        declare(settings, accept_copy="COPY3")
    assert declare(settings).used == 1


def test_without_a_declaration_nothing_is_opened_or_merged(settings: EmergencySettings) -> None:
    for act in (
        lambda: declaration.run_activation_step(settings, EmergencyDbActivationStep.OPEN),
        lambda: declaration.require_emergency_system_closed(settings),
    ):
        with pytest.raises(LabError):
            act()


def test_rows_that_the_main_system_deleted_meanwhile_are_not_missed(settings: EmergencySettings, world: World) -> None:
    world.copy = replace(MAIN, rows={"INSURED_PERSONS": 119})
    world.fail_at["export"] = lambda: setattr(world, "main", world.copy)
    assert run(settings).schema == "COPY2"


def test_a_copy_without_checksums_is_not_healthy(settings: EmergencySettings) -> None:
    copy = replace(YESTERDAY, moment=utc_now().isoformat(), checksums={})
    write_database_copy_catalog(settings.state, DatabaseCopyCatalog(copy))
    result = CliRunner().invoke(print_emergency_server_status, ["--verify"], obj=settings)
    assert result.exit_code == 1
    assert "has no checksums" in result.stdout
