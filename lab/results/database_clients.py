"""The note on the database client of a run. An outage depends on that client as much as on the cluster."""

from collections.abc import Iterable, Mapping

from lab.core.text import COMMA
from lab.plan.engine_note import (
    FOUND_SETTINGS,
    LAB_CLIENT,
    NO_TIMEOUTS,
    SITE_CLIENT,
    TIMEOUT_NAMES,
    TIMEOUTS,
    UNKNOWN_CLIENT,
)
from lab.results.metadata import ConnectionPools, RunMetadata


def describe_database_clients(runs: Iterable[RunMetadata]) -> list[str]:
    """Return a note for each different database client of these runs, with its time-outs."""
    notes = []
    for run in runs:
        for client in run.database_clients:
            if client.is_site_application:
                notes.append(_describe_application(run.pool or ConnectionPools()))
            else:
                notes.append(_describe_lab_client(client.timeouts_s))
        if run.parameters and not run.database_clients:  # an older run
            notes.append(_describe_lab_client({}) if run.is_older_without_site else UNKNOWN_CLIENT)
    return list(dict.fromkeys(notes))


def _describe_lab_client(timeouts_s: Mapping[str, float]) -> str:
    values = COMMA.join(TIMEOUT_NAMES.get(name, name) + f" {seconds:g}" for name, seconds in sorted(timeouts_s.items()))
    return LAB_CLIENT + (TIMEOUTS + values + "." if values else NO_TIMEOUTS)


def _describe_application(pool: ConnectionPools) -> str:
    note = SITE_CLIENT
    if not any(seconds for _purpose, _text, seconds in pool.settings):
        note += NO_TIMEOUTS
    if values := ", ".join([*pool.names, *(text for _purpose, text, _seconds in pool.settings)]):
        note += FOUND_SETTINGS + f"{values}."
    return note
