"""What the engine could not create of a site's `schema/`, and whether other SQL needs it."""

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from lab.core.digest import short_hash
from lab.core.text import COMMA, _, escaped
from lab.schema.scripts.export_reader import FLAGS, ExportedStatement
from lab.schema.scripts.references import (
    CODE_KINDS,
    RELATION_KINDS,
    ROW_KINDS,
    SchemaReferences,
    find_references,
    list_altered_tables,
    list_defined_names,
    list_words,
)

NEEDS = _("it needs {}")
# Statements without which a table behaves differently for its writers.
AFFECTS_WRITES = re.compile(r"(CREATE|ALTER|DROP) (TABLE|TRIGGER|CONSTRAINT)|INSERT|UPDATE|DELETE|TRUNCATE")
ANY_TABLE = _("a table")  # in `LeftOut.tables`, if they are unknown
ACCEPT = re.compile(r"ACC(?:EPT)?\s+(\w+)", FLAGS)
CREATE_TABLE = re.compile(r"CREATE\s+(GLOBAL\s+TEMPORARY\s+)?TABLE\b", FLAGS)
UNIQUE_INDEX = re.compile(r"CREATE\s+UNIQUE\b", FLAGS)


@dataclass(frozen=True)
class LeftOut:
    """An object that was not created, or another statement that was not applied.

    Attributes:
        kind: An object's kind, such as `TABLE`, or the first words of another statement, such as `ALTER TABLE`.
        name: The object's name in the data dictionary; the file and line for a statement that names none.
        place: The file and line of the first such statement.
        error: The engine's error; empty if the cause is `needs`, the title of something else that is left out.
        tables: The tables that exist, but lack a trigger, a constraint, a column or rows because of this.
        count: The number of statements. Only INSERTs of one file, table and error are counted together.
        digest: What identifies such a statement wherever it stands.
    """

    kind: str
    name: str
    place: str
    error: str = ""
    needs: str = ""
    tables: Sequence[str] = ()
    count: int = 1
    digest: str = ""

    @property
    def title(self) -> str:
        """The kind and the name, such as `TABLE OLD_SCANS`."""
        return f"{self.kind} {self.name}"

    def describe(self) -> str:
        """Return the title, the place and the cause in one line."""
        cause = self.error or NEEDS.format(self.needs)
        if self.count > 1:
            cause = _("{}; {} statements").format(cause, self.count)
        return escaped(_("{} ({}: {})").format(self.title, self.place, cause))

    def is_used_by(self, sql: str) -> bool:
        """Tell whether the SQL refers to this object. A column of the same name does not count."""
        references = find_references(sql)
        if self.kind in RELATION_KINDS and self.name in references.relations:
            return True
        return self.kind in CODE_KINDS and self.name in references.programs


@dataclass
class SchemaLoad:
    """How a site's `schema/` was loaded.

    Attributes:
        rejected: Each statement that failed as it was written, even if the lab then repaired or passed over it.
        tables: The number of tables that were created.
    """

    left_out: list[LeftOut] = field(default_factory=list)
    rejected: list[LeftOut] = field(default_factory=list)
    tables: int = 0

    @property
    def missing_objects(self) -> set[tuple[str, str]]:
        """The kind and the name of all that is left out."""
        return {(item.kind, item.name) for item in self.left_out}

    def describe_tables(self) -> str:
        """Return how many of the schema's tables exist, as "N of M tables"."""
        missing = {item.name for item in self.left_out if item.kind == "TABLE"}
        return _("{} of {} tables were loaded").format(self.tables, self.tables + len(missing))

    def describe(self) -> list[str]:
        """Return what a verdict must say about this load, besides the titles of what is left out."""
        return [self.describe_tables()] if self.left_out else []


def list_rejected(errors: Mapping[ExportedStatement, str]) -> list[LeftOut]:
    """List these failed statements, without what depends on them."""
    return _count_repetitions(_make_item(statement, error=error) for statement, error in errors.items())


