"""Numbers of the TTC protocol, by topic. Source: python-oracledb `impl/thin/constants.pxi`."""

from __future__ import annotations

from enum import IntEnum


class MessageType(IntEnum):
    """First byte of a message."""

    PROTOCOL = 1
    DATA_TYPES = 2
    FUNCTION = 3
    ERROR = 4
    ROW_HEADER = 6
    ROW_DATA = 7
    PARAMETER = 8
    STATUS = 9
    IO_VECTOR = 11
    LOB_DATA = 14
    WARNING = 15
    DESCRIBE_INFO = 16
    PIGGYBACK = 17
    SERVER_PIGGYBACK = 23
    ONEWAY = 26
    IMPLICIT_RESULTS = 27


class Function(IntEnum):
    """Calls and piggybacks known to this server."""

    REEXECUTE = 4
    FETCH = 5
    LOGOFF = 9
    COMMIT = 14
    ROLLBACK = 15
    VERSION = 59
    REEXECUTE_AND_FETCH = 78
    EXECUTE = 94
    LOB_OP = 96
    DESCRIBE = 98
    CLOSE_CURSORS = 105
    AUTH_PHASE_TWO = 115
    AUTH_PHASE_ONE = 118
    DESCRIBE_ANY = 119
    CANCEL_CURSORS = 120
    SET_END_TO_END = 135
    PING = 147
    SET_SCHEMA = 152
    APP_CONTEXT = 154
    SESSION_RELEASE = 163
    SESSION_STATE = 176


class OracleType(IntEnum):
    """Type numbers in binds, defines and describes."""

    VARCHAR = 1
    NUMBER = 2
    BINARY_INTEGER = 3
    LONG = 8
    ROWID = 11
    DATE = 12
    RAW = 23
    LONG_RAW = 24
    CHAR = 96
    BINARY_FLOAT = 100
    BINARY_DOUBLE = 101
    CURSOR = 102
    OBJECT = 109
    CLOB = 112
    BLOB = 113
    BFILE = 114
    JSON = 119
    TIMESTAMP = 180
    TIMESTAMP_TZ = 181
    INTERVAL_YM = 182
    INTERVAL_DS = 183
    UROWID = 208
    TIMESTAMP_LTZ = 231
    BOOLEAN = 252


class ExecuteOption(IntEnum):
    """Option bits of EXECUTE."""

    PARSE = 0x01
    BIND = 0x08
    DEFINE = 0x10
    EXECUTE = 0x20
    FETCH = 0x40
    COMMIT = 0x100
    PLSQL_BIND = 0x400
    NOT_PLSQL = 0x8000
    DESCRIBE = 0x20000
    BATCH_ERRORS = 0x80000


class ExecuteFlag(IntEnum):
    """Bits of the tenth i4 value of EXECUTE."""

    SCROLLABLE = 0x02
    ROW_COUNTS = 0x4000


class Orientation(IntEnum):
    """Where a scroll operation goes (the eleventh i4 value of EXECUTE)."""

    CURRENT = 0x01
    NEXT = 0x02
    FIRST = 0x04
    LAST = 0x08
    PRIOR = 0x10
    ABSOLUTE = 0x20
    RELATIVE = 0x40


class LobOperation(IntEnum):
    """What LOB_OP asks for."""

    GET_LENGTH = 0x0001
    READ = 0x0002
    TRIM = 0x0020
    WRITE = 0x0040
    CREATE_TEMP = 0x0110
    FREE_TEMP = 0x0111
    GET_CHUNK_SIZE = 0x4000
    OPEN = 0x8000
    CLOSE = 0x10000
    IS_OPEN = 0x11000
    FREE_TEMP_ARRAY = 0x80111


class BindDirection(IntEnum):
    """Directions in an I/O vector."""

    OUT = 16
    IN = 32
    IN_OUT = 48


class CallStatus(IntEnum):
    """End-of-call flags."""

    IN_TRANSACTION = 0x0002
    SESSION_RELEASED = 0x8000


LOB_TYPES = frozenset({OracleType.CLOB, OracleType.BLOB})
LONG_TYPES = frozenset({OracleType.LONG, OracleType.LONG_RAW})
CHARACTER_TYPES = frozenset({OracleType.VARCHAR, OracleType.CHAR, OracleType.LONG, OracleType.CLOB})
SCALED_TYPES = frozenset(
    {OracleType.NUMBER, OracleType.TIMESTAMP, OracleType.TIMESTAMP_TZ, OracleType.TIMESTAMP_LTZ, OracleType.INTERVAL_DS}
)
ARRAY_FLAG = 0x40
CHARSET_UTF8, CHARSET_UTF16 = 873, 2000
FORM_DATABASE, FORM_NATIONAL = 1, 2
COMPILE_WARNING = 0x21  # there is a warning, and which
