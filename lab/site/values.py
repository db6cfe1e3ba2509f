"""The shape of a site's `site.yml`."""

import re
from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any, Literal

from pydantic import AfterValidator, Field, StrictInt, StringConstraints, create_model

from lab.core.capabilities import DEFAULT_CHARACTER_SET
from lab.core.errors import BadInput
from lab.core.settings import ANSIBLE, ENGINES, LabSettings, validate_settings
from lab.core.text import _
from lab.core.timing import TimingProfile
from lab.core.topology import read_topology
from lab.core.yamlfile import (
    Count,
    StrictYamlModel,
    find_codec,
    load_yaml_unvalidated,
    make_pydantic_validator,
    validate_as_type,
)
from lab.plan.limits import FIELDS
from lab.replica.burst_table import ACCOUNT as BURST_ACCOUNT
from lab.replica.tasks import KERNEL, KERNEL_PACKAGE
from lab.site.application import SiteApplicationSettings
from lab.site.lab_name import LabName

TIMINGS = load_yaml_unvalidated(ANSIBLE / "roles" / "db_cluster" / "vars" / "main.yml")["__db_cluster_timings"]["lab"]
MAX_ROWS = 100_000
PACKAGE = re.compile(r"[a-z0-9][a-z0-9+.-]*[a-z0-9+](=[0-9][A-Za-z0-9.+~:-]*)?")
# The lab's own application runs where a site brings none, and answers the health checks of the application servers.
APPLICATION_ACCOUNT = "HIS"
SPARE_ACCOUNT = "LAB_HIS"  # the application's account at a site that has taken that name
RESERVED_ACCOUNTS = (SPARE_ACCOUNT, BURST_ACCOUNT, "SYS", "SYSTEM", "PUBLIC")


def _make_setting_validator(name: str) -> AfterValidator:
    return make_pydantic_validator(
        lambda value: getattr(validate_settings(replace(LabSettings(), **{name: value})), name)
    )


def _validate_account_name(name: str) -> str:
    if not re.fullmatch(r"[A-Z][A-Z0-9_]{0,29}", name.upper()):
        raise BadInput(
            _("{!r} is not a valid account name").format(name), todo=_("Use up to 30 letters, digits and '_'")
        )
    return name.upper()


def _reject_reserved_account(name: str) -> str:
    if name in RESERVED_ACCOUNTS:
        raise BadInput(_("the replica already has an account {}").format(name), todo=_("Use another one, e.g. CLINIC"))
    return name


def _validate_addresses(last_octets: dict[str, int]) -> dict[str, int]:
    read_topology(replace(LabSettings(), addresses=last_octets))
    return last_octets


_TIMING_DESCRIPTIONS = {
    "token": "Milliseconds of silence after which Corosync considers a node failed.",
    "consensus": "Milliseconds for which Corosync then waits for the nodes to agree on the new membership.",
    "partner_patience": "Seconds for which a starting node waits for the other, before it fences it and starts alone.",
    "dc_deadtime": "Seconds for which Pacemaker on a starting node waits for a response from other nodes.",
    "probe_interval": "Seconds between the cluster's test transactions.",
    "reach_interval": "Seconds between the cluster's checks of the LAN, and how long they must fail before a failover.",
    "fence_monitor": "Seconds between checks of the fence devices.",
    "failure_timeout": "Seconds for which a node is banned after the database failed on it.",
}
_TIMINGS: dict[str, Any] = {
    name: (StrictInt, Field(value, gt=0, description=_TIMING_DESCRIPTIONS.get(name))) for name, value in TIMINGS.items()
}
_TIMES = {name: shape for name, shape in FIELDS.items() if name.endswith("_s")}
ClusterTimings: Any = create_model("ClusterTimings", __base__=StrictYamlModel, **_TIMINGS)
TimeLimits: Any = create_model("TimeLimits", __base__=StrictYamlModel, **_TIMES)
Account = Annotated[str, make_pydantic_validator(_validate_account_name)]
ExportedAccount = Annotated[str, StringConstraints(pattern=r"^[A-Za-z][A-Za-z0-9_$#]{0,127}$", to_upper=True)]
Stripped = Annotated[str, StringConstraints(strip_whitespace=True)]
HostName = Annotated[str, StringConstraints(pattern=r"^\[?[A-Za-z0-9:][A-Za-z0-9_.:-]*\]?$")]


class SiteWorkloadSettings(StrictYamlModel):
    """The section of site.yml that says how to run `locustfile.py`."""

    users: StrictInt = Field(3, ge=1, le=100, description="The number of simulated users on each application server.")
    hosts: list[Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9][A-Za-z0-9_.-]*$", to_lower=True)]] = Field(
        [],
        description="The production hosts that the locustfile names, without a port. Their requests go to the replica.",
        examples=["hosts: [his.example.org]"],
    )
    kept: Stripped = Field(
        "",
        description="A SELECT of the keys of all stored requests. Without it, a verdict is unknown.",
        examples=["kept: SELECT note FROM payments"],
    )


class SiteConnectSettings(StrictYamlModel):
    """The section of site.yml with the connect string that the hospital's clients use in production."""

    string: Stripped = Field(description="A JDBC URL, host:port/service, a descriptor, or an alias of tnsnames.ora.")
    hosts: dict[str, list[HostName]] = Field(
        {},
        description="For each host name of the replica, the production names and addresses that it replaces.",
        examples=["hosts: {db-scan: [rac-scan.example.org]}"],
    )


