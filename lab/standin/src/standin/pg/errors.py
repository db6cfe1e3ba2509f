"""PostgreSQL's errors as Oracle's, with their names, sizes and causes."""

from __future__ import annotations

import re

from psycopg import pq

from standin.interface import OraError
from standin.pg.backtraces import backtrace
from standin.pg.error_table import listed_error
from standin.sql.functions import AGGREGATES, COUNTING, NATIVE, OWN, POSITIONAL, RENAMED
from standin.sql.names import unfold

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
_BUILT_IN = frozenset(
    {*(name.lower().removeprefix("sys.") for name in _KNOWN), "alike"}
)  # `alike` is what DECODE becomes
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
    if state == "55000" and "select from a single table" in _field(result, pq.DiagnosticField.MESSAGE_DETAIL):
        return 3001, "unimplemented feature: a change through a view of a join or a temporary table"
    if error := listed_error(state, message):
        return error
    if state.startswith("EU"):
        return 6510, "PL/SQL: unhandled user-defined exception"
    if state == "42601":
        return _syntax(message)
    return 3001, f"unimplemented feature: [{state}] {message}"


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
    if view := missing_dictionary_view(message):  # it may also be a user's table that is created later
        return 942, f"table or view does not exist (the stand-in has no dictionary view {view})"
    return 942, "table or view does not exist" + (f" ({unfold(name[-1].split('.')[-1])})" if name else "")


def missing_dictionary_view(message: str) -> str:
    """Return the name that PostgreSQL's message reports as missing, if it is like that of a dictionary view."""
    match = re.search(r'relation "(?:sys\.)?((?:all_|dba_|cdb_|g?v_\$)[^".]+)" does not exist', message)
    return unfold(match[1].replace("v_$", "v$", 1)) if match else ""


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
