"""The settings of one lab: its name, subnet, engine and size, and where its files are."""

from __future__ import annotations

import ipaddress
import json
import os
import re
import zlib
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.plugins import PrivacyPlugin, find_package, load_plugin
from lab.core.site_servers import SiteServers
from lab.core.text import _

DISTRIBUTION = "failover-lab"
# The folder that holds the package `lab`: a checkout, or the site-packages into which the wheel was installed.
PROJECT = Path(__file__).resolve().parents[2]
IS_INSTALLED = (PROJECT / "lab" / "_resources").is_dir()
# The folder with ansible/, ansible.cfg, changes/, docs/ and tests/rehearsals/.
RESOURCES = PROJECT / "lab" / "_resources" if IS_INSTALLED else PROJECT
# The folder with .lab/ and runs/. Docker's labels name it as the owner of a replica.
WORKING_FOLDER = Path(os.environ.get("LAB_FOLDER", "")).resolve() if IS_INSTALLED else PROJECT
if IS_INSTALLED:  # child processes start in other folders
    os.environ["LAB_FOLDER"] = str(WORKING_FOLDER)
    for _variable in filter(os.environ.get, ("LAB_STATE", "LAB_RUNS", "LAB_SITE")):
        os.environ[_variable] = os.path.abspath(os.environ[_variable])
ANSIBLE = RESOURCES / "ansible"
DEFAULT_NAME = "hospital"
DEFAULT_SUBNET = "10.213.0.0/20"
ENGINES = ("standin", "oracle-xe", "oracle-free")
SIZES = ("tiny", "small", "full")
ALLOWANCE_S_PER_GIB = 600  # several times what a nightly copy takes on two cores (`lab bench nightly`)
Variables = Mapping[str, Mapping[str, Any]]  # group of servers -> variables of their roles


@dataclass(frozen=True)
class LabSettings:
    """The settings of one lab, which `lab up` stores in the state directory for later commands.

    Attributes:
        subnet: An IPv4 network of /20 or larger, which is split into the lab's /24 networks.
        size: How much hospital data is generated.
        variables: For each host group, values that override the Ansible inventory's variables.
        site: The folder with the hospital's configuration. It is empty for the default site.
        addresses: Server or service name -> the last octet of its LAN address, to override the default.
        standby: Whether the replica has the second site, with the standby database.
        keep_standby: Whether the user asked for that site. If not, a rehearsal that does not need it removes it.
        data_gib: The measured size of a site's own data, rounded up. It is 0 if they are small.
        servers: The servers and addresses of a site's inventory.
    """

    name: str = DEFAULT_NAME
    subnet: str = DEFAULT_SUBNET
    engine: str = "standin"
    size: str = "small"
    variables: Variables = field(default_factory=dict)
    site: str = ""
    addresses: Mapping[str, int] = field(default_factory=dict)
    standby: bool = False
    keep_standby: bool = False
    data_gib: int = 0
    servers: SiteServers = field(default_factory=SiteServers)

    @property
    def data_allowance_s(self) -> int:
        """How much longer the lab waits for a step that reads or copies all data. The plan's limits do not change."""
        return ALLOWANCE_S_PER_GIB * self.data_gib

    @property
    def may_hold_real_data(self) -> bool:
        """Whether the replica can hold data of real patients, which the lab must mask."""
        return load_plugin(PrivacyPlugin, find_package(self.site)).real_data

    @property
    def state(self) -> Path:
        """The lab's own directory: secrets (0600), generated inventory, lock, logs."""
        return state_root_folder() / self.name

    @property
    def private_logs(self) -> Path:
        """The folder for texts that may name patients, with a folder for each run. The lab passes none of it on."""
        return self.state / "private"

    @property
    def inventory(self) -> Path:
        """The generated inventory directory that Ansible and testinfra read."""
        return self.state / "inventory"

    @property
    def secrets(self) -> Path:
        """The lab's generated secrets, a mode 0600 YAML file used as Ansible variables."""
        return self.state / "secrets.yml"

    @property
    def control_file(self) -> Path:
        """The result of the control experiment. It outlasts a reset, but not `lab down`."""
        return self.state / "control.json"

    @property
    def bmc_ca_file(self) -> Path:
        """The PEM file of the certificate authority for the lab's BMCs."""
        return self.state / "bmc-authority.pem"

    def settings_for_second_lab(self, suffix: str) -> LabSettings:
        """Return the settings for a second, identical lab with its own name and subnet."""
        short = self.name if len(self.name + suffix) < 20 else f"{self.name[:5]}{zlib.crc32(self.name.encode()):08x}"
        name = f"{short}-{suffix}"
        return replace(self, name=name, subnet=default_subnet(name))


def merge_ansible_group_variables(base: Variables, other: Variables) -> Variables:
    """Merge two mappings of Ansible variables by host group, and return the result.

    If both define the same variable for a group, the value from `other` is used.
    """
    return {group: {**base.get(group, {}), **other.get(group, {})} for group in {**base, **other}}


def state_root_folder() -> Path:
    """Return the folder for the state of all labs: $LAB_STATE, or .lab in the working folder."""
    return Path(os.environ.get("LAB_STATE") or WORKING_FOLDER / ".lab")


