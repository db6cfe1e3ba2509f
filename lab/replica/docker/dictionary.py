"""The data dictionary, as facts that `lab.results.state_diff` compares before and after a rehearsal."""

import re
from collections import defaultdict
from functools import partial
from typing import Any

import oracledb

from lab.core.errors import QueryRejected
from lab.replica import burst_table
from lab.replica.docker.changes import hash_with_salt
from lab.results.state_diff import COUNTER, INVALID, NOTE, UNREAD, WAS_SET
from lab.schema.tables.queries import fetch_dictionary_rows
from lab.services.dbclient.script import NAME, REMARK, normalize_name

IGNORED = re.compile(
    rf"""\.BIN\$                            # the recycle bin
      | ^DIRECTORY\ SYS\.LAB_STRAIGHT$     # each nightly copy creates it
      | \ {burst_table.ACCOUNT}\b          # the lab's own account, which no backup holds
      | ^GRANT\ PUBLIC\.INHERIT\ PRIVILEGES\.SYS\.{burst_table.ACCOUNT}$  # Oracle grants this for each new account""",
    re.VERBOSE,
)
USERS = "SELECT username FROM dba_users WHERE oracle_maintained = 'N'"
OBJECTS = "dba_objects WHERE oracle_maintained = 'N' AND subobject_name IS NULL AND generated = 'N'"
# Kind, view, the columns that name a row, the columns that are compared. Statistics, sizes, ids and times are left out.
VIEWS = (
    ("", OBJECTS, "object_type owner object_name", ""),
    ("", f"{OBJECTS} AND status = '{INVALID}'", "'status' owner object_name", "status"),
    ("TABLE", "dba_tables WHERE owner {}", "owner table_name", "tablespace_name temporary logging read_only"),
    (
        "COLUMN",
        "dba_tab_columns WHERE owner {}",
        "owner table_name column_name",
        "data_type data_length data_precision data_scale nullable data_default",
    ),
    (
        "CONSTRAINT",
        "dba_constraints WHERE owner {}",
        "owner table_name constraint_name",
        "constraint_type status validated deferred delete_rule r_constraint_name search_condition_vc",
    ),
    ("CONSTRAINT", "dba_cons_columns WHERE owner {}", "owner table_name constraint_name", "position column_name"),
    ("INDEX", "dba_indexes WHERE owner {}", "owner index_name", "table_name uniqueness status visibility"),
    ("INDEX", "dba_ind_columns WHERE index_owner {}", "index_owner index_name", "column_position column_name descend"),
    ("INDEX", "dba_ind_expressions WHERE index_owner {}", "index_owner index_name", "column_expression"),
    ("VIEW", "dba_views WHERE owner {}", "owner view_name", "text"),
    ("MATERIALIZED VIEW", "dba_mviews WHERE owner {}", "owner mview_name", "query"),
    (
        "TRIGGER",
        "dba_triggers WHERE owner {}",
        "owner trigger_name",
        "status table_name trigger_type triggering_event when_clause trigger_body",
    ),
    (
        "SEQUENCE",
        "dba_sequences WHERE sequence_owner {}",
        "sequence_owner sequence_name",
        "min_value max_value increment_by cycle_flag cache_size",
    ),
    ("SYNONYM", "dba_synonyms WHERE table_owner {}", "owner synonym_name", "table_owner table_name db_link"),
    ("DATABASE LINK", "dba_db_links", "owner db_link", "username host"),
    ("DIRECTORY", "dba_directories", "owner directory_name", "directory_path"),
    ("JOB", "dba_scheduler_jobs WHERE owner {}", "owner job_name", "enabled repeat_interval job_action"),
    ("USER", "dba_users", "username", "account_status profile default_tablespace authentication_type"),
    ("ROLE", "dba_roles", "role", ""),
    ("PROFILE", "dba_profiles", "profile resource_name", "limit"),
    ("GRANT", "dba_sys_privs", "grantee privilege", "admin_option"),
    ("GRANT", "dba_role_privs", "grantee granted_role", "admin_option default_role"),
    ("GRANT", "dba_tab_privs", "grantee privilege owner table_name", "grantable"),
    ("GRANT", "dba_col_privs", "grantee privilege owner table_name column_name", "grantable"),
    ("QUOTA", "dba_ts_quotas WHERE username {}", "username tablespace_name", "max_bytes"),
    ("TABLESPACE", "dba_tablespaces", "tablespace_name", "status logging"),
    ("PARAMETER", "v$system_parameter WHERE name <> 'resource_manager_plan'", "name", "value"),  # set by the clock
    (WAS_SET, "v$system_parameter WHERE isdefault = 'FALSE' OR ismodified <> 'FALSE'", "name", ""),
    ("SPFILE", "v$spparameter WHERE isspecified = 'TRUE'", "name", "value"),
    ("PARAMETER", "nls_database_parameters", "parameter", "value"),
    ("DATABASE", "v$database", "name", "log_mode open_mode force_logging"),
    (f"{NOTE}COMMENT", "dba_tab_comments WHERE comments IS NOT NULL AND owner {}", "owner table_name", "comments"),
    (
        f"{NOTE}COMMENT",
        "dba_col_comments WHERE comments IS NOT NULL AND owner {}",
        "owner table_name column_name",
        "comments",
    ),
)
SOURCE = "SELECT type, owner, name, text FROM dba_source WHERE owner {} ORDER BY owner, name, type, line"
# A clean shutdown gives the cached numbers back, so LAST_NUMBER may fall by that many.
POSITIONS = """SELECT sequence_owner, sequence_name, last_number * SIGN(increment_by), cache_size * ABS(increment_by)
FROM dba_sequences WHERE cycle_flag = 'N' AND sequence_owner {}"""
GENERATED = re.compile(r"\b(SYS_(?:C|IL|LOB|NC|IOT_TOP_)|ISEQ\$\$_)\d[\w$]*")  # an import numbers these anew
BLANKS = re.compile(rf"{REMARK.pattern}|(?P<blanks>\s+)")
PDB_GUID = re.compile(r"(?<=/)[0-9A-F]{32}$")  # each new pluggable database has another one
# Stored code up to its name, and a trigger up to its table.
HEADING = re.compile(rf"^(?:TRIGGER\b.*?\bON\b|\w+(?: BODY\b)?) ?{NAME}(?:\.{NAME})?", re.IGNORECASE)
LONGEST_SHOWN = 60


