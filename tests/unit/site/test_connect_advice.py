"""The better connect string changes only what the review objects to, and an unused entry stops nothing."""

from pathlib import Path

import pytest

from lab.core.connect_proposal import propose_connect_string
from lab.core.connect_review import DEFAULT_RTO_S
from lab.core.connect_string import parse_connect_string
from lab.core.errors import BadInput
from lab.plan.limits import Limits
from lab.site.connection import load_site_connection
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE, create_site_folder_from_example, default_settings_for_new_site

from .test_connection import RETRIES, TIMEOUTS

ADDRESS, LIST = "(ADDRESS=(PROTOCOL=TCP)(HOST={})(PORT=1521))".format, "(ADDRESS_LIST={})".format
SCAN, STANDBY, NODE = map(ADDRESS, ("db-scan", "standby-server", "dbserver-a"))
VIPS, JDBC, GOOD = ADDRESS("dbserver-a-vip") + ADDRESS("dbserver-b-vip"), "jdbc:oracle:thin:@", RETRIES + TIMEOUTS
TAF = "(FAILOVER_MODE=(TYPE=SELECT)(METHOD=BASIC))"
SITES = "(DESCRIPTION_LIST=(LOAD_BALANCE=off){}{})".format


def description(*parts: str, data: str = "", service: str = "clinic") -> str:
    return f"(DESCRIPTION={''.join(parts)}(CONNECT_DATA=(SERVICE_NAME={service}){data}))"


def describe(string: str, folder: Path = EXAMPLE) -> str:
    return "\n".join(load_site_connection(folder, string).describe())


BACKUP = f"(FAILOVER_MODE=(BACKUP={description(NODE)}))"
CASES = {
    "older drivers": (
        JDBC + description("(CONNECT_TIMEOUT=4)", SCAN),
        JDBC + description(RETRIES, "(TRANSPORT_CONNECT_TIMEOUT=3 sec)(CONNECT_TIMEOUT=4)", SCAN),
    ),
    "other settings": (
        description("(ENABLE=BROKEN)", SCAN, data=TAF),
        description(GOOD, "(ENABLE=BROKEN)", SCAN, data=TAF),
    ),
    "backup of TAF": (description(GOOD, NODE, data=BACKUP), description(GOOD, SCAN, data=BACKUP)),
    "a service for each site": (
        SITES(description(SCAN), description(STANDBY, service="clinic_dr")),
        SITES(description(TIMEOUTS, SCAN), description(TIMEOUTS, STANDBY, service="clinic_dr")),
    ),
    "retries without delay": (
        description("(RETRY_COUNT=3)", TIMEOUTS, VIPS),
        description("(RETRY_DELAY=1)(RETRY_COUNT=50)", TIMEOUTS, VIPS),
    ),
    "own delay": (
        description("(RETRY_DELAY=5)", TIMEOUTS, SCAN),
        description("(RETRY_COUNT=10)(RETRY_DELAY=5)", TIMEOUTS, SCAN),
    ),
    "retries before the second site": (
        SITES(description(GOOD, "(LOAD_BALANCE=on)", VIPS), description(GOOD, STANDBY)),
        description("(LOAD_BALANCE=off)", GOOD, LIST(f"(LOAD_BALANCE=on){VIPS}"), LIST(STANDBY)),
    ),
    "properties of JDBC": (
        f"{JDBC}db-scan/clinic?sdu=512&defaultRowPrefetch=9&oracle.net.CONNECT_TIMEOUT=2000",
        f"{JDBC}{description(RETRIES, '(SDU=512)', LIST(SCAN))}?defaultRowPrefetch=9&oracle.net.CONNECT_TIMEOUT=2000",
    ),
    "options of Easy Connect": (
        "db-scan/clinic:pooled?expire_time=2&pool_purity=self&pyo.stmtcachesize=7",
        description(GOOD, "(EXPIRE_TIME=2)", LIST(SCAN), data="(SERVER=pooled)(POOL_PURITY=self)"),
    ),
}


@pytest.mark.parametrize("string, better", CASES.values(), ids=CASES)
def test_proposal_changes_only_the_weak_parts(string: str, better: str) -> None:
    assert f"a better connect string: {better}\n" in describe(string)
    assert propose_connect_string(parse_connect_string(better)) == better


def test_added_standby_gets_no_share_of_the_load() -> None:
    string = parse_connect_string(description(GOOD, balanced := f"(LOAD_BALANCE=yes){VIPS}"))
    assert propose_connect_string(string, has_standby=True) == description(GOOD, LIST(balanced), LIST(STANDBY))


def test_advice_says_what_no_string_can_correct() -> None:
    text = describe(SITES(description(GOOD, SCAN), description(GOOD, STANDBY, service="clinic_dr")))
    assert "[retries-first]" in text
    assert "both data centres need one service" in text
    assert "better" not in text
    assert "no place for pyo.events" in describe("db-scan/clinic?pyo.events=true")
    assert "with JDBC 11.2, the program must retry" in describe("db-scan/clinic")


def test_retries_are_judged_against_the_sites_rto(tmp_path: Path) -> None:
    assert Limits().rto_s == DEFAULT_RTO_S
    create_site_folder_from_example(tmp_path, default_settings_for_new_site(tmp_path))
    connect = f"connect: {{string: '{description(GOOD, SCAN)}'}}"
    (tmp_path / "site.yml").write_text(f"name: clinic\nowner: STAFF\nlimits: {{rto_s: 120}}\n{connect}")
    assert (connection := read_site(tmp_path).connection)
    text = "\n".join(connection.describe())
    assert "is 50 s, and the RTO is 120 s" in text
    assert "(RETRY_COUNT=120)" in text


@pytest.mark.parametrize("entry", [f"OLD = {description(SCAN)})", "  (A=\n  (B=1))", "OLD = (A=", "OLD"])
def test_malformed_entry_is_an_error_only_if_it_is_used(tmp_path: Path, entry: str) -> None:
    (tmp_path / "tnsnames.ora").write_text(f"CLINIC = {description(GOOD, SCAN)}\n\n{entry}\nLAST = db-scan/lis")
    is_open = entry.endswith("=")  # then it includes the last entry
    assert "warning: tnsnames.ora: the entry in line 3" in describe("clinic" if is_open else "last", tmp_path)
    with pytest.raises(BadInput, match="line 3"):
        describe("last" if is_open else "old", tmp_path)