def list_left_out(statements: Sequence[ExportedStatement], errors: Mapping[ExportedStatement, str]) -> list[LeftOut]:
    """List what is missing because some of the statements failed with `errors`, and all that depends on it."""
    if not errors:
        return []
    remaining = _without_replaced_definitions(statements, errors)
    created = {statement.subject for statement in remaining if statement.verb == "CREATE" and statement not in errors}
    items: dict[ExportedStatement, LeftOut] = {}
    for statement in filter(errors.__contains__, remaining):
        items[statement] = _make_item(statement, error=errors[statement], exists=statement.subject in created)
    candidates = [statement for statement in remaining if statement.verb == "CREATE" or statement in errors]
    causes = list({item.title: item for item in items.values() if item.kind in RELATION_KINDS | CODE_KINDS}.values())
    candidates_by_name = _index_by_name(candidates if causes else ())
    for cause in causes:  # the list grows
        for statement in candidates_by_name[cause.name]:
            if statement.verb == "CREATE" and statement.subject == (cause.kind, cause.name):
                continue
            if statement.subject == ("TABLE", cause.name) and cause.kind == "TABLE":
                items.pop(statement, None)  # its rows, columns and comments need no lines of their own
            elif _depends_on(statement, cause):
                item = _make_item(statement, needs=cause.title)
                if statement not in items:
                    causes.append(item)
                items[statement] = item
    if items:
        _add_affected_tables(items, statements)
    return _count_repetitions(sorted(items.values(), key=lambda item: bool(item.needs)))


def _index_by_name(statements: Iterable[ExportedStatement]) -> dict[str, list[ExportedStatement]]:
    """List the statements, in their order, under each object that they define or use."""
    index = defaultdict(list)
    for statement in statements:
        references = find_references(statement.sql)
        for name in {statement.subject[1], *references.relations, *references.programs}:
            index[name].append(statement)
    return index


def _count_repetitions(items: Iterable[LeftOut]) -> list[LeftOut]:
    counted: dict[tuple[str, str], LeftOut] = {}
    for item in items:
        key = (item.place.partition(":")[0], item.digest)
        counted[key] = replace(counted[key], count=counted[key].count + 1) if key in counted else item
    return list(counted.values())


def _add_affected_tables(items: dict[ExportedStatement, LeftOut], statements: Sequence[ExportedStatement]) -> None:
    """Add the tables that a failed statement would have filled through programs, triggers or later copies."""
    schema = SchemaReferences(statements, is_complete=True)
    tables_by_digest: dict[str, set[str]] = {}
    for statement in statements:
        item = items.get(statement)
        if item and _has_unknown_effect(statement, statements):
            items[statement] = replace(item, tables=[ANY_TABLE])
        elif item and item.kind in ROW_KINDS and item.digest not in tables_by_digest:
            reached = schema.follow(statement.sql)
            tables = {*item.tables, *reached.written}
            tables_by_digest[item.digest] = tables if tables or reached.is_complete else {ANY_TABLE}
        elif not item and tables_by_digest:
            read, written = schema.find_row_access(statement)
            for tables in filter(read.intersection, tables_by_digest.values()) if read and read != written else ():
                tables.update(written)
    for statement, item in items.items():
        if item.digest in tables_by_digest:
            items[statement] = replace(item, tables=sorted(tables_by_digest[item.digest]))


def _has_unknown_effect(statement: ExportedStatement, statements: Iterable[ExportedStatement]) -> bool:
    """Tell whether the statement starts a program, asks for a variable that is used, or hides its table in one."""
    if variable := ACCEPT.match(statement.sql):
        return any(f"&{variable[1]}".upper() in other.sql.upper() for other in statements)
    return bool(re.match(r"HOST\b|(ALTER\s+TABLE|INSERT\s+INTO)\s+(&|\$\{)", statement.sql, FLAGS))


def _depends_on(statement: ExportedStatement, cause: LeftOut) -> bool:
    if cause.kind.endswith("BODY") and statement.kind != "TRIGGER":  # a caller compiles with the specification alone
        return False
    return statement.subject == (f"{cause.kind} BODY", cause.name) or cause.is_used_by(statement.sql)


def _without_replaced_definitions(
    statements: Sequence[ExportedStatement], failed: Collection[ExportedStatement]
) -> list[ExportedStatement]:
    """Remove the statements about an object that a later one drops or replaces, as in a history of migrations."""
    remaining = []
    ended: set[tuple[str, str]] = set()
    for statement in reversed(statements):
        has_lost_rows = statement.verb == "INSERT" and statement in failed  # they may have run after the DROP
        if (has_lost_rows or statement.subject not in ended) and not statement.reason_not_to_run:
            remaining.append(statement)
        if statement.replaces or (statement.verb == "DROP" and statement.kind and statement not in failed):
            ended.add(statement.subject)
    return remaining[::-1]


