"""Making the dictionary: what a database may have run before; every body compiles when all scripts have run."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import resources

import psycopg
import pytest

from standin.pg.bootstrap import RETIRED, NewerDictionary, bootstrap
from standin.sql.catalog import package_of
from standin.sql.shapes import DeclaredCursor, ParameterShape

VALIDATORS = "SELECT lanname, lanvalidator::regproc::text FROM pg_language WHERE lanname IN ('sql', 'plpgsql')"
ROUTINES = """SELECT p.oid, p.oid::regprocedure::text, l.lanname FROM pg_proc p JOIN pg_language l ON l.oid = p.prolang
    JOIN pg_namespace n ON n.oid = p.pronamespace
    WHERE n.nspname !~ '^(pg_|information_schema)' AND l.lanname IN ('sql', 'plpgsql')
    AND p.oid NOT IN (SELECT typinput FROM pg_type) -- no validator takes these; scripts/nothing_is_lost.sql runs them
    ORDER BY 2"""


@pytest.fixture
def connection(postgres_dsn: str) -> Iterator[psycopg.Connection[tuple[object, ...]]]:
    with psycopg.connect(postgres_dsn) as session:
        session.execute("SET search_path TO sys, pg_catalog")
        yield session
        session.rollback()


def broken(connection: psycopg.Connection[tuple[object, ...]]) -> list[str]:
    """Names and errors of the routines that do not compile."""
    validators = {str(language): str(name) for language, name in connection.execute(VALIDATORS).fetchall()}
    missing = []
    for oid, name, language in connection.execute(ROUTINES).fetchall():
        try:
            with connection.transaction():
                connection.execute(f"SELECT {validators[str(language)]}(%s::oid)", (oid,))
        except psycopg.Error as error:
            missing.append(f"{name}: {error}")
    return missing


def test_every_body_of_the_dictionary_compiles(connection: psycopg.Connection[tuple[object, ...]]) -> None:
    assert broken(connection) == []


@pytest.mark.parametrize("language, body", [("sql", "SELECT sys.not_there()"), ("plpgsql", "BEGIN RETRN; END")])
def test_a_body_that_does_not_compile_is_found(
    connection: psycopg.Connection[tuple[object, ...]], language: str, body: str
) -> None:
    connection.execute("SET check_function_bodies TO off")
    connection.execute(f"CREATE FUNCTION sys.zz_broken() RETURNS void LANGUAGE {language} AS '{body}'")
    connection.execute("SET check_function_bodies TO on")
    assert [text.partition(":")[0] for text in broken(connection)] == ["zz_broken()"]


@contextmanager
def applied(dsn: str, script: str) -> Iterator[None]:
    """The database has run this script too."""
    with psycopg.connect(dsn, autocommit=True) as session:
        session.execute("INSERT INTO sys.bootstrap$ (version) VALUES (%s)", (script,))
        try:
            yield
        finally:
            session.execute("DELETE FROM sys.bootstrap$ WHERE version = %s", (script,))


@pytest.mark.parametrize("script", sorted(RETIRED))
def test_a_script_that_is_gone_is_known(postgres_dsn: str, script: str) -> None:
    with applied(postgres_dsn, script):
        assert not bootstrap(postgres_dsn, "manager")


def test_a_script_that_is_not_known_is_refused(postgres_dsn: str) -> None:
    with applied(postgres_dsn, "999_newer.sql"), pytest.raises(NewerDictionary, match="999_newer"):
        bootstrap(postgres_dsn, "manager")


def test_a_package_of_an_earlier_version_is_described_anew(connection: psycopg.Connection[tuple[object, ...]]) -> None:
    opener = '"his"."zz_old.c$open"'
    made = f'CREATE OR REPLACE FUNCTION {opener}("low" numeric) AS $$BEGIN\nOPEN "cursor$" FOR SELECT 1;\nEND$$'
    cursors = {"c": {"parameters": [["low", "numeric", None]], "opener": opener, "shape": None}}
    nothing = dict.fromkeys(("types", "variables", "routines", "exceptions"), {})
    old = json.dumps({**nothing, "initial": ["PERFORM 1;"], "cursors": cursors, "made": [made]})
    connection.execute("INSERT INTO package$ (owner, name, description) VALUES ('his', 'zz_old', %s)", (old,))
    script = resources.files("standin.pg").joinpath("sql", "500_package_descriptions.sql")
    connection.execute(script.read_bytes())
    row = connection.execute("SELECT description FROM package$ WHERE name = 'zz_old'").fetchone()
    assert row is not None
    assert isinstance(row[0], dict)
    package = package_of("his", "zz_old", row[0])
    assert package.initial == ["PERFORM 1"]
    assert package.cursors == {"c": DeclaredCursor((ParameterShape("low", "numeric"),), opener, None, "SELECT 1")}
