"""The generated parts of the reference. Each stands between `<!-- generated: NAME ARGUMENTS -->` and END in a page."""

import inspect
import json
import re
import textwrap
from annotationlib import Format
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from pkgutil import resolve_name
from typing import Any

import click

from lab.cli import GROUPS, cli
from lab.cli.bilingual import translate_help_and_add_lang_option
from lab.core.settings import LabSettings
from lab.core.text import Language
from lab.core.topology import read_topology
from lab.core.yamlfile import json_schema
from lab.health.check import CHECKS, RUNNING
from lab.health.runner import list_parameters
from lab.plan.limits import Limits
from lab.plan.oracle_notes import NOT_RUN, read_oracle_notes
from lab.rehearsal.run.targets import Target
from lab.replica.faults.catalogue import load_fault_definitions
from lab.results.checkers.checker import CheckerCategory
from lab.results.checkers.judge import GENERAL_CHECKERS
from lab.site.values import SiteFile
from tests.sample_site import CHECKERS

Blocks = Iterator[str]  # paragraphs, headings and tables in Markdown
Schema = dict[str, Any]
END = "<!-- end of generated text: run `make generate` -->"
GENERATED = re.compile(rf"^(<!-- generated: ([^\n]*) -->)$.*?^{END}$", re.MULTILINE | re.DOTALL)
TYPE_NAMES = {"string": "text", "boolean": "`true` or `false`"}
BOUNDS = {"minimum": "at least", "exclusiveMinimum": "above", "maximum": "at most"}


def escape(text: str) -> str:
    """Make one line of Markdown from plain text. Only backticks keep their meaning."""
    return re.sub(r"(`[^`]*`)|[*<\\]", lambda match: match[1] or "\\" + match[0], " ".join(text.split()))


def format_table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a Markdown table."""
    lines = [headings, ["---"] * len(headings), *rows]
    return "\n".join("| " + " | ".join(escape(cell).replace("|", r"\|") for cell in line) + " |" for line in lines)


def format_help(text: str | None) -> Blocks:
    """Convert a help text of click. Examples and preformatted paragraphs become code blocks."""
    for paragraph in (text or "").split("\n\n"):
        if example := re.fullmatch("(?:\b\n)?(Examples?:)(.*)", paragraph, re.DOTALL):
            yield f"{example[1]}\n```\n{textwrap.dedent(example[2]).strip()}\n```"
        else:
            yield f"```{paragraph[1:]}\n```" if paragraph.startswith("\b") else escape(paragraph)


def describe_command(context: click.Context, level: int) -> Blocks:
    """Describe a command and its subcommands below a heading of this level."""
    command = context.command
    yield f"{'#' * level} {context.command_path}"
    yield f"`{' '.join([context.command_path, *command.collect_usage_pieces(context)])}`"
    yield from format_help(command.help)
    options = [option for option in command.params if isinstance(option, click.Option)]
    records = [
        option.get_help_record(context) for option in options if not context.parent or "--lang" not in option.opts
    ]
    if rows := [(f"`{names}`", meaning) for names, meaning in filter(None, records)]:
        yield format_table(("Option", "Meaning"), rows)
    yield from format_help(command.epilog)
    for name, subcommand in getattr(command, "commands", {}).items():
        if not subcommand.hidden:
            yield from describe_command(click.Context(subcommand, context, name), level + 1)


def describe_commands() -> Blocks:
    """Describe all commands, in the groups of `lab --help`."""
    root = click.Context(translate_help_and_add_lang_option(cli), info_name="lab")
    yield from describe_command(root, 2)
    for title, group in GROUPS.items():
        yield f"## {title}"
        for name in group:
            command = cli.get_command(root, name)
            assert command is not None
            yield from describe_command(click.Context(command, root, name), 3)


def describe_faults() -> Blocks:
    """Describe the faults, with one table for each set of server classes."""
    hosts = read_topology(LabSettings(standby=True)).hosts.values()
    tables: dict[str, list[Sequence[str]]] = {}
    for name, fault in load_fault_definitions().items():
        needs = {"sample": fault.sample_only, "clients": fault.needs_work, "standby": fault.needs_second_site}
        row = (
            f"`{name}`",
            fault.description,
            fault.mended_by,
            ", ".join(fault.clauses),
            ", ".join(filter(needs.get, needs)),
        )
        classes = sorted({host.server_class for host in hosts if fault.applies_to(host)})
        tables.setdefault("any server" if all(map(fault.applies_to, hosts)) else ", ".join(classes), []).append(row)
    for servers, rows in sorted(tables.items()):
        yield f"## On {servers}"
        yield format_table(("Fault", "What happens", "Repaired by", "Clauses", "Needs"), rows)


def describe_targets() -> Blocks:
    """Describe the targets of a fault."""
    yield format_table(("Target", "Meaning"), [(f"`{target}`", target.meaning) for target in Target])


def read_docstring_with_values(function: Callable[..., object]) -> str:
    """Return a function's docstring, with the value in place of each numeric constant that it names."""
    numbers = {name: f"{value:,.10g}" for name, value in function.__globals__.items() if isinstance(value, int | float)}
    return re.sub(r"\b[A-Z_]{4,}\b", lambda match: numbers.get(match[0], match[0]), inspect.getdoc(function) or "")


