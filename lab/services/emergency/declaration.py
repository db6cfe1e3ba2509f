"""The emergency system's life cycle: declare, open, close, merge (plan 3.2.1, F to I and P).

Its state is stored in one file beside the record of copies.
"""

from __future__ import annotations

import asyncio
import json
from collections.abc import Collection, Mapping
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

import oracledb

from lab.core.errors import BadInput
from lab.services.emergency.business import EmergencyDbActivationResult, EmergencyDbActivationStep
from lab.services.emergency.checksums import describe_checksum_mismatch, with_current_checksums
from lab.services.emergency.commands import run_program
from lab.services.emergency.copies import (
    DatabaseCopy,
    DatabaseCopyCatalog,
    read_database_copy_catalog,
    utc_now,
    write_database_copy_catalog,
    write_state_file,
)
from lab.services.emergency.facts import open_connection
from lab.services.emergency.own import prepare_copy_with_hospital_sql, read_sequence_restart_values
from lab.services.emergency.settings import EmergencySettings

LOGON_TIMEOUT_S = 3.0  # ten times a normal logon; kept short because staff wait for it
FILE, APPLICATION = "opening.json", "application.env"


@dataclass(frozen=True)
class EmergencyActivationRecord:
    """The record of one use of the emergency system, from its declaration to the merge of its data.

    Each time is in ISO format (UTC), and is empty until that step has happened.

    Attributes:
        schema: The schema of the database copy in use. The copy was exported at `moment`.
        who: The person who declared the emergency.
        overridden: Known problems of the copy, which was used despite them.
        used: The number of earlier activations of the same copy.
        numbers: The restart value of each Oracle sequence. It is empty for the sample hospital.
        listed: A hash for each conflict that a merge has listed since the system was last closed.
    """

    schema: str
    moment: str
    who: str
    declared: str
    opened: str = ""
    closed: str = ""
    merged: str = ""
    overridden: tuple[str, ...] = ()
    used: int = 0
    numbers: Mapping[str, int] = field(default_factory=dict)
    listed: tuple[str, ...] = ()

    def as_dict(self) -> dict[str, Any]:
        """Return plain values for JSON."""
        return asdict(self)


def read_last_emergency_activation(state_folder: Path) -> EmergencyActivationRecord | None:
    """Read the record of the last use of the emergency system from the folder `state_folder`.

    Return None if no record exists. Raise BadInput if the file is damaged.
    """
    path = state_folder / FILE
    try:
        values = json.loads(path.read_text(encoding="utf-8"))
        lists = {"overridden": tuple(values["overridden"]), "listed": tuple(values.get("listed", ()))}
        return EmergencyActivationRecord(**{**values, **lists})
    except FileNotFoundError:
        return None
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise BadInput("The record of the opening cannot be read", where=f"{path}: {error!r}") from None


def declare_emergency_and_select_copy(
    settings: EmergencySettings, operator_name: str, *, accept_copy: str = "", main_is_up: bool = False
) -> EmergencyActivationRecord:
    """Select and verify a database copy for emergency use, and record who declared the emergency.

    If an emergency is already declared, return its existing record.

    Args:
        accept_copy: The schema of a copy to use despite its problems.
        main_is_up: Continue even if the main database is reachable.

    Raises:
        BadInput: `operator_name` is empty, no copy is usable, or the main database is still reachable.
    """
    if not operator_name.strip():
        raise BadInput("The declaration has no name", todo="Say who declares it")
    previous = read_last_emergency_activation(settings.state)
    if previous and not previous.merged:
        return previous
    copies = read_database_copy_catalog(settings.state)
    copy = _get_named_or_current_database_copy(copies, accept_copy)
    problems = _list_problems_with_copy(settings, copies, copy)
    if problems and accept_copy != copy.schema:
        raise BadInput(
            f"The copy {copy.schema} should not be opened: {'; '.join(problems)}",
            todo=f"Make a new one, or accept it by name (--accept-copy {copy.schema})",
        )
    if not main_is_up and _is_main_database_reachable(settings):
        raise BadInput(
            "The main database answers: two systems would do business at the same time",
            todo="Use the main system, or confirm that this is known (--main-is-up)",
        )
    copy, damage_notes = _find_undamaged_copy(settings, [copy, *(copies.kept if copy == copies.current else ())])
    problems += damage_notes + copies.describe_lost_rows()
    used = _count_earlier_activations(copy, previous)
    opening = EmergencyActivationRecord(
        copy.schema, copy.moment, operator_name, utc_now().isoformat(), overridden=tuple(problems), used=used
    )
    _save_activation_record(settings, opening)
    return opening


