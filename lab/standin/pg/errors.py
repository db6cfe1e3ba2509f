"""PostgreSQL's SQLSTATEs as Oracle's errors: the one table."""

from __future__ import annotations

import re

from psycopg import pq

from lab.standin.interface import OraError
from lab.standin.pg.backtraces import backtrace
from lab.standin.sql.functions import AGGREGATES, COUNTING, NATIVE, OWN, POSITIONAL, RENAMED
from lab.standin.sql.names import unfold

_FIXED = {
    "2200M": (31011, "XML parsing failed"),
    "2200N": (31011, "XML parsing failed"),
    "22012": (1476, "divisor is equal to zero"),
    "22P02": (1722, "invalid number"),
    "22003": (1438, "value larger than specified precision allowed for this column"),
    "22008": (1843, "not a valid month"),
    "22007": (1861, "literal does not match format string"),
    "42P07": (955, "name is already used by an existing object"),
    "42710": (955, "name is already used by an existing object"),
    "42723": (955, "name is already used by an existing object"),
    "42701": (957, "duplicate column name"),
    "42702": (918, "column ambiguously defined"),
    "42803": (979, "not a GROUP BY expression"),
    "42804": (932, "inconsistent datatypes"),
    "42P17": (3001, "unimplemented feature: a stored or session-dependent function in an index or virtual column"),
    "42P13": (6550, "invalid declaration of a stored program"),
    "57014": (1013, "user requested cancel of current operation"),
    "55P03": (54, "resource busy and acquire with NOWAIT specified or timeout expired"),
    "40P01": (60, "deadlock detected while waiting for resource"),
    "40001": (8177, "can't serialize access for this transaction"),
    "21000": (1427, "single-row subquery returns more than one row"),
    "P0002": (1403, "no data found"),
    "P0003": (1422, "exact fetch returns more than requested number of rows"),
    "3F000": (942, "table or view does not exist"),
    "42P16": (998, "must name this expression with a column alias"),
    "42830": (2270, "no matching unique or primary key for this column-list"),
    "2F005": (6503, "PL/SQL: Function returned without value"),
    "25006": (1456, "may not perform insert/delete/update operation inside a READ ONLY transaction"),
    "55000": (8002, "sequence CURRVAL is not yet defined in this session"),
    "53100": (1653, "unable to extend table in tablespace USERS"),
    "53200": (4030, "out of process memory when trying to allocate"),
    "53300": (18, "maximum number of sessions exceeded"),
    "57P03": (1033, "ORACLE initialization or shutdown in progress"),
    "57P01": (1092, "ORACLE instance terminated. Disconnection forced"),
    "57P02": (1092, "ORACLE instance terminated. Disconnection forced"),
    "54001": (1795, "statement too complex"),
    "42P20": (30483, "window functions are not allowed here"),
    "2201F": (1428, "argument is out of range"),
    "42P03": (6511, "PL/SQL: cursor already open"),
    "20000": (6592, "CASE not found while executing CASE statement"),
    "44000": (1402, "view WITH CHECK OPTION where-clause violation"),
    "42P10": (1791, "not a SELECTed expression"),
    "428C9": (54013, "INSERT operation disallowed on virtual columns"),
}
# where one SQLSTATE stands for several of Oracle's errors: the beginning of the message says which
_BY_TEXT = (
    ("0A000", r"FOR UPDATE is not", (2014, "cannot select FOR UPDATE from view with DISTINCT, GROUP BY, etc.")),
    ("428C9", r"column .* can only be updated", (54017, "UPDATE operation disallowed on virtual columns")),
    ("42809", r'"[^"]*" is not a view', (955, "name is already used by an existing object")),
    ("42601", r".* is not writable", (6550, "PLS-00363: expression cannot be used as an assignment target")),
    ("42601", r".* jsonpath", (40597, "JSON path expression syntax error")),
    ("21000", r"MERGE ", (30926, "unable to get a stable set of rows in the source tables")),
    ("25001", r"SET TRANSACTION", (1453, "SET TRANSACTION must be first statement of transaction")),
    ("42704", r"there is no primary key for", (2268, "referenced table does not have a primary key")),
    ("2BP01", r"cannot drop index", (2429, "cannot drop index used for enforcement of unique/primary key")),
    ("23505", r"could not create unique index", (1452, "cannot CREATE UNIQUE INDEX; duplicate keys found")),
    (
        "55000",
        r"cannot (insert into|update|delete from) view",
        (1732, "data manipulation operation not legal on this view"),
    ),
    (
        "55000",
        r"materialized view .* has not been populated",
        (3001, "unimplemented feature: reading a materialized view BUILD DEFERRED before its first refresh"),
    ),
    ("55000", r"cannot (insert into|update) column", (1733, "virtual column not allowed here")),
    ("0A000", r"cannot (insert into|update) column", (1733, "virtual column not allowed here")),
    ("42601", r"each \w+ query must have", (1789, "query block has incorrect number of result columns")),
    (
        "42804",
        r"(UNION|INTERSECT|EXCEPT) types",
        (1790, "expression must have same datatype as corresponding expression"),
    ),
    (
        "42846",
        r"(UNION|INTERSECT|EXCEPT) could not convert",
        (1790, "expression must have same datatype as corresponding expression"),
    ),
    ("42803", r"aggregate functions are not allowed", (934, "group function is not allowed here")),
    ("42P10", r"ORDER BY position", (1785, "ORDER BY item must be the number of a SELECT-list expression")),
    ("42601", r"INSERT has more expressions", (913, "too many values")),
    ("42601", r"INSERT has more target", (947, "not enough values")),
    ("42601", r"subquery has too many columns", (913, "too many values")),
    ("42601", r"subquery has too few columns|number of columns does not match", (947, "not enough values")),
    ("42601", r"multiple assignments to same column", (957, "duplicate column name")),
    ("42601", r"too many column names|CREATE VIEW specifies more", (1730, "invalid number of column names specified")),
    ("42830", r"number of referencing", (2256, "number of referencing columns must match referenced columns")),
    ("42804", r"foreign key constraint", (2267, "column type incompatible with referenced column type")),
    ("0A000", r"cannot use subquery in check", (2251, "subquery not allowed here")),
    ("0A000", r"cannot use column reference in DEFAULT", (984, "column not allowed here")),
    ("42601", r"subquery must return only one column", (913, "too many values")),
    ("22023", r"START value .* cannot be less", (4006, "START WITH cannot be less than MINVALUE")),
    ("22023", r"START value .* cannot be greater", (4008, "START WITH cannot be more than MAXVALUE")),
    ("22023", r"RESTART value .* cannot be less", (4007, "MINVALUE cannot be made to exceed the current value")),
    ("22023", r"RESTART value .* cannot be gr", (4009, "MAXVALUE cannot be made to be less than the current value")),
    ("22023", r"INCREMENT must not be zero", (4002, "INCREMENT must be a non-zero integer")),
    ("22023", r"MINVALUE .* must be less", (4004, "MINVALUE must be less than MAXVALUE")),
    ("42809", r"cannot change materialized view", (1732, "data manipulation operation not legal on this view")),
    ("42809", r"cannot (change|open) sequence", (2201, "sequence not allowed here")),
    ("42809", r'"[^"]*" is a view', (25001, "cannot create this trigger type on this type of view")),
    ("42809", r'"[^"]*" is a table', (25002, "cannot create INSTEAD OF triggers on tables")),
    ("42P16", r"multiple primary keys", (2260, "table can have only one primary key")),
    (
        "0A000",
        r"cannot truncate .* foreign key",
        (2266, "unique/primary keys in table referenced by enabled foreign keys"),
    ),
    ("42701", r"column .* of relation", (1430, "column being added already exists in table")),
    ("42710", r"constraint ", (2264, "name already used by an existing constraint")),
    ("42704", r"index ", (1418, "specified index does not exist")),
    ("42704", r'role "', (1917, "user or role does not exist")),
    ("XX000", r"missing support function", (2329, "column of datatype LOB cannot be unique or a primary key")),
)
_MISMATCH = re.compile(
    r"(?:CASE|COALESCE|IN) types (.+) and (.+) cannot be matched|operator does not exist: (.+) [<>=]+ (.+)"
    r"|column .* is of type (.+) but expression is of type (.+)"
)
_TYPES = {
    **dict.fromkeys(("character", "nchar", "nvarchar2", "text"), "CHAR"),
    **dict.fromkeys(("bigint", "integer", "numeric"), "NUMBER"),
    **{"oradate": "DATE", "timestamp": "TIMESTAMP", "clob": "CLOB", "blob": "BLOB", "raw": "BINARY"},
}
_USER = re.compile(r"E2(\d{3})")
_OWN = re.compile(r"O(\d{4})")
_LARGE = re.compile(r"Q([0-9A-Z]{4})")
# frames of our own functions in an error's context, with the expression of theirs that failed
_OWN_FRAME = re.compile(
    r'^(?:SQL expression "[^\n]*\n)?PL/pgSQL function (?:sys\.)?'
    r"(?:(?:to|comma)_number|unformat_number|format_number|alike|parse_date|digits_at|scientific)\([^\n]*",
    re.M,
)
_CALL = re.compile(r"function (?:sys\.)?(\w+)\(")  # a user's own has its schema before it, but for those of SYS
_KNOWN = (*OWN, *AGGREGATES, *POSITIONAL, *COUNTING, *NATIVE, *RENAMED.values())
_BUILT_IN = frozenset({*(name.lower() for name in _KNOWN), "alike"})  # `alike` is what DECODE becomes
_PLACE = re.compile(
    r'^(SQL statement "(?!SELECT sys\.(?!.* AS ")|CALL )|SQL expression "|PL/pgSQL assignment "|PL/pgSQL function )',
    re.M,
)