def validate_package_name(package: str) -> str:
    """Return one entry of `packages`: NAME, NAME=VERSION or FILE.deb. Raises ValueError for any other."""
    if KERNEL_PACKAGE.fullmatch(Path(package).name):
        raise ValueError(BadInput(KERNEL[0].format(package), todo=KERNEL[1]).format_one_line())
    is_name = PACKAGE.fullmatch(package) and not package.endswith((".rpm", ".msi", ".msu", ".exe"))
    if not (is_name or package.endswith(".deb")):
        raise ValueError(_("{!r} is not a Debian package. Write NAME, NAME=VERSION or FILE.deb").format(package))
    return package


def _validate_encoding(name: str) -> str:
    if name and not find_codec(name):
        todo = _("Use a name such as GBK, Big5 or Windows-1252. UTF-16 needs no setting")
        raise BadInput(_("{!r} is not an encoding that a site can declare").format(name), todo=todo)
    return name


class SiteFile(StrictYamlModel):
    """The settings in site.yml, which describe your hospital."""

    name: LabName = Field(
        description="The lab's name, with which its containers' names begin. It must not be `hospital`."
    )
    title: Stripped = Field("", description="Your hospital's name, for papers and reports.")
    owner: Annotated[Account, make_pydantic_validator(_reject_reserved_account)] = Field(
        description="The account that owns your schema."
    )
    engine: Annotated[str, _make_setting_validator("engine")] = Field(
        "standin",
        description="The database: the stand-in, or one of Oracle's images.",
        json_schema_extra={"enum": [*ENGINES]},
    )
    character_set: Literal["AL32UTF8", "ZHS16GBK"] = Field(
        DEFAULT_CHARACTER_SET, description="Your database's NLS_CHARACTERSET. Only the stand-in offers ZHS16GBK."
    )
    encoding: Annotated[str, make_pydantic_validator(_validate_encoding)] = Field(
        "", description="Of your files that are not UTF-8 or UTF-16, such as `Windows-1252`. ZHS16GBK implies `GBK`."
    )
    subnet: Annotated[str, _make_setting_validator("subnet")] = Field(
        "", description="A private network of /20 or larger for the replica. The LAN is its second /24."
    )
    addresses: Annotated[dict[str, StrictInt], make_pydantic_validator(_validate_addresses)] = Field(
        {}, description="The last number of each LAN address that you want to change, such as `{db_vip: 10}`."
    )
    cluster: ClusterTimings | None = Field(None, description="The cluster's time-outs.")
    timing: TimingProfile = Field(
        TimingProfile.DEFAULT, description="The timing profile. With `rac`, a silent node is evicted after 30 seconds."
    )
    limits: TimeLimits | None = Field(
        None,
        description="Your plan's time limits, for all procedures. `rto_s` is the outage of an automatic failover.",
    )
    procedure_limits: dict[str, TimeLimits] = Field(
        {},
        description="The time limits of single procedures or clauses, by their id. They win over `limits`.",
        examples=["procedure_limits: {dr-failover: {rto_s: 120}}"],
    )
    application: SiteApplicationSettings | None = Field(
        None, description="How to run your application. Write exactly one of `start`, `jar`, `war` and `image`."
    )
    workload: SiteWorkloadSettings | None = Field(None, description="How to run your `locustfile.py`.")
    connect: SiteConnectSettings | None = Field(
        None, description="The connect string that your clients use in production."
    )
    playbook: Stripped = Field(
        "",
        description="Your playbook, which configures the running servers of inventory/ after the lab's roles.",
        examples=["playbook: playbooks/site.yml"],
    )
    packages: list[Annotated[str, AfterValidator(validate_package_name)]] = Field(
        [], description="The Debian 12 packages that your playbook installs: NAME, NAME=VERSION or FILE.deb."
    )
    client_address: Stripped = Field(
        "",
        description="The IP address in production that all clients use, such as a balancer's; port 80 by default.",
        examples=["client_address: 192.0.2.100:8080"],
    )
    unread_values: list[Stripped] = Field(
        [], description="The vaults, scripts and plug-ins in inventory/ that the replica shall go without."
    )
    standby: bool = Field(False, description="Whether your hospital has a standby database in another data centre.")
    exported: ExportedAccount = Field(
        "", description="The account that the files in schema/ are from, if not the owner."
    )
    accept_missing: list[Stripped] = Field(
        [],
        description="The left-out triggers and constraints without which your operations may write to a table.",
        examples=["accept_missing: [ORDERS_AUDIT]"],
    )
    accept_unchecked: list[Stripped] = Field(
        [],
        description="The checkers with which a run may pass although they could not check. Its row then names them.",
        examples=["accept_unchecked: [emergency-merged]"],
    )
    accept_untried: list[Stripped] = Field(
        [],
        description="What `lab verify --against` cannot try and you accept, by the names that its answer gives.",
    )
    rows: Count = Field(0, le=MAX_ROWS, description="Rows to generate in each empty table.")


def validate_site_value(name: str, value: Any) -> Any:
    """Validate the value of one setting in site.yml, and return the value in its normalised form.

    Raises BadInput if the value is invalid.
    """
    return validate_as_type(SiteFile, {"name": "any", "owner": "ANY", name: value}).model_dump(exclude_unset=True)[name]
