"""What a change touches and no operation uses: a green verdict says nothing about that.

Use is read from the text of the operations and the application, and from the views, triggers and programs that these
reach. What is named here was certainly not used; what is not named may still lie in a branch that never ran.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from lab.core.text import COMMA, Text
from lab.replica.site.site import Site
from lab.verify.change import Change
from lab.verify.impact import unrehearsed_settings
from lab.verify.leftovers import GONE, Look, Thing
from lab.verify.sources import read_sources

WORD = re.compile(r"[\w$#]+")
REMARK = re.compile(r"--[^\n]*|/\*.*?\*/", re.DOTALL)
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
UNUSED = Text(
    "no operation uses {}; a site can add one in operations/ with `{}`",
    "没有任何业务操作用到 {}；可在本院的 operations/ 中添加：`{}`",
)
UNKNOWN = Text("the lab cannot see whether any operation depends on {}", "无法看出是否有业务操作依赖 {}")
NO_TRACE = Text(
    "the change left no trace in the servers' settings, the schema or the master data",
    "变更没有在服务器配置、数据库结构或基础数据中留下任何痕迹",
)


def unexercised(change: Change, site: Site, touched: Mapping[Thing, str], now: Look) -> Iterator[str]:
    """A line for each. touched: what the change has altered, and how. now: the replica with the change."""
    if not touched and not change.programs:
        yield NO_TRACE
    statements = [text for one in site.operations for text, _ in one.statements]
    programs = read_sources(site.programs(change.programs)).values() if site.asks_the_application else ()
    for thing in unused(touched, now, "\n".join([*(REMARK.sub(" ", text) for text in statements), *programs])):
        table, _, part = thing.name.partition(".")
        yield UNUSED.format(thing.words, USES.get(thing.kind, "SELECT … FROM {1}").format(thing.name, table, part))
    if settings := sorted({thing.name for thing in touched if change.playbook and not thing.kind.isupper()}):
        yield UNKNOWN.format(COMMA.join(settings[:5] + ["…"] * (len(settings) > 5)))
    yield from unrehearsed_settings(change)


def unused(touched: Mapping[Thing, str], now: Look, application: str) -> list[Thing]:
    """Those in the database that the application's text does not reach; a table or package stands for its parts."""
    reached: set[Thing] = set()
    words: set[str] = set()
    written: set[str] = set()
    text = application
    while text:
        words.update(WORD.findall(text.upper()))
        written.update(WRITTEN.findall(text.upper()))
        more = {thing for thing in now.keys() - reached if _is_used(thing, words, written)}
        reached |= more
        text = "\n".join(REMARK.sub(" ", now[thing]) for thing in more if thing.kind in CODE)
    idle = [one for one, how in touched.items() if one.kind.isupper() and how != GONE and one not in reached]
    wholes = {one.name: one for one in idle if one.kind in ("TABLE", "VIEW", "PACKAGE")}
    return [one for one in idle if wholes.get(one.name.partition(".")[0], one) == one and "$$" not in one.name]


def _is_used(thing: Thing, words: set[str], written: set[str]) -> bool:
    whole, *parts = thing.name.upper().split(".")
    if thing.kind in ("TRIGGER", "CONSTRAINT"):
        return whole in written or not whole  # a trigger on logon has no table
    return whole in words and (thing.kind == "INDEX" or words.issuperset(parts))
