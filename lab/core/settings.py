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

from lab.core.errors import BadInput, one_of
from lab.core.text import Text

PROJECT = Path(__file__).resolve().parents[2]
ANSIBLE = PROJECT / "ansible"
DEFAULT_NAME = "hospital"
DEFAULT_SUBNET = "10.213.0.0/20"
ENGINES = ("standin", "oracle-xe", "oracle-free")
SIZES = ("tiny", "small", "full")
Variables = Mapping[str, Mapping[str, Any]]  # group of servers -> variables of their roles


@dataclass(frozen=True)
class LabSettings:
    """One lab's settings; `lab up` writes them to its state directory, later commands read them back.

    subnet: an IPv4 network of /20 or larger from which the lab's /24s are cut. size: how much hospital data is made.
    variables: what is other than the inventory has it. site: your hospital's folder (`lab/replica/site/`); empty for
    the sample. addresses: numbers on the hospital's LAN that are other than in the inventory, by server or service.
    """

    name: str = DEFAULT_NAME
    subnet: str = DEFAULT_SUBNET
    engine: str = "standin"
    size: str = "small"
    variables: Variables = field(default_factory=dict)
    site: str = ""
    addresses: Mapping[str, int] = field(default_factory=dict)

    @property
    def state(self) -> Path:
        """The lab's own directory: secrets (0600), generated inventory, lock, logs."""
        return state_root() / self.name

    @property
    def inventory(self) -> Path:
        """The generated inventory directory that Ansible and testinfra read."""
        return self.state / "inventory"

    @property
    def secrets(self) -> Path:
        """The lab's generated secrets, a mode 0600 YAML file used as Ansible variables."""
        return self.state / "secrets.yml"

    @property
    def bmc_authority(self) -> Path:
        """The certificate that vouches for the lab's BMCs, as PEM."""
        return self.state / "bmc-authority.pem"

    def twin(self, suffix: str) -> LabSettings:
        """Those of an equal lab beside this one."""
        short = self.name if len(self.name + suffix) < 20 else f"{self.name[:5]}{zlib.crc32(self.name.encode()):08x}"
        name = f"{short}-{suffix}"
        return replace(self, name=name, subnet=default_subnet(name))


def merged(one: Variables, other: Variables) -> Variables:
    """Both, and the other one's where they differ."""
    return {group: {**one.get(group, {}), **other.get(group, {})} for group in {**one, **other}}


def state_root() -> Path:
    """Where labs keep their state: $LAB_STATE, or .lab in the project."""
    return Path(os.environ.get("LAB_STATE") or PROJECT / ".lab")


def chosen_site() -> Path | None:
    """The folder of your hospital that $LAB_SITE names, as `lab --site` does; None for the sample."""
    chosen = os.environ.get("LAB_SITE")
    return Path(chosen).resolve() if chosen else None


def recall_site(name: str | None) -> None:
    """Where no site is chosen, choose the one that this lab was built for, if its folder still exists."""
    with suppress(BadInput):  # said by whatever needs the settings
        if not chosen_site() and (site := load(name).site) and Path(site).is_dir():
            os.environ["LAB_SITE"] = site


def runs_root() -> Path:
    """Where rehearsals are stored: $LAB_RUNS, or runs in the site's folder or else the project's."""
    return Path(os.environ.get("LAB_RUNS") or (chosen_site() or PROJECT) / "runs")


def default_subnet(name: str) -> str:
    """The subnet a lab gets when none is asked for: fixed for the default lab, derived from the name for others."""
    if name == DEFAULT_NAME:
        return DEFAULT_SUBNET
    number = zlib.crc32(name.encode()) % (40 * 16)
    return f"10.{214 + number // 16}.{number % 16 * 16}.0/20"


def make_settings(
    name: str | None = None, subnet: str | None = None, engine: str | None = None, size: str | None = None
) -> LabSettings:
    """Settings from options, then $LAB_NAME, $LAB_SUBNET, $LAB_ENGINE and $LAB_SIZE, then defaults. Raises BadInput."""
    name = name or os.environ.get("LAB_NAME") or DEFAULT_NAME
    subnet = subnet or os.environ.get("LAB_SUBNET") or default_subnet(name)
    engine = engine or os.environ.get("LAB_ENGINE") or "standin"
    size = size or os.environ.get("LAB_SIZE") or "small"
    return checked(LabSettings(name, subnet, engine, size))


def replaced(settings: LabSettings, **changes: str | None) -> LabSettings:
    """The settings with some values changed (None leaves a value). Raises BadInput."""
    wanted: dict[str, Any] = {key: value for key, value in changes.items() if value}
    return checked(replace(settings, **wanted))


def checked(settings: LabSettings) -> LabSettings:
    """The settings in normal form, or BadInput naming the wrong one."""
    if not re.fullmatch(r"[a-z][a-z0-9-]{0,19}", settings.name):
        raise BadInput(
            Text(f"Lab name {settings.name!r} is not usable", f"{settings.name!r} 不能用作环境名"),
            todo=Text("Use 1-20 of a-z, 0-9 and '-'", "只能用小写字母、数字和“-”，不超过 20 个字符"),
        )
    if settings.engine not in ENGINES:
        raise BadInput(
            Text(f"Unknown engine {settings.engine!r}", f"没有数据库引擎 {settings.engine!r}"), todo=one_of(ENGINES)
        )
    if settings.size not in SIZES:
        raise BadInput(Text(f"Unknown size {settings.size!r}", f"没有数据量 {settings.size!r}"), todo=one_of(SIZES))
    try:
        network = ipaddress.IPv4Network(settings.subnet)
    except ValueError as error:
        raise BadInput(
            Text(f"Subnet {settings.subnet!r} is not usable", f"网段 {settings.subnet!r} 不可用"),
            where=str(error),
            todo=Text("Use e.g. {}", "例如可用 {}").format(DEFAULT_SUBNET),
        ) from None
    if network.prefixlen > 20 or not network.is_private:
        raise BadInput(
            Text("Subnet {} is not usable", "网段 {} 不可用").format(settings.subnet),
            todo=Text("Use a private network of /20 or larger", "请用 /20 或更大的私有网段"),
        )
    return replace(settings, subnet=str(network))


def save(settings: LabSettings) -> None:
    """Write the settings to the lab's state directory."""
    settings.state.mkdir(parents=True, exist_ok=True, mode=0o700)
    (settings.state / "lab.json").write_text(json.dumps(asdict(settings), indent=1) + "\n")


def load(name: str | None = None) -> LabSettings:
    """The settings that `lab up` stored for this lab, or its defaults where it was never up. Raises BadInput."""
    fallback = make_settings(name)
    path = fallback.state / "lab.json"
    try:
        return checked(LabSettings(**json.loads(path.read_text())))
    except FileNotFoundError:
        return fallback
    except (ValueError, TypeError) as error:
        raise BadInput(
            Text("The lab's stored settings are damaged", "环境的设置文件已损坏"),
            where=f"{path}: {error}",
            todo=Text("Run `lab down`", "请运行 `lab down`"),
        ) from None
