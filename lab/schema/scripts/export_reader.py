"""Reading the SQL scripts of a site and of a change, as the usual tools write them."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.privacy import mask_data_in_error
from lab.core.text import COMMA, _
from lab.schema.scripts.changesets import split_changesets
from lab.schema.scripts.sql_text import read_first_statement, read_sql_text, split_export
from lab.services.dbclient.script import (
    ACTION,
    BETWEEN,
    COMMAND,
    COMMENT_OR_STRING,
    NAME,
    REMARK,
    STORED_CODE,
    normalize_name,
    remove_comments,
    remove_comments_and_strings,
    split_statements,
)
from lab.services.emergency.owner_names import OwnerNames, list_dynamic_programs

FLAGS = re.IGNORECASE | re.DOTALL
SCRIPT_SUFFIX = re.compile(
    r"\.(sql|ddl|tab|seq|syn|vw|mvw|trg|prc|fnc|pls|plb|pck|pkg|pks|pkb|spc|bdy|typ|tps|tpb|pdc)", FLAGS
)
BACKUP_SUFFIX = re.compile(r"\.(bak|old|orig|off|disabled|tmp|undo|rollback|\d+)|.*~.*", FLAGS)
MAX_UNKNOWN_FILE_BYTES = 50_000_000  # a larger one is data, and is not read to find that out
# The start of a statement, up to the object that it creates or changes.
HEAD = re.compile(
    r"(?:(?:CREATE|ALTER|DROP|TRUNCATE|COMMENT\s+ON)\s+"
    r"(?:(?:OR|REPLACE|NO|(?:NO)?FORCE|(?:NON)?EDITIONABLE|EDITIONING|GLOBAL|TEMPORARY|UNIQUE|BITMAP)\s+)*"
    r"(?P<kind>TABLE|INDEX|(?:MATERIALIZED\s+)?VIEW(?!\s+LOG\s+ON)|SEQUENCE|SYNONYM|TRIGGER|PROCEDURE|FUNCTION"
    r"|(?:PACKAGE|TYPE)(?:\s+BODY)?)(?:\s+IF(?:\s+NOT)?\s+EXISTS)?|INSERT\s+INTO|UPDATE|DELETE(?:\s+FROM)?)"
    rf"\b\s*(?:(?P<owner>{NAME})\s*\.\s*)?(?P<name>{NAME})",
    FLAGS,
)
MISTYPED_SIGN = re.compile(rf'{COMMENT_OR_STRING}|"[^"]*"|(?P<sign>[^\s!-~\w])')
COLUMN_COMMENT = re.compile(rf"COMMENT\s+ON\s+COLUMN\b\s*(?:{NAME}\.)?({NAME})\.{NAME}", FLAGS)
NAMED_CONSTRAINT = re.compile(rf"\s*(?P<verb>ADD|DROP)\b[\s(]*CONSTRAINT\b\s*(?P<name>{NAME})", FLAGS)
PARENTHESIS = re.compile(rf'{COMMENT_OR_STRING}|"[^"]*"|[()]', FLAGS)
# After a table's or an index's columns, only these clauses change what a session sees. All others are about storage.
VISIBLE_CLAUSE = re.compile(
    r"\b(SELECT|WITH|EXTERNAL|INDEXTYPE|READ\s+ONLY|UNUSABLE|CONSTRAINT|PRIMARY|UNIQUE|COLLATION|ARCHIVAL"
    r"|CREATE|ALTER|DROP|INSERT\s+INTO|COMMENT|GRANT|REVOKE|RENAME|TRUNCATE|MERGE"  # or a semicolon is missing
    r"|UPDATE|DELETE(?!\s+ROWS)|BEGIN|DECLARE|CALL|EXEC(UTE)?)\b",
    FLAGS,
)
CALL = re.compile(r"@+|START\s", FLAGS)
ON_COMMIT = re.compile(r"\bON\s+COMMIT\s+\w+\s+ROWS\b", FLAGS)
ONLY_USING_INDEX = re.compile(r"\s*USING\s+INDEX\b(?!.*\b(DISABLE|NOVALIDATE|DEFERRABLE|DEFERRED)\b)", FLAGS)
PRIVATE_VALUES = re.compile(r"\bIDENTIFIED\s+BY\b|\bIMPDP_STATS\b|\bDBMS_STATS\.SET_COLUMN_STATS\b", FLAGS)
CURRENT_SCHEMA = re.compile(rf"ALTER\s+SESSION\s+SET\s+CURRENT_SCHEMA\s*=\s*(?P<owner>{NAME})\s*$", FLAGS)
DEFAULT_OF_SEQUENCE = re.compile(r"\s(NOPARTITION|NOKEEP|NOSCALE|NOSHARD|GLOBAL)\b", FLAGS)
NEVER_RUN = {
    _("not part of a schema"): re.compile(
        r"(CREATE|ALTER|DROP)\s+((OR|REPLACE|(NON)?EDITIONABLE|BIGFILE|SMALLFILE|TEMPORARY)\s+)*"
        rf"(USER|ROLE|PROFILE|TABLESPACE|DIRECTORY|PUBLIC\s+SYNONYM)\s+{NAME}",
        FLAGS,
    ),
    _("all statements run as `owner`"): re.compile(r"CONN(ECT)?\b", FLAGS),
    _("a database link would lead out of the replica"): re.compile(
        rf"(CREATE|ALTER|DROP)\s+((SHARED|PUBLIC)\s+)*DATABASE\s+LINK\b\s*{NAME}", FLAGS
    ),
    _("Oracle's own index of a LOB, or an object in the recycle bin"): re.compile(
        rf'(\w++\s++){{2,5}}({NAME}\.)?"(SYS_IL\w+\$\$|BIN\$[^"]+==\$\d+)"', FLAGS
    ),
    _("Data Pump's own settings, quotas and statistics"): re.compile(
        r"ALTER\s+SESSION\s+SET\s+EVENTS|(BEGIN|DECLARE)\b(?=.*?"
        r"(\bDBMS_LOGREP_IMP\.|\bIMPDP_STATS\b|\bDBMS_STATS\.SET_\w+_STATS\b|'ALTER\s+USER\s+\S+\s+QUOTA\b))",
        FLAGS,
    ),
}
ROW_MOVEMENT = re.compile(
    rf"(CREATE\s[\w\s]*?TABLE\s+((?>(?:{NAME}\.)?{NAME})).*)\b(?:(ENABLE)|DISABLE)\s+ROW\s+MOVEMENT$", FLAGS
)
# SQL Developer writes months in the language of its PC, and does not name that language.
CHINESE_DATE = re.compile(r"(?i)(\bTO_(?:DATE|TIMESTAMP(?:_TZ)?)\('\d+- ?\d+\u6708[^']*',\s*'DD-MON-[^']*')\)")
TYPE_OID = re.compile(r"^\s*OID\s+'[0-9A-F]{32}'", FLAGS)
PLACEHOLDER = re.compile(rf"{COMMENT_OR_STRING}|(?P<name>\$\{{[\w.:-]+}})", FLAGS)
# What follows a statement: its terminator, comments, and perhaps a `/`, on which SQL*Plus runs it again.
TAIL = re.compile(rf"(?:; END;)?\s*(?P<end>;+|/(?!\*))?{BETWEEN.pattern}(?P<slash>/(?!\*))?", FLAGS)
CHANGES_ROWS = re.compile(r"(INSERT|UPDATE|DELETE|MERGE|BEGIN|DECLARE|CALL)\b", FLAGS)
# The database may never see these statements as a whole, so it cannot report that their semicolon is missing.
GRANT_OR_COMPILE = re.compile(r"(GRANT|REVOKE)\b.*?\b(TO|FROM)\b|ALTER\s+\w+\s+\S+\s+COMPILE\b", FLAGS)
NEXT_STATEMENT = re.compile(rf"[\n;]\s*{ACTION}(?!\s+(DATAFILE|TEMPFILE|TO|BACKUP)\b)", FLAGS)
EARLY_EXIT = _("SQL*Plus stops at the EXIT after this statement. Remove the EXIT, or all that follows it")
RUNS_TWICE = _("the `/` after this statement makes SQL*Plus run it twice, and other tools once. Remove that `/`")
SCHEMA_NOTE = _("note: schema/{}: {}: {}")
PASSED_OVER = _("skipped ({})")
NAMES_IN_NOTE = 5
SHOWN = 60  # characters of a statement in a message. A longer string is hidden first, because masking it is slow
STRING = re.compile(rf"""(?P<text>(?:'[^']*')++|{COMMENT_OR_STRING})|"[^"]*\"""")


@dataclass(frozen=True)
class ExportedStatement:
    """One statement of a script in `schema/` or in a change.

    Attributes:
        is_foreign: Whether it works in another account than the owner.
        ambiguity: Why SQL*Plus and other tools would run it differently, or "".
        exits: Whether an EXIT follows it, which also ends the calling scripts.
        must_run: Whether it is sent to the database even if it is not part of a schema.
    """

    path: Path
    sql: str
    line: int = 0
    is_foreign: bool = False
    ambiguity: str = ""
    exits: bool = False
    must_run: bool = False

    @property
    def place(self) -> str:
        """The file, from `schema/` on if it lies there, and the line if it is known."""
        _site, is_in_schema, name = f"/{self.path}".rpartition("/schema/")
        file = f"schema/{name}" if is_in_schema else self.path.name
        return f"{file}:{self.line}" if self.line else file

    def place_of(self, offset: int) -> str:
        """Return the place of the character at this offset in `sql`."""
        return replace(self, line=self.line and self.line + self.sql.count("\n", 0, offset)).place

    @property
    def place_and_start(self) -> str:
        """The place and the first words, without comments, passwords or texts, for an error message."""
        code = STRING.sub(lambda token: "'***'" if len(token["text"] or "") > SHOWN else token[0], self.code)
        masked = re.sub(r"(?:'[^']*')+", "'***'", mask_data_in_error(code))
        return f"{self.place}: {' '.join(masked.split())[:SHOWN]}"

    @cached_property
    def code(self) -> str:
        """The statement without its comments."""
        return remove_comments(self.sql) if "--" in self.sql or "/*" in self.sql else self.sql

    @cached_property
    def verb(self) -> str:
        """The first word, in upper case. Adding a named constraint counts as CREATE, and dropping it as DROP."""
        if constraint := self._match_named_constraint():
            return constraint["verb"].upper().replace("ADD", "CREATE")
        return re.split(r"[^A-Z]", self.sql[:20].upper())[0]

    @cached_property
    def subject(self) -> tuple[str, str]:
        """The kind and the name of the object that is created or changed, or two empty strings."""
        account = f"{self.owner}." if self.is_foreign else ""
        if constraint := self._match_named_constraint():
            return "CONSTRAINT", account + normalize_name(constraint["name"])
        if head := self.head:
            return " ".join((head["kind"] or "TABLE").upper().split()), account + normalize_name(head["name"])
        comment = COLUMN_COMMENT.match(self.sql)
        return ("TABLE", normalize_name(comment[1])) if comment else ("", "")

    @cached_property
    def head(self) -> re.Match[str] | None:
        """The start of the statement, up to the object that it creates or changes."""
        return HEAD.match(self.sql)

    def _match_named_constraint(self) -> re.Match[str] | None:
        return NAMED_CONSTRAINT.match(self.sql, self.head.end()) if self.head else None

    @property
    def kind(self) -> str:
        """The kind of `subject`, such as PACKAGE BODY."""
        return self.subject[0]

    @property
    def replaces(self) -> bool:
        """Whether this is a CREATE OR REPLACE of `subject`."""
        return bool(self.kind and re.match(r"CREATE\s+OR\s+REPLACE\b", self.sql, FLAGS))

    def without_storage_clauses(self) -> ExportedStatement | None:
        """Return a CREATE of a table, index or key up to the end of its columns; None if more than storage follows."""
        if self.verb != "CREATE" or self.kind not in ("TABLE", "INDEX", "CONSTRAINT"):
            return None
        depth = 0
        for token in PARENTHESIS.finditer(self.sql):
            depth += {"(": 1, ")": -1}.get(token[0], 0)
            if token[0] == ")" and not depth:
                start = self.sql[: token.end()]
                rest = self.sql[token.end() :]
                if not rest or VISIBLE_CLAUSE.search(rest) or re.search(r"\bSELECT\b", start, FLAGS):
                    return None
                if self.kind == "CONSTRAINT" and not ONLY_USING_INDEX.match(rest):
                    return None
                return replace(self, sql=" ".join([start, *ON_COMMIT.findall(rest)]))
        return None

    @property
    def placeholders(self) -> list[str]:
        """The placeholders of a migration tool, such as `${owner}`, outside strings and comments."""
        return [token["name"] for token in PLACEHOLDER.finditer(self.sql) if token["name"]] if "${" in self.sql else []

    @property
    def is_call(self) -> bool:
        """Whether this is SQL*Plus's command to run another script."""
        return bool(CALL.match(self.sql))

    @property
    def title(self) -> str:
        """The start of the statement for messages, without values and passwords."""
        head = next(filter(None, (pattern.match(self.sql) for pattern in (*NEVER_RUN.values(), HEAD))), None)
        return " ".join((head[0] if head else re.split(r"(?i)['(]|\bIDENTIFIED\b", self.sql)[0]).split())[:120]

    @property
    def owner(self) -> str:
        """The account in whose schema the statement works, or "" if it names none."""
        head = self.head or CURRENT_SCHEMA.match(self.code)
        return normalize_name(head["owner"]) if head and head["owner"] else ""

    @cached_property
    def reason_not_to_run(self) -> str:
        """Why the statement is never sent to the database, or "" if it is sent."""
        if self.must_run:
            return ""
        if self.is_foreign and self.kind == "SYNONYM":
            return _("not part of a schema")
        return next((reason for reason, pattern in NEVER_RUN.items() if pattern.match(self.code)), "")


def read_export(path: Path, *, has_header: bool = False) -> list[ExportedStatement]:
    """Read a script's statements. `decode_sql` explains `has_header`. Raises BadInput."""
    return list(_read_statements(path, read_sql_text(path, has_header=has_header)))


def add_mistyped_sign(problem: str, sql: str) -> str:
    """Add to a problem of this SQL its probable cause: a full-width or invisible sign outside strings and comments."""
    sign = next((token["sign"] for token in MISTYPED_SIGN.finditer(sql) if token["sign"]), None)
    return _("{}; the SQL has {!r}, which is not ASCII").format(problem, sign) if sign else problem


def is_script(path: Path) -> bool:
    """Tell whether a file is an SQL script: by its suffix, or else by its first statement. Raises BadInput."""
    if SCRIPT_SUFFIX.fullmatch(path.suffix):
        return True
    is_renamed = any(map(SCRIPT_SUFFIX.fullmatch, path.suffixes))  # as in tables.sql.20240101
    if is_renamed or BACKUP_SUFFIX.fullmatch(path.suffix) or path.stat().st_size > MAX_UNKNOWN_FILE_BYTES:
        return False
    return bool(HEAD.match(read_first_statement(path)))


@lru_cache(maxsize=100_000)  # a command reads its site several times
def _read_statements(path: Path, text: str) -> list[ExportedStatement]:
    statements = []
    for line, part in split_changesets(text):
        statements += _read_part(path, part, line)
    return statements


def _read_part(path: Path, text: str, line: int) -> list[ExportedStatement]:
    statements = []
    previous = 0
    tail = TAIL.match(text)
    for sql in split_export(text):
        written = sql.removeprefix("BEGIN ").removesuffix("; END;")  # an EXEC has been rewritten
        if tail and (begin := text.find(written, tail.end())) >= 0:
            line += text.count("\n", previous, begin)
            previous = begin
            tail = TAIL.match(text, begin + len(written))
        ambiguity = _describe_ambiguity(sql, tail) if tail else ""
        statements += [ExportedStatement(path, part, line, ambiguity=ambiguity) for part in _adapt_statement(sql)]
        if tail and tail["after_exit"] is not None:
            statements[-1] = replace(statements[-1], exits=True)
    if statements:
        _refuse_unclosed_remark(statements[-1])
    return statements


def _refuse_unclosed_remark(last: ExportedStatement) -> None:
    """Such a statement holds all that follows it, which would be skipped or left out with it."""
    if STORED_CODE.match(last.sql) or COMMAND.match(last.sql):  # they end with a line, whatever stands before it
        return
    for token in REMARK.finditer(last.sql):
        if token["unclosed"]:
            line = last.line + last.sql.count("\n", 0, token.start())
            raise BadInput(_("line {}: a comment or a string is not closed").format(line), where=str(last.path))


def _describe_ambiguity(sql: str, tail: re.Match[str]) -> str:
    is_exec = sql not in tail.string[max(0, tail.start() - len(sql)) : tail.end()]  # it has been rewritten
    needs_no_end = is_exec or CALL.match(sql)
    if (tail["slash"] and CHANGES_ROWS.match(sql)) or (needs_no_end and "/" in (tail["end"], tail["slash"])):
        return RUNS_TWICE
    is_last = tail.end() == len(tail.string)
    if STORED_CODE.match(sql) and not (tail["end"] or is_last or is_exec):
        return _("SQL*Plus reads the next statement as a part of this program. End the program with a `/` line")
    if any(split_statements(tail["after_exit"] or "")):
        return EARLY_EXIT
    if STORED_CODE.match(sql):
        return ""
    for pattern in (*NEVER_RUN.values(), GRANT_OR_COMPILE):
        if (head := pattern.match(sql)) and NEXT_STATEMENT.search(remove_comments_and_strings(sql[head.end() :])):
            return _("this statement runs into the next one. End it with a semicolon and a new line")
    return ""


def _adapt_statement(sql: str) -> list[str]:
    """Return statements with the same meaning, which every engine can run."""
    # The stand-in reads this clause only in ALTER TABLE. DISABLE is the default.
    if sql[-8:].upper() == "MOVEMENT" and (table := ROW_MOVEMENT.match(sql)):
        return [table[1], f"ALTER TABLE {table[2]} ENABLE ROW MOVEMENT"] if table[3] else [table[1]]
    if re.match(r"CREATE\s+SEQUENCE\b", sql, FLAGS) and (head := HEAD.match(sql)):
        return [head[0] + DEFAULT_OF_SEQUENCE.sub("", sql[head.end() :])]
    if (head := HEAD.match(sql)) and (head["kind"] or "").upper() == "TYPE":  # impdp's SQLFILE names its OID
        return [head[0] + TYPE_OID.sub("", sql[head.end() :])]
    if sql[:6].upper() == "INSERT":
        return [CHINESE_DATE.sub(r"\1, 'NLS_DATE_LANGUAGE=''SIMPLIFIED CHINESE''')", sql)]
    return [sql]


def remap_owner(
    statements: Sequence[ExportedStatement], exported: str, owner: str, schema: Iterable[ExportedStatement] = ()
) -> list[ExportedStatement]:
    """Replace the account `exported` with `owner` before objects. Of the strings, only stored code's SQL changes.

    Where an alias or a package has the account's name, only the objects of `statements` and `schema` count.
    """
    objects = {normalize_name(head["name"]) for item in (*statements, *schema) if (head := item.head)}
    names = OwnerNames(exported, objects, is_complete=False)
    programs = {item for item in statements if item.verb == "CREATE" and STORED_CODE.match(item.sql)}
    dynamic = list_dynamic_programs((item.subject[1], item.sql) for item in programs)

    def remap_sql(statement: ExportedStatement) -> str:
        if CURRENT_SCHEMA.match(statement.code):
            return f"ALTER SESSION SET CURRENT_SCHEMA = {owner}"
        sql = names.replace(statement.sql, owner)
        is_dynamic = statement in programs and statement.subject[1] in dynamic
        return names.replace_in_dynamic_sql(sql, owner) if is_dynamic else sql

    return [replace(statement, sql=remap_sql(statement)) for statement in statements]


def format_notes(notes: Iterable[tuple[ExportedStatement, str]], template: str = SCHEMA_NOTE) -> Iterator[str]:
    """Yield one line for each file and remark, with the first statements that the remark is about."""
    groups: dict[tuple[str, str], list[str]] = {}
    for statement, remark in notes:
        groups.setdefault((statement.path.name, remark), []).append(statement.title)
    for (file, remark), titles in groups.items():
        shown = [*dict.fromkeys(titles)][:NAMES_IN_NOTE]
        more = [_("{} in all").format(len(titles))] if len(titles) > len(shown) else []
        yield template.format(file, remark, COMMA.join([*shown, *more]))
