"""The parts of a change that no operation uses, and that a pass therefore does not cover.

Use is read from the text of the operations and the application, and from the views, triggers and programs that these
reach. What is reported was certainly not used; the rest may still lie in a branch that never ran.
"""

import re
from collections.abc import Iterator, Mapping

from lab.core.archives import read_text_of_files_and_archives
from lab.core.text import COMMA, _
from lab.services.dbclient.script import remove_comments
from lab.site.site import Site
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.findings import Finding
from lab.verify.snapshots.leftovers import GONE, ConfigSnapshot, ItemId, SchemaItem, Setting

WORD = re.compile(r"[\w$#]+")
WRITTEN = re.compile(r'\b(?:INTO|UPDATE|DELETE(?:\s+FROM)?)\s+(?:[\w$#"]+\.)?"?([\w$#]+)')
CODE = ("VIEW", "SYNONYM", "TRIGGER", "PROCEDURE", "FUNCTION", "PACKAGE", "TYPE")
# A statement that would use it: {0} is its whole name, {1} and {2} are the parts before and after the dot.
USES = {
    "PROCEDURE": "BEGIN {0}(…); END;",
    "FUNCTION": "SELECT {0}(…) FROM dual",
    "PACKAGE": "BEGIN {0}.…; END;",
    "TYPE": "DECLARE x {0}; …",
    "SEQUENCE": "SELECT {0}.NEXTVAL FROM dual",
    "COLUMN": "UPDATE {1} SET {2} = …",
    **dict.fromkeys(("TRIGGER", "TABLE", "CONSTRAINT"), "INSERT INTO {1} …"),
}
UNUSED = _("no operation uses {}; a site can add one in operations/ with `{}`")
UNUSED_AND_GONE = _("no operation uses {}, which the change removes; check that no other program needs it")
UNKNOWN = _("the lab cannot see whether any operation depends on {}")
NO_TRACE = _("the change left no trace in the servers' settings, the schema or the master data")


def describe_untested_parts(
    change: PlannedProductionChange,
    site: Site,
    changed_items: Mapping[ItemId, str],
    snapshot: ConfigSnapshot,
) -> Iterator[Finding]:
    """Yield a finding for each part of a change that the test workload does not use.

    `changed_items` maps each affected database object or setting to "new", "changed" or "gone". `snapshot` is the
    replica's configuration after the change.
    """
    if not (changed_items or change.programs or change.playbook or change.variables):  # for these two, see trace.py
        yield Finding.not_tried(NO_TRACE)
    statements = [text for operation in (*site.operations, *site.lookups) for text, _ in operation.statements]
    programs = (
        read_text_of_files_and_archives(site.list_release_files(change.programs)).values()
        if site.has_http_operations
        else ()
    )
    for thing in find_unused_objects(
        changed_items, snapshot, "\n".join([*map(remove_comments, statements), *programs])
    ):
        table, _dot, part = thing.name.partition(".")
        use = USES.get(thing.kind, "SELECT … FROM {1}").format(thing.name, table, part)
        if changed_items[thing] == GONE:
            yield Finding.not_tried(UNUSED_AND_GONE.format(thing.display_name))
        else:
            yield Finding.not_tried(UNUSED.format(thing.display_name, use))
    names = {thing.name for thing in changed_items if change.playbook and isinstance(thing, Setting)}
    names = {re.sub(r"(?<=\.service) .*", "", name) for name in names}  # a unit stands for all its properties
    if settings := sorted(name for name in names if not name.startswith("/")):  # for files, see replica/usage/
        yield Finding.not_tried(UNKNOWN.format(COMMA.join(settings)))


def find_unused_objects(
    changed_items: Mapping[ItemId, str], snapshot: ConfigSnapshot, application_source: str
) -> list[SchemaItem]:
    """Return the new, changed or removed database objects that the application does not use, even indirectly.

    `application_source` is the application's source text. If a whole table, view or package is in the result,
    its parts (such as columns or procedures) are not listed separately.
    """
    reached: set[SchemaItem] = set()
    words: set[str] = set()
    written: set[str] = set()
    text = application_source
    while text:
        words.update(WORD.findall(text.upper()))
        written.update(WRITTEN.findall(text.upper()))
        newly_reached = {
            thing for thing in snapshot.keys() - reached if _is_db_object_referenced(thing, words, written)
        }
        reached |= newly_reached
        text = "\n".join(remove_comments(snapshot[thing]) for thing in newly_reached if thing.kind in CODE)
    objects = (item for item in changed_items if isinstance(item, SchemaItem))
    idle = [item for item in objects if not _is_db_object_referenced(item, words, written)]
    parents = {item.name: item for item in idle if item.kind in ("TABLE", "VIEW", "PACKAGE")}
    return [item for item in idle if parents.get(item.name.partition(".")[0], item) == item and "$$" not in item.name]


def _is_db_object_referenced(db_object: SchemaItem, used_words: set[str], written_tables: set[str]) -> bool:
    whole, *parts = db_object.name.upper().split(".")
    if db_object.kind in ("TRIGGER", "CONSTRAINT"):
        return whole in written_tables or not whole  # a trigger on logon has no table
    return whole in used_words and (db_object.kind == "INDEX" or used_words.issuperset(parts))
