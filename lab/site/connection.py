"""A site's own connect string, and how its hosts lead to the replica (docs/how-to/application.md)."""

import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import cycle
from pathlib import Path, PureWindowsPath
from typing import Any

from lab.core.connect_proposal import propose_connect_string
from lab.core.connect_review import (
    DEFAULT_RTO_S,
    REPLICA_NAMES,
    SCAN,
    SCAN_ADDRESSES,
    STANDBY,
    TAF,
    Weakness,
    get_replica_name,
    review_connect_string,
)
from lab.core.connect_string import DEFAULT_PORT, ConnectString, normalize_host, parse_connect_string
from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.settings import LabSettings, Variables
from lab.core.text import _
from lab.core.tnsnames import TNSNAMES, TnsNames, read_tnsnames
from lab.core.topology import read_topology

LOCAL_DATABASE = "(DESCRIPTION=(ADDRESS=(PROTOCOL=TCP)(HOST=127.0.0.1)(PORT=1521))(CONNECT_DATA=(SERVICE_NAME=XEPDB1)))"
TNS_ADMIN = "/etc/his"  # on the application servers
TNS_ADMIN_PROPERTY = re.compile(r"(?i)(?<=tns_admin=)[^&]*")
IP_ADDRESS = re.compile(r"((\d+|0x[\da-f]+)(\.|$))+|.*:.*")  # in every spelling that needs no name lookup
RESERVED_PORTS = (1530, 2222, 11521)  # the standby's broker, the nightly copy and the SCAN listener


@dataclass(frozen=True)
class SiteConnection:
    """The connect string of a site's clients.

    Attributes:
        replica_names: For each normalized production host, the name of the replica's address that stands for it.
        has_standby: Whether the site has a standby database.
        taken_names: The host names that already have a meaning on the replica's servers.
        rto_s: The seconds that a failover may take at this site.
        malformed_entries: A message for each malformed entry of tnsnames.ora. The string uses none of them.
    """

    string: ConnectString
    replica_names: Mapping[str, str]
    has_standby: bool
    taken_names: frozenset[str]
    rto_s: float
    malformed_entries: tuple[str, ...]

    def get_replica_name(self, host: str) -> str:
        """Return the replica's name for a host of the string."""
        return get_replica_name(host, self.replica_names)

    @property
    def string_for_second_site(self) -> ConnectString:
        """The string after a change of site. If it does not name the standby, staff have replaced its hosts."""
        names = map(self.get_replica_name, self.string.descriptor.list_values("HOST", TAF))
        return self.string if STANDBY in names else self.string.replace_hosts(lambda _host: STANDBY)

    def list_weaknesses(self, codes: Collection[Weakness] = tuple(Weakness)) -> list[str]:
        """Review the string, and return a line for each finding that has one of these codes."""
        findings = review_connect_string(
            self.string, self.replica_names, has_standby=self.has_standby, rto_s=self.rto_s
        )
        return [_("connect string [{}]: {}").format(code.value, findings[code]) for code in findings if code in codes]

    def describe(self) -> Iterator[str]:
        """Yield a line for each translation and each finding, and a better string if there are findings."""
        for host in self.string.list_values("HOST"):
            kept, replaced = _("connect string: {} resolves to {}"), _("connect string: {} is replaced with {}")
            yield (kept if self._can_keep_name(host) else replaced).format(host, self.get_replica_name(host))
        for folder in TNS_ADMIN_PROPERTY.findall(self.string.properties):
            yield _("connect string: {} is replaced with {}").format(folder, TNS_ADMIN)
        if self.string.had_credentials:
            yield _("connect string: its user and password are not used; remove them from site.yml")
        for entry in self.malformed_entries:
            yield _("warning: {}; the connect string does not use it, but a driver may refuse the file").format(entry)
        if weaknesses := self.list_weaknesses():
            yield from map(_("warning: {}").format, weaknesses)
            yield from self._describe_proposal()

    def _describe_proposal(self) -> Iterator[str]:
        """Yield the better string, and what it cannot correct."""
        text = propose_connect_string(self.string, self.replica_names, has_standby=self.has_standby, rto_s=self.rto_s)
        if str(self.string.descriptor) not in text:
            yield _("a better connect string: {}").format(text)
            for name in re.findall(r"(?:^|&)\s*([\w.]+)", self.string.properties):
                if name.upper() not in text.upper():
                    yield _("a descriptor has no place for {}: set it in the program").format(name)
        if text.startswith(f"{self.string.prefix}(DESCRIPTION_LIST"):
            yield _(
                "the retries are not corrected: that takes one DESCRIPTION, "
                "so both data centres need one service and the same settings"
            )
        else:
            yield _("its retries are for JDBC 12.2 or later, Python and Node; with JDBC 11.2, the program must retry")

    def build_ansible_variables(self) -> Variables:
        """Return, by host group, the variables that give the replica the string's names, services and ports."""
        services = {"db_engine_services": sorted({name.upper() for name in self.string.list_values("SERVICE_NAME")})}
        ports = sorted(set(map(int, self.string.list_values("PORT"))) - {DEFAULT_PORT})
        is_jdbc = str(self.string).lower().startswith("jdbc:")
        return {
            "dbservers": {**services, "db_cluster_client_ports": [DEFAULT_PORT, *ports]},
            "standby": {**services, "db_standby_other_client_ports": ports},
            **dict.fromkeys(("appservers", "spares"), self._build_application_variables(self.string)),
            "standby_appservers": self._build_application_variables(self.string_for_second_site),
            "emergency": {
                "app_server_connect_string": "jdbc:oracle:thin:@" * is_jdbc + LOCAL_DATABASE,
                "app_server_tnsnames": "\n".join(f"{alias} = {LOCAL_DATABASE}" for alias in self.string.aliases),
            },
        }

    def _build_application_variables(self, original: ConnectString) -> dict[str, Any]:
        string = original.replace_hosts(lambda host: host if self._can_keep_name(host) else self.get_replica_name(host))
        return {
            "app_server_connect_string": TNS_ADMIN_PROPERTY.sub(TNS_ADMIN, str(string)),
            "app_server_tnsnames": "\n".join(f"{alias} = {value}" for alias, value in string.aliases.items()),
            "lab_host_aliases": {host: name for host, name in self.replica_names.items() if self._can_keep_name(host)},
        }

    def _can_keep_name(self, host: str) -> bool:
        """Return whether a line in /etc/hosts can make this host lead to the right address of the replica."""
        name = host.lower()
        is_free = not (IP_ADDRESS.fullmatch(name) or name.endswith((".", "]")) or name in self.taken_names)
        return is_free or name == self.get_replica_name(host)


