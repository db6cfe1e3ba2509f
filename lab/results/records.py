"""The base of a stored run's types, and their conversion from and to JSON.

A field has the name of its JSON key. Without a default, the key is required. With one, the key may be missing, and is
not written while the field equals the default. An empty list differs from the default `()`, and so is written.

Values are checked but never converted, so a `Text` keeps its Chinese, and a number keeps its digest.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import MISSING, Field, dataclass, field, fields
from functools import cache
from types import NoneType, UnionType
from typing import Any, Self, get_args, get_origin, get_type_hints

from lab.core.errors import RunDataIncomplete
from lab.core.text import _

ALWAYS_WRITTEN = {"always_written": True}  # the `metadata` of a field that is written even if it equals its default


@dataclass(frozen=True, kw_only=True)
class Record:
    """A JSON object in a stored run.

    Attributes:
        other_keys: The keys without a field, such as those of another version of the lab. They are written back.
    """

    other_keys: Mapping[str, Any] = field(default_factory=dict, hash=False, repr=False)

    @classmethod
    def from_json(cls, values: object, where: str = "") -> Self:
        """Create a record from parsed JSON.

        Raises:
            RunDataIncomplete: A required key is missing, or a value has the wrong type. The error names it,
                after `where`.
        """
        where = where or cls.__name__
        if not isinstance(values, Mapping):
            raise invalid_value_error(where)
        other_keys = dict(values)
        arguments = {}
        for key, definition, annotation in cls._list_fields():
            if key in values:
                arguments[definition.name] = _read_value(annotation, other_keys.pop(key), f"{where}: {key}")
            elif definition.default is definition.default_factory is MISSING:
                raise invalid_value_error(f"{where}: {key}")
        return cls(**arguments, other_keys=other_keys)

    def to_json(self) -> dict[str, Any]:
        """Return the record as plain values for JSON."""
        values = {}
        for key, definition, _annotation in self._list_fields():
            value = getattr(self, definition.name)
            if definition.metadata == ALWAYS_WRITTEN or value != _get_default(definition):
                values[key] = _write_value(value)
        return {**values, **self.other_keys}

    @classmethod
    @cache
    def _list_fields(cls) -> list[tuple[str, Field[Any], Any]]:
        """List each field's JSON key, definition and type. The field `from_` has the key `from`."""
        types = get_type_hints(cls)
        stored = [definition for definition in fields(cls) if definition.name != "other_keys"]
        return [(definition.name.removesuffix("_"), definition, types[definition.name]) for definition in stored]


def require[Value](value: Value | None, where: str) -> Value:
    """Return an optional value that the caller needs. Raises RunDataIncomplete if it was not recorded."""
    if value is None:
        raise invalid_value_error(where)
    return value


def invalid_value_error(where: str) -> RunDataIncomplete:
    """Return the error for a value that is missing or has the wrong type."""
    message = _("A value of the run is missing or has the wrong type")
    return RunDataIncomplete(message, where=where, todo=_("Rehearse again"))


def _get_default(definition: Field[Any]) -> object:
    return definition.default if definition.default_factory is MISSING else definition.default_factory()


def _read_value(annotation: Any, value: Any, where: str) -> Any:
    """Check a value against a field's type, and return it with its nested records created."""
    if annotation is Any:
        return value
    if type(value) is annotation:  # the usual case
        return value
    origin, parts = _split_annotation(annotation)
    if origin is UnionType:
        return _read_union(parts, value, where)
    if origin is Mapping and isinstance(value, Mapping):
        if parts[1] is Any or (parts[1] is str and {*map(type, value.values())} <= {str}):  # saves time
            return value
        return {key: _read_value(parts[1], item, f"{where}: {key}") for key, item in value.items()}
    if origin is Sequence and isinstance(value, list | tuple):
        return [item if type(item) is parts[0] else _read_value(parts[0], item, where) for item in value]
    if origin is tuple and isinstance(value, list | tuple) and len(value) == len(parts):
        return tuple(_read_value(part, item, where) for part, item in zip(parts, value, strict=True))
    if origin is None and issubclass(annotation, Record):
        return annotation.from_json(value, where)
    if origin is None and _has_type(value, annotation):
        return value
    raise invalid_value_error(where)


@cache
def _split_annotation(annotation: Any) -> tuple[Any, tuple[Any, ...]]:
    return get_origin(annotation), get_args(annotation)


def _read_union(alternatives: Sequence[Any], value: Any, where: str) -> Any:
    if value is None and NoneType in alternatives:
        return None
    *others, last = (alternative for alternative in alternatives if alternative is not NoneType)
    for alternative in others:
        with suppress(RunDataIncomplete):
            return _read_value(alternative, value, where)
    return _read_value(last, value, where)


def _has_type(value: object, expected: type) -> bool:
    """Return whether a value has a simple type. A whole number counts as a float, but a boolean is no number."""
    if isinstance(value, bool):
        return expected is bool
    return isinstance(value, (int, float) if expected is float else expected)


def _write_value(value: object) -> object:
    if isinstance(value, Record):
        return value.to_json()
    if isinstance(value, Mapping):
        return {key: _write_value(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [_write_value(item) for item in value]
    return value
