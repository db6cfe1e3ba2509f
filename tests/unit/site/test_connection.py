"""A site's connect string is kept, translated or refused; it is reviewed, and its failure is explained."""

import asyncio
import socket
from pathlib import Path
from threading import Thread
from typing import Any

import oracledb
import pytest

from lab.cli import main
from lab.core.connect_proposal import propose_connect_string
from lab.core.connect_review import review_connect_string
from lab.core.connect_string import parse_connect_string
from lab.core.errors import BadInput
from lab.provision import diagnosis
from lab.provision.clients import InMemoryPasswordSettings
from lab.provision.logon import SiteConnectionFactory, build_logon_config, resolve_only_replica_names
from lab.services.scan.listener import ScanListener, ScanSettings
from lab.site.connection import SiteConnection, load_site_connection
from lab.site.scaffold import EXAMPLE, create_site_folder_from_example, default_settings_for_new_site

HOSTS = {
    "db-scan": ["Scan.example.org", "192.0.2.1", "192.0.2.11"],
    "dbserver-a-vip": ["vip1", "2001:db8::1"],
    "dbserver-b-vip": ["vip2", "localhost"],
    "dbserver-a": ["node1"],
}
OPTIONS = "?transport_connect_timeout=3&retry_count=9&retry_delay=2"
TIMEOUTS, RETRIES = "(CONNECT_TIMEOUT=5)(TRANSPORT_CONNECT_TIMEOUT=3 sec)", "(RETRY_COUNT=50)(RETRY_DELAY=1)"


def descriptor(*hosts: str, options: str = RETRIES + TIMEOUTS, data: str = "") -> str:
    addresses = "".join(f"(address = (protocol = tcp)( Host = {host} )(port = 1621))" for host in hosts)
    return f"(DESCRIPTION={options}{addresses}(CONNECT_DATA=(SERVICE_NAME=his.example.org){data}))"


def load(string: str, folder: Path = EXAMPLE) -> SiteConnection:
    return load_site_connection(folder, string, HOSTS)


@pytest.mark.parametrize(
    "string, codes",
    [
        (f"jdbc:oracle:thin:@tcp://SCAN.example.org:1521/his{OPTIONS}", ""),
        (f"vip1,vip2:1621/his:dedicated{OPTIONS}", ""),
        (f"(DESCRIPTION_LIST={descriptor('vip1')}{descriptor('vip2')})", "retries-first"),
        (
            f"(DESCRIPTION_LIST={descriptor('vip1')}{descriptor('vip2', options='')})",
            "no-connect-timeout no-retry retries-first",
        ),
        ("jdbc:oracle:thin:@node1:1521:orcl1", "one-node node-address sid no-connect-timeout no-retry"),
        ("jdbc:oracle:thin:@//db-vip/his?oracle.net.CONNECT_TIMEOUT=2000", "no-retry"),
        (f"db-scan/his/orcl1{OPTIONS}", "one-node"),
        (
            descriptor(
                "db-scan",
                options=f"(FAILOVER=off){TIMEOUTS}",
                data=f"(FAILOVER_MODE=(BACKUP={descriptor('vip2')}))",
            ),
            "no-retry",
        ),
        (f"192.0.2.11/his{OPTIONS}", "one-scan-address"),
        (descriptor("vip1", "2001:DB8:0::1"), "one-node"),
        (descriptor("vip1", data=f"(FAILOVER_MODE=(BACKUP={descriptor('vip2')}))"), "one-node"),
        (descriptor("vip1", "vip2", options=f"(FAILOVER=off){TIMEOUTS}{RETRIES}"), "failover-off"),
        (descriptor("db-scan", options="(CONNECT_TIMEOUT=0)(RETRY_COUNT=0)"), "no-connect-timeout no-retry"),
        (descriptor("db-scan", options=f"(CONNECT_TIMEOUT=2 min){RETRIES}"), "no-connect-timeout"),
        (descriptor("standby-server"), "one-node"),
        (descriptor("node1", "db-scan"), "node-address"),
        (f"(DESCRIPTION_LIST={descriptor('node1')}{descriptor('dbserver-b')})", "node-address retries-first"),
        (descriptor("db-scan", options=f"{TIMEOUTS}(RETRY_COUNT=500)"), "no-retry"),
        (descriptor("db-scan", options=f"{TIMEOUTS}(RETRY_COUNT=3)(RETRY_DELAY=3)"), "no-retry"),
        (descriptor("db-scan", options=f"{TIMEOUTS}(RETRY_COUNT=2)(RETRY_DELAY=5)"), ""),
        (descriptor("db-scan", options=f"{TIMEOUTS}(RETRY_COUNT=50)(RETRY_DELAY=500ms)"), "driver-dependent"),
        *(
            (descriptor("db-scan", options=RETRIES + TIMEOUTS.replace(*change)), "driver-dependent")
            for change in [("5", "90"), ("5", "5 sec"), ("5", "1"), (" sec", ""), ("3 sec", "3000"), ("3", "9")]
        ),
    ],
)
def test_review_names_each_weakness_and_the_proposal_has_none(string: str, codes: str) -> None:
    parsed, names = parse_connect_string(string), load(string).replica_names
    assert str(parsed) == string
    assert list(review_connect_string(parsed, names)) == codes.split()
    assert "standby" in string or "no-second-site" in review_connect_string(parsed, names, has_standby=True)
    proposal = load(propose_connect_string(parsed, names, has_standby=True)).string
    assert not review_connect_string(proposal, names, has_standby=True)
    oracledb.ConnectParams().parse_connect_string(proposal.target)


