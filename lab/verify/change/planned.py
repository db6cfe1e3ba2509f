"""A change that is planned for production, as a file. docs/how-to/verify.md has examples."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from itertools import chain
from pathlib import Path
from typing import Annotated, Any, Literal, cast

from pydantic import AfterValidator, Field, StrictInt, ValidationInfo

from lab.core.errors import BadInput, format_valid_choices_hint, suggest_names
from lab.core.privacy import mask_secrets
from lab.core.settings import ANSIBLE, Variables, merge_ansible_group_variables
from lab.core.text import _
from lab.core.topology import Topology
from lab.core.yamlfile import (
    StrictYamlModel,
    load_yaml_unvalidated,
    make_pydantic_validator,
    read_and_validate_yaml,
    read_site_text,
    validate_as_type,
)
from lab.core.yamlvalues import AnsibleValue
from lab.replica.images.content import list_ansible_roles_for_group
from lab.site.ansible_project import REST, AnsibleProject, find_project_root, list_value_folders
from lab.site.inventory import FOLDER as INVENTORY
from lab.site.loader import read_site
from lab.site.playbook_inventory import PlaybookInventory
from lab.site.site import Site
from lab.site.values import ClusterTimings, validate_package_name
from lab.verify.change.migrations import Migration
from lab.verify.change.sql import SqlScript, read_change_script

SITE = ANSIBLE / "site.yml"
NO_WAY_BACK = _("the change has no way back")


@dataclass(frozen=True)
class PlannedProductionChange:
    """A change that is planned for production, and its rollback.

    Attributes:
        variables: The Ansible role variables to set, by server group.
        release: The folder of a new application release. None if `variables` installs the release.
        back_playbook: The playbook that undoes `playbook`.
        back_sql: The SQL script that undoes `sql` and `migration`.
        is_irreversible: Whether the file says `back: none`. No part of the change is then rolled back.
        migration: The Flyway or Liquibase migrations to run.
        programs: The folder of the new release, regardless of how the release is installed.
        packages: The Debian packages that the playbooks need: `name`, `name=version`, or the path of a .deb file.
        groups: For each of production's group names, the replica's groups and servers in it.
        hosts: For each of production's host names, the replica's server.
        project: Where the playbooks' roles and values lie in production. None without a playbook.
        is_site_version: Whether this only describes a new version of a site, which is built and not applied.
        site_parts: For such a version, the files and folders at the top of the site that differ.
        site: The site that the change is for.
        accepted: The names of the untried things that the file accepts, or for a site's version its site.yml.
    """

    title: str = "no change"
    variables: Variables = field(default_factory=dict)
    playbook: Path | None = None
    sql: SqlScript | None = None
    release: Path | None = None
    back_playbook: Path | None = None
    back_sql: SqlScript | None = None
    programs: Path | None = None
    packages: tuple[str | Path, ...] = ()
    is_site_version: bool = False
    migration: Migration | None = None
    groups: Mapping[str, list[str]] = field(default_factory=dict)
    hosts: Mapping[str, str] = field(default_factory=dict)
    site_parts: tuple[str, ...] = ()
    is_irreversible: bool = False
    project: AnsibleProject | None = None
    accepted: tuple[str, ...] = ()
    site: Site | None = field(default=None, repr=False, compare=False)

    def make_inventory(self, topology: Topology) -> PlaybookInventory:
        """Return what the change's playbooks see of the replica: its running servers, also under production's names."""
        return PlaybookInventory(topology, topology.hosts_without_cold_spares, self.hosts, self.groups, self.project)

    @property
    def can_break_fallbacks(self) -> bool:
        """Whether it changes the schema or the programs that the fallback systems copy, open and merge."""
        site_parts = {"schema", "operations", "emergency"}.intersection(self.site_parts)
        return bool(self.sql or self.migration or self.release or self.programs or site_parts)

    @property
    def is_only_sql(self) -> bool:
        """Whether it changes the schema or its data, and nothing on a server."""
        touches_servers = self.variables or self.playbook or self.back_playbook or self.release
        return self.site_parts == ("schema",) or bool((self.sql or self.migration) and not touches_servers)

    @property
    def is_only_playbook(self) -> bool:
        """Whether it has a playbook, and no variables, SQL or release."""
        return bool(self.playbook) and not (self.variables or self.can_break_fallbacks)

    @property
    def ansible_environment(self) -> dict[str, str]:
        """The environment variables with which Ansible finds the playbooks' roles."""
        return self.project.environment if self.project else {}

    @cached_property
    def script_texts(self) -> Mapping[Path, str]:
        """The text of each playbook, SQL script and migration of the change and of its rollback."""
        texts = {}
        for part in (self.playbook, self.sql, self.migration, self.back_sql, self.back_playbook):
            if isinstance(part, SqlScript):
                texts[part.path] = "\n/\n".join(statement.sql for statement in part.statements)
            elif isinstance(part, Migration):
                texts |= part.scripts
            elif part:
                texts[part] = read_site_text(part)
        return texts

    @property
    def has_liquibase_rollback(self) -> bool:
        """Whether the change has a Liquibase changelog, and no SQL script that replaces Liquibase's own rollback."""
        return bool(self.migration and self.migration.changelog and not self.back_sql)

    @property
    def description_lines(self) -> list[str]:
        """A description of the change, with one line of text for each variable, script and application release."""
        files = ((_("playbook {}"), self.playbook), (_("SQL script {}"), self.sql))
        named = (
            *files,
            (_("migrations in {}"), self.migration.folder if self.migration else None),
            (_("release {}"), self.programs),
        )
        settings = [mask_secrets(f"{group}: {name} = {value}") for group, name, value in self.variables_for_display]
        settings += [_("package {}").format(Path(package).name) for package in self.packages]
        names = {**self.hosts, **{name: ", ".join(members) or "-" for name, members in self.groups.items()}}
        settings += [_("{} on the replica: {}").format(*item) for item in names.items()]
        if self.project and self.project.values:
            settings.append(_("the values in {}").format(self.project.values.name))
        return settings + [template.format(path.name) for template, path in named if path]

    @property
    def rollback_steps(self) -> list[str]:
        """Descriptions of the steps that undo the change, or one line that says that there are none."""
        if self.is_irreversible:
            return [NO_WAY_BACK]
        steps: list[str] = [_("Install the former release")] if self.programs or not self.description_lines else []
        steps += [_("Run {}").format("liquibase rollback-count")] if self.has_liquibase_rollback else []
        steps += [_("Run {}").format(path.name) for path in (self.back_sql, self.back_playbook) if path]
        steps += [_("On {}, restore {}").format(group, name) for group, name, _unused in self.variables_for_display]
        return steps

    @property
    def variables_for_display(self) -> list[tuple[str, str, Any]]:
        """The group, name and value of each variable, without passwords and without what installs a release."""
        hidden = ("app_server_own", "app_server_database_user") if self.programs else ()
        settings = ((group, *item) for group, values in self.variables.items() for item in values.items())
        return [
            (group, name, "…" if "password" in name else value) for group, name, value in settings if name not in hidden
        ]


