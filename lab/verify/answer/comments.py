"""A change's files without their comments, which can hold patients' data or secrets.

What decides how a statement runs stays: Oracle's hints, and Liquibase's directives.
`SELECT /*+ FULL(t) for Li */ '--' FROM t -- bed 7` becomes `SELECT /*+ FULL(t) */ '--' FROM t`.
"""

import json
import re
from contextlib import suppress

import yaml

from lab.core.privacy import HIDDEN
from lab.services.dbclient.script import REMARK, split_statements

HINT = re.compile(
    r"\b(?:NO_?)?(?:ALL_ROWS|APPEND(?:_VALUES)?|CACHE|CARDINALITY|DRIVING_SITE|DYNAMIC_SAMPLING|(?:EN|DIS)ABLE_PARALLEL_DML"
    r"|EXPAND|FIRST_ROWS|FULL|GATHER_\w+_STATISTICS|IGNORE_ROW_ON_DUPKEY_INDEX|INDEX(?:_[A-Z_]+)?|INLINE|LEADING"
    r"|MATERIALIZE|MERGE|MONITOR|ORDERED|PARALLEL(?:_INDEX)?|PUSH_PRED|QB_NAME|RESULT_CACHE|REWRITE|RULE|UNNEST"
    r'|USE_(?:CONCAT|HASH|MERGE|NL))\b(?:\s*\([\w$#@.,"\s]*\))?',
    re.IGNORECASE | re.ASCII,
)
LIQUIBASE_SQL = re.compile(r"\s*--\s*liquibase formatted", re.IGNORECASE)
DIRECTIVE = re.compile(
    r"(--\s*(?:liquibase formatted sql|changeset(?=\s+\S+:)|rollback\b|precondition\S*)|/\*\s*liquibase rollback)(.*)",
    re.IGNORECASE | re.DOTALL,
)
# In a playbook, `--` also begins an option and `/*` a file pattern. So only what follows one of these counts as SQL.
SQL_START = re.compile(
    r"\b(?:(?:CREATE|ALTER|DROP|TRUNCATE)\s+(?:OR\s+REPLACE|UNIQUE|PUBLIC|GLOBAL|MATERIALIZED|TABLE|TABLESPACE|INDEX|VIEW"
    r"|SEQUENCE|SYNONYM|USER|ROLE|PROFILE|SYSTEM|SESSION|DATABASE|TRIGGER|PROCEDURE|FUNCTION|PACKAGE|TYPE)\s"
    r"|(?:INSERT|MERGE)\s+(?:INTO\s|ALL\s|/\*)|DELETE\s+(?:FROM\s|/\*)|UPDATE\s(?=[^;]*\sSET\s)|SELECT\s(?=[^;]*\sFROM\s)"
    r"|(?:GRANT|REVOKE)\s(?=[^;]*\s(?:TO|FROM)\s)|(?:BEGIN|DECLARE)\s(?=.*\bEND\b)|COMMENT\s+ON\s"
    r"|(?:CALL|EXEC|EXECUTE)\s+[\w.$#]+\s*[(;])"
    r"|\bsqlplus\b(?=[^\n<]*<<(?!<))|^[ \t]*(?=/\*|--(?![a-z-]))",
    re.IGNORECASE | re.DOTALL | re.MULTILINE,
)
HEREDOC_END = re.compile(r"(?=^[ \t]*EO[A-Z]+$)", re.MULTILINE)
XML_PART = re.compile(
    r"(?P<comment><!--.*?(?:-->|\Z))|(?<=<!\[CDATA\[)(?P<data>.*?)(?=]]>)|(?<=>)(?P<text>[^<]+)", re.DOTALL
)


def drop_comments(text: str, suffix: str) -> str:
    """Return the text of an SQL script, a playbook or a changelog for reading only. `suffix` is that of its file."""
    match suffix.lower():
        case ".yml" | ".yaml" | ".json":
            return _drop_from_yaml(text)
        case ".xml":
            return XML_PART.sub(lambda part: "" if part["comment"] else _drop_from_value(part[0]), text)
    if LIQUIBASE_SQL.match(text):
        return drop_sql_comments(text, has_directives=True)
    return drop_sql_comments("\n/\n".join(split_statements(text)))  # without the lines of REM and PROMPT


def drop_sql_comments(sql: str, *, has_directives: bool = False, mark: str = " ") -> str:
    """Replace each comment in SQL with `mark`, and remove the lines that this leaves empty."""

    def replace(token: re.Match[str]) -> str:
        comment = token["comment"]
        if not comment:
            return mark if token["unclosed"] else token[0]
        if comment[2:3] == "+" and (hints := HINT.findall(comment)):
            return f"/*+ {' '.join(hints)} */"
        if has_directives and (directive := DIRECTIVE.match(comment)):
            return directive[1] + REMARK.sub(_hide_comment_or_string, directive[2])
        return mark

    text = REMARK.sub(replace, sql)
    return sql if text == sql else re.sub(r"[ \t]+(?=\n|\Z)", "", re.sub(r"(?m)^[ \t]+\n", "", text))


def _hide_comment_or_string(token: re.Match[str]) -> str:
    """Mask a part of a directive. Its SQL may have a line of its own for each clause, which `mask_script` misses."""
    return token["name"] or ("" if token["comment"] else f"'{HIDDEN}'")


def _drop_from_value(value: str) -> str:
    """Hide the comments of the SQL in a command or a setting. A mark stays, in case that it was no comment."""
    parts = []
    for part in HEREDOC_END.split(value):
        start = match.start() if (match := SQL_START.search(part)) else len(part)
        parts.append(part[:start] + drop_sql_comments(part[start:], mark=HIDDEN))
    return "".join(parts)


def _drop_from_yaml(text: str) -> str:
    parts, position = [], 0
    with suppress(yaml.YAMLError):  # the rest then counts as one value
        for token in yaml.scan(text, yaml.SafeLoader):
            if isinstance(token, yaml.ScalarToken) and token.start_mark and token.end_mark:
                start, end = token.start_mark.index, token.end_mark.index
                parts += [_drop_yaml_comments(text[position:start]), _drop_from_scalar(token, text[start:end])]
                position = end
    return "".join([*parts, _drop_from_value(_drop_yaml_comments(text[position:]))])


def _drop_yaml_comments(between_values: str) -> str:
    return re.sub(r"(?:\n|\A)?[ \t]*#.*", "", between_values)


def _drop_from_scalar(token: yaml.ScalarToken, written: str) -> str:
    if token.style not in ("'", '"'):
        return _drop_from_value(written)
    value = _drop_from_value(token.value)  # without YAML's own quotes and escapes
    return written if value == token.value else json.dumps(value, ensure_ascii=False)
