"""Reading and validation of hand-written YAML files with pydantic models.

Each validation error becomes one line in both languages: which key, what it must be, and in which file.
"""

from __future__ import annotations

import codecs
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Annotated, Any, Self, TypeVar, cast

from pydantic import (
    AfterValidator,
    BaseModel,
    ConfigDict,
    Field,
    GetPydanticSchema,
    TypeAdapter,
    ValidationError,
    model_validator,
)

from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.settings import selected_site_folder
from lab.core.suffixes import find_file
from lab.core.text import COLON, COMMA, Text, _
from lab.core.textfile import GBK, read_user_file, skim_user_file
from lab.core.yamlvalues import AnsibleValue, WrittenAs, parse_yaml

T = TypeVar("T")
Schema = Mapping[str, Any]
TYPES = {
    "string": _("text"),
    "integer": _("a whole number"),
    "number": _("a number"),
    "boolean": _("true or false"),
    "array": _("a list"),
    "object": _("a mapping (key: value)"),
}
BOUNDS = {
    "minimum": _("at least {}"),
    "exclusiveMinimum": _("above {}"),
    "maximum": _("at most {}"),
    "exclusiveMaximum": _("below {}"),
    "minItems": _("with {} or more items"),
    "maxItems": _("with at most {} items"),
}
NOT_BLANK = r"\S"
# Python's names of the encodings that a site may declare. In each, quotes and the marks of comments are as in ASCII.
SITE_CODEC = re.compile(r"utf-8|gb\w+|big5\w*|shift_jis|euc_(jp|kr)|cp(874|932|949|950|125\d)|iso8859-\d+|koi8-.")

NonBlankText = Annotated[str, Field(pattern=NOT_BLANK), AfterValidator(lambda text: " ".join(text.split()))]
Seconds = Annotated[float, Field(strict=True, json_schema_extra={"unit": "seconds"})]
Count = Annotated[int, Field(strict=True, ge=0)]


class StrictYamlModel(BaseModel):
    """A pydantic base class for data from YAML files, which rejects unknown keys.

    To report an error in both languages, a subclass's validator raises ValueError with a `Text`.
    """

    model_config = ConfigDict(extra="forbid", frozen=True, defer_build=True)


class BilingualTextEntry(StrictYamlModel):
    """A text in English, in Chinese, or in both."""

    en: NonBlankText = ""
    zh: NonBlankText = ""

    @model_validator(mode="after")
    def _require_text(self) -> Self:
        if not self.text:
            raise ValueError(_("`en` or `zh` is missing"))
        return self

    @property
    def text(self) -> Text:
        """The text in both languages; a missing language falls back to the other."""
        return Text(self.en or self.zh, self.zh or self.en)


# Written as a `BilingualTextEntry`, and read as its `Text`.
BilingualText = Annotated[
    Text,
    WrittenAs(BilingualTextEntry),
    GetPydanticSchema(lambda _, schema: schema(BilingualTextEntry)),
    AfterValidator(lambda entry: entry.text),
]


def make_pydantic_validator(check: Callable[[Any], Any]) -> AfterValidator:
    """Make a pydantic validator from a function that returns the normalised value or raises BadInput."""

    def validate(value: Any) -> Any:
        try:
            return check(value)
        except BadInput as error:
            raise ValueError(BadInput(error.what, todo=error.todo).format_one_line()) from None

    return AfterValidator(validate)


def read_and_validate_yaml(path: Path, expected_type: type[T], context: object = None) -> T:
    """Read a YAML file and validate it as the type `expected_type`. `context` goes to validators. Raises BadInput."""
    return validate_as_type(expected_type, load_yaml_unvalidated(path, expected_type), str(path), context)


def load_yaml_unvalidated(path: Path, expected_type: Any = AnsibleValue) -> Any:
    """Read a YAML file without validation: one of the lab's own by its type, or else Ansible's. Raises BadInput."""
    return parse_yaml(read_site_text(path), expected_type, str(path))


def read_site_text(path: Path) -> str:
    """Return the text of a YAML file or an inventory, which may be in its site's encoding. Raises BadInput."""
    return read_user_file(path, lambda: find_site_encoding(path))


def find_site_encoding(path: Path) -> str:
    """Return the codec that is declared by the site in which a file lies, or else by the selected one, or ""."""
    for folder in filter(None, [*path.absolute().parents, selected_site_folder()]):
        with suppress(BadInput):  # a folder without the file is no site
            values = parse_yaml(skim_user_file(find_file(folder / "site.yml")), AnsibleValue)
            if isinstance(values, dict):  # Ansible's usual site.yml is a list
                implied = "GBK" if values.get("character_set") == "ZHS16GBK" else ""
                return find_codec(values.get("encoding") or implied)
    return ""


def find_codec(encoding: object) -> str:
    """Return Python's codec for an encoding's name, or "" if a site cannot declare it."""
    with suppress(LookupError, ValueError):
        if SITE_CODEC.fullmatch(codec := codecs.lookup(str(encoding)).name):
            return GBK if codec.startswith("gb") else codec
    return ""