@pytest.mark.parametrize(
    "string, used",
    [
        ("jdbc:oracle:thin:@//SCAN.example.org/his", "jdbc:oracle:thin:@//SCAN.example.org/his"),
        ('jdbc:oracle:thin:his/"secret@(1"@vip1:1521:orcl', "jdbc:oracle:thin:@vip1:1521:orcl"),
        ("vip1/his?user=his&retry_count=1&password=secret@1", "vip1/his?retry_count=1"),
        ("192.0.2.1,192.0.2.11:1621;[2001:db8::1]/his", "db-scan-1,db-scan-2:1621;dbserver-a-vip/his"),
        (
            descriptor('"192.0.2.1"', "localhost", "vip1."),
            descriptor('"db-scan-1"', "dbserver-b-vip", "dbserver-a-vip"),
        ),
    ],
)
def test_only_addresses_and_credentials_are_changed(string: str, used: str) -> None:
    connection = load(string)
    assert connection.build_ansible_variables()["appservers"]["app_server_connect_string"] == used
    assert "secret" not in repr([connection, *connection.describe()])


@pytest.mark.parametrize(
    "string, message",
    [
        ("his/secret@vip1,prod/his", "unknown host .*: prod"),
        ("192.0.2.111/his", "unknown host"),
        (descriptor("vip1", data=f"(FAILOVER_MODE=(BACKUP={descriptor('prod')}))"), "unknown host"),
        (descriptor("vip1", data="(FAILOVER_MODE=(BACKUP=staff))"), "unknown host .*: rac-scan"),
        ("jdbc:oracle:thin:@ldap://vip1:389/his,cn=OracleContext", "uses ldap"),
        ("vip1/his?oracle.net.socksProxyHost=prod", "ProxyHost"),
        (descriptor("vip1)(HTTPS_PROXY=prod"), "HTTPS_PROXY"),
        ("tcps://vip1:2484/his", "PROTOCOL=tcps"),
        ("vip1/his?a={{ 1 }}", "contains '{'"),
        ("vip1:2222/his", "port 2222"),
        ("vip1:1521", "lacks a host or a service"),
        ("other", "no alias OTHER. Use one of STAFF"),
        (descriptor("vip1")[:-1], "malformed"),
        (descriptor("vip1") + descriptor("prod"), "malformed"),
        (descriptor("vip1", options="(RETRY_COUNT=many)"), "RETRY_COUNT=many"),
        ("", "malformed"),
        ("vip1/his?sdu=1)(ADDRESS=(HOST=prod)", "uses ADDRESS,"),
        ("vip1/his?host=prod", "uses host,"),
        ("vip1/his?oracle.jdbc.ons.nodes=prod:6200", "uses ons.nodes"),
        (descriptor("vip1", options='(SOURCE_ROUTE="yes")'), "uses SOURCE_ROUTE"),
        ("Data Source=vip1/his;Password=my@secret", "contains a password"),
        ("vip1/his?a=1;pwd=secret", "contains a password"),
        (descriptor("vip1", options="(SECURITY=(WALLET_PASSWORD=secret))"), "contains a password"),
        ("oracle://his:secret@vip1/?service_name=his", "lacks a host or a service"),
        (descriptor(data=f"(FAILOVER_MODE=(BACKUP={descriptor('vip1')}))"), "lacks a host"),
    ],
)
def test_unusable_string_is_refused(string: str, message: str) -> None:
    with pytest.raises(BadInput, match=message) as error:
        load(string)
    assert "secret" not in str(error.value)


def test_second_site_does_not_hide_that_one_instance_is_named() -> None:
    string = f"(DESCRIPTION_LIST={descriptor('db-scan', data='(INSTANCE_NAME=his1)')}{descriptor('standby-server')})"
    assert list(review_connect_string(parse_connect_string(string))) == ["one-node", "retries-first"]


@pytest.mark.parametrize(
    "text, message", [("his=vip1/his?password=secret", "contains a password"), ("ifile=" + "x" * 300, "is missing")]
)
def test_tnsnames_in_utf16_is_read_and_checked(tmp_path: Path, text: str, message: str) -> None:
    (tmp_path / "tnsnames.ora").write_text(text, "utf-16")
    with pytest.raises(BadInput, match=message):
        load("his", tmp_path)