def run_activation_step(settings: EmergencySettings, step: EmergencyDbActivationStep) -> EmergencyDbActivationResult:
    """Run one of the steps that prepare the emergency server's database copy for use.

    The last step, OPEN, also writes the settings that the application needs to start.

    Raises:
        BadInput: No emergency was declared, or the site's emergency system is already open.
        oracledb.Error: A database call failed.
    """
    opening = _require_declared_emergency(settings)
    with open_connection(settings.dsn, opening.schema, settings.password) as connection:
        if settings.hooks.open:
            result = settings.hooks.open(connection, opening.who, step, opening.used)
        elif opening.opened:
            raise BadInput(f"The emergency system has been open since {opening.opened}", todo="Continue to use it")
        else:
            if not opening.numbers:
                opening = replace(opening, numbers=read_sequence_restart_values(connection))
                _save_activation_record(settings, opening)
            result = prepare_copy_with_hospital_sql(connection, settings.own, opening.numbers, step)
    if step is EmergencyDbActivationStep.OPEN:
        _write_app_settings_and_open_firewall(settings, opening)
        _save_activation_record(settings, replace(opening, opened=utc_now().isoformat()))
    return result


def reopen_emergency_system(settings: EmergencySettings) -> EmergencyActivationRecord:
    """Reopen the closed emergency system if the main system fails again before the merge ends. Raises BadInput.

    Tables and sequences are unchanged. Merged operations stay merged, and the next merge adds the rest.
    """
    opening = _require_declared_emergency(settings)
    if not opening.closed:
        raise BadInput("The emergency system was not closed", todo="Continue with it, or open it")
    _write_app_settings_and_open_firewall(settings, opening)
    opening = replace(opening, closed="", listed=())
    _save_activation_record(settings, opening)
    return opening


def close_emergency_system(settings: EmergencySettings) -> EmergencyActivationRecord:
    """Close the emergency system by deleting the settings that the application needs to start.

    The caller must stop the application first.
    """
    opening = _require_declared_emergency(settings)
    (settings.state / APPLICATION).unlink(missing_ok=True)
    _update_firewall(settings)
    if not opening.closed:
        opening = replace(opening, closed=utc_now().isoformat())
        _save_activation_record(settings, opening)
    return opening


def record_emergency_data_merged(settings: EmergencySettings, *, merged: bool = True) -> None:
    """Record that the emergency system's data has been merged into the main database.

    Also update the stored checksums of the database copy that was used.
    With `merged=False`, only record that the data is not merged.
    """
    opening = _require_declared_emergency(settings) if merged else read_last_emergency_activation(settings.state)
    if opening and merged:  # use has changed the copy, and it may be needed again before the next nightly run
        catalog = read_database_copy_catalog(settings.state)
        for copy in catalog.verified_copies:
            if copy.schema == opening.schema:
                updated = with_current_checksums(settings, copy)
                write_database_copy_catalog(settings.state, catalog.with_updated_copy(updated))
    if opening:
        _save_activation_record(settings, replace(opening, merged=utc_now().isoformat() if merged else ""))


def record_listed_conflicts(settings: EmergencySettings, hashes: Collection[str]) -> None:
    """Record that a merge has shown these conflicts, so that a later one may take them as settled."""
    opening = require_emergency_system_closed(settings)
    _save_activation_record(settings, replace(opening, listed=tuple(sorted({*opening.listed, *hashes}))))


def require_emergency_system_closed(settings: EmergencySettings) -> EmergencyActivationRecord:
    """Return the record of the emergency system's last use, and require that this use has ended.

    Raise BadInput if the emergency system was never opened or is still open.
    """
    opening = read_last_emergency_activation(settings.state)
    if opening is None or not opening.opened:
        raise BadInput("The emergency system was not open", todo="There is nothing to merge")
    if not opening.closed:
        raise BadInput("The emergency system is still open", todo="Stop its programs and close it first")
    return opening


