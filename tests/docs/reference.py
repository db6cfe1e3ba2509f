"""The generated parts of the reference. Each replaces a line `<!-- generated: NAME -->` in a page."""

import inspect
import json
import re
import textwrap
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

import click

from lab.cli import GROUPS, cli
from lab.cli.bilingual import translate_help_and_add_lang_option
from lab.core.settings import LabSettings
from lab.core.text import Language
from lab.core.topology import read_topology
from lab.core.yamlfile import json_schema
from lab.plan.limits import Limits
from lab.plan.oracle_notes import NOT_RUN, read_oracle_notes
from lab.rehearsal.targets import Target
from lab.replica.faults.catalogue import load_fault_definitions
from lab.replica.site.values import SiteFile
from lab.results.checkers.checker import CheckerCategory
from lab.results.checkers.judge import CHECKERS

Blocks = Iterator[str]  # paragraphs, headings and tables in Markdown
Schema = dict[str, Any]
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
    yield f"```\n{' '.join([context.command_path, *command.collect_usage_pieces(context)])}\n```"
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
                    "Sample only.": checker.sample,
                    "Also in drills.": checker.drills,
                    "Timed.": checker.timed,
                }
                yield f"### {name}"
                yield f"**{escape(checker.asks)}**"
                yield read_docstring_with_values(checker.check)
                yield " ".join(f"*{note}*" for note in notes if notes[note])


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


def describe_oracle_notes() -> Blocks:
    """Describe the faults on RAC and Data Guard, first in English and then in Chinese."""
    for language, heading in ((Language.EN, "English"), (Language.ZH, "中文")):
        yield f"## {heading}"
        yield f"**{NOT_RUN.in_(language)}**"
        yield from (note.format_markdown().in_(language) for note in read_oracle_notes().values())


PARTS: dict[str, Callable[[], Blocks]] = {
    "commands": describe_commands,
    "faults": describe_faults,
    "targets": describe_targets,
    "checkers": describe_checkers,
    "limits": describe_limits,
    "site-file": describe_site_file,
    "oracle-notes": describe_oracle_notes,
}


def expand_page(text: str) -> str:
    """Return a page with its generated parts."""
    return re.sub(r"(?m)^<!-- generated: (.*) -->$", lambda match: "\n\n".join(PARTS[match[1]]()), text)


def setup(app: Any) -> None:
    """Register the extension."""

    def expand_source(app: Any, page: str, source: list[str]) -> None:
        source[0] = expand_page(source[0])

    app.connect("source-read", expand_source)