def _make_item(statement: ExportedStatement, *, error: str = "", needs: str = "", exists: bool = False) -> LeftOut:
    kind, name = statement.subject
    action = f"{statement.verb} {kind}".strip()
    is_missing = statement.verb == "CREATE" and bool(kind) and not exists
    tables = set[str]()
    if not kind or AFFECTS_WRITES.match(action) or UNIQUE_INDEX.match(statement.sql):
        tables = list_altered_tables(statement.sql)
        if statement.verb in ROW_KINDS:
            tables |= find_references(statement.sql).written
        if kind == "TABLE" and not is_missing:
            tables.add(name)
    if not is_missing:
        kind = action if statement.verb in ("CREATE", "ALTER", "DROP") else statement.verb
    if not name and CREATE_TABLE.match(statement.sql):
        kind = "TABLE"
    identity = f"{name} {error[:9]}" if statement.verb == "INSERT" and name else " ".join(statement.sql.split())
    digest = short_hash(identity.encode(errors="replace"))
    name = name or statement.place.rpartition("/")[2]
    return LeftOut(kind, name, statement.place, error, needs, sorted(tables), digest=digest)


def list_titles(left_out: Sequence[LeftOut]) -> list[str]:
    """Return a short title for each thing that is left out. Equal titles get their places."""
    times = Counter(item.title for item in left_out)
    titles = []
    for item in left_out:
        title = f"{item.title} ({item.place})" if times[item.title] > 1 else item.title
        titles.append(f"{title} \N{MULTIPLICATION SIGN}{item.count}" if item.count > 1 else title)
    return titles


def list_accepting_names(left_out: Sequence[LeftOut]) -> list[list[str]]:
    """Return, for each item, the names in `accept_missing` that accept it and nothing else; the best comes first."""
    times = Counter(item.name for item in left_out if item.tables)
    places = Counter[str]()
    names = []
    for item in left_out:
        place = item.place.removeprefix("schema/")
        places[place] += 1
        place += f"#{places[place]}" if places[place] > 1 else ""
        names.append([item.name, place] if times[item.name] <= 1 else [place])
    return names


def format_warnings(left_out: Iterable[LeftOut]) -> list[str]:
    """Return one line for each thing that is left out."""
    return [_("warning: left out: {}").format(item.describe()) for item in left_out]


def find_unmet_needs(
    left_out: Sequence[LeftOut], schema: SchemaReferences, users: Mapping[str, str | None], accepted: Collection[str]
) -> Iterator[str]:
    """Yield a message for each user that needs a missing object, or that uses an incomplete table.

    Args:
        users: The SQL of each operation, check or change, by file. None is unknown SQL, which may write to any table
            and call any program.
        accepted: The names in `accept_missing` of site.yml.
    """
    accepted = {name.upper() for name in accepted}
    missing_tables = {item.name for item in left_out if item.kind == "TABLE"}
    for file, sql in users.items():
        reached = schema.follow(sql or "")
        defined = list_defined_names(sql or "")
        if needed := [item for item in left_out if item.name in defined or any(map(item.is_used_by, reached.texts))]:
            message = _("{}: it needs {}, which is left out. Correct that statement, or do not use the object")
            yield message.format(file, needed[-1].describe())
            continue
        read = set[str]().union(*map(list_words, reached.texts))
        gaps = {}
        for item, names in zip(left_out, list_accepting_names(left_out), strict=True):
            tables = set(item.tables) - missing_tables
            if sql is not None and reached.is_complete and ANY_TABLE not in tables:
                # A check on a table that lacks rows could pass only because of that.
                tables &= (reached.written | read) if item.kind in ROW_KINDS else reached.written
            may_be_called = sql is None and item.kind in CODE_KINDS - {"SEQUENCE", "SYNONYM"}
            if (tables or may_be_called) and accepted.isdisjoint(map(str.upper, names)):
                gaps[names[0]] = item
        if gaps:
            tables = set[str]().union(*(item.tables for item in gaps.values()))
            lacking = COMMA.join(item.describe() for item in gaps.values())
            message = _(
                "{}: it may use {}, which lacks {}. Correct that, or write `accept_missing: [{}]` into site.yml"
            )
            yield message.format(file, COMMA.join(sorted(tables)) or "schema/", lacking, escaped(", ".join(gaps)))


def list_mentioned(left_out: Iterable[LeftOut], text: str) -> list[LeftOut]:
    """Return what is left out and has its name anywhere in the text. This can explain an error, but proves none."""
    words = list_words(text)
    return [item for item in left_out if item.name in words and item.kind != "COMMENT"]