def ora_error(result: pq.abc.PGresult, sequences: frozenset[str] = frozenset()) -> OraError:
    """The error of a failed result. sequences: names the statement uses as sequences (ORA-02289 rather than 00942)."""
    state = _field(result, pq.DiagnosticField.SQLSTATE)
    message = _field(result, pq.DiagnosticField.MESSAGE_PRIMARY)
    code, text = _describe(result, state, message, sequences)
    context = _field(result, pq.DiagnosticField.CONTEXT)
    if "PL/pgSQL function" in context and (_USER.fullmatch(state) or state.startswith("P000")):
        text += backtrace(context)
    return OraError(code, text)


def _field(result: pq.abc.PGresult, name: pq.DiagnosticField) -> str:
    return (result.error_field(name) or b"").decode(errors="replace")


def _describe(result: pq.abc.PGresult, state: str, message: str, sequences: frozenset[str]) -> tuple[int, str]:
    if (code := _raised(state)) is not None:
        return code, message
    if state == "OD002":  # it needs steps, where the server cannot take any
        what = "keeping the changes of a failed call" if message == "CHANGES" else message
        return 3001, f"unimplemented feature: {what} in a trigger, a local or overloaded routine, or a function in SQL"
    if state == "54001" and "trg$" in _field(result, pq.DiagnosticField.CONTEXT):
        return 36, "maximum number of recursive SQL levels (50) exceeded"
    if (of_program := _program_error(result, state, message)) is not None:
        return of_program
    if state in ("23505", "23503", "23514", "23502") and not message.startswith("could not create"):
        return _constraint(result, state, message)
    if state == "22001":
        limit = re.search(r"\((\d+)\)", message)
        return 12899, f"value too large for column (maximum: {limit.group(1) if limit else '?'})"
    if state == "42P01":
        return _no_table(message, sequences)
    if state == "42704" and message.startswith("type "):
        return 6550, f"PLS-00201: identifier '{unfold(message.split()[1].strip(chr(34)))}' must be declared"
    if state == "2BP01" and not message.startswith("cannot drop index"):
        return _dependants(_field(result, pq.DiagnosticField.MESSAGE_DETAIL))
    if state == "2200H":
        how = "goes below MINVALUE" if "minimum" in message else "exceeds MAXVALUE"
        return 8004, f"sequence {unfold(message.split(chr(34))[1])}.NEXTVAL {how} and cannot be instantiated"
    if state == "3B001":
        return no_savepoint(unfold(message.split('"')[1]))
    if state in ("42804", "42846", "42883") and (types := _two_types(message)):
        return 932, "inconsistent datatypes: expected {} got {}".format(*types)
    if state == "42501":
        return _no_privilege(message)
    if state in ("42703", "42883"):
        return _unknown_name(state, message)
    if state == "55000" and "containing WITH are" in _field(result, pq.DiagnosticField.MESSAGE_DETAIL):
        return 42399, "cannot perform a DML operation on a read-only view"
    if error := listed_error(state, message):
        return error
    if state.startswith("EU"):
        return 6510, "PL/SQL: unhandled user-defined exception"
    if state == "42601":
        return _syntax(message)
    return 3001, f"unimplemented feature: [{state}] {message}"


