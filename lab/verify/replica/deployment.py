"""Static checks, deployment and rollback of a change on a running replica."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

import oracledb

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE, PROJECT, LabSettings, Variables, merge_ansible_group_variables
from lab.core.text import SEMICOLON, Say, _
from lab.provision import replicas
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.provision.packages import fetch_package_repository, offer_repository_to_servers, read_package_lists
from lab.provision.user_playbooks import production_surroundings
from lab.replica.docker.engine import connect
from lab.replica.images.payload import pack_code_for_ansible_role
from lab.replica.playbook import Event, inspect_playbook
from lab.replica.tasks import PlannedTask
from lab.schema.scripts.export_runner import predict_error, run_statements_strictly
from lab.schema.scripts.invalid_objects import require_nothing_newly_invalid
from lab.verify.change.migrations import apply_migration, roll_back_liquibase
from lab.verify.change.planned import SITE, PlannedProductionChange
from lab.verify.change.sql import SqlScript
from lab.verify.change.tool_container import ensure_java_image
from lab.verify.checks.hidden_effects import find_altered_incomplete_tables, find_hidden_effects, read_names
from lab.verify.checks.passed_over import describe_untried_sql
from lab.verify.checks.playbooks import PackageReader, check_playbooks
from lab.verify.checks.repairs import leave_out_old_triggers, list_repairs, require_repairs_compile
from lab.verify.checks.tasks import require_no_obstacles
from lab.verify.findings import Finding
from lab.verify.replica.ansible_events import ansible_task_error_message, list_ignored_failures, list_unrun_parts

ANSIBLE_ERROR = re.compile(r"\[ERROR\]: ([^\x1b\n]+)")
OBJECTS = "SELECT object_name FROM user_objects"


def prepare_change(change: PlannedProductionChange, settings: LabSettings, say: Say) -> None:
    """Check that a change can be made, as far as that is possible without a replica, and download its packages.

    Raise StepFailed if it cannot.
    """
    validate_change(change, settings, lambda: read_package_lists(fetch_package_repository(change.packages, say)))
    if change.migration:
        ensure_java_image(connect(say), say)


def offer_packages_of_change(replica: SiteReplica, change: PlannedProductionChange, say: Say) -> None:
    """Give a new replica the repository with the change's packages, if the change has a playbook.

    Call this before the first snapshot of the settings, so that the repository does not count as part of the change.
    """
    if change.playbook or change.back_playbook:
        archive = fetch_package_repository(change.packages, say)
        offer_repository_to_servers(replica, archive, replica.topology.hosts_without_cold_spares)


def validate_change(
    change: PlannedProductionChange, settings: LabSettings, read_packages: PackageReader | None = None
) -> list[PlannedTask]:
    """Check the change's SQL scripts and Ansible playbooks for errors, without running them.

    The rollback scripts are checked too. SQL is checked only if the database engine supports this.
    Return the playbooks' tasks. Raise one StepFailed for all obstacles. For `read_packages`, see `check_playbooks`.
    """
    errors = []
    for script in filter(None, (change.sql, change.back_sql) if CAPABILITIES[settings.engine].own_grammar else ()):
        for statement in script.statements:
            if error := predict_error(statement):
                errors.append(StepFailed(error, where=statement.place_and_start))
    tasks, obstacles = check_playbooks(change, settings, read_packages)
    require_no_obstacles([*errors, *obstacles], tasks)
    return tasks


def apply_change(
    replica: SiteReplica, change: PlannedProductionChange, playbook_variables: Mapping[str, str] | None = None
) -> list[Finding]:
    """Apply a planned change to a running replica, and describe its parts that were not run as written.

    Set the Ansible variables, run the playbook, the SQL script and the migrations, and install the application release,
    in this order. Raise StepFailed if a step fails, or may break an object that the replica has left out.
    """
    left_out = replica.database.read_schema_load().left_out if change.sql or change.migration else []
    names = read_names(replica.database) if left_out else set()
    repairs = list_repairs(change, replica.database) if left_out else []
    if change.variables:
        _apply_variables(replica, merge_ansible_group_variables(replica.settings.variables, change.variables), change)
    not_applied = _run_playbook(replica, change, change.playbook, playbook_variables) if change.playbook else []
    if change.project:
        not_applied += map(
            Finding.not_tried, change.project.describe_declined(change.make_inventory(replica.topology).names)
        )
    if change.sql:
        not_applied += _run_sql(replica, change, change.sql)
    if change.migration:
        not_applied += apply_migration(replica, change.migration)
    if left_out:
        require_repairs_compile(repairs, replica.database)
        left_out = [item for item in left_out if item not in repairs]
        now = read_names(replica.database)
        hidden = find_hidden_effects(names - now, left_out, replica.site.schema_statements)
        for problem in (*hidden, *find_altered_incomplete_tables((), names ^ now, left_out)):
            raise StepFailed(problem)
    if change.release:
        _install_release(replica, change.release)
    return not_applied


def roll_back(
    replica: SiteReplica,
    change: PlannedProductionChange,
    original_variables: Variables,
    playbook_variables: Mapping[str, str] | None = None,
) -> list[Finding]:
    """Undo a change in reverse order: release, migrations, SQL, playbook, then Ansible variables.

    `original_variables` holds the original variables.
    Return findings for the parts that were not run as written. Raise StepFailed if a step fails.
    """
    not_applied: list[Finding] = []
    if change.release:
        _install_release(replica, PROJECT)
    if change.migration and change.has_liquibase_rollback:
        not_applied += roll_back_liquibase(replica, change.migration)
    if change.back_sql:
        not_applied += _run_sql(replica, change, change.back_sql, is_rollback=True)
    if change.back_playbook:
        not_applied += _run_playbook(replica, change, change.back_playbook, playbook_variables)
    if change.variables:
        _apply_variables(replica, original_variables, change)
    return not_applied


def _run_playbook(
    replica: SiteReplica, change: PlannedProductionChange, playbook: Path, variables: Mapping[str, str] | None
) -> list[Finding]:
    events = list[Event]()
    with production_surroundings(replica, change.make_inventory(replica.topology), change.project) as options:
        result = replicas.apply(replica, playbook, variables, on_event=events.append, check=False, limit="", **options)
        ignored = list_ignored_failures(events)
        tasks = inspect_playbook(playbook, options["inventory"], change.ansible_environment)[0] if ignored else []
    errors = {message: event["event_data"] for event in events if (message := ansible_task_error_message(event))}
    if errors:
        places = (f"{message} ({playbook.name}: {data['task']}, {data['host']})" for message, data in errors.items())
        raise StepFailed(SEMICOLON.join(places))
    if not result.ok:
        reasons = ANSIBLE_ERROR.findall(result.log.read_text(errors="replace"))
        raise StepFailed(reasons[-1] if reasons else _("{} aborted").format(playbook.name), where=str(result.log))
    if all(task.status == "skipped" or task.name == "Gathering Facts" for task in result.tasks):
        todo = _("Check its `hosts` and `when`")
        raise StepFailed(_("No task ran on any server"), where=playbook.name, todo=todo)
    idle = list_unrun_parts(events)
    message = _("a part of {} ran on no server: {}")
    notes = [Finding.not_tried(message.format(playbook.name, SEMICOLON.join(idle)))] if idle else []
    return [*report_ignored_failures(playbook, ignored, tasks), *notes]


def report_ignored_failures(
    playbook: Path, ignored: Iterable[tuple[str, str]], tasks: Sequence[PlannedTask]
) -> Iterator[Finding]:
    """Yield a finding for each ignored failure. It needs acceptance, unless the task only asks for another's `when`."""
    asked = set(re.findall(r"\w+", " ".join(task.conditions for task in tasks)))
    questions = {task.place.partition(": ")[0] for task in tasks if asked.intersection(task.registers)}
    for path, name in ignored:
        message = _("a part of {} failed on every server, and that was ignored: {}").format(playbook.name, name)
        if Path(path).name in questions:
            yield Finding.not_tried(message, _("the task `{}` failed on every server").format(name))
        else:
            yield Finding.needs_acceptance(message, name)


