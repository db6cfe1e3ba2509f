"""What a site declares in the first comment of `merge.sql`: where its merge differs on purpose, and further keys."""

import re
from difflib import get_close_matches
from pathlib import Path
from typing import Annotated, Any

from pydantic import AfterValidator, BeforeValidator

from lab.core.errors import BadInput
from lab.core.text import _
from lab.core.yamlfile import StrictYamlModel, validate_as_type
from lab.core.yamlvalues import parse_yaml
from lab.schema.scripts.sql_text import find_header, read_sql_text

# A line that may be a declaration, with the `BELOW` lines of its value. All other text is prose, such as an author.
BRACKETS = r"\[[^]]*]|\{[^}]*}"
BELOW = rf"\n[ \t*]*(?:{BRACKETS}|#.*|- .*|\S+\.\S+ *: .*|[a-z0-9_.$]+(?:, *[a-z0-9_.$]+)* *$|$)"
LINE = re.compile(rf"(?m)^[ \t*]*([a-z][a-z_ -]*?) *[:：=]([ \t]*(?:(?:#.*)?(?:{BELOW})+|{BRACKETS}|.*))")
MISPLACED = re.compile(r"(?m)^[^#\n]*\b(may_differ|(?:latest|greatest)_wins|(?:primary|foreign)_keys) *[:：=[{]")


def _normalize(text: str, pattern: str = r"[\w$#]+(\.[\w$#]+)?") -> str:
    if not re.fullmatch(pattern, name := text.strip().replace('"', "")):
        raise ValueError(
            _("{!r} is not TABLE.COLUMN. Separate names with commas, and leave the owner out").format(text)
        )
    return name


def _split(value: Any) -> Any:
    return value.split(",") if isinstance(value, str) else value or []


TablesOrColumns = Annotated[list[Annotated[str, AfterValidator(_normalize)]], BeforeValidator(_split)]
Column = Annotated[str, AfterValidator(lambda text: _normalize(text, r"[\w$#]+\.[\w$#]+"))]
Columns = Annotated[list[Column], BeforeValidator(_split)]


class MergeHeader(StrictYamlModel):
    """The declarations. Each name is `table` or `table.column` in lower case; see docs/how-to/site.md."""

    may_differ: TablesOrColumns = []
    latest_wins: TablesOrColumns = []
    greatest_wins: Columns = []
    primary_keys: Columns = []
    foreign_keys: dict[Column, Column] = {}

    def list_exceptions(self) -> list[str]:
        """Return the lines that exempt something from the comparison's rule."""
        values = self.model_dump(exclude={"primary_keys", "foreign_keys"})
        return [f"{key}: [{', '.join(names)}]" for key, names in values.items() if names]

    def list_names(self) -> list[str]:
        """Return each table and column that the header names."""
        keys = [*self.primary_keys, *self.foreign_keys, *self.foreign_keys.values()]
        return [*self.may_differ, *self.latest_wins, *self.greatest_wins, *keys]


def read_merge_header(path: Path) -> MergeHeader:
    """Read the declarations of a merge script. Raises BadInput."""
    text = read_sql_text(path, has_header=True).lower()
    header, values = find_header(text), dict[str, Any]()
    for line in LINE.finditer(header):
        key, value = line[1], re.sub(r"\n[ \t*]*", "\n ", line[2])
        is_list = value.strip().startswith(("[", "{", "-"))
        if key in MergeHeader.model_fields or (is_list and get_close_matches(key, MergeHeader.model_fields)):
            source = "\n" * header.count("\n", 0, line.start()) + f"{key}: {value}"
            new = getattr(validate_as_type(MergeHeader, parse_yaml(source, MergeHeader)), key)
            values[key] = values.get(key, {}) | new if isinstance(new, dict) else values.get(key, []) + new
            text = text.replace(line[0], "", 1)
    if misplaced := MISPLACED.search(text):
        todo = _("Begin the file with {}").format("/* may_differ: [charges.source] */")
        raise BadInput(_("`{}:` must begin a line of the first comment").format(misplaced[1]), todo=todo)
    return MergeHeader(**values)
