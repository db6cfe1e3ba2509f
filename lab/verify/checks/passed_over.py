"""The SQL of a change that the replica passed over. What takes away or alters something in production needs acceptance.

Exempt is what the change has created itself, because nothing in production can depend on that yet.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field

from lab.core.text import _
from lab.schema.scripts.export_reader import FLAGS, ExportedStatement, format_notes
from lab.schema.scripts.export_runner import COMPILE, ScriptResult
from lab.services.dbclient.script import NAME, normalize_name, remove_comments_and_strings, split_statements
from lab.verify.change.grantees import Privilege, is_granted, list_granted, list_privileges
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.findings import Finding

MAX_WORDS_IN_NAME = 12
# Of a statement in plain words, about something that lies outside the schema.
OUTSIDE = re.compile(
    r"(?P<verb>CREATE OR REPLACE|CREATE|ALTER|DROP) (?:(?:NON)?EDITIONABLE |BIGFILE |SMALLFILE |TEMPORARY |SHARED )*"
    r"(?P<kind>USER|ROLE|PROFILE|TABLESPACE|DIRECTORY|(?:PUBLIC )?(?:SYNONYM|DATABASE LINK)) (?:IF EXISTS )?"
    r"(?!IF NOT )(?P<name>\S+)(?: FOR (?P<target>\S+)$)?"
)
TAKES_NOTHING_AWAY = re.compile(r"(GRANT|CREATE(?! OR REPLACE )|CONN(ECT)?|ALTER SESSION)\b")


def describe_untried_sql(
    change: PlannedProductionChange, result: ScriptResult, new_objects: Set[str], owner: str, *, is_rollback: bool
) -> Iterator[Finding]:
    """Yield the findings about the change's SQL script, or about that of its rollback, which ran with this `result`.

    `new_objects` names the objects that the schema has only while the change is in place.
    """
    own = OwnThings(new_objects, owner)
    earlier = change.sql.statements if change.sql else ()
    if is_rollback and change.migration:
        for path, text in change.migration.scripts.items():  # a repeatable migration may create an object too
            for sql in split_statements(text):
                own.add_object(ExportedStatement(path, sql))
        for text in change.migration.new_sql:
            earlier += tuple(ExportedStatement(change.migration.folder, sql) for sql in split_statements(text))
            own.privileges |= list_granted(text, owner)  # a changelog has them inside XML or YAML
    rollback = change.back_sql.statements if change.back_sql and is_rollback else ()
    start = len(earlier) if is_rollback else 0
    untried = list(find_untried_statements((*earlier, *rollback), result.passed_over, own, start))
    yield from (finding for _statement, finding in untried)
    if change.sql and not (is_rollback or result.may_have_changed):  # a rollback is judged by what it leaves behind
        message = _("nothing in {} changed the replica: each statement was skipped, only read, or found no rows")
        yield Finding.needs_acceptance(message.format(change.sql.name), change.sql.name)
    named = dict(untried)
    remarks = (note for note in result.notes if note[0] not in named)
    yield from map(Finding.not_tried, format_notes(remarks, _("in {}, {}: {}")))


def find_untried_statements(
    statements: Sequence[ExportedStatement],
    passed_over: Mapping[ExportedStatement, str],
    own: OwnThings,
    start: int = 0,
) -> Iterator[tuple[ExportedStatement, Finding]]:
    """Yield each statement from position `start` on that needs acceptance, with its finding.

    `passed_over` has the reason for each statement that was not run. What the statements create is added to `own`.
    """
    uses = Counter[str]()
    for position, statement in enumerate(statements):
        words = _to_plain_words(statement, own.owner)
        name = " ".join(words.split()[:MAX_WORDS_IN_NAME])
        uses[name] += 1
        is_harmless = TAKES_NOTHING_AWAY.match(words) or COMPILE.match(statement.sql)  # the lab compiles it later
        if position >= start and statement in passed_over and not (is_harmless or own.covers(statement)):
            message = _("{} in {} was skipped ({})").format(name, statement.place, passed_over[statement])
            yield statement, Finding.needs_acceptance(message, name if uses[name] == 1 else f"{name} ({uses[name]})")
        own.add(statement)


def _to_plain_words(statement: ExportedStatement, owner: str) -> str:
    """Return a statement's words in capitals, without punctuation, strings, a password or the schema's owner."""
    code = re.sub(r"(?<=\bIDENTIFIED\b).*", "", remove_comments_and_strings(statement.sql), flags=FLAGS)
    words = (word.replace('"', "").upper() for word in re.findall(rf"{NAME}(?:[.@]{NAME})*", code))
    return " ".join(word.removeprefix(f"{normalize_name(owner)}.") for word in words)


@dataclass
class OwnThings:
    """What the statements so far have created or granted. `things` holds kinds and names."""

    new_objects: Set[str]
    owner: str
    things: set[tuple[str, str]] = field(default_factory=set)
    privileges: set[Privilege] = field(default_factory=set)

    def add(self, statement: ExportedStatement) -> None:
        """Note what the statement creates or grants."""
        if statement.verb == "GRANT":
            self.privileges |= list_privileges(statement.sql, self.owner)
        elif head := OUTSIDE.match(_to_plain_words(statement, self.owner)):
            if head["verb"] == "CREATE" or self._is_synonym_of_own_object(head):
                self.things.add((head["kind"], head["name"]))
        else:
            self.add_object(statement)

    def add_object(self, statement: ExportedStatement) -> None:
        """Note the object of the schema that the statement creates, if it is new."""
        if statement.verb == "CREATE" and statement.subject[1] in self.new_objects:
            self.things.add(("OBJECT", statement.subject[1].upper()))

    def covers(self, statement: ExportedStatement) -> bool:
        """Tell whether the statement concerns nothing but these."""
        if head := OUTSIDE.match(_to_plain_words(statement, self.owner)):
            return (head["kind"], head["name"]) in self.things or self._is_synonym_of_own_object(head)
        revoked = list_privileges(statement.sql, self.owner)
        return bool(revoked) and all(map(self._covers_privilege, revoked))

    def _covers_privilege(self, privilege: Privilege) -> bool:
        name, target, grantee = privilege
        parts = {("OBJECT", target), ("DIRECTORY", target), ("ROLE", name), ("ROLE", grantee), ("USER", grantee)}
        return is_granted(privilege, self.privileges) or bool(parts & self.things)

    def _is_synonym_of_own_object(self, head: re.Match[str]) -> bool:
        """Scripts write OR REPLACE by habit. A synonym that is named like a new object is as new as that object."""
        return head["name"].rpartition(".")[2] == head["target"] and ("OBJECT", head["target"]) in self.things
