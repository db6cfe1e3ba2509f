"""Each error in a site's folder is reported in one line, with its file."""

import shutil
import subprocess
import tarfile
from collections.abc import Callable
from pathlib import Path

import pytest

from lab.cli import main
from lab.cli.options import Options
from lab.core.errors import BadInput, StepFailed
from lab.core.settings import PROJECT, LabSettings, load_lab_settings, save_lab_settings
from lab.core.topology import read_topology
from lab.provision.dump import _open_decrypted_dump
from lab.site.dump_file import require_safe_importable_dump
from lab.site.loader import check_site, read_site
from lab.site.operation import list_bind_names
from lab.site.scaffold import EXAMPLE, create_site_folder_from_example, default_settings_for_new_site
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.selection.programme import RehearsalPlan

OWN_APPLICATION = PROJECT / "tests" / "replica" / "own_application"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """Provide a site as `lab site new` makes it."""
    place = tmp_path / "clinic"
    create_site_folder_from_example(place, default_settings_for_new_site(place))
    return place


@pytest.fixture
def chosen(folder: Path, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    """Select the site through LAB_SITE, before any lab exists."""
    monkeypatch.setenv("LAB_SITE", str(folder))
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    monkeypatch.delenv("LAB_NAME", raising=False)  # it would win over the site's name
    return folder


def line_added(name: str, line: str) -> Callable[[Path], None]:
    return lambda folder: (folder / name).write_text(f"{(folder / name).read_text()}\n{line}\n")


def written(name: str, text: str) -> Callable[[Path], None]:
    return lambda folder: (folder / name).write_text(text)


def removed(name: str) -> Callable[[Path], None]:
    return lambda folder: (folder / name).unlink()


def said(name: str, before: str, after: str) -> Callable[[Path], None]:
    return lambda folder: (folder / name).write_text((folder / name).read_text().replace(before, after))


def with_application(change: Callable[[Path], None] = lambda _: None) -> Callable[[Path], None]:
    """Add an application and an operation that calls it, then apply the given change."""

    def put(folder: Path) -> None:
        shutil.copytree(OWN_APPLICATION, folder, dirs_exist_ok=True)
        (folder / "site.yml").open("a").write("application: {start: python3 server.py, health: /health}\n")
        change(folder)

    return put


HIRE, POSTING = "operations/hire.sql", "locustfile.py"
WRONG = {
    "no site.yml": (removed("site.yml"), "site.yml: the file is missing"),
    "no name": (said("site.yml", "name: clinic", ""), "site.yml: `name` is missing"),
    "the sample's name": (
        said("site.yml", "name: clinic", "name: hospital"),
        "site.yml: name: hospital is the sample's",
    ),
    "an account of the lab's": (
        said("site.yml", "owner: STAFF", "owner: lab_his"),
        "site.yml: owner: the replica already has",
    ),
    "a small network": (said("site.yml", "/20", "/24"), "site.yml: subnet: Subnet"),
    "an address twice": (
        said("site.yml", "dbserver-a: 11", "dbserver-a: 12"),
        "site.yml: addresses: dbserver-b and dbserver-a",
    ),
    "the service address twice": (
        said("site.yml", "db_vip: 10", "db_vip: 101"),
        "site.yml: addresses: appserver-1 and db_vip",
    ),
    "an unknown server": (said("site.yml", "dbserver-a:", "server-9:"), "site.yml: addresses: No server 'server-9'"),
    "an unknown time-out": (said("site.yml", "token", "tokens"), "site.yml: cluster: unknown key 'tokens'"),
    "no time-out": (
        said("site.yml", "token: 1000", "token: 0"),
        "site.yml: `cluster.token` must be a whole number (above 0)",
    ),
    "an unknown limit": (said("site.yml", "# rto_s", "rto"), "site.yml: limits: unknown key 'rto'"),
    "an unknown key": (line_added("site.yml", "colour: red"), "site.yml: unknown key 'colour'"),
    "an empty script": (
        written("schema/010_tables.sql", "-- later"),
        "schema/010_tables.sql: the file has no statement",
    ),
    "a statement that ends too soon": (
        line_added(HIRE, "INSERT INTO postings VALUES (1, 2;"),
        f"{HIRE}: INSERT INTO postings …: ORA-00917: missing comma, at its end",
    ),
    "a check without a table": (
        written("checks/half-done.sql", "SELECT id WHERE id > 1;"),
        "checks/half-done.sql: SELECT id WHERE …: ORA-00923: FROM keyword not found where expected, at 'WHERE id >'",
    ),
    "two encodings": (
        lambda folder: (folder / "checks" / "a.sql").write_bytes(
            "SELECT '门诊',\n".encode("gb18030") + "'收费处' FROM dual;".encode()
        ),
        "checks/a.sql: The file's encoding is not UTF-8 in line 1",
    ),
    "nobody says how often": (written(HIRE, "DELETE FROM employees;"), f"{HIRE}: `every` is missing"),
    "too seldom": (said(HIRE, "0.4", "3600"), f"{HIRE}: `every` must be 0.05 to 10 seconds"),
    "an unknown bind": (line_added(HIRE, "DELETE FROM a WHERE b = :c;"), f"{HIRE}: :c is not defined"),
    "an unused bind": (said(HIRE, "binds:", "binds:\n  age: [1]"), f"{HIRE}: :age is never used"),
    "a bind without values": (said(HIRE, "SELECT id FROM", "DELETE FROM"), f"{HIRE}: :department is neither a SELECT"),
    "a commit": (line_added(HIRE, "COMMIT;"), f"{HIRE}: COMMIT is not allowed"),
    "a check that changes": (
        written("checks/half-done.sql", "DELETE FROM a;"),
        "checks/half-done.sql: DELETE is not a SELECT",
    ),
    "a test that is not seen": (written("checks/disks.py", ""), "checks/disks.py: pytest would ignore"),
    "a request that nobody answers": (
        written(POSTING, (OWN_APPLICATION / POSTING).read_text()),
        f"{POSTING}: there is no application to answer it. Put your application into application/",
    ),
    "a locustfile that is no Python": (with_application(said(POSTING, "class", "klass")), f"{POSTING}: invalid Python"),
    "a workload without its file": (line_added("site.yml", "workload: {users: 1}"), f"{POSTING}: the file is missing"),
    "kept by a statement that changes": (
        with_application(line_added("site.yml", "workload: {kept: DELETE FROM postings}")),
        "site.yml: `kept` must be a SELECT",
    ),
    **{
        name: (written(name, ""), f"{name}: the lab cannot run this file")
        for name in ("operations/pay.http", "operations/locustfile.py", "day.har", "day.jmx", "Locustfile.py")
    },
    "an application that nobody starts": (
        with_application(said("site.yml", "start: python3 server.py, ", "")),
        "site.yml: application: write exactly one of start",
    ),
    "an application without files": (
        line_added("site.yml", "application: {start: ./serve, health: /up}"),
        "application/: the folder is empty",
    ),
    "a test that is no Python": (written("checks/test_servers.py", "def"), "checks/test_servers.py: invalid Python"),
}


def test_the_example_and_sites_made_from_it_are_valid(folder: Path) -> None:
    assert check_site(EXAMPLE).problems == check_site(folder).problems == []
    assert [operation.name for operation in read_site(folder).operations] == ["hire", "transfer"]


@pytest.mark.parametrize("case", WRONG)
def test_an_error_is_one_line_that_names_the_file(case: str, folder: Path) -> None:
    change, words = WRONG[case]
    change(folder)
    (line,) = check_site(folder).problems
    assert line.startswith(words)
    assert "\n" not in line
    with pytest.raises(BadInput, match="lab site check"):
        read_site(folder)


def test_all_errors_are_reported_together(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    for path in (folder / "operations").iterdir():
        path.unlink()
    said("site.yml", "token", "tokens")(folder)
    assert main(["site", "check", str(folder)]) == 2
    assert [line.partition(":")[0] for line in capsys.readouterr().out.splitlines()] == ["site.yml", "operations/"]


def test_oracles_own_sql_is_not_judged_by_the_stand_in(folder: Path) -> None:
    line_added("schema/010_tables.sql", "CREATE VECTOR INDEX near ON pay (face);")(folder)
    (left_out,) = check_site(folder).left_out
    assert "schema/010_tables.sql:" in left_out.place
    assert "ORA-00901" in left_out.error
    said("site.yml", "engine: standin", "engine: oracle-xe")(folder)
    assert check_site(folder).left_out == []


def test_an_application_runs_on_the_application_servers(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(folder / "state"))
    with_application()(folder)
    site = read_site(folder)
    servers = read_topology(site.apply_to_settings(LabSettings("clinic"))).inventory["all"]["children"]
    own = servers["appservers"]["vars"]["app_server_own"]
    assert own == servers["spares"]["vars"]["app_server_own"] == servers["emergency"]["vars"]["app_server_own"]
    with tarfile.open(own["release"]) as release:
        assert release.getnames() == ["server.py"]
    (folder / "application" / "server.py").write_text("changed")
    assert (
        site.apply_to_settings(LabSettings("clinic")).variables["appservers"]["app_server_own"]["version"]
        != own["version"]
    )


def test_only_bind_syntax_is_treated_as_a_bind() -> None:
    text = """SELECT TO_CHAR(at, 'HH24:MI'), "a:b" -- :no
    /* :neither */ FROM t WHERE a = :One AND b = :one AND c = :two_2"""
    assert list_bind_names(text) == ("one", "two_2")


def test_user_files_are_not_overwritten(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (folder / "site.yml").unlink()
    written(HIRE, "mine")(folder)
    assert main(["site", "new", str(folder), "--yes"]) == 2
    assert "already exists" in capsys.readouterr().err
    assert (folder / HIRE).read_text() == "mine"
    assert not (folder / "site.yml").exists()


def test_a_folder_called_hospital_does_not_take_the_samples_name(tmp_path: Path) -> None:
    assert default_settings_for_new_site(tmp_path / "hospital")["name"] == "own-hospital"
    assert default_settings_for_new_site(tmp_path / "1. Klinikum (Süd)")["name"] == "klinikum-s-d"


def test_the_lab_has_the_sites_values(chosen: Path) -> None:
    said("site.yml", "db_vip: 10", "db_vip: 77")(chosen)
    settings = Options(size="tiny").settings_for_new_lab()
    assert (settings.name, settings.site, settings.size) == ("clinic", str(chosen), "tiny")
    topology = read_topology(settings)
    assert topology.service_addresses["db_vip"].endswith(".77")
    variables = topology.inventory["all"]["children"]["dbservers"]["vars"]
    assert variables["logical_backup_schema"] == "STAFF"
    assert variables["db_cluster_timing_overrides"] == {"token": 1000}


def test_a_lab_of_a_site_is_not_rebuilt_as_the_sample(chosen: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    save_lab_settings(Options().settings_for_new_lab())
    monkeypatch.delenv("LAB_SITE")
    assert load_lab_settings("clinic").site == str(chosen)
    assert Options("clinic").settings_for_new_lab().site == str(chosen)
    monkeypatch.delenv("LAB_SITE")
    chosen.rename(chosen.with_name("moved"))
    with pytest.raises(BadInput, match="which is gone"):
        Options("clinic").settings_for_new_lab()


def test_a_site_without_a_name_never_means_the_sample(chosen: Path) -> None:
    said("site.yml", "name: clinic", "")(chosen)
    with pytest.raises(BadInput, match="gives the lab no name"):
        Options().load_saved_lab_settings()


def test_a_drill_about_the_samples_application_is_not_offered(chosen: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["drill", "list"]) == 0
    table, _, others = capsys.readouterr().out.partition("not offered: ")
    assert ("eight-digits" in table, "eight-digits" in others) == (False, True)
    assert main(["drill", "start", "eight-digits"]) == 2
    assert "it needs the sample hospital's departments (eight-digits)" in capsys.readouterr().err


def test_git_ignores_the_runs(folder: Path) -> None:
    subprocess.run(["git", "init", "-q", str(folder)], check=True)
    assert subprocess.run(["git", "-C", str(folder), "check-ignore", "-q", "runs/x"]).returncode == 0


def test_verify_looks_for_the_commit_in_the_sites_own_repository(
    chosen: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["verify", "--against", "HEAD"]) == 2
    assert "There is no commit 'HEAD'" in capsys.readouterr().err


def test_verify_compares_two_replicas_with_the_sites_clients(chosen: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[tuple[RehearsalPlan, LabSettings]] = []

    def asked_for(
        change: PlannedProductionChange,
        programme: RehearsalPlan,
        settings: LabSettings,
        *_: object,
        **__: object,
    ) -> None:
        asked.append((programme, settings))
        raise StepFailed("enough")

    monkeypatch.setattr("lab.cli.commands.verify.verify_change", asked_for)
    (chosen / "change.yml").write_text("variables: {dbservers: {db_cluster_timing_overrides: {token: 6000}}}")
    assert main(["verify", str(chosen / "change.yml"), "--all"]) == StepFailed("enough").exit_status
    ((programme, settings),) = asked
    assert programme.scenarios
    assert programme.once
    scenarios = [*programme.scenarios, *programme.once]
    assert settings.site == str(chosen)
    assert all(scenario.limits.servers == ("database",) for scenario in scenarios)
    assert settings.variables["dbservers"].keys() >= {"logical_backup_schema", "db_cluster_timing"}


@pytest.mark.parametrize(
    ("begins", "engine", "mode", "why"),
    [
        ("STANDIN-DUMP", "standin", 0o600, ""),
        ("STANDIN-DUMP", "standin", 0o644, "others can read it"),
        ("STANDIN-DUMP", "oracle-xe", 0o600, "the engine oracle-xe cannot read it"),
        ("\x03\x01", "standin", 0o600, "the engine standin cannot read it"),
        ("\x03\x01", "oracle-xe", 0o600, ""),
    ],
)
def test_a_data_pump_file_is_for_an_engine_that_reads_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, begins: str, engine: str, mode: int, why: str
) -> None:
    monkeypatch.setenv("LAB_DUMP_PASSWORD", "word")
    dump = tmp_path / "real.dmp"
    dump.write_text(begins)
    dump.chmod(mode)
    if not why:
        require_safe_importable_dump(dump, engine)
        return
    with pytest.raises(BadInput, match=why):
        require_safe_importable_dump(dump, engine)


def test_a_data_pump_file_that_anybody_could_read_is_encrypted_first(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LAB_DUMP_PASSWORD", "")  # as an unset secret of a pipeline is
    dump = tmp_path / "real.dmp"
    dump.write_text("STANDIN-DUMP")
    dump.chmod(0o600)
    with pytest.raises(BadInput, match=r"not known to be encrypted. .*openssl enc") as raised:
        require_safe_importable_dump(dump, "standin")
    with pytest.raises(BadInput, match="openssl has not encrypted it"):
        require_safe_importable_dump(dump.rename(tmp_path / "real.dmp.enc"), "standin")
    monkeypatch.setenv("LAB_DUMP_PASSWORD", "word")
    (tmp_path / "real.dmp").write_text("STANDIN-DUMP")
    command = raised.value.todo.removeprefix("Encrypt it: ").partition(". ")[0]
    subprocess.run(command.split(), cwd=tmp_path, check=True)
    require_safe_importable_dump(tmp_path / "real.dmp.enc", "standin")
    with _open_decrypted_dump(tmp_path / "real.dmp.enc") as (file, size):
        assert file.read() == b"STANDIN-DUMP"
        assert size == len("STANDIN-DUMP")
