"""The description of a hospital's real servers; ansible/inventory/production.example explains every value."""

import re
import shlex
from collections import Counter
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Annotated, Any

from pydantic import AfterValidator, Field, SecretStr, ValidationInfo

from lab.core.errors import BadInput
from lab.core.settings import ANSIBLE, WORKING_FOLDER, selected_site_folder
from lab.core.suffixes import find_file
from lab.core.text import COLON, SEMICOLON, Text, _
from lab.core.textfile import read_password_file
from lab.core.yamlfile import StrictYamlModel, load_yaml_unvalidated, validate_as_type
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import ManualCommand
from lab.plan.inventory import InventoryHost, find_inventory_file, read_inventory_hosts
from lab.plan.servers import name_replica_servers

EXAMPLE = ANSIBLE / "inventory" / "production.example"
TIMEOUT_SUFFIXES = ("_timing", "_timing_overrides", "_timeout", "_interval", "_every", "_looks")
GROUPS = ("dbservers", "appservers", "spares", "emergency", "standby", "standby_appservers")
# Ansible's other names for the variables of a connection.
ALIASES = {
    "ansible_ssh_host": "ansible_host",
    "ansible_ssh_port": "ansible_port",
    "ansible_ssh_user": "ansible_user",
    "ansible_private_key_file": "ansible_ssh_private_key_file",
}
PACEMAKER_COMMAND = re.compile(r"(?<!\S)(crm_\w|pacemaker)")
SEE_EXAMPLE = _("See ansible/inventory/production.example/hosts.yml")


def _resolve_path_in_inventory_folder(path: Path, info: ValidationInfo) -> Path:
    return Path(info.context or "", path.expanduser())


def _require_valid_shell_quoting(command: str) -> str:
    shlex.split(command)
    return command.strip()


LocalFile = Annotated[Path, AfterValidator(_resolve_path_in_inventory_folder)]
ShellText = Annotated[str, AfterValidator(_require_valid_shell_quoting)]


class NightlyJobCheckSettings(StrictYamlModel):
    """The settings for checking that a nightly job, such as a backup, has succeeded.

    Attributes:
        files: The path of the job's output. If the file name has wildcards, the newest match is checked.
        log: The path of the job's log. Its file name may also have wildcards. Without it, the job is not checked.
        success: The text that must appear in the last lines of the log.
        hours: The maximum age of the output and of the log, in hours.
    """

    files: str = Field(pattern="^/")
    log: str = Field("", pattern="^/")
    success: str = "successfully completed"
    hours: float = 30


class DatabaseLogon(StrictYamlModel):
    """The address of a database, and the user that the health checks log on as."""

    dsn: str
    user: str
    password_file: LocalFile | None = None


class DataGuardSettings(DatabaseLogon):
    """The logon to a physical standby of Data Guard, and the lag that is allowed.

    Attributes:
        sysdg: Whether to log on AS SYSDG. A standby that is only mounted admits no ordinary user.
        max_lag: The seconds of lag above which the standby is reported.
        delay: The seconds by which apply is delayed on purpose.
    """

    sysdg: bool = False
    max_lag: float = Field(default=60, gt=0)
    delay: float = Field(default=0, ge=0)


class DatabaseConnectionSettings(DatabaseLogon):
    """The connection details of a database user that may read DBA_USERS.

    Attributes:
        accounts: The database accounts that the hospital's applications need.
    """

    accounts: tuple[str, ...] = ()


class RacSettings(StrictYamlModel):
    """What a healthy RAC looks like. The checks log on as the user of `database`.

    Attributes:
        scan: The SCAN name.
        scan_addresses: The number of addresses that the SCAN name should have.
        instances: The number of instances that should be open.
        services: The preferred instances of each service. An empty list means all instances.
    """

    scan: str = Field(pattern=r"^\w[\w.-]*$")
    port: int = Field(default=1521, gt=0, lt=65536)
    scan_addresses: int = Field(default=3, gt=0)
    instances: int = Field(default=2, gt=0)
    services: dict[Annotated[str, Field(pattern=r"^[\w.$#-]+$")], tuple[str, ...]] = Field(min_length=1)