def describe_checkers() -> Blocks:
    """Describe the checkers, in the groups of the report."""
    for category in CheckerCategory:
        yield f"## {category.value}"
        for name, checker in sorted(CHECKERS.items()):
            if checker.heading is category:
                notes = {
                    f"Plan: {checker.clause}.": bool(checker.clause),
                    "Sample only.": name not in GENERAL_CHECKERS,
                    "Also in drills.": checker.drills,
                    "Timed.": checker.timed,
                }
                yield f"### {name}"
                yield f"**{escape(checker.asks)}**"
                yield read_docstring_with_values(checker.check)
                yield " ".join(f"*{note}*" for note in notes if notes[note])


def describe_health_checks() -> Blocks:
    """List the health checks by the procedures that need them."""
    by_procedures: dict[tuple[str, ...], list[tuple[str, ...]]] = {}
    for function, check in sorted(CHECKS.items(), key=lambda item: (len(item[1].needed_by), tuple(item[1].needed_by))):
        only = ", ".join(filter(None, (check.cluster, "replica" * ("replica" in list_parameters(function)))))
        servers = "all" if set(RUNNING) <= set(check.on) else ", ".join(check.on)
        claim = (inspect.getdoc(function) or "").partition("\n")[0].removeprefix("Check that ")
        row = (f"`{check.name or function.__name__}`", servers + (f" (only {only})" if only else ""), claim)
        by_procedures.setdefault(tuple(check.needed_by), []).append(row)
    for procedures, rows in by_procedures.items():
        yield "## " + (", ".join(procedures) or "Every procedure, on the servers that its runbook uses")
        yield format_table(("Check", "Servers", "It shows that"), sorted(rows))


def read_limit_meanings() -> dict[str, str]:
    """Return the description of each limit, from the docstring of `Limits`."""
    return dict(re.findall(r"(?m)^    (\w+): (.*(?:\n {8}.*)*)", inspect.getdoc(Limits) or ""))


def describe_limits() -> Blocks:
    """Describe the limits that `@rehearses` accepts."""
    meanings, defaults = read_limit_meanings(), Limits().as_dict()
    rows = [(f"`{name}`", format_default(defaults[name]), meanings[name]) for name in defaults if name != "servers"]
    yield format_table(("Limit", "Default", "Meaning"), rows)


def format_default(value: object) -> str:
    """Return a default value as it is written in YAML, or nothing if it is empty."""
    return "" if value in (None, "", [], {}) else "`" + json.dumps(value).replace('"', "").removesuffix(".0") + "`"


def format_type(schema: Schema) -> str:
    """Describe the values that a JSON schema allows."""
    if "enum" in schema:
        return " or ".join(f"`{value}`" for value in schema["enum"])
    if "$ref" in schema:  # only the limits are the values of a mapping
        return "[limits](#limits)"
    if "items" in schema:
        return f"list of {format_type(schema['items'])}"
    if schema.get("additionalProperties"):
        return f"mapping from name to {format_type(schema['additionalProperties'])}"
    kind: str = schema.get("type", "string")
    return ", ".join([TYPE_NAMES.get(kind, kind), *(f"{BOUNDS[key]} {schema[key]}" for key in BOUNDS if key in schema)])