def test_application_gets_only_the_aliases_that_it_uses(tmp_path: Path) -> None:
    first = descriptor("vip1", data="(FAILOVER_MODE=(BACKUP=second))")
    text = f"# 生产 (\r\nold, His =\r\n  {first} # )\r\nlis=prod/lis\r\nIFILE = C:\\admin\\more.ora\r\n"
    (tmp_path / "tnsnames.ora").write_bytes(text.encode("gbk"))
    (tmp_path / "more.ora").write_text("second = 192.0.2.1/other")
    variables = load("jdbc:oracle:thin:@his?TNS_ADMIN=/u01/admin", tmp_path).build_ansible_variables()
    assert variables["spares"]["app_server_connect_string"] == "jdbc:oracle:thin:@his?TNS_ADMIN=/etc/his"
    assert variables["spares"]["app_server_tnsnames"] == f"HIS = {first}\nSECOND = db-scan-1/other"
    assert "Host = standby-server" in variables["standby_appservers"]["app_server_tnsnames"]
    assert list(variables["standby"].values()) == [["HIS.EXAMPLE.ORG", "OTHER"], [1621]]
    for text, message in {"ifile=tnsnames.ora": "includes itself", "\na=(b=": "more.ora: .* line 2"}.items():
        (tmp_path / "more.ora").write_text(text)
        with pytest.raises(BadInput, match=message):
            load("his", tmp_path)


@pytest.mark.parametrize(
    "name, status, message", [("db-scan", 0, "no problems"), ("dbserver-a", 0, "[one-node]"), ("scan", 2, "No host")]
)
def test_site_check_shows_the_review(tmp_path: Path, capsys: Any, name: str, status: int, message: str) -> None:
    create_site_folder_from_example(tmp_path, default_settings_for_new_site(tmp_path))
    with (tmp_path / "site.yml").open("a") as file:
        file.write(f"connect: {{string: staff, hosts: {{{name}: [rac-scan.example.org]}}}}\n")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("lab.cli.commands.site.collect_rehearsals", lambda _, **__: [])
        patch.setattr("lab.site.site.find_playbook_problem", lambda *_, **__: "")
        assert main(["site", "check", str(tmp_path)]) == status
    assert message in capsys.readouterr().out


def test_sql_clients_resolve_only_the_replicas_names(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", socket.getaddrinfo)
    resolve_only_replica_names({"db-scan": ["127.0.0.2", "127.0.0.3"]})
    assert {result[4][0] for result in socket.getaddrinfo("DB-SCAN", 1521)} == {"127.0.0.2", "127.0.0.3"}
    with pytest.raises(socket.gaierror):
        socket.getaddrinfo("localhost", 1521)


@pytest.mark.parametrize("timeout_s, wait_s, error", [(0.05, 30, oracledb.Error), (60, 0.6, TimeoutError)])
def test_sql_clients_wait_as_long_as_the_string_says(timeout_s: float, wait_s: float, error: type[Exception]) -> None:
    with socket.create_server(("127.0.0.1", 0), backlog=0) as full, socket.create_connection(full.getsockname()):
        settings = InMemoryPasswordSettings(f"127.0.0.1:{full.getsockname()[1]}/his", "his", Path(), secret="his")
        with pytest.raises(error):
            asyncio.run(asyncio.wait_for(SiteConnectionFactory(settings, timeout_s).connect(0.3), wait_s))


def test_diagnosis_blames_the_string_only_while_the_database_runs(monkeypatch: pytest.MonkeyPatch) -> None:
    addresses = {"db-vip": ["127.0.0.1"], "db-scan": ["127.0.0.1"], "dbserver-a-vip": ["127.0.0.2"]}

    def diagnose(string: str) -> str:
        return diagnosis.diagnose_connect_string(load(string), addresses)

    with ScanListener(ScanSettings(0, 1521, ["XEPDB1"], "127.0.0.1", "/none", "a", "b", "", "127.0.0.1")) as listener:
        Thread(target=listener.serve_forever, args=[0.01], daemon=True).start()
        monkeypatch.setattr(diagnosis, "DEFAULT_PORT", port := listener.server_address[1])
        assert "(db-scan): ORA-12505" in diagnose(f"db-scan:{port}:orcl1")
        assert "on the other node; connect string [one-node]" in diagnose(f"vip1:{port}/XEPDB1")
        assert diagnose(f"db-scan:{port}/other").endswith("ORA-12514")
        assert not diagnose(f"vip1,db-scan:{port}/XEPDB1")
        listener.shutdown()
    assert not diagnose(f"vip1:{port}/XEPDB1")


def test_sql_clients_accept_a_string_with_another_drivers_options() -> None:
    string = descriptor('"vip1"', options="(RETRY_DELAY=500ms)(TRANSPORT_CONNECT_TIMEOUT=3 sec)")
    config = build_logon_config(
        load(f"(DESCRIPTION_LIST=(FAILOVER=on){string})"), {"db-vip": ["main"], "standby-server": ["dr"]}
    )
    for site, host in {"main": "dbserver-a-vip", "dr": "standby-server"}.items():
        parameters = oracledb.ConnectParams()
        parameters.parse_connect_string(config["descriptors"][site])
        assert (parameters.host, parameters.port, config["timeout_s"]) == (host, 1621, 3)