class ProductionServerSettings(StrictYamlModel):
    """The settings of one server in the inventory of the hospital's production servers.

    Attributes:
        group: The part that it plays in the plan: one of `GROUPS`. A server with two parts is described twice.
        groups: All groups that contain it, the hospital's own too.
        timeouts: The variables of Ansible roles that set time-outs and intervals.
        passwords: Passwords, set only for servers of the replica. Production servers use password files.
    """

    name: str
    group: str
    groups: tuple[str, ...] = Field(default_factory=lambda values: (values["group"],))
    timeouts: dict[str, int | float | str | dict[str, int | float]] = {}
    passwords: dict[str, SecretStr] = {}
    ansible_host: str = Field(pattern=r"^\w[\w.:-]*$")
    ansible_port: int | None = None
    ansible_user: str = ""
    ansible_ssh_private_key_file: LocalFile | None = None
    ansible_ssh_common_args: ShellText = ""
    ssh: bool = True
    sudo: bool = False
    accounts: dict[str, str] = {}
    commands: dict[str, ShellText] = {}
    path: tuple[str, ...] = ()
    bmc: str = Field(default="", pattern=r"^https://[^/@\s]+/\S+$")
    bmc_user: str = "admin"
    bmc_password_file: LocalFile | None = None
    bmc_authority: LocalFile | None = None
    fence_test: ShellText = "/usr/local/sbin/test-fencing"
    units: tuple[str, ...] = ("pacemaker", "corosync-qdevice", "corosync-qnetd")
    same_files: tuple[str, ...] = ()
    certificates: tuple[str, ...] = ()
    versions: dict[str, str] = {}
    lab_engine: str = ""
    db_vip: str = ""
    cluster_resources: tuple[str, ...] = ("database", "storage", "vip")
    database: DatabaseConnectionSettings | None = None
    rac: RacSettings | None = None
    data_guard: DataGuardSettings | None = None
    data: str = ""
    backup: NightlyJobCheckSettings | None = None
    nightly_copy: NightlyJobCheckSettings | None = None
    base_data: NightlyJobCheckSettings | None = None

    def find_substituted_start(self, run: str) -> str:
        """Return the longest key of `commands` with which a command of the plan begins, or "" if there is none."""
        return max((start for start in self.commands if _command_starts_with_words(run, start)), key=len, default="")

    @property
    def has_pacemaker(self) -> bool:
        """Whether Pacemaker manages the database, if this is a database server."""
        return bool(self.cluster_resources) and not self.rac

    def lacks_pacemaker_for(self, run: str) -> bool:
        """Tell whether a command is Pacemaker's, and this server is described without it, as a RAC node is."""
        return not self.has_pacemaker and bool(PACEMAKER_COMMAND.search(run))

    def adapt_manual_command(self, manual_command: ManualCommand) -> ManualCommand:
        """Return a runbook command with the command line and the account that this server uses for it.

        The result's `run` is empty if the inventory says that the server has no equivalent command.
        """
        start = self.find_substituted_start(manual_command.run)
        run = self.commands.get(start, manual_command.run).replace("{host}", self.name)
        user = self.accounts.get(manual_command.user, manual_command.user)
        if not start and self.lacks_pacemaker_for(run):
            run = ""
        if run and self.ssh and manual_command.user == "root" != user and not _command_starts_with_words(run, "sudo"):
            run = f"sudo sh -c {shlex.quote(run)}" if re.search(r"&&|\|\||;|\n", run) else f"sudo {run}"
        return replace(manual_command, run=run, user=user)

    def read_password(self, service: str, file: Path | None) -> str:
        """Return the password for this server's BMC or database; `service` is "bmc" or "database".

        The password is read from `file`, unless it is already in `self.passwords`. Raises BadInput if the
        file is missing or other users have access to it.
        """
        if service in self.passwords:
            return self.passwords[service].get_secret_value()
        if file is None or not file.is_file():
            raise BadInput(_("A password file is missing"), where=str(file or service))
        if file.stat().st_mode & 0o077:
            raise BadInput(
                _("Others can read a password file"), todo=_("Run `chmod 600 {}`").format(shlex.quote(str(file)))
            )
        return read_password_file(file, may_be_empty=True)


SERVER_KEYS = ProductionServerSettings.model_fields.keys() - {"name", "group", "groups", "timeouts", "passwords"}


def _add_server_keys_to_schema(schema: dict[str, Any]) -> None:
    """Add the names of a server's settings to the inventory's JSON schema, as optional properties.

    They are optional because each can be set for all servers, for a group or for a single host.
    """
    schema["properties"] = {name: {} for name in sorted(SERVER_KEYS)}


ServerValues = Annotated[dict[str, Any], Field(json_schema_extra=_add_server_keys_to_schema)] | None


class ServerGroup(StrictYamlModel):
    """Servers of one kind, and the values that they share."""

    hosts: dict[str, ServerValues] | None = None
    children: dict[str, ServerGroup | None] | None = None
    vars: ServerValues = None


InventoryFile = dict[str, ServerGroup]  # the schema for editors; Ansible reads the file


def default_production_inventory() -> Path | None:
    """Return the default folder of the production inventory, or None if it does not exist."""
    folder = (selected_site_folder() or WORKING_FOLDER / "ansible" / "inventory") / "production"
    return folder if folder.is_dir() else None