def listed_error(state: str, message: str) -> tuple[int, str] | None:
    """Oracle's number and text, where the tables above have them."""
    by_text = (error for known, beginning, error in _BY_TEXT if state == known and re.match(beginning, message))
    return next(by_text, _FIXED.get(state))


def no_savepoint(name: str) -> tuple[int, str]:
    """ORA-01086. name: Oracle's spelling."""
    return 1086, f"savepoint '{name}' never established in this session or is invalid"


def _two_types(message: str) -> list[str]:
    """Oracle's names of two types that do not go together; none if the message is about something else."""
    found = _MISMATCH.fullmatch(message)
    names = [name.removeprefix("sys.").split()[0] for name in found.groups() if name] if found else []
    types = [_TYPES.get(name, "") for name in names]
    return types if all(types) and len(set(types)) == 2 else []


def _raised(state: str) -> int | None:
    """The number in a SQLSTATE that our own functions raise."""
    if match := _USER.fullmatch(state):
        return 20000 + int(match.group(1))
    if match := _OWN.fullmatch(state):
        return int(match.group(1))
    if match := _LARGE.fullmatch(state):
        return int(match.group(1), 36)
    return None


def _no_table(message: str, sequences: frozenset[str]) -> tuple[int, str]:
    name = re.findall(r'"([^"]+)"', message)
    if message.startswith("sequence ") or (name and unfold(name[-1].split(".")[-1]) in sequences):
        return 2289, "sequence does not exist"
    if name and "FROM-clause entry" in message:
        return 904, f'"{unfold(name[-1])}": invalid identifier'
    return 942, "table or view does not exist"