def read_data_dictionary(connection: oracledb.Connection) -> dict[str, str]:
    """Read all accounts, grants and parameters, and every object that is not Oracle's own.

    Args:
        connection: A DBA's session.

    Returns:
        A name such as `INDEX HIS.PATIENTS_PK` -> its definition, or a hash if that is long or has a string literal.
        A view that the database rejects gives a name that begins with UNREAD.

    Raises:
        oracledb.Error: A view cannot be read at the moment.
    """
    rows: dict[str, list[str]] = defaultdict(list)
    code: dict[str, str] = defaultdict(str)
    with connection.cursor() as cursor:
        cursor.arraysize = cursor.prefetchrows = 2_000
        fetch = partial(_fetch_or_note_rejection, cursor, rows)
        users = [name.replace("'", "''") for (name,) in fetch(USERS) or fetch(USERS.replace("dba_", "all_"))]
        owners = "IN ('" + "', '".join(users) + "')"
        for kind, view, key, compared in VIEWS:
            columns, width = ", ".join(f"{key} {compared}".split()), len(key.split())
            for row in fetch(f"SELECT {columns} FROM {view.format(owners)}"):
                values = " ".join(str(value) for value in row[width:] if value is not None)
                rows[_normalise_object_name(*filter(None, (kind, *row[:width])))].append(GENERATED.sub(r"\1", values))
        for *names, line in fetch(SOURCE.format(owners)):
            code[_normalise_object_name(*names)] += line or ""
        positions = fetch(POSITIONS.format(owners))
    facts = {f"{COUNTER}{owner}.{name}": f"{int(last)} {int(cached)}" for owner, name, last, cached in positions}
    for name, definitions in rows.items():
        exact = "\n".join([*sorted(definitions), code[name]])
        plain = normalise_definition(name, "\n".join(sorted(definitions)), code[name])
        hashed = len(plain) > LONGEST_SHOWN or "'" in plain
        facts[name] = hash_with_salt(plain.encode()) if hashed else plain
        if code[name]:
            facts[NOTE + name] = hash_with_salt(exact.encode())
    return {name: value for name, value in facts.items() if not IGNORED.search(name)}


def _fetch_or_note_rejection(cursor: oracledb.Cursor, rows: dict[str, list[str]], query: str) -> list[Any]:
    try:
        return fetch_dictionary_rows(cursor, query)
    except QueryRejected as error:
        rows[UNREAD + error.what] = []
        return []


def _normalise_object_name(kind: str, *parts: Any) -> str:
    return GENERATED.sub(r"\1", f"{kind} {'.'.join(parts)}")


def normalise_definition(name: str, definition: str, code: str) -> str:
    """Return an object's definition and source code without comments, and without what a restore spells differently.

    Args:
        name: The object, such as `TRIGGER HIS.INVOICES_BU`.
        definition: Its values in the dictionary's views.
        code: Its text in DBA_SOURCE, or "".
    """
    definition, code = map(_remove_layout, (definition, code))
    if name.startswith(("CONSTRAINT", "INDEX")):  # the stand-in sets other parentheses after an import
        definition = re.sub("[()]", "", definition)
    elif name == "DIRECTORY SYS.DATA_PUMP_DIR":
        definition = PDB_GUID.sub("GUID", definition)
    if heading := HEADING.match(code):  # Data Pump quotes the names there, and adds their owner
        words = re.sub(NAME, lambda word: normalize_name(word[0]), heading[0])
        owner = name.partition(".")[0].split()[-1]
        code = f"{words.replace(f' {owner}.', ' ')} {code[heading.end() :].lstrip()}"
    return f"{definition} {code}".strip()


def _remove_layout(sql: str) -> str:
    """Reduce comments and white space to single blanks. Hints and strings stay."""
    sql = REMARK.sub(lambda token: " " if token["comment"] and token[0][2:3] != "+" else token[0], sql)
    return BLANKS.sub(lambda token: " " if token["blanks"] else token[0], sql).strip()