def _apply_variables(replica: SiteReplica, variables: Variables, change: PlannedProductionChange) -> None:
    """Set the Ansible variables, and rerun the Ansible roles on the server groups that the change affects."""
    replica.change_settings(variables=variables)
    tags = ("settings", "configure", "run")  # `settings` marks the tasks that put a variable's value into the image
    replicas.apply(replica, SITE, tags=tags, limit=_format_ansible_limit(replica, *change.variables))


def _format_ansible_limit(replica: SiteReplica, *groups: str) -> str:
    """Return the value for Ansible's `--limit` option that selects these server groups.

    If the application servers are selected, those of the disaster-recovery site are selected too.
    """
    return ",".join([*groups, *(["standby_appservers"] if replica.settings.standby and "appservers" in groups else [])])


def install_emergency_release(replica: SiteReplica, change: PlannedProductionChange) -> None:
    """Give the emergency server the change's release, if it has one. Raise StepFailed if that fails."""
    playbook = ANSIBLE / "emergency_release.yml"
    if change.release and (payload := pack_code_for_ansible_role("app_server", change.release)):
        replicas.apply(replica, playbook, payload.ansible_variables())
    elif change.programs:
        replicas.apply(replica, playbook, replica.site.ansible_variables_for_release(change.programs))


def _install_release(replica: SiteReplica, release: Path) -> None:
    """Install an application release on the application servers, updating one instance at a time."""
    payload = pack_code_for_ansible_role("app_server", release)
    replicas.apply(
        replica,
        SITE,
        payload.ansible_variables() if payload else {},
        tags=("bake", "configure", "run"),
        limit=_format_ansible_limit(replica, "appservers"),
    )


def _run_sql(
    replica: SiteReplica, change: PlannedProductionChange, script: SqlScript, *, is_rollback: bool = False
) -> list[Finding]:
    """Run an SQL script as the schema owner, then recompile and check the schema's objects.

    Raise StepFailed if a statement or a compilation fails. Earlier statements are not undone.
    """
    statements = leave_out_old_triggers(script.statements, replica.database) if is_rollback else script.statements
    missing = replica.database.read_schema_load().missing_objects
    try:
        with (
            connect_as_schema_owner(replica) as connection,
            require_nothing_newly_invalid(connection, script.name, missing),
        ):
            before = {name for (name,) in connection.cursor().execute(OBJECTS)}
            result = run_statements_strictly(connection, statements)
            after = {name for (name,) in connection.cursor().execute(OBJECTS)}
    except oracledb.Error as error:
        raise StepFailed(str(error).splitlines()[0], where=script.name) from None
    new_objects = before - after if is_rollback else after - before
    return list(describe_untried_sql(change, result, new_objects, replica.site.owner, is_rollback=is_rollback))
