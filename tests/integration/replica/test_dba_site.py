"""The DBA's site on the stand-in alone: it loads, sorts by pinyin, looks up, and has its sequences raised."""

import asyncio
from contextlib import AsyncExitStack
from types import SimpleNamespace

import httpx
import oracledb
import pytest

from lab.provision.clients import RedirectableSqlTransport
from lab.provision.database import SiteDatabase
from lab.provision.desks import AppserverTransport
from lab.provision.sequence_room import find_short_sequences, read_room
from lab.services.emergency.own import read_sequence_restart_values
from lab.site.loader import read_site
from lab.workload.config import RateAndTimeouts
from tests.dba_site import write_site

KEY = "NLSSORT({}, 'NLS_SORT=SCHINESE_PINYIN_M')"


@pytest.fixture(scope="module")
def database(standin, tmp_path_factory):
    site = read_site(write_site(tmp_path_factory.mktemp("site") / "county"))
    database = SiteDatabase(site, standin.dsn, "Secret1", "manager")
    database.ensure_schema(recreate_outdated=False)
    yield database
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as connection:
        connection.cursor().execute("DROP USER mz CASCADE")
        connection.cursor().execute("ALTER DATABASE CHARACTER SET INTERNAL_USE AL32UTF8")


def ask(database, sql, *binds):
    with database.connect() as connection:
        return [row[0] for row in connection.cursor().execute(sql, binds)]


def test_the_export_loads_whole_and_its_operations_work(database):
    said = []
    database.check_operations(said.append)
    assert (database.read_schema_load().left_out, said[1:]) == ([], [])


def test_names_get_their_initials_and_sort_by_pinyin(database):
    assert ask(database, "SELECT f_pym('啊波次的鹅佛哥喝鸡科乐么呢哦破七日四特我西一做') FROM dual") == [
        "ABCDEFGHJKLMNOPQRSTWXYZ"
    ]
    assert ask(database, "SELECT f_pym('吖驁八簿垃鱳嘸旀拏桛帀咗') FROM dual") == ["AABBLLMMNNZZ"]
    names = ["a", "B", "b1", "白", "陈", "陈明", "何", "林", "刘", "欧阳", "张"]
    rows = " UNION ALL ".join(f"SELECT '{name}' n FROM dual" for name in reversed(names))
    assert ask(database, f"SELECT n FROM ({rows}) ORDER BY {KEY.format('n')}") == names


def test_a_sequence_that_cycles_is_left_alone_and_a_short_one_is_named(database):
    with database.connect() as connection:
        assert read_sequence_restart_values(connection).keys() == {"SEQ_BRID", "SEQ_LSH"}
        connection.cursor().execute("CREATE SEQUENCE seq_ward INCREMENT BY -1 MAXVALUE 150000 MINVALUE 0")
        obstacles = list(find_short_sequences(database.site, read_room(connection)))
        connection.cursor().execute("DROP SEQUENCE seq_ward")
    assert [(procedure, "SEQ_WARD has 150,000" in text) for procedure, text in obstacles] == [("dr-failover", True)]


def test_a_lookup_leaves_no_key_and_a_desk_needs_its_application_server(database):
    own = database.make_client_config()
    specs, before = own["operations"] | own["lookups"], database.read_operation_keys()
    health = httpx.MockTransport(lambda request: httpx.Response(200 if request.url.host == "well" else 502))

    async def send():
        config = SimpleNamespace(own=own, pace=RateAndTimeouts(request_timeout=60))
        async with AsyncExitStack() as stack:
            sql = RedirectableSqlTransport(config, database.dsn, specs, stack)
            client = httpx.AsyncClient(
                transport=AppserverTransport(sql, httpx.AsyncClient(transport=health), "/up", {})
            )
            binds = {name: aliases[0] for name, aliases in specs["chaxun"]["aliases"].items()}
            return [await client.get(f"http://{host}/lookups/chaxun", params=binds) for host in ("well", "ill")]

    answered, refused = asyncio.run(send())
    assert (answered.json(), refused.status_code) == ({"rows": 1}, 503)
    assert database.read_operation_keys() == before