def _resolve_existing_path(name: Path, info: ValidationInfo) -> Path:
    path: Path = (cast(Path, info.context) / name).resolve()
    if not (any(path.glob("*")) if info.field_name in ("release", "tool", "folder", "values") else path.is_file()):
        message = _("{!r} was not found. Name it from the change's own folder")
        raise ValueError(message.format(str(name)))
    return path


def _validate_package(package: str, info: ValidationInfo) -> str:
    validate_package_name(package)
    return str(_resolve_existing_path(Path(package), info)) if package.endswith(".deb") else package


def _validate_variables(variables: Variables) -> Variables:
    groups = sorted({name.strip() for play in load_yaml_unvalidated(SITE) for name in str(play["hosts"]).split(",")})
    for group, values in variables.items():
        if group not in groups:
            raise BadInput(
                _("no group of servers is called {!r}").format(group), todo=format_valid_choices_hint(groups)
            )
        specs = (
            load_yaml_unvalidated(ANSIBLE / "roles" / role / "meta" / "argument_specs.yml")
            for role in list_ansible_roles_for_group(SITE, group)
        )
        allowed = [name for spec in specs for name in spec["argument_specs"]["main"].get("options", {})]
        for name in sorted(values.keys() - set(allowed)):
            message = _("no role of {} has {!r}").format(group, name)
            raise BadInput(message, todo=suggest_names(name, allowed))
        validate_as_type(ClusterTimings, values.get("db_cluster_timing_overrides", {}))
    return variables


