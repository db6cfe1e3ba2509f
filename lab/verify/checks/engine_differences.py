"""The differences between the stand-in and Oracle that a change touches (lab/standin/docs/fidelity.md).

They are found by patterns, because SQL also stands in PL/SQL strings, playbooks and application code.
"""

import re
from collections.abc import Iterable

from lab.core.archives import read_text_of_files_and_archives
from lab.core.capabilities import CAPABILITIES
from lab.core.text import _
from lab.services.dbclient.script import REMARK
from lab.site.site import Site
from lab.verify.change.planned import PlannedProductionChange

ROWID = _("{} uses ROWID, which an UPDATE changes on the stand-in and not on Oracle")
RESTART = _("{} changes rows that it searches for; after a lock wait Oracle searches again, the stand-in does not")
BLOCKING_DDL = _("{} has blocking DDL, which gets ORA-00054 on a busy table sooner on Oracle than on the stand-in")
GBK_ORDER = _("{} sorts or compares values; the stand-in orders Chinese text by Unicode, Oracle by ZHS16GBK")
PATTERNS = {
    ROWID: r"\b(U|CHARTO)?ROWID\b",
    RESTART: r"\b(UPDATE( \S+){1,2} SET|DELETE( \S+){1,3}(?= WHERE)|MERGE INTO)\b.{0,2000}?\b(WHERE|USING)\b",
    BLOCKING_DDL: r"\b(CREATE (\w+ )?INDEX|DROP INDEX|(DROP|TRUNCATE) TABLE|ALTER TABLE \S+ (DROP|MODIFY|RENAME|SET"
    r"|ADD\W+(CONSTRAINT|PRIMARY|FOREIGN|UNIQUE|CHECK)))\b(?!.*\b(ONLINE|NOVALIDATE)\b)",
    GBK_ORDER: r"\b(ORDER BY|BETWEEN)\b|\b(MIN|MAX|LEAST|GREATEST) ?\(|[<>]=? ?'[^\x00-\x7f]",
}


def describe_engine_differences(change: PlannedProductionChange, site: Site, engine: str) -> list[str]:
    """Return a message for each difference that the change's scripts, or the new lines of its release, touch."""
    if not CAPABILITIES[engine].own_grammar:
        return []
    texts = [(path.name, text) for path, text in change.script_texts.items()]
    if change.programs:
        old, new = (read_text_of_files_and_archives(site.list_release_files(path)) for path in (None, change.programs))
        texts += [(name, _remove_known_lines(text, old.get(name, "").splitlines())) for name, text in new.items()]
    first_files: dict[str, str] = {}
    for name, text in texts:
        for message in find_differences(text, site.character_set):
            first_files.setdefault(message, name)
    return [message.format(name) for message, name in first_files.items()]


def find_differences(text: str, character_set: str) -> list[str]:
    """Return the message templates of the differences that the SQL in a text may touch."""
    code = REMARK.sub(lambda token: " " if token["comment"] else token[0].replace(";", " "), text)
    statements = " ".join(re.sub(r"(?m)^/\s*$", ";", code).upper().split()).split(";")
    return [
        message
        for message, pattern in PATTERNS.items()
        if (message != GBK_ORDER or character_set == "ZHS16GBK") and any(map(re.compile(pattern).search, statements))
    ]


def _remove_known_lines(text: str, known_lines: Iterable[str]) -> str:
    known = set(known_lines)
    return "\n".join(";" if line in known else line for line in text.splitlines())
