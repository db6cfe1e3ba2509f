"""How many arguments Oracle's functions take."""

from __future__ import annotations

from standin.interface import OraError
from standin.sql.functions import AGGREGATES, POSITIONAL

_MANY = 10**6
_BY_COUNT = {
    (0, 0): "EMPTY_BLOB EMPTY_CLOB SYS_GUID",
    (0, _MANY): "CUME_DIST DENSE_RANK PERCENT_RANK RANK ROW_NUMBER",  # with WITHIN GROUP: one for each key
    (1, 1): """ABS ACOS ASCII ASCIISTR ASIN ATAN CARDINALITY CEIL CHARTOROWID CHR COLLECT COMPOSE COS COSH COUNT EXP
    FIRST_VALUE FLOOR HEXTORAW INITCAP JSON_SCALAR LAST_DAY LAST_VALUE LENGTH LENGTHB LN LNNVL LOWER MEDIAN
    NTILE PERCENTILE_CONT PERCENTILE_DISC RATIO_TO_REPORT RAWTOHEX RAWTONHEX ROWIDTOCHAR ROWIDTONCHAR SET SIGN
    SIN SINH SOUNDEX SQRT STATS_MODE SYS_EXTRACT_UTC TAN TANH TO_MULTI_BYTE TO_SINGLE_BYTE TZ_OFFSET UNISTR
    UPPER USERENV VSIZE XMLAGG XMLSEQUENCE""",
    (2, 2): """ADD_MONTHS ATAN2 BITAND CONCAT CORR COVAR_POP COVAR_SAMP FROM_TZ LOG MOD MONTHS_BETWEEN NANVL NEXT_DAY
    NTH_VALUE NULLIF NUMTODSINTERVAL NUMTOYMINTERVAL NVL POWER REMAINDER SYS_CONNECT_BY_PATH""",
    (3, 3): "APPENDCHILDXML NEW_TIME NVL2 TRANSLATE",
    (4, 4): "WIDTH_BUCKET",
    (1, 2): """DECOMPOSE LISTAGG LTRIM NLSSORT NLS_INITCAP NLS_LOWER NLS_UPPER ROUND RTRIM STANDARD_HASH TO_BLOB TO_CLOB
    TO_NCLOB TRUNC""",
    (1, 3): """LAG LEAD ORA_HASH TO_BINARY_DOUBLE TO_BINARY_FLOAT TO_CHAR TO_DATE TO_NCHAR TO_NUMBER TO_TIMESTAMP
    TO_TIMESTAMP_TZ""",
    (1, 4): "DUMP",
    (1, _MANY): "BIN_TO_NUM GREATEST GROUPING GROUPING_ID LEAST XMLTYPE",
    (2, 3): "CONVERT EXISTSNODE EXTRACT EXTRACTVALUE LPAD REGEXP_LIKE REPLACE RPAD SUBSTR SUBSTRB SYS_CONTEXT",
    (2, 4): "INSTR INSTR4 INSTRB REGEXP_COUNT",
    (2, 6): "REGEXP_REPLACE REGEXP_SUBSTR",
    (2, 7): "REGEXP_INSTR",
    (2, _MANY): "COALESCE",
    (3, _MANY): "DECODE",
}
_COUNTS = {
    **{name: (2, 2) if name.startswith("REGR_") else (1, 1) for name in AGGREGATES},
    **{name: count for count, names in _BY_COUNT.items() for name in names.split()},
}


def check_arguments(name: str, count: int, start: int) -> None:
    """Raises Oracle's error when a function is not called with so many arguments."""
    least, most = _COUNTS.get(name, (0, _MANY))
    if least <= count <= most:
        return
    if least == most or name in AGGREGATES | POSITIONAL:
        raise OraError(909, "invalid number of arguments", start)
    if count < least:
        raise OraError(938, "not enough arguments for function", start)
    raise OraError(939, "too many arguments for function", start)