RelativePath = Annotated[Path, AfterValidator(_resolve_existing_path)]


class PlaybookAndSqlPaths(StrictYamlModel):
    """A playbook and an SQL script, with paths relative to the change file."""

    playbook: RelativePath | None = Field(None, description="An Ansible playbook.")
    sql: RelativePath | None = Field(None, description="Run as the hospital's schema.")


class MigrationSection(StrictYamlModel):
    """Flyway migrations or a Liquibase changelog, with paths relative to the change file."""

    tool: RelativePath = Field(description="The folder of your Flyway or Liquibase, with Oracle's JDBC driver.")
    folder: RelativePath = Field(description="Flyway's location, or Liquibase's search path.")
    changelog: str = Field("", description="Only for Liquibase: the main changelog, relative to `folder`.")
    applied: str | StrictInt = Field("", description="The Flyway version or Liquibase tag that production already has.")
    config: RelativePath | None = Field(None, description="The tool's configuration file.")


def _read_migration(section: MigrationSection) -> Migration:
    """Return the migration that a change file describes. Raise BadInput if the tool could not run all of it."""
    migration = Migration(**{**dict(section), "applied": str(section.applied)})
    for jar in ("liquibase*.jar" if section.changelog else "flyway-commandline*.jar", "ojdbc*.jar"):
        if not any(section.tool.rglob(jar)):
            todo = _("Name the unpacked command-line tool with Oracle's driver, and for Liquibase a `changelog`")
            raise BadInput(_("`tool` has no {}").format(jar), todo=todo)
    for path in section.folder.rglob("*"):  # Flyway would skip a link that leads nowhere in its container
        if path.is_symlink():
            raise BadInput(_("{} is a symbolic link").format(path.name), todo=_("Put a copy into `folder`"))
    scripts = [path.relative_to(section.folder) for path in migration.scripts]
    if not scripts or (section.changelog and Path(section.changelog) not in scripts):
        what = _("`folder` has no new migration {}").format(section.changelog or "V*__*.sql")
        raise BadInput(what, todo=_("Check the files' names and `applied`"))
    return migration


def _validate_migration(section: MigrationSection) -> MigrationSection:
    _read_migration(section)
    return section


class ChangeFile(PlaybookAndSqlPaths):
    """The YAML file that describes a planned production change and its rollback, for `lab verify` to test."""

    title: str = Field("", coerce_numbers_to_str=True)
    variables: Annotated[dict[str, dict[str, AnsibleValue]], make_pydantic_validator(_validate_variables)] = Field(
        {}, description="Of roles, by group."
    )
    migration: Annotated[MigrationSection, make_pydantic_validator(_validate_migration)] | None = Field(
        None, description="Flyway migrations or a Liquibase changelog, run by your own copy of the tool."
    )
    release: RelativePath | None = Field(None, description="A folder with the application's next release.")
    packages: list[Annotated[str, AfterValidator(_validate_package)]] = Field(
        [], description="The Debian packages that the playbooks install: NAME, NAME=VERSION or FILE.deb."
    )
    groups: dict[str, list[str]] = Field(
        {}, description="For each of production's groups in the playbooks, the replica's groups or servers."
    )
    hosts: dict[str, str] = Field(
        {}, description="For each of production's hosts in the playbooks, the replica's server."
    )
    values: RelativePath | None = Field(None, description="The folder with production's group_vars/ and host_vars/.")
    unread_values: list[Path] | Literal["rest"] = Field(
        [], description="Files and folders with values that the playbooks shall go without, or `rest` for all."
    )
    back: PlaybookAndSqlPaths | Literal["none"] = Field(
        default_factory=lambda: PlaybookAndSqlPaths.model_validate({}),
        description="What takes the change back, or `none` if it has no way back.",
    )
    accept_untried: list[Annotated[str, Field(coerce_numbers_to_str=True)]] = Field(
        [], description="What the replica cannot try and you accept, by the names that the answer gives."
    )


