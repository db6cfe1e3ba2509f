"""Names in both worlds: Oracle folds to upper case, PostgreSQL to lower; case is swapped, which is reversible."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence

from standin.sql.tokens import Token, TokenKind, tokenize


def fold(oracle_name: str) -> str:
    """The PostgreSQL name of an Oracle name as the dictionary spells it (EMP -> emp, Emp -> eMP)."""
    return oracle_name.swapcase()


def unfold(pg_name: str) -> str:
    """The Oracle spelling of a PostgreSQL name."""
    return pg_name.swapcase()


def owned(path: Sequence[str], schema: str) -> tuple[str, str]:
    """Schema and name that an Oracle path means, in PostgreSQL's spelling. schema: where an unqualified name is."""
    return fold(path[-2]) if len(path) > 1 else schema, fold(path[-1])


def search_path(schema: str) -> str:
    """Where PostgreSQL looks for the names of a schema's statements. Unless it is named, pg_temp would come first."""
    return f"{quote(schema)}, sys, pg_catalog, pg_temp"


def as_definer(owner: str) -> str:
    """The clauses of a function that has this owner's names and rights (pg/sql/600_definers.sql)."""
    return f"SECURITY DEFINER SET search_path = {search_path(owner)} SET ora.definer = {literal(owner)}"


def copy_name(owner: str, table: str) -> str:
    """What a session's copy of a global temporary table is called in pg_temp."""
    name = f"{owner}.{table}"
    return name if len(name.encode()) < 64 else hashlib.sha224(name.encode()).hexdigest()


def names_in(sql: str) -> list[str]:
    """Every word of a text that may name an object, in PostgreSQL's spelling."""
    return sorted({fold(token.value) for token in tokenize(sql) if is_name(token)})


def is_postgres(schema: str) -> bool:
    """Whether this schema (PostgreSQL's spelling) is PostgreSQL's own, which no Oracle user has."""
    return schema.startswith("pg_") or schema == "information_schema"


def quote(pg_name: str) -> str:
    """A PostgreSQL identifier, always quoted."""
    return '"' + pg_name.replace('"', '""') + '"'


def literal(text: str) -> str:
    """A PostgreSQL string literal (standard_conforming_strings is on)."""
    return "'" + text.replace("'", "''") + "'"


def dollar_quoted(text: str) -> str:
    """A program's text as PostgreSQL's literal, whatever it contains."""
    tag = "plsql"
    while f"${tag}$" in text:
        tag += "_"
    return f"${tag}${text}${tag}$"


def is_name(token: Token) -> bool:
    """Whether the token can be a name."""
    return token.kind in (TokenKind.WORD, TokenKind.QUOTED)


def word_set(text: str) -> frozenset[str]:
    """The words of a text."""
    return frozenset(text.split())
