"""What is done to an object as a whole: tree to PostgreSQL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql.definitions import PROGRAMS, Action
from standin.sql.names import copy_name, literal, owned, quote
from standin.sql.refusal import refuse
from standin.sql.writing.alterations import renamed_relation
from standin.sql.writing.dictionary import call, dotted, is_there, quoted
from standin.sql.writing.objects import dropped_type

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


# sys.encoding$ has PostgreSQL's name for each of these.
_CHARACTER_SETS = ("AL32UTF8", "ZHS16GBK", "ZHT16BIG5", "JA16SJIS", "KO16MSWIN949", "WE8ISO8859P1")


def action(w: Writer, node: Action) -> list[str]:
    """A user is dropped by the session."""
    name, plain = dotted(node.path), node.path[-1]
    match node.verb, node.kind:
        case ("PURGE", _) | (_, "USER"):  # there is no recycle bin: what was dropped is gone
            return []
        case "ANALYZE", _:
            return [] if "VALIDATE STRUCTURE" in node.options else [f"ANALYZE {name}"]
        case "COMMENT", "ON TABLE":
            return [call("comment_on", name, *node.argument)]
        case "COMMENT", _:
            return [f"COMMENT ON COLUMN {name} IS {literal(node.argument[0])}"]
        case "RENAME", _:
            return renamed_relation(w, node.path, node.argument[-1])
        case "TRUNCATE", _ if owned(node.path, w.schema) in w.catalog.temporary:
            return [f"DELETE FROM pg_temp.{quote(copy_name(*owned(node.path, w.schema)))}"]
        case "TRUNCATE", _:
            return [f"TRUNCATE TABLE {name}{' CASCADE' * ('CASCADE' in node.options)}"]
        case "ALTER", _:
            return _altered(w, node)
        case "CREATE", "SYNONYM" | "PUBLIC SYNONYM":
            place = owned(node.path, "PUBLIC" if node.kind == "PUBLIC SYNONYM" else w.schema)
            return [call("create_synonym", *place, *owned(node.argument, w.schema), "OR REPLACE" in node.options)]
        case "CREATE", "DIRECTORY":
            return [call("create_directory", plain, *node.argument, "OR REPLACE" in node.options)]
        case verb, "ROLE" | "DIRECTORY" as kind:
            return [call(f"{verb.lower()}_{kind.lower()}", plain)]
        case _, "PROFILE" | "TABLESPACE" as kind:
            return [call(f"drop_{kind.lower()}", plain, bool(node.options))]
    return _dropped(w, node)


def _character_set(node: Action) -> list[str]:
    """No row is looked at: a text that is there and has no place in it is found when it is written again."""
    name = node.path[0]
    if name not in _CHARACTER_SETS:
        refuse(f"the character set {name}", node.start)
    return [
        "CREATE OR REPLACE FUNCTION sys.character_set$() RETURNS varchar LANGUAGE sql IMMUTABLE PARALLEL SAFE "
        f"AS $f$SELECT {literal(name)}::varchar$f$",
        "GRANT USAGE ON SCHEMA pg_catalog TO PUBLIC",  # grants nothing new, but all sessions discard their plans
    ]


def _altered(w: Writer, node: Action) -> list[str]:
    if node.kind in ("DATABASE CHARACTER SET", "DATABASE CHARACTER SET INTERNAL_USE"):
        return _character_set(node)
    there, name = is_there(node.kind, node.path, w.schema), dotted(node.path)
    if node.argument:
        return [there, f"ALTER INDEX {name} RENAME TO {quoted(node.argument)}"]
    if "REBUILD" in node.options:
        return [there, f"REINDEX INDEX {name}"]
    if {"ENABLE", "DISABLE"} & {*node.options}:
        owner, plain = owned(node.path, w.schema)
        return [call("switch_trigger", plain, owner, "ENABLE" in node.options)]
    return [there, call("outdate_itself", *owned(node.path, w.schema), node.stored_kind)]


def _dropped(w: Writer, node: Action) -> list[str]:
    """An object of a schema."""
    owner, name = owned(node.path, "PUBLIC" if node.kind == "PUBLIC SYNONYM" else w.schema)
    real, there = f"{quote(owner)}.{quote(name)}", is_there(node.kind, node.path, w.schema)
    cascade = " CASCADE" * ("CASCADE CONSTRAINTS" in node.options)
    match node.kind:
        case "SYNONYM" | "PUBLIC SYNONYM":
            return [_synonym(w, node, owner, name)]
        case "TRIGGER":
            return [there, call("drop_timing_points", owner, name), call("drop_program", owner, name, node.kind)]
        case kind if kind in PROGRAMS:
            return [there, call("drop_program", owner, name, kind)]
        case "TYPE":
            return [there, *dropped_type(w, node, bool(node.options))]
        case "TABLE" | "VIEW" | "MATERIALIZED VIEW":
            temporary = (owner, name) in w.catalog.temporary
            forget = (
                call("forget_temporary", owner, name) if temporary else call("forget_source", owner, name, node.kind)
            )
            return [there, call("release_relation", real), f"DROP {node.kind} {real}{cascade}", forget]
    return [there, f"DROP {node.kind} {dotted(node.path)}{cascade}"]


def _synonym(w: Writer, node: Action, owner: str, name: str) -> str:
    if (owner, name) not in w.catalog.synonyms:
        code, word = (1432, "public") if owner == "PUBLIC" else (1434, "private")
        raise OraError(code, f"{word} synonym to be dropped does not exist", node.start)
    return call("drop_synonym", owner, name)
