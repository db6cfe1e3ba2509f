"""A change may repair a program that does not compile, and its rollback may bring the old one back."""

from collections.abc import Sequence
from dataclasses import replace

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.provision.hospital import HospitalDatabase
from lab.schema.scripts.export_reader import HEAD, ExportedStatement
from lab.schema.scripts.invalid_objects import DOES_NOT_COMPILE, find_invalid_objects
from lab.schema.scripts.left_out import LeftOut
from lab.services.dbclient.script import remove_comments
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.hidden_effects import open_session


def list_repairs(change: PlannedProductionChange, database: HospitalDatabase) -> list[LeftOut]:
    """Return the left-out programs that a change will replace, compile or drop. Raises StepFailed."""
    if not (left_out := database.read_schema_load().left_out):
        return []
    heads = []
    for path, text in change.script_texts.items():
        if path not in (change.back_sql and change.back_sql.path, change.playbook, change.back_playbook):
            heads += [ExportedStatement(path, head[0]) for head in HEAD.finditer(remove_comments(text))]
    names = {head.subject[1] for head in heads if head.kind != "TABLE"}
    with open_session(database) as connection:
        subjects = {(kind, name) for kind, name in find_invalid_objects(connection) if name in names}
    # The load has dropped an invalid trigger, so only a rollback's text can show that it restores the old one.
    triggers = {head.subject for head in heads if head.replaces and head.kind == "TRIGGER"}
    if change.back_sql or change.has_liquibase_rollback:
        back = change.back_sql.statements if change.back_sql else ()
        triggers &= {statement.subject for statement in back if _is_trigger_of_schema(statement, database)}
    return [item for item in left_out if (item.kind, item.name) in subjects | triggers]


def require_repairs_compile(repairs: Sequence[LeftOut], database: HospitalDatabase) -> None:
    """Raise StepFailed if one of these is still invalid, because the lab could then not try its new version."""
    with open_session(database) as connection:
        errors = find_invalid_objects(connection)
    for item in repairs:
        if error := errors.get((item.kind, item.name)):
            raise StepFailed(
                error, where=DOES_NOT_COMPILE.format(_("the replica with the change"), item.kind, item.name)
            )


def leave_out_old_triggers(
    rollback: Sequence[ExportedStatement], database: HospitalDatabase
) -> list[ExportedStatement]:
    """Replace the restoration of each left-out trigger with its DROP, because it would block all writes."""
    left_out = database.read_schema_load().missing_objects
    statements = []
    for statement in rollback:
        is_old = statement.subject in left_out and _is_trigger_of_schema(statement, database)
        statements.append(replace(statement, sql=f'DROP TRIGGER "{statement.subject[1]}"') if is_old else statement)
    return statements


def _is_trigger_of_schema(statement: ExportedStatement, database: HospitalDatabase) -> bool:
    if statement.kind != "TRIGGER" or not statement.replaces:
        return False
    definitions = {item.subject: item.sql for item in database.site.schema_statements if item.verb == "CREATE"}
    old = definitions.get(statement.subject, "")
    return HEAD.sub("", old, count=1).split() == HEAD.sub("", statement.sql, count=1).split()