def make_state_folder(folder: Path) -> None:
    """Create a private folder. If it is in a `.lab`, close that to other users and to Git, wherever it lies."""
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    if (root := state_root_folder()).name == ".lab" and folder.is_relative_to(root):
        root.chmod(0o700)
        if not (root / ".gitignore").exists():
            (root / ".gitignore").write_text("*\n")


def selected_site_folder() -> Path | None:
    """Return the hospital's configuration folder that $LAB_SITE or `lab --site` selects.

    Return None if no folder is selected. The built-in sample hospital is then used.
    """
    folder = os.environ.get("LAB_SITE")
    return Path(folder).resolve() if folder else None


def select_site_from_stored_settings(name: str | None) -> None:
    """Set $LAB_SITE to the site folder that the lab `name` was built with.

    Do nothing if a site is already selected, or if that folder no longer exists.
    """
    with suppress(BadInput):  # reported later, by the code that needs the settings
        if not selected_site_folder() and (site := load_lab_settings(name).site) and Path(site).is_dir():
            os.environ["LAB_SITE"] = site


def runs_root_folder() -> Path:
    """Return the folder in which the results of all rehearsals are stored.

    It is $LAB_RUNS if that is set. Otherwise it is `runs` in the selected hospital's configuration
    folder, or in the working folder if no hospital is selected.
    """
    return Path(os.environ.get("LAB_RUNS") or (selected_site_folder() or WORKING_FOLDER) / "runs")


def listen_address(published_address: str) -> str:
    """Return the address on which a web server listens: $LAB_LISTEN_ADDRESS, or else the one that browsers use.

    The two differ in a virtual machine, where browsers connect to a port that its host forwards.
    """
    return os.environ.get("LAB_LISTEN_ADDRESS") or published_address


def default_subnet(name: str) -> str:
    """Return a lab's default subnet: fixed for the default lab, derived from the name for others."""
    if name == DEFAULT_NAME:
        return DEFAULT_SUBNET
    number = zlib.crc32(name.encode()) % (40 * 16)
    return f"10.{214 + number // 16}.{number % 16 * 16}.0/20"


def make_settings(
    name: str | None = None, subnet: str | None = None, engine: str | None = None, size: str | None = None
) -> LabSettings:
    """Create a lab's settings from the arguments.

    A missing argument is read from its environment variable, such as $LAB_NAME. If that is not set, the
    default is used. Raises BadInput for an invalid value.
    """
    name = name or os.environ.get("LAB_NAME") or DEFAULT_NAME
    subnet = subnet or os.environ.get("LAB_SUBNET") or default_subnet(name)
    engine = engine or os.environ.get("LAB_ENGINE") or "standin"
    size = size or os.environ.get("LAB_SIZE") or "small"
    return validate_settings(LabSettings(name, subnet, engine, size))


def override_settings(settings: LabSettings, **changes: str | None) -> LabSettings:
    """Return a copy of the settings with the non-empty changes applied. Raises BadInput."""
    overrides: dict[str, Any] = {key: value for key, value in changes.items() if value}
    return validate_settings(replace(settings, **overrides))


def validate_settings(settings: LabSettings) -> LabSettings:
    """Validate and normalise the settings. Raises BadInput."""
    if not re.fullmatch(r"[a-z][a-z0-9-]{0,19}", settings.name):
        raise BadInput(_("Lab name {!r} is not usable").format(settings.name), todo=_("Use 1-20 of a-z, 0-9 and '-'"))
    if settings.engine not in ENGINES:
        raise BadInput(_("Unknown engine {!r}").format(settings.engine), todo=format_valid_choices_hint(ENGINES))
    if settings.size not in SIZES:
        raise BadInput(_("Unknown size {!r}").format(settings.size), todo=format_valid_choices_hint(SIZES))
    try:
        network = ipaddress.IPv4Network(settings.subnet)
    except ValueError as error:
        raise BadInput(
            _("Subnet {!r} is not usable").format(settings.subnet),
            where=str(error),
            todo=_("Use e.g. {}").format(DEFAULT_SUBNET),
        ) from None
    if network.prefixlen > 20 or not network.is_private:
        raise BadInput(
            _("Subnet {} is not usable").format(settings.subnet), todo=_("Use a private network of /20 or larger")
        )
    return replace(settings, subnet=str(network))


def save_lab_settings(settings: LabSettings) -> None:
    """Write the settings to the lab's state directory."""
    make_state_folder(settings.state)
    (settings.state / "lab.json").write_text(json.dumps(asdict(settings), indent=1) + "\n")


def load_lab_settings(name: str | None = None) -> LabSettings:
    """Load the settings that `lab up` stored for this lab, or the defaults if there are none. Raises BadInput."""
    fallback = make_settings(name)
    path = fallback.state / "lab.json"
    try:
        return validate_settings(LabSettings(**json.loads(path.read_text())))
    except FileNotFoundError:
        return fallback
    except (ValueError, TypeError) as error:
        raise BadInput(
            _("The lab's stored settings are damaged"),
            where=f"{path}: {error}",
            todo=_("Delete this file, then run `lab down` and `lab up`. The replica starts with its initial data"),
        ) from None