def _require_rollback_or_none(file: ChangeFile, where: str) -> None:
    """Raise BadInput if a script has no rollback, unless the file says that the change has no way back."""
    if file.back == "none":
        return
    is_flyway = file.migration and not file.migration.changelog  # Liquibase has its own rollback
    needed = {"playbook": file.playbook, "sql": file.sql or is_flyway}
    keys = [key for key, script in needed.items() if script]
    if not all(getattr(file.back, key) for key in keys):
        example = ", ".join(f"{key}: FILE" for key in keys)
        todo = _("Write `back: {{{}}}`, or `back: none` if the change has no way back").format(example)
        raise BadInput(_("A rollback is missing"), where=where, todo=todo)


def _require_valid_names(file: ChangeFile, topology: Topology, where: str) -> None:
    """Raise BadInput unless `groups` and `hosts` give new names to running servers of the replica."""
    servers = [host.name for host in topology.hosts_without_cold_spares]
    servers += [alias for alias, name in topology.aliases.items() if name in servers]
    groups = list(dict.fromkeys(group for host in topology.hosts_without_cold_spares for group in host.groups))
    for names, known in ((file.hosts.values(), servers), (chain(*file.groups.values()), groups + servers)):
        for name in sorted(set(names) - set(known)):
            what = _("The replica has no running server or group {!r}").format(name)
            raise BadInput(what, where=where, todo=suggest_names(name, known))
    taken = ["all", "localhost", *topology.raw["children"], *topology.hosts]
    for used in ([*taken, *file.groups, *file.hosts], list(file.hosts.values())):
        for name in (name for name in used if used.count(name) > 1):
            todo = _("Map only names that the replica does not have, and one host name to each server")
            raise BadInput(_("The name {!r} is used twice").format(name), where=where, todo=todo)


def _read_project(file: ChangeFile, path: Path, site: Site) -> AnsibleProject | None:
    """Return where the playbooks' roles and values lie. Raise BadInput if the file names values that nothing uses."""
    playbook = file.playbook or (None if file.back == "none" else file.back.playbook)
    if not playbook:
        if file.values or file.unread_values:
            raise BadInput(_("Only a playbook uses `values`"), where=str(path), todo=_("Add a `playbook`"))
        return None
    if file.values and not list_value_folders(file.values):
        todo = _("Name the folder that holds them")
        raise BadInput(_("`values` has no group_vars/ or host_vars/"), where=str(path), todo=todo)
    home = path.resolve().parent
    declined = REST if file.unread_values == REST else tuple((home / name).resolve() for name in file.unread_values)
    inventory = site.folder / INVENTORY if site.servers else None
    return AnsibleProject(find_project_root(path, playbook), home, playbook.parent, file.values, declined, inventory)


def read_planned_change_file(path: Path, site: Site | None = None) -> PlannedProductionChange:
    """Read and validate the YAML file that describes a planned change, and the SQL and migrations that it names.

    If the site installs its application through Ansible variables, a new release is converted to these
    variables. Raise BadInput if the file is invalid or changes nothing.
    """
    file = read_and_validate_yaml(path, ChangeFile, path.parent)
    if file.packages and not file.playbook:
        raise BadInput(_("Nothing installs the change's `packages`"), where=str(path), todo=_("Add a `playbook`"))
    if not (file.variables or file.playbook or file.sql or file.migration or file.release):
        what = _("The change changes nothing")
        raise BadInput(
            what,
            where=str(path),
            todo=format_valid_choices_hint(["variables", "playbook", "sql", "migration", "release"]),
        )
    site = site or read_site(None)
    _require_valid_names(file, site.topology.with_second_site, str(path))
    _require_rollback_or_none(file, str(path))
    back = PlaybookAndSqlPaths.model_validate({}) if file.back == "none" else file.back
    running = site.ansible_variables_for_release(file.release) if file.release else {}
    return PlannedProductionChange(
        title=mask_secrets(file.title or path.stem),
        variables=merge_ansible_group_variables(file.variables, {"appservers": running} if running else {}),
        playbook=file.playbook,
        sql=read_change_script(file.sql, site) if file.sql else None,
        migration=_read_migration(file.migration) if file.migration else None,
        release=None if running else file.release,
        back_playbook=back.playbook,
        back_sql=read_change_script(back.sql, site) if back.sql else None,
        is_irreversible=file.back == "none",
        programs=file.release,
        groups=file.groups,
        hosts=file.hosts,
        accepted=tuple(file.accept_untried),
        project=_read_project(file, path, site),
        site=site,
        packages=tuple(Path(package) if package.startswith("/") else package for package in file.packages),
    )