def validate_as_type(expected_type: type[T], values: object, where: str = "", context: object = None) -> T:
    """Validate plain values and convert them to the type `expected_type`. Raises BadInput for the first error."""
    try:
        return cast(T, _get_type_adapter(cast(Any, expected_type)).validate_python(values, context=context))
    except ValidationError:
        raise validation_errors(expected_type, values, where, context)[0] from None


def validation_errors(expected_type: Any, values: object, where: str = "", context: object = None) -> list[BadInput]:
    """Validate `values` against the type `expected_type`, and return a list of all errors.

    Errors about unknown keys come first, because a misspelt key also causes a "missing key" error.
    """
    try:
        _get_type_adapter(expected_type).validate_python(values, context=context)
    except ValidationError as error:
        details, schema = (
            sorted(error.errors(), key=lambda detail: detail["type"] != "extra_forbidden"),
            json_schema(expected_type),
        )
        messages = dict(_validation_error_message_and_hint(detail, schema, values) for detail in details)
        return [BadInput(what, where=where, todo=todo) for what, todo in messages.items()]
    return []


def json_schema(expected_type: Any) -> dict[str, Any]:
    """Return a type's JSON schema, for completion in editors."""
    return _get_type_adapter(expected_type).json_schema()


@cache
def _get_type_adapter(expected_type: Any) -> TypeAdapter[Any]:
    return TypeAdapter(expected_type)


def _validation_error_message_and_hint(
    error: Mapping[str, Any], root_schema: Schema, values: object
) -> tuple[str, str]:
    """Convert a pydantic error to (message, hint)."""
    path, choices = _find_error_path_and_schemas(error["loc"], root_schema, values)
    prefix, value = path + COLON if path else "", error["input"]
    examples = [example for choice in choices for example in choice.get("examples", ())]
    todo = _("Write e.g. {}").format(examples[0]) if examples else ""
    if error["type"] in ("extra_forbidden", "invalid_key"):
        valid_keys = [name for choice in choices for name in choice.get("properties", ())]
        return prefix + _("unknown key {!r}").format(error["loc"][-1]), format_valid_choices_hint(valid_keys)
    if error["type"] == "missing":
        return _("`{}` is missing").format(path), todo or _("Add it")
    if error["type"] == "value_error":
        return prefix + str(error["ctx"]["error"]), ""
    if error["type"] == "string_type" and isinstance(value, int | float):
        todo = _("Put it in quotes")
    expected = _(" or ", context="yamlfile").join(filter(None, map(_describe_expected_value, choices))) or error["msg"]
    subject = f"`{path}`" if path else _("The content")
    return _("{} must be {}").format(subject, expected) + _describe_rejected_value(value), todo


def _describe_rejected_value(value: object) -> str:
    """Return the end of a validation error message, which quotes the invalid value: `, not <value>`.

    Return an empty string if the value is None, is long or has special characters. A value such as a URL
    may contain a password.
    """
    short = value is not None and re.fullmatch(r"[\w .+-]{0,40}", str(value))
    return _(", not {!r}").format(value) if short else ""


def _find_error_path_and_schemas(
    error_location: Sequence[str | int], root_schema: Schema, values: Any
) -> tuple[str, list[Schema]]:
    """Find the place of a validation error in a YAML document.

    Return the path to the invalid key, such as `clauses[2].who`, and the JSON schemas of the values that
    are allowed there. The path names a list item by its `id`, or else by its position, counted from 1.
    """
    path, choices = "", list(_list_schema_alternatives(root_schema, root_schema))
    for step in error_location:
        children = [child for schema in choices if isinstance(child := _get_child_schema(schema, step), dict)]
        if children and isinstance(values, list) and isinstance(step, int):
            values = next(iter(values[step : step + 1]), None)
            path += f"[{values.get('id', step + 1) if isinstance(values, dict) else step + 1}]"
        elif children and isinstance(values, dict):
            values, path = values.get(step), f"{path}.{step}"
        else:  # an unknown key, or pydantic's label for a member of a union
            continue
        choices = [choice for schema in children for choice in _list_schema_alternatives(schema, root_schema)]
    return path.removeprefix("."), choices


def _get_child_schema(schema: Schema, key_or_index: str | int) -> object:
    item = schema.get("items") if isinstance(key_or_index, int) else None
    return schema.get("properties", {}).get(key_or_index, schema.get("additionalProperties", item))


def _list_schema_alternatives(schema: Schema, root_schema: Schema) -> Iterator[Schema]:
    for choice in schema.get("anyOf", [schema]):
        yield root_schema["$defs"][choice["$ref"].rpartition("/")[2]] if "$ref" in choice else choice


def _describe_expected_value(schema: Schema) -> str:
    if "enum" in schema or "const" in schema:
        names = ", ".join(str(value) for value in schema.get("enum") or [schema["const"]] if value != "")
        return _("one of {}").format(names)
    if {"unit", "minimum", "maximum"} <= schema.keys():
        return _("{minimum:g} to {maximum:g} seconds").format(**schema)
    if schema.get("pattern", NOT_BLANK) != NOT_BLANK:
        return _("text that matches {pattern}").format(**schema)
    bounds = [template.format(schema[name]) for name, template in BOUNDS.items() if name in schema]
    kind = TYPES.get(schema.get("type", ""), "")
    return _("{} ({})").format(kind, COMMA.join(bounds)) if bounds else kind
