"""Whose replica it is: the sample hospital's, which is the default, or yours. The lab asks both the same."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from typing import Any, Protocol

import oracledb

from lab.core.plugins import Plugin
from lab.core.text import Say
from lab.replica.comparison import Contents, Writes
from lab.replica.docker.secrets import read_secrets
from lab.replica.faults.fault import Replica
from lab.replica.site.database import SiteDatabase
from lab.replica.site.dump import import_dump
from lab.replica.site.loader import read_site
from lab.replica.site.site import Site
from lab.replica.snapshot import Snapshot

PROGRAMS = ("ce@00", "ce@01")  # the application's, on each of its servers


class HospitalDatabase(Protocol):
    """One hospital's database and clients."""

    @property
    def site(self) -> Site:
        """What it has, and which of the plan's rehearsals it can perform."""

    @property
    def dsn(self) -> str:
        """Where its database is reached."""

    @property
    def account(self) -> tuple[str, str]:
        """The schema's owner, and the password."""

    def prepare(self, say: Say, *, anew: bool) -> None:
        """Have the schema in the replica's database. anew: replace one that other files made, and its data. Raises
        LabError."""

    def try_out(self, say: Say) -> None:
        """See that everything that the clients will do can be done. Raises BadInput, LabError."""

    def clients(self, desks_of: Sequence[str] | None) -> tuple[str, Mapping[str, Any]]:
        """The module that their process runs, and what only they are told: fields of
        `lab.replica.workload.config.Orders`.
        desks_of: the application servers that have some, None for all."""

    def clients_of_copy(self, server: str, dsn: str, schema: str, password: str) -> tuple[str, Mapping[str, Any]]:
        """The same of clients that work with a copy of the database, on the emergency server: this schema there."""

    def writes(self, connection: oracledb.Connection) -> Writes:
        """Return what the clients can do to existing rows."""

    def changed_by_opening(self, connection: oracledb.Connection) -> set[str]:
        """Name the tables that opening the emergency system may change."""

    def merged_columns(self, connection: oracledb.Connection, copy: Contents) -> dict[str, set[str]]:
        """Return table -> the columns whose values a merge must bring over unchanged."""

    def snapshot(self, connection: oracledb.Connection) -> Snapshot:
        """The data that are compared before and after a rehearsal. Raises oracledb.Error."""

    def changes(self, before: Snapshot, after: Snapshot, requests: Sequence[Mapping[str, Any]]) -> Mapping[str, Any]:
        """`tables` of state.json. requests: what the clients asked for in between. Raises StepFailed."""

    def final_rows(self, before: Snapshot, after: Snapshot) -> Mapping[str, Sequence[Mapping[str, Any]]]:
        """Table -> rows, to compare with the clients' ledger; rows from before may be left out. after: a snapshot
        just taken. Raises StepFailed, oracledb.Error."""


@dataclass(frozen=True)
class DatabasePlugin(Plugin):
    """What makes a site's `HospitalDatabase`; its arguments are those of `site_database`."""

    module = "database"
    database: Callable[[Replica, Site, str, Mapping[str, str]], HospitalDatabase]


def hospital_of(lab: Replica) -> HospitalDatabase:
    """That of the lab's site. Raises BadInput where something is wrong with the site's folder."""
    site, dsn = read_site(lab.settings.site), f"{lab.topology.service_addresses['db_vip']}:1521/XEPDB1"
    addresses = {host.name: f"http://{host.addresses['lan']}" for host in lab.topology.group("appservers")}
    return site.plugin(DatabasePlugin(site_database)).database(lab, site, dsn, addresses)


def site_database(lab: Replica, site: Site, dsn: str, addresses: Mapping[str, str]) -> HospitalDatabase:
    """That of a site's folder. addresses: application server -> its base URL."""
    password, administrator = (
        str(read_secrets(lab.settings.secrets)[name]) for name in ("his_password", "oracle_password")
    )
    load = partial(import_dump, lab, exported=site.exported or site.owner, owner=site.owner)
    return SiteDatabase(
        site, dsn, password, administrator, addresses, load, partial(_without_programs, lab, [*addresses])
    )


@contextmanager
def _without_programs(lab: Replica, servers: Sequence[str]) -> Iterator[None]:
    """The application's programs are stopped meanwhile."""
    for server in servers:
        lab.exec(server, ["systemctl", "stop", *PROGRAMS])
    try:
        yield
    finally:
        for server in servers:
            lab.exec(server, ["systemctl", "start", "--no-block", *PROGRAMS])
