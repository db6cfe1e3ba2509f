"""A sequence that is too short for a procedure, with or without the change, is the site's problem and not the change's.

It is named, and widened on a replica that only rehearses the fallback systems, so that these can still try the change.
A sequence that the change adds or narrows stays as it is. Its rehearsal then fails, and the control passes.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from lab.core.text import _, labelled
from lab.provision.hospital import SiteReplica
from lab.provision.sequence_room import Obstacle, find_short_sequences, read_room
from lab.verify.checks.hidden_effects import open_session
from lab.verify.findings import Finding

RANGES = """SELECT sequence_name, (max_value - min_value) / ABS(increment_by),
                   CASE WHEN increment_by > 0 THEN 'NOMAXVALUE' ELSE 'NOMINVALUE' END FROM user_sequences"""
WIDENED = _("the lab widened the sequence {} for its rehearsals, because it is too short without the change too")


class ShortSequence(NamedTuple):
    """A sequence that a procedure cannot raise. `length` counts all its numbers; `widening` is an ALTER's clause."""

    obstacles: list[Obstacle]
    length: float
    widening: str


ShortSequences = Mapping[str, ShortSequence]


def read_short_sequences(replica: SiteReplica) -> ShortSequences:
    """Read the sequences that are too short for one of the site's procedures. Raises StepFailed."""
    sequences = {}
    with open_session(replica.database) as connection:
        ranges = {name: rest for name, *rest in connection.cursor().execute(RANGES)}
        for name, room in read_room(connection):
            if obstacles := list(find_short_sequences(replica.site, [(name, room)])):
                sequences[name] = ShortSequence(obstacles, *ranges[name])
    return sequences


def select_inherited(before: ShortSequences, after: ShortSequences) -> ShortSequences:
    """Select the sequences that were short before the change already, and that it has not narrowed."""
    return {name: now for name, now in after.items() if name in before and now.length >= before[name].length}


def describe_short_sequences(sequences: ShortSequences) -> Iterator[Finding]:
    """Yield a caveat for each procedure that one of these sequences would stop."""
    for name, sequence in sequences.items():
        for obstacle in sequence.obstacles:
            brief = _("the sequence {} is too short for {}").format(name, obstacle.procedure)
            yield Finding.caveat(labelled(*obstacle), brief)


def widen_sequences(replica: SiteReplica, sequences: ShortSequences) -> list[Finding]:
    """Remove the ends of these sequences, and return a finding that says so for each. Raises StepFailed."""
    with open_session(replica.database) as connection:
        for name, sequence in sequences.items():
            connection.cursor().execute(f'ALTER SEQUENCE "{name}" {sequence.widening}')
    return [Finding.limit(WIDENED.format(name)) for name in sequences]
