"""The lab's names, numbers and dates as a hospital would write them."""

import re
from collections.abc import Iterable
from datetime import date, datetime

from lab.core.text import Text, _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import STANDBY_SECTION
from lab.results.checkers.judge import find_checker
from lab.training.dossier.wording import WORDING

LINES, AND = Text("\n", "\n"), _(", ", context="enumeration")
NONE = "—"  # does not apply or was not measured; an empty cell is for a person to fill in


def format_message(key: str, *values: object) -> Text:
    """Return the message stored under `key` in WORDING, with `values` in its placeholders."""
    return WORDING[key].format(*values)


def split_row_into_cells(text: Text) -> list[Text]:
    """Split an English and Chinese text at each `|`, and return one text for each table cell."""
    return [Text(*pair) for pair in zip(text.en.split("|"), text.zh.split("|"), strict=True)]


def display_name(kind: str, name: str) -> str:
    """Return the readable name for the id `name`, or the id itself if no readable name is defined.

    `kind` says what the id refers to, such as `host` or `engine`.
    """
    return WORDING.get(f"{kind}.{name}", name)


def join_server_names(hosts: Iterable[str]) -> Text:
    """Join the hosts' display names, without duplicates."""
    return join_unique(display_name("host", host) for host in hosts)


def join_unique(texts: Iterable[str], separator: Text = AND) -> Text:
    """Join texts, without duplicates and empty ones."""
    return separator.join(dict.fromkeys(filter(None, texts)))


def mark_simulated(text: str, simulated: bool) -> str:
    """Add "(simulated)" to a text about people's work, if the lab did that work."""
    return _("{} (simulated)").format(text) if simulated else text


def question_answered_by_checker(checker: str) -> str:
    """Return the question that describes an automatic check, such as "Did the run reach its end?"."""
    return known.asks if (known := find_checker(checker)) else display_name("checker", checker)


def format_clause_id_or_dash(instruction_id: str) -> str:
    """Format the id of a clause, or return a dash if the plan has no such clause."""
    return format_clause_id(instruction_id) if instruction_id in read_emergency_plan().clauses else NONE


def format_clause_id(name: str) -> str:
    """Format the id of a clause of the emergency plan for a printed document.

    In English, the id is unchanged. In Chinese, the English words in the id are translated or removed.
    """
    clause = read_emergency_plan().clauses.get(name)
    if clause is None or not re.search("[a-z]", name):
        return name
    part = WORDING.get(f"part.{clause.procedure}", Text("", ""))
    section = "" if clause.section == STANDBY_SECTION else clause.section
    return Text(name, f"{section}{part.zh or ' '}{clause.letter or format_message(f'kind.{clause.kind}').zh}")


def department_display_name(name: str) -> str:
    """Return the display name of a department or an exercise role."""
    return read_emergency_plan().roles.get(name) or display_name("seat", name)


def role_card_instruction_text(instruction_id: str) -> str:
    """Return the text of one instruction on a participant's role card.

    `instruction_id` is the id of an emergency plan clause, or a message key without its prefix `line.`.
    """
    clause = read_emergency_plan().clauses.get(instruction_id)
    return clause.text if clause else display_name("line", instruction_id)


def format_seconds(value: float | None) -> str:
    """Format seconds like `4.65 s`, or None as a dash."""
    return NONE if value is None else _("{} s").format(f"{round(value, 2):g}")


def format_date(moment: date) -> Text:
    """Format a date in both languages."""
    return _("{:%Y-%m-%d}").format(moment)


def format_datetime(moment: datetime) -> Text:
    """Format a date and time in both languages."""
    return format_date(moment) + f" {moment:%H:%M:%S}"


def simplify_ids_for_display(text: Text) -> Text:
    """Remove backticks from a bilingual text, and shorten the procedure ids in its Chinese version.

    For example, `3.1-one-node` becomes `3.1`.
    """
    return Text(text.en.replace("`", ""), re.sub(r"(\d\.\d)(-[a-z]+)+", r"\1", text.zh).replace("`", ""))


def translate_host_names(text: Text) -> Text:
    """Replace host names with display names in the Chinese text."""
    return Text(text.en, re.sub(r"[a-z]+(-[a-z0-9]+)+", lambda name: join_server_names([name[0]]).zh, text.zh))
