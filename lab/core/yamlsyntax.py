"""From YAML text to nodes, with what holds for the lab's files and for Ansible's: limits, and keys that are unique."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import yaml

from lab.core import lookalikes
from lab.core.errors import BadInput
from lab.core.text import _
from lab.core.textfile import MAX_BYTES, MAX_MEGABYTES

LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)  # ten times as fast, where PyYAML was built with it
MAX_DEPTH = 64
MAX_VALUES = 200_000


@dataclass(slots=True)
class _Size:
    """How large a value is when its aliases are written out."""

    values: int = 1
    characters: int = 0
    depth: int = 0


def compose_yaml(text: str, where: str = "") -> yaml.Node | None:
    """Return the nodes of a YAML text, whatever tags they have; None if it is empty.

    Raises:
        BadInput: It has a syntax error or a repeated key, or is past a limit. The message quotes no value.
    """
    with reporting_yaml_errors(text, where):
        require_limits(text)
        root: yaml.Node | None = yaml.compose(text, LOADER)
        if root:
            _require_sound_keys(root)
        return root


@contextmanager
def reporting_yaml_errors(text: str, where: str) -> Iterator[None]:
    """Convert the block's errors about `text` to BadInput, with the line and with `where`."""
    try:
        try:
            yield
        except yaml.MarkedYAMLError as error:
            if text.lstrip().startswith("```"):
                raise describe_yaml_error(_("remove the lines with ``` around it"), error.problem_mark) from None
            if isinstance(error, yaml.scanner.ScannerError | yaml.parser.ParserError):
                lookalikes.refuse_in_lines(_list_suspect_lines(text, error))
            # The composer's errors, such as a second document, begin in their context.
            problem = error.context if isinstance(error, yaml.composer.ComposerError) else None
            raise describe_yaml_error(str(problem or error.problem), error.problem_mark) from None
        except yaml.reader.ReaderError as error:
            line = text.partition(chr(error.character))[0].count("\n")
            problem = _("the control character U+{:04X} is not allowed").format(error.character)
            raise describe_yaml_error(problem, yaml.Mark("", 0, line, 0, None, 0)) from None
    except BadInput as error:
        raise BadInput(error.what, where=where, todo=error.todo) from None


def describe_yaml_error(problem: str, mark: object) -> BadInput:
    """Return the error for a problem at one of PyYAML's marks, which may be None."""
    line = getattr(mark, "line", None)
    return BadInput(_("Invalid YAML{}: {}").format("" if line is None else _(" in line {}").format(line + 1), problem))


def _list_suspect_lines(text: str, error: yaml.MarkedYAMLError) -> list[tuple[int, str]]:
    """List the lines that may have caused an error. PyYAML often notices it only in the next line."""
    end = error.problem_mark.line if error.problem_mark else 0
    lines = [line for line in enumerate(text.split("\n")[: end + 1]) if line[1].strip(" ")[:1] not in ("", "#")]
    start = error.context_mark.line if error.context_mark else end
    return [line for line in lines if line[0] == start] + lines[-2:]


def require_limits(text: str) -> None:
    """Raise BadInput as soon as a limit is passed. This reads events, because PyYAML builds nodes by recursion."""
    total = _Size(values=0)
    anchors: dict[str | None, _Size] = {}
    open_collections: list[tuple[str | None, _Size]] = [(None, total)]
    for event in yaml.parse(text, LOADER):
        if isinstance(event, yaml.ScalarEvent):
            size = anchors[event.anchor] = _Size(characters=len(event.value))
        elif isinstance(event, yaml.AliasEvent):
            if event.anchor not in anchors:  # also one within its own anchor, which would never end
                problem = _("no complete value before it has this alias's anchor. Put a text with `*` in quotes")
                raise describe_yaml_error(problem, event.start_mark)
            size = anchors[event.anchor]
        elif isinstance(event, yaml.CollectionEndEvent):
            anchor, size = open_collections.pop()
            anchors[anchor] = size
        elif isinstance(event, yaml.CollectionStartEvent):
            open_collections.append((event.anchor, _Size()))
            size = _Size(values=0)
        else:
            continue
        parent = open_collections[-1][1]
        parent.values += size.values
        parent.characters += size.characters
        parent.depth = max(parent.depth, size.depth + 1)
        if len(open_collections) - 1 + size.depth > MAX_DEPTH:
            raise describe_yaml_error(_("it is nested more than {} levels deep").format(MAX_DEPTH), event.start_mark)
        if parent.values > MAX_VALUES or parent.characters > MAX_BYTES:
            problem = _("with its aliases written out, it has more than {:,} values or {} MB")
            raise describe_yaml_error(problem.format(MAX_VALUES, MAX_MEGABYTES), event.start_mark)


def _require_sound_keys(node: yaml.Node) -> None:
    """Raise BadInput for a mistyped key, and for a repeated one, whose first value PyYAML would silently drop."""
    if isinstance(node, yaml.SequenceNode):
        for item in node.value:
            _require_sound_keys(item)
    elif isinstance(node, yaml.MappingNode):
        names = set()
        for key, value in node.value:
            if not isinstance(key, yaml.ScalarNode):
                raise describe_yaml_error(_("a key is not a text. Put a value with `{{` in quotes"), key.start_mark)
            if key.value in names and key.value != "<<":
                raise describe_yaml_error(_("the key {!r} is there twice; keep one").format(key.value), key.start_mark)
            names.add(key.value)
            lookalikes.refuse_in_scalar(key, lookalikes.KEY)
            if value.start_mark.line > key.start_mark.line:
                lookalikes.refuse_in_scalar(value, lookalikes.KEY_ON_ITS_LINE)
            _require_sound_keys(value)