def _syntax(message: str) -> tuple[int, str]:
    if match := re.fullmatch(r'"(.+)" is not a known variable', message):
        return 6550, f"PLS-00201: identifier '{unfold(match.group(1))}' must be declared"
    return 900, f"invalid SQL statement ({message})"


def _program_error(result: pq.abc.PGresult, state: str, message: str) -> tuple[int, str] | None:
    """What goes wrong in an expression or assignment of PL/SQL and not in a statement of SQL."""
    kind = _field(result, pq.DiagnosticField.DATATYPE_NAME)
    if state == "34000" or (state == "22004" and message.startswith("cursor")):
        return 1001, "invalid cursor"
    if kind == "pls_integer" and state in ("22003", "23514"):
        return 1426, "numeric overflow"
    if state == "22004" or (state == "23514" and ("." in kind or kind in ("natural", "positive", "signtype"))):
        return 6502, "PL/SQL: numeric or value error"
    if state == "23514" and kind:  # a varray's limit
        in_program = _field(result, pq.DiagnosticField.CONTEXT)
        return (6532, "Subscript outside of limit") if in_program else (22909, "exceeded maximum VARRAY limit")
    if state not in ("22001", "22003", "22P02"):
        return None
    place = _PLACE.search(_OWN_FRAME.sub("", _field(result, pq.DiagnosticField.CONTEXT)))
    if place is None or place.group(1).startswith("SQL statement"):
        return None
    details = {"22001": ": character string buffer too small", "22003": ": number precision too large"}
    return 6502, "PL/SQL: numeric or value error" + details.get(state, ": character to number conversion error")