def describe_section(title: str, section: Schema, definitions: Mapping[str, Schema]) -> Blocks:
    """Describe a section of site.yml, and then its subsections. Raises KeyError if a key has no description."""
    rows, subsections = [], {}
    for name, key in section["properties"].items():
        schema = key.get("anyOf", [key])[0]  # the other choice is null
        schema = definitions[schema["$ref"].rpartition("/")[2]] if "$ref" in schema else schema
        if "properties" in schema:
            subsections[name] = schema
        kind = f"[section](#{name})" if name in subsections else format_type(schema)
        is_unset = key.get("default") == 0 and schema.get("minimum", 0) > 0
        default = (
            "required" if name in section.get("required", ()) else "" if is_unset else format_default(key["default"])
        )
        meaning = key.get("description") or read_limit_meanings()[name]
        rows.append(
            (f"`{name}`", kind, default, meaning + "".join(f" Example: `{text}`" for text in key.get("examples", ())))
        )
    yield f"## {title}"
    yield format_table(("Key", "Type", "Default", "Meaning"), rows)
    for name, schema in subsections.items():
        yield from describe_section(name, schema, definitions)


def describe_site_file() -> Blocks:
    """Describe every key of site.yml."""
    schema = json_schema(SiteFile)
    return describe_section("Top level", schema, schema["$defs"])


def describe_oracle_notes(code: str) -> Blocks:
    """Describe the faults on RAC and Data Guard in the language with this code: `en` or `zh`."""
    language = Language(code)
    yield f"**{NOT_RUN.in_(language)}**"
    yield from (note.format_markdown().in_(language) for note in read_oracle_notes().values())


def format_docstring(subject: object) -> Blocks:
    """Convert a docstring in Google's style. Its sections become lists, and other indented text a code block."""
    for paragraph in (inspect.getdoc(subject) or "").split("\n\n"):
        title, _, body = paragraph.partition("\n")
        if title in ("Args:", "Keyword Args:", "Attributes:", "Raises:"):
            items = re.findall(r"(?m)^    (\S[^:]*): (.*(?:\n {8}.*)*)", body)
            yield title
            yield "\n".join(f"- `{name}`: {escape(text)}" for name, text in items)
        elif title.startswith(" "):
            yield f"```python\n{textwrap.dedent(paragraph)}\n```"
        else:
            yield escape(paragraph)


def format_signature(name: str, subject: Any) -> str:
    """Return how a function is called, or a property with its type."""
    is_property = isinstance(subject, property | cached_property)
    function = (getattr(subject, "fget", None) or subject.func) if is_property else subject
    signature = inspect.signature(function, annotation_format=Format.STRING)
    if is_property:
        return f"{name}: {signature.return_annotation}"
    parameters = [parameter for parameter in signature.parameters.values() if parameter.name != "self"]
    return name + re.sub(r"(: |-> )(['\"])(.*?)\2", r"\1\3", str(signature.replace(parameters=parameters)))


def describe_functions(*names: str) -> Blocks:
    """Describe functions, or classes that users call, such as `lab.rehearses`."""
    for name in names:
        short_name = name.rpartition(".")[2]
        yield f"### `{short_name}`"
        yield f"```python\n{format_signature(short_name, resolve_name(name))}\n```"
        yield from format_docstring(resolve_name(name))


def describe_objects(*names: str) -> Blocks:
    """Describe fixtures, or classes without their members."""
    for name in names:
        yield f"### `{name.rpartition('.')[2]}`"
        yield from format_docstring(resolve_name(name))


def describe_classes(*names: str) -> Blocks:
    """Describe classes with their own public methods and properties."""
    for name in names:
        yield from describe_objects(name)
        for member_name, member in vars(resolve_name(name)).items():
            is_public = not member_name.startswith("_") and member_name != "context"
            if is_public and (inspect.isfunction(member) or isinstance(member, property | cached_property)):
                yield f"#### `{member_name}`"
                yield f"```python\n{format_signature(member_name, member)}\n```"
                yield from format_docstring(member)


PARTS: dict[str, Callable[..., Blocks]] = {
    "functions": describe_functions,
    "objects": describe_objects,
    "classes": describe_classes,
    "commands": describe_commands,
    "faults": describe_faults,
    "targets": describe_targets,
    "checkers": describe_checkers,
    "health-checks": describe_health_checks,
    "limits": describe_limits,
    "site-file": describe_site_file,
    "oracle-notes": describe_oracle_notes,
}


def renew_page(text: str) -> str:
    """Return a page whose generated parts are up to date."""

    def renew(match: re.Match[str]) -> str:
        part, *arguments = match[2].split()
        return "\n\n".join([match[1], *PARTS[part](*arguments), END])

    return GENERATED.sub(renew, text)