def _write_app_settings_and_open_firewall(settings: EmergencySettings, activation: EmergencyActivationRecord) -> None:
    lines = {"HIS_USER": activation.schema, "HIS_EMERGENCY_COPY": activation.moment}
    write_state_file(settings.state / APPLICATION, "".join(f"{name}={value}\n" for name, value in lines.items()))
    _update_firewall(settings)


def _update_firewall(settings: EmergencySettings) -> None:
    if settings.firewall:
        run_program([settings.firewall], 30, "The firewall could not be changed")


def _find_undamaged_copy(settings: EmergencySettings, candidates: list[DatabaseCopy]) -> tuple[DatabaseCopy, list[str]]:
    """Return the first database copy that matches its checksums, and messages about the skipped copies.

    Raises BadInput if no copy can be used.
    """
    problems: list[str] = []
    for copy in candidates:
        if problem := describe_checksum_mismatch(settings, copy):
            problems.append(problem)
        elif not problems:
            return copy, []
        elif copy.checksums:
            return copy, [*problems, f"the older {copy.schema} of {copy.moment} is used instead"]
    todo = "If this server's database is stopped, start it. Otherwise use another copy, or the desktop emergency system"
    raise BadInput("The copy cannot be used", where="; ".join(problems), todo=todo)


def _get_named_or_current_database_copy(catalog: DatabaseCopyCatalog, name: str) -> DatabaseCopy:
    """Return the database copy whose schema is `name`, even if that copy failed verification.

    If `name` is empty, return the newest verified copy. Raise BadInput if there is no such copy.
    """
    all_copies = [*catalog.verified_copies, *([catalog.rejected] if catalog.rejected else [])]
    chosen = (
        next((candidate for candidate in all_copies if candidate.schema == name), None) if name else catalog.current
    )
    if chosen is None:
        available = (
            ", ".join(
                f"{candidate.schema}{', not verified' * (candidate == catalog.rejected)}" for candidate in all_copies
            )
            or "none"
        )
        raise BadInput(f"There is no verified copy {name}".rstrip(), todo=f"There are: {available}")
    return chosen


def _count_earlier_activations(copy: DatabaseCopy, previous: EmergencyActivationRecord | None) -> int:
    """Return how many times this database copy was activated before.

    Raises BadInput if the copy is older than the last activated copy, because its sequences would
    generate ids that were already used.
    """
    if previous is None or copy.moment > previous.moment:
        return 0
    if (copy.schema, copy.moment) != (previous.schema, previous.moment):
        raise BadInput(
            f"{copy.schema} is older than {previous.schema}, whose data has been merged: numbers would be issued twice",
            todo=f"Use {previous.schema} again, or make a new copy",
        )
    return previous.used + bool(previous.opened)


def _list_problems_with_copy(
    settings: EmergencySettings, catalog: DatabaseCopyCatalog, copy: DatabaseCopy
) -> list[str]:
    """Return the reasons why a database copy should not be used in an emergency, such as its age."""
    if copy == catalog.current:
        return catalog.list_problems(settings, utc_now()) + ([] if copy.checksums else ["it has no checksums"])
    return [f"{copy.schema} {'did not pass its verification' if copy == catalog.rejected else 'is an older copy'}"]


def _is_main_database_reachable(settings: EmergencySettings) -> bool:
    """Return whether a logon to the main database succeeds within the timeout.

    The timeout is needed because a hung server accepts connections but never replies.
    """
    try:
        asyncio.run(_test_logon_to_main_database(settings))
        return True
    except (oracledb.Error, OSError):
        return False


async def _test_logon_to_main_database(settings: EmergencySettings) -> None:
    async with asyncio.timeout(LOGON_TIMEOUT_S):
        connection = await oracledb.connect_async(
            user=settings.owner,
            password=settings.main_database_password,
            dsn=settings.source.dsn,
            tcp_connect_timeout=LOGON_TIMEOUT_S,
        )
        await connection.ping()
        await connection.close()


def _require_declared_emergency(settings: EmergencySettings) -> EmergencyActivationRecord:
    opening = read_last_emergency_activation(settings.state)
    if opening is None or opening.merged:
        raise BadInput("The use of the emergency system has not been declared", todo="lab-emergency declare --by NAME")
    return opening


def _save_activation_record(settings: EmergencySettings, activation: EmergencyActivationRecord) -> None:
    write_state_file(settings.state / FILE, json.dumps(activation.as_dict(), indent=1, ensure_ascii=False) + "\n")