def _constraint(result: pq.abc.PGresult, state: str, message: str) -> tuple[int, str]:
    names = [
        unfold(_field(result, getattr(pq.DiagnosticField, f))) for f in ("SCHEMA_NAME", "TABLE_NAME", "COLUMN_NAME")
    ]
    named = _field(result, pq.DiagnosticField.CONSTRAINT_NAME).removeprefix("nulls$")
    constraint = f"{names[0]}.{unfold(named)}"
    if state == "23502":
        if message.endswith("contains null values"):
            return 2296, f"cannot enable ({constraint}) - null values found"
        if _field(result, pq.DiagnosticField.CONTEXT).startswith('SQL statement "UPDATE'):
            return 1407, f'cannot update ("{names[0]}"."{names[1]}"."{names[2]}") to NULL'
        return 1400, f'cannot insert NULL into ("{names[0]}"."{names[1]}"."{names[2]}")'
    if state == "23505":
        return 1, f"unique constraint ({constraint}) violated"
    if state == "23514" and ".BYTES$" in constraint:  # the rule of a VARCHAR2(n BYTE)
        return 12899, f'value too large for column "{names[0]}"."{names[1]}"."{constraint.partition("$")[2]}"'
    if state == "23514" and message.endswith("is violated by some row"):
        return 2293, f"cannot validate ({constraint}) - check constraint violated"
    if state == "23514":
        return 2290, f"check constraint ({constraint}) violated"
    if "still referenced" in message or message.startswith("update or delete"):
        return 2292, f"integrity constraint ({constraint}) violated - child record found"
    return 2291, f"integrity constraint ({constraint}) violated - parent key not found"


def _dependants(detail: str) -> tuple[int, str]:
    """Why an object cannot be dropped."""
    if detail.startswith("constraint"):
        return 2449, "unique/primary keys in table referenced by foreign keys"
    return 3001, f"unimplemented feature: dropping what others depend on ({detail.splitlines()[0] if detail else '?'})"


def _no_privilege(message: str) -> tuple[int, str]:
    """What a user may not use it does not see, except tables: PgSession looks which of both it is."""
    match = re.match(r"permission denied for (sequence|function|procedure) (\S+)", message)
    if match is None:
        return 1031, "insufficient privileges"
    name = unfold(match.group(2))
    if match.group(1) == "procedure" or name.endswith(("$INIT", "$OPEN")):
        return 6550, f"PLS-00201: identifier '{name.partition('.')[0]}' must be declared"
    return (2289, "sequence does not exist") if match.group(1) == "sequence" else (904, f'"{name}": invalid identifier')


def hidden_table(result: pq.abc.PGresult) -> str | None:
    """The table or view a statement was refused on for want of a privilege."""
    match = re.match(r"permission denied for (?:table|view) (\S+)", _field(result, pq.DiagnosticField.MESSAGE_PRIMARY))
    return match.group(1) if match else None


def _unknown_name(state: str, message: str) -> tuple[int, str]:
    if message.endswith(": oradate + oradate"):
        return 975, "date + date not allowed"
    if message.startswith("function sys.to_char(interval"):
        return 3001, "unimplemented feature: TO_CHAR of an interval"
    called = _CALL.match(message)
    if message.startswith(("operator", "could not identify")) or (called and called[1] in _BUILT_IN):
        return 932, f"inconsistent datatypes ({message})"
    match = re.search(r'column "?([^" ]+(?:\.[^" ]+)?)"? |(?:function|procedure) ([\w."$]+)\(', message)
    name = next((group for group in match.groups() if group), "?") if match else "?"
    parts = [unfold(part.strip('"')) for part in name.split(".")]
    if state == "42883":  # its schema is ours to add
        parts = parts[-1:]
    return 904, ".".join(f'"{part}"' for part in parts) + ": invalid identifier"