def read_production_inventory(inventory: Path) -> list[ProductionServerSettings]:
    """Read the servers of the plan's groups from an Ansible inventory, or from its folder. Raises BadInput."""
    path = find_inventory_file(inventory)
    servers = []
    for host in read_inventory_hosts(path, GROUPS):
        try:
            servers += _parse_host(host, path.parent)
        except BadInput as error:
            raise BadInput(COLON.join([host.name, error.what]), where=str(path), todo=SEE_EXAMPLE) from None
    if not servers:
        what = _("The inventory has no servers in the groups {}").format(", ".join(GROUPS))
        raise BadInput(what, where=str(path), todo=_("Make your own groups their `children`"))
    return servers


def list_notes_on_inventory(inventory: Path | None) -> list[Text]:
    """Return sentences on what the lab and its replica do not take from an inventory, if there is one."""
    if not inventory:
        return []
    return [*_describe_unused_parts(inventory), *describe_replica_shape(inventory)]


def _describe_unused_parts(inventory: Path) -> list[Text]:
    """Return sentences that name the servers and variables of an inventory that the lab ignores. Raises BadInput."""
    hosts = []
    variables: set[str] = set()
    for host in read_inventory_hosts(find_inventory_file(inventory)):
        if set(GROUPS).isdisjoint(host.groups):
            hosts.append(host.name)
        else:
            variables |= host.variables.keys() - SERVER_KEYS - ALIASES.keys() - _read_timeout_variable_names()
    sentences = {
        _("These servers are in no group of the plan, and get neither checks nor commands: {}."): hosts,
        _("These variables of the inventory are not settings of the lab: {}."): sorted(variables),
    }
    return [sentence.format(", ".join(names)) for sentence, names in sentences.items() if names]


def describe_replica_shape(inventory: Path) -> list[Text]:
    """Return a sentence if a described group has more or fewer servers than the replica's. Raises BadInput."""
    if inventory.absolute().with_name("inventory").is_dir():  # the site's own, which the replica follows
        return []
    differences = []
    for group, count in Counter(server.group for server in read_production_inventory(inventory)).items():
        in_replica = len(name_replica_servers([group]))
        if count != in_replica:
            differences.append(_("{} in {}, where you have {}").format(in_replica, group, count))
    sentence = _("The replica keeps its own names and numbers of servers: {}.")
    return [sentence.format(SEMICOLON.join(differences))] if differences else []


def _parse_host(host: InventoryHost, folder: Path) -> list[ProductionServerSettings]:
    """Describe a host once for each of the plan's groups that contains it. Raises BadInput."""
    # A spare is off, even where the hospital lists it among its application servers.
    groups = [group for group in host.groups if group != "appservers" or "spares" not in host.groups]
    parts = [group for group in GROUPS if group in groups]
    servers = []
    for group in parts:
        values = _pick_settings(host) | {"name": host.name, "group": group, "groups": groups}
        if values.get("rac") and group == "dbservers":
            if not values.get("database"):
                raise BadInput(_("`rac` needs the logon under `database`"))
            values = {"cluster_resources": [], "units": [], **values}  # the defaults are Pacemaker's
        server = validate_as_type(ProductionServerSettings, values, context=folder)
        _validate_substituted_commands(server, folder)
        servers.append(server)
    return servers


def _pick_settings(host: InventoryHost) -> dict[str, Any]:
    """Return those of a host's variables that the lab uses. Raises BadInput."""
    values: dict[str, Any] = {"ansible_host": host.name, "timeouts": {}}
    for name, value in host.variables.items():
        if name in _read_timeout_variable_names():
            values["timeouts"][name] = host.fill_templates(value)
        elif name in SERVER_KEYS or name in ALIASES:
            values[ALIASES.get(name, name)] = host.fill_templates(value)
        elif name == "bmc_password":  # a secret must not be left in a file for Git
            raise BadInput(_("unknown key {!r}").format(name))
    return values


def _validate_substituted_commands(server: ProductionServerSettings, folder: Path) -> None:
    """Raise BadInput if one of a server's own commands replaces nothing."""
    commands = []
    site = folder.absolute().parent  # `lab site check FOLDER` reads a site that is not the selected one
    plan = read_emergency_plan(site_plan=site / "plan" if find_file(site / "site.yml").is_file() else None)
    for clause in plan.clauses.values():
        commands += [entry for entry in clause.hand if isinstance(entry, ManualCommand)]
    for start in server.commands:
        if not any(_command_starts_with_words(command.run, start) for command in commands):
            raise BadInput(_("No command of the plan begins with {!r}").format(start))


def _command_starts_with_words(command: str, prefix: str) -> bool:
    return f"{command} ".startswith(f"{prefix} ")


@cache
def _read_timeout_variable_names() -> set[str]:
    defaults = (load_yaml_unvalidated(path) for path in ANSIBLE.glob("roles/*/defaults/main.yml"))
    return {name for names in defaults for name in names if name.endswith(TIMEOUT_SUFFIXES)}
