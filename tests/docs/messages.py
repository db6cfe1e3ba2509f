"""Extract the messages from the source and check their translations. Run as a program, update the catalogue."""

import ast
import re
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from string import Formatter

import jinja2
from babel.messages import Catalog, Message, pofile

from lab.core.settings import PROJECT
from lab.core.text import CATALOGUE

SUFFIXES = (".py", ".j2", ".html")


def python_calls(source: str) -> list[list[object]]:
    """List the arguments of each `_()`. Unlike Babel's extractor, see into f-strings and refuse what is no literal."""
    nodes = ast.walk(ast.parse(source))
    calls = [node for node in nodes if isinstance(node, ast.Call) and getattr(node.func, "id", "") == "_"]
    return [
        [ast.literal_eval(value) for value in (*call.args, *(keyword.value for keyword in call.keywords))]
        for call in sorted(calls, key=lambda call: (call.lineno, call.col_offset))
    ]


def template_calls(source: str) -> list[list[object]]:
    """List the arguments of each `_()` in a Jinja template."""
    return [
        [value.as_const() for value in (*call.args, *(keyword.value for keyword in call.kwargs))]
        for call in jinja2.Environment().parse(source).find_all(jinja2.nodes.Call)
        if getattr(call.node, "name", "") == "_"
    ]


def extract(project: Path = PROJECT) -> Catalog:
    """Collect the messages of lab/ and of the rehearsals, each with the files that use it."""
    template = Catalog()
    paths = [*project.glob("lab/**/*"), *project.glob("tests/rehearsals/**/*")]
    for path in sorted(path for path in paths if path.suffix in SUFFIXES):
        source, name = path.read_text(encoding="utf-8"), str(path.relative_to(project))
        if not re.search(r"\b_\(", source):
            continue
        try:
            calls = python_calls(source) if path.suffix == ".py" else template_calls(source)
        except (ValueError, jinja2.nodes.Impossible) as error:
            raise ValueError(f"{name}: _() takes literals only; fill in values with .format()") from error
        for english, *context in calls:
            template.add(english, locations=[(name, None)], context=context[0] if context else None)
    return template


def load(path: Path = CATALOGUE) -> Catalog:
    """Read a catalogue with Babel, refusing bad syntax."""
    with path.open("rb") as file:
        return pofile.read_po(file, abort_invalid=True)


def save(catalogue: Catalog, path: Path = CATALOGUE) -> None:
    """Write a catalogue without line numbers and obsolete entries."""
    for message in catalogue:
        message.flags &= {"fuzzy"}  # Babel guesses format flags, with which editors refuse "{}" and "5 % of"
    with path.open("wb") as file:
        pofile.write_po(file, catalogue, width=120, ignore_obsolete=True, include_previous=True, include_lineno=False)


def placeholders(text: str) -> set[tuple[str, str]]:
    """Return the name or position, and the format, of each placeholder. Raise ValueError where `format` would."""
    fields = [field[1:] for field in Formatter().parse(text) if field[1] is not None]
    names, position = [field[0] for field in fields], count()
    if "" in names and any(map(str.isdigit, names)):
        raise ValueError("{} is mixed with {0}")
    if {field[2] for field in fields} - {None, "r", "s", "a"}:
        raise ValueError("unknown conversion")
    free = re.compile(r"^[<>]?\d+$|^%.+")  # a column's width and a date's format depend on the language
    return {(name or str(next(position)), free.sub("", spec or "")) for name, spec, _conversion in fields}


def placeholders_match(message: Message) -> bool:
    """Compare both languages, apart from the placeholders listed in a translator's comment `omits: NAME ...`."""
    omitted = [name for line in message.user_comments if line.startswith("omits:") for name in line.split()[1:]]
    try:
        return placeholders(message.string) == {field for field in placeholders(message.id) if field[0] not in omitted}
    except ValueError:
        return False


def problems(catalogue: Catalog, template: Catalog) -> Iterator[str]:
    """Yield a line for each entry that is wrong, or out of step with the source."""
    unused = [message for message in catalogue if message.id and not template.get(message.id, message.context)]
    yield from (f"obsolete: {message.id!r}" for message in (*unused, *catalogue.obsolete.values()))
    for wanted in (message for message in template if message.id):
        message = catalogue.get(wanted.id, wanted.context)
        if not message or message.string in ("", message.id):
            yield f"missing: {wanted.id!r}"
        elif message.fuzzy:
            yield f"fuzzy: {wanted.id!r}"
        elif not placeholders_match(message):
            yield f"placeholders differ: {wanted.id!r}"
        elif str(message.string).count("|") != wanted.id.count("|"):
            yield f"cells differ: {wanted.id!r}"
        elif set(message.locations) != set(wanted.locations):  # they decide what is shipped into containers
            yield f"moved: {wanted.id!r}"


def update(project: Path = PROJECT, path: Path = CATALOGUE) -> list[str]:
    """Merge the source's messages into the catalogue, and return what remains for a translator."""
    catalogue, template = load(path), extract(project)
    catalogue.update(template, update_creation_date=False)
    save(catalogue, path)
    return list(problems(load(path), template))


if __name__ == "__main__":
    raise SystemExit("\n".join(update()) or 0)
