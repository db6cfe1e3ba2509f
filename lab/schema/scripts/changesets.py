"""Liquibase's changelogs in SQL, whose comments say where a statement ends and whether it runs.

Source: Liquibase's manual, "SQL changelogs".
"""

import re
from collections.abc import Iterator

from lab.core.errors import BadInput
from lab.core.text import _

FLAGS = re.IGNORECASE | re.MULTILINE
HEADING = re.compile(r"^[ \t]*--[ \t]*liquibase[ \t]+formatted\b", FLAGS)
CHANGESET = re.compile(r"^(?=[ \t]*--[ \t]*changeset[ \t]+[^\n:]+:)", FLAGS)
ATTRIBUTE = re.compile(r'\s(endDelimiter|dbms|ignore):[ \t]*("[^"]*"|(?:,[ \t]*|[^\s,])+)', FLAGS)
ROLLBACK = re.compile(r"^[ \t]*--[ \t]*rollback\b.*", FLAGS)
INSTRUCTION = re.compile(r"^[ \t]*--[ \t]*(?:changeset|rollback|precondition|property)\b.*", FLAGS)
UNSUPPORTED = re.compile(r"^[ \t]*--[ \t]*(ignoreLines(?=:)|include(All)?(?=[ \t]+\w+:))", FLAGS)


def split_changesets(text: str) -> Iterator[tuple[int, str]]:
    """Yield the first line's number and the text of each part that ends a statement. Another script is one part.

    Raises:
        BadInput: The changelog has an instruction that only Liquibase can follow.
    """
    if not HEADING.search(text):
        yield 1, text
        return
    if instruction := UNSUPPORTED.search(text):
        what = _("only Liquibase can follow `--{}`").format(instruction[1])
        raise BadInput(what, todo=_("Remove the line, or write out what it stands for"))
    line = 1
    for changeset in CHANGESET.split(ROLLBACK.sub("", text)):
        attributes = {name.lower(): value.strip('"') for name, value in ATTRIBUTE.findall(changeset.split("\n")[0])}
        is_run = attributes.get("ignore", "").lower() != "true" and _includes_oracle(attributes.get("dbms", "all"))
        for part in _split_at_delimiter(changeset, attributes.get("enddelimiter", "")):
            if is_run:
                yield line, part
            line += part.count("\n")


def _includes_oracle(dbms: str) -> bool:
    """Tell whether a list such as `oracle, h2` or `!mysql` selects Oracle."""
    names = set(re.findall(r"!?\w+", dbms.lower()))
    return "!oracle" not in names and (bool(names & {"oracle", "all"}) or all(name[0] == "!" for name in names))


def _split_at_delimiter(changeset: str, delimiter: str) -> list[str]:
    """Split where the delimiter ends a line. SQL*Plus's own, `;` and a `/` line, are left to the reader of scripts."""
    sign = re.sub(r"\\[nrs][*+?]?|\\", "", delimiter)  # it is often written as a regular expression
    if not sign or sign == ";":
        return [changeset]
    end = (r"\b" if sign.isalpha() else "") + re.escape(sign)
    if "/" in sign:
        end = r"(?<=;)[ \t]*/"
    heading, newline, body = changeset.partition("\n")
    return [heading + newline, *re.split(rf"{end}[ \t]*$", body, flags=FLAGS)]
