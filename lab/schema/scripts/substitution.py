"""SQL*Plus's substitution variables: after `DEFINE campus = 2`, `&campus` is 2, also inside a string.

Source: SQL*Plus User's Guide, "Using Substitution Variables". SQL*Plus asks for the value of an unknown name. Here that
is an error, but only in a script that defines something: other tools write `'R&D'`, and mean it.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from heapq import merge
from operator import attrgetter
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _
from lab.schema.scripts.export_reader import FLAGS, ExportedStatement
from lab.schema.scripts.sql_text import read_sql_text
from lab.services.dbclient.script import remove_comments

DEFINITION = re.compile(r"(?P<undo>UN)?DEF(?:INE)?\b\s*(?P<rest>.*)", FLAGS)
ASSIGNMENT = re.compile(
    r"""(?P<name>[\w$#]+)\s*=\s*(?:(?P<quote>['"])(?P<text>(?:(?!\2).|\2\2)*)\2|(?P<word>\S+?);*(?!\S))"""
)
SETTING = re.compile(r"\s(DEF(?:INE)?|SCAN|ESC(?:APE)?|CON(?:CAT)?)\s+['\"]?(ON\b|OFF\b|[^\w\s])", FLAGS)
SET_BY_QUERY = re.compile(r"\s(?:NEW|OLD)_V\w*\s+([\w$#]+)", FLAGS)
SETTING_LINE = re.compile(r"\s*(SET|COL(UMN)?)\s", FLAGS)
COMMENT_BETWEEN = re.compile(r"^\s*(?:REM|PRO)[^\n]*|--[^\n]*|/\*.*?\*/", FLAGS | re.MULTILINE)
USUAL_SIGNS = {"DEF": "&", "ESC": "\\", "CON": "."}
MAX_VALUE_LENGTH = 240  # SQL*Plus's own limit


@dataclass
class Substitution:
    """The variables and the settings of one session of SQL*Plus.

    Attributes:
        signs: The character of the settings DEFINE, ESCAPE and CONCAT, or "" for OFF.
        is_strict: Whether an unknown name is an error. A DEFINE switches that on.
    """

    values: dict[str, str] = field(default_factory=dict)
    signs: dict[str, str] = field(default_factory=lambda: USUAL_SIGNS | {"ESC": ""})
    is_scanning: bool = True
    is_strict: bool = False

    def run(self, path: Path, statements: Sequence[ExportedStatement]) -> Iterator[ExportedStatement]:
        """Yield a script's statements with their values, and without its DEFINEs. Raises BadInput.

        Run a called script as soon as its `@` is yielded, so that what it defines counts for the rest.
        """
        settings = dict.fromkeys(_read_settings(path, statements))
        for written in merge(settings, statements, key=attrgetter("line")):
            if SETTING_LINE.match(written.sql):
                self._follow_setting(written)
            if written in settings:
                continue
            statement = self._replace_names(written)
            if (definition := DEFINITION.fullmatch(statement.sql)) and not statement.exits:
                self._define(definition, statement)
            else:
                yield statement

    def _follow_setting(self, statement: ExportedStatement) -> None:
        for name, value in SETTING.findall(statement.sql.upper()):
            if name == "SCAN":
                self.is_scanning = value == "ON"
            else:
                self.signs[name[:3]] = {"ON": USUAL_SIGNS[name[:3]], "OFF": ""}.get(value, value)
        for name in SET_BY_QUERY.findall(statement.sql):
            self.values.pop(name.upper(), None)  # only the database knows its value

    def _define(self, definition: re.Match[str], statement: ExportedStatement) -> None:
        if definition["undo"]:
            for name in re.findall(r"[\w$#]+", definition["rest"]):
                self.values.pop(name.upper(), None)
        elif assignment := ASSIGNMENT.match(definition["rest"]):
            quote = assignment["quote"]
            value = assignment["text"].replace(quote * 2, quote) if quote else assignment["word"]
            if len(value) > MAX_VALUE_LENGTH:
                what = _("the value of {} has more than {} characters").format(assignment["name"], MAX_VALUE_LENGTH)
                raise BadInput(what, where=statement.place)
            self.values[assignment["name"].upper()] = value
            self.is_strict = True
        elif not re.fullmatch(r"[\w$#]*[\s;]*", definition["rest"]):  # these only print
            raise BadInput(_("this DEFINE is not of the form `DEFINE name = value`"), where=statement.place)

    def _replace_names(self, statement: ExportedStatement) -> ExportedStatement:
        sign, escape, end = (re.escape(self.signs[name]) for name in USUAL_SIGNS)
        if (
            not (self.is_scanning and sign and (self.values or self.is_strict))
            or self.signs["DEF"] not in statement.sql
        ):
            return statement
        escaped = f"{escape}(?P<escaped>{sign}|{escape})" if escape else "(?P<escaped>(?!))"
        pattern = re.compile(rf"{escaped}|{sign}{{1,2}} *(?P<name>\w[\w$#]*)(?:{end})?")
        for use in pattern.finditer(remove_comments(statement.sql)) if self.is_strict else ():
            if use["name"] and use["name"].upper() not in self.values:
                what = _("SQL*Plus would ask for the value of `{}`").format(use[0])
                todo = _("Add its DEFINE, or SET DEFINE OFF if it is a part of a text")
                raise BadInput(what, where=statement.place, todo=todo)
        sql = pattern.sub(lambda use: use["escaped"] or self.values.get(use["name"].upper(), use[0]), statement.sql)
        return replace(statement, sql=sql)


def has_definition(statements: Sequence[ExportedStatement]) -> bool:
    """Tell whether one of these statements is a DEFINE or an UNDEFINE."""
    return any(DEFINITION.match(statement.sql) for statement in statements)


def _read_settings(path: Path, statements: Sequence[ExportedStatement]) -> list[ExportedStatement]:
    """Return the SET and COLUMN commands between a script's statements, which the reader skips."""
    lines = read_sql_text(path).split("\n")
    for statement in statements:
        for number in range(statement.line - 1, min(len(lines), statement.line + statement.sql.count("\n"))):
            lines[number] = ""
    between = COMMENT_BETWEEN.sub(lambda comment: "\n" * comment[0].count("\n"), "\n".join(lines))
    numbered = enumerate(between.split("\n"), 1)
    return [ExportedStatement(path, line.strip(), number) for number, line in numbered if SETTING_LINE.match(line)]