def load_site_connection(
    folder: Path,
    string: str,
    hosts: Mapping[str, Sequence[str]] | None = None,
    *,
    has_standby: bool = False,
    rto_s: float = DEFAULT_RTO_S,
) -> SiteConnection:
    """Load the `connect` section of the site.yml in `folder`.

    Raises:
        BadInput: The string is invalid, or has a host that `hosts` does not assign to the replica.
    """
    tnsnames = read_site_tnsnames(folder)
    parsed = parse_connect_string(string, tnsnames.entries)
    names = _map_production_hosts(hosts or {})
    if unknown := [host for host in parsed.list_values("HOST") if get_replica_name(host, names) not in REPLICA_NAMES]:
        raise BadInput(
            _("unknown host in the connect string: {}").format(", ".join(unknown)),
            todo=_("List it in `connect: hosts:` under one of {}").format(", ".join(REPLICA_NAMES)),
        )
    for port in map(int, parsed.list_values("PORT")):
        if port in RESERVED_PORTS or not 1024 <= port < 1 << 16:
            raise BadInput(_("the replica cannot listen on port {}").format(port), todo=_("Write 1521 instead"))
    taken = frozenset({"localhost", *REPLICA_NAMES, *read_topology(LabSettings()).all_hosts})
    malformed = tuple(dict.fromkeys(entry.what for entry in tnsnames.entries.values() if isinstance(entry, BadInput)))
    return SiteConnection(parsed, names, has_standby or STANDBY in names.values(), taken, rto_s, malformed)


def read_site_tnsnames(folder: Path) -> TnsNames:
    """Read a site's tnsnames.ora. Raises BadInput.

    An IFILE is looked for in the site's folder, whatever its path says. As on Windows, letter case does not matter.
    """
    names = {path.name.lower(): path.name for path in sorted(folder.glob("*"))}

    def locate(path: str) -> str:
        name = PureWindowsPath(path).name
        return name if os.path.isfile(folder / name) else names.get(name.lower(), name)

    return read_tnsnames(folder / locate(TNSNAMES), locate)


def _map_production_hosts(hosts: Mapping[str, Sequence[str]]) -> dict[str, str]:
    """Map each production host to a name of the replica. An IP address of SCAN gets only one of its addresses."""
    names, scan_addresses = dict[str, str](), cycle(SCAN_ADDRESSES)
    for name, production_hosts in hosts.items():
        if name not in REPLICA_NAMES:
            raise BadInput(_("No host {!r}").format(name), todo=format_valid_choices_hint(REPLICA_NAMES))
        for host in dict.fromkeys(map(normalize_host, production_hosts)):
            if host in names or (host in REPLICA_NAMES and host != name):
                raise BadInput(_("{} stands for both {} and {}").format(host, names.get(host, host), name))
            names[host] = next(scan_addresses) if name == SCAN and IP_ADDRESS.fullmatch(host) else name
    return names
