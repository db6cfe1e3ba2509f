"""Sequences that are too near their end to be raised for the emergency server or after a failover."""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

import oracledb

from lab.core.text import _
from lab.plan.catalogue import read_emergency_plan
from lab.services.dbclient.script import remove_comments_and_strings
from lab.services.emergency.business import FAILOVER_SEQUENCE_GAP, SEQUENCE_GAP
from lab.site.site import Site

GAPS = {"3.2.1-emergency-server": SEQUENCE_GAP, "dr-failover": FAILOVER_SEQUENCE_GAP}
ROOM = """
SELECT sequence_name, TRUNC((CASE WHEN increment_by > 0 THEN max_value ELSE min_value END - last_number) / increment_by)
FROM user_sequences WHERE cycle_flag = 'N' AND sequence_name NOT LIKE 'ISEQ$$%'"""
OPTION = re.compile(r"\b(?:(START|INCREMENT|MAXVALUE|MINVALUE)\s+(?:WITH\s+|BY\s+)?([-+]?\d+)|(NO)?(CYCLE|M..VALUE)\b)")


class Obstacle(NamedTuple):
    """What a procedure lacks at a site, so that its rehearsal cannot pass."""

    procedure: str
    message: str


def read_room(connection: oracledb.Connection) -> list[tuple[str, int]]:
    """Return how many numbers each sequence that does not cycle has left. Raises oracledb.Error."""
    return [(name, int(room)) for name, room in connection.cursor().execute(ROOM)]


def predict_room(site: Site) -> Iterator[tuple[str, int]]:
    """Yield the same from the scripts, for each sequence that states its end."""
    sequences: dict[str, dict[str, int | None]] = {}
    for statement in site.schema_statements:
        if statement.kind == "SEQUENCE" and not statement.reason_not_to_run:
            name = statement.subject[1]
            options = sequences[name] = sequences.get(name, {}) if statement.verb == "ALTER" else {}
            for key, number, negation, flag in OPTION.findall(remove_comments_and_strings(statement.sql).upper()):
                options[key or flag] = None if negation else int(number or 1)
    for name, options in sequences.items():
        step = options.get("INCREMENT") or 1
        first, end = ("MINVALUE", "MAXVALUE") if step > 0 else ("MAXVALUE", "MINVALUE")
        if (last := options.get(end)) is not None and not options.get("CYCLE"):
            yield name, (last - (options.get("START") or options.get(first) or 0)) // step


def find_short_sequences(site: Site, rooms: Iterable[tuple[str, int]]) -> Iterator[Obstacle]:
    """Yield an obstacle for each sequence, and each of the site's procedures that raises it beyond its end."""
    message = _(
        "the sequence {} has {:,} numbers left, so raising it by {:,} will fail. "
        "Widen it and its columns; use CYCLE only if its numbers may repeat"
    )
    for name, room in rooms:
        for procedure, gap in GAPS.items():
            if room < gap and _has_procedure(site, procedure):
                yield Obstacle(procedure, message.format(name, room, gap))


def _has_procedure(site: Site, procedure: str) -> bool:
    is_excluded = read_emergency_plan(site_plan=site.folder / "plan").procedures[procedure].is_excluded_by_site
    return not is_excluded and (site.standby or procedure != "dr-failover")
