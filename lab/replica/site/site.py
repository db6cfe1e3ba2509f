"""A hospital as a value: what it has, and which of the plan's rehearsals it can perform, with what limits."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from string import ascii_uppercase
from typing import Any, Protocol, final

from lab.core.errors import BadInput
from lab.core.plugins import DEFAULT_SITE, P, Plugin, load_plugin
from lab.core.settings import LabSettings, checked
from lab.core.text import Text
from lab.plan.limits import Limits
from lab.plan.paper.forms import Forms, PaperForm
from lab.replica.faults.registry import fault_named
from lab.replica.images.content import tree_digest
from lab.replica.images.payload import business_file, release_tarball
from lab.replica.playbook import review_playbook
from lab.replica.site.operation import LEDGER, Operation

# What a rehearsal may need: clients of the application servers; clients that can work with the emergency server's copy;
# operations that are written down; the departments of which the plan speaks, with slips, invoice rolls and PCs.
FEATURES = ("application", "copy", "paper", "departments")
FORMS_AN_HOUR = 20
DATABASE = "database"  # the one server that your clients know: whichever has the service address


class Releases(Protocol):
    """How the releases of a site's application are laid out and installed."""

    def programs(self, site: Site, release: Path | None) -> dict[str, Path]:
        """List the files of a release, by default the current one, by their names inside it."""

    def variables(self, site: Site, release: Path) -> dict[str, Any]:
        """Return the variables that make the application servers run a release. Raises BadInput."""


@dataclass(frozen=True)
class FolderReleases:
    """`Releases` that are folders like the site's `application/`."""

    def programs(self, site: Site, release: Path | None) -> dict[str, Path]:
        """List every file in the folder."""
        folder = release or site.folder / "application"
        return {str(path.relative_to(folder)): path for path in folder.rglob("*") if path.is_file()}

    def variables(self, site: Site, release: Path) -> dict[str, Any]:
        """Pack the folder, and name the tarball. Raises BadInput for a site without an application."""
        if not site.application:
            raise BadInput(
                Text("Your hospital has no application of its own", "贵院的目录中没有应用"),
                todo=Text("Put it into application/", "请把它放入 application/"),
            )
        own = {**site.application, "release": str(release_tarball(release)), "version": tree_digest(release)}
        return {"app_server_own": own, "app_server_database_user": site.owner}


@final
@dataclass(frozen=True)
class Site:
    """What the folder says. name: the lab's. title: the hospital's name, for papers and reports.
    owner: the account that the schema belongs to. addresses: numbers on the LAN. cluster:
    time-outs, by the names of the role db_cluster. limits: of the plan, by the names of `Limits`. exported: the
    account that Data Pump files are from, if another one. opening: statements that make the emergency server's copy
    ready for a day. rows: how many are made in each table that is empty.
    schema: scripts and Data Pump files, in order. questions: files of SELECT statements that must return no row.
    tests: testinfra files. application: how the one in `application/` is run on the application servers; empty where
    they run the sample's, which no client of the site uses. Its `start` is a command that serves on the server's port
    $PORT, its `health` an address that is answered with 200 where it can do business, and `packages` what it needs
    from Debian.

    A site that comes as Python code can also have these. package: the one with its plug-ins. releases: how its
    application's releases are laid out. printed_forms, more_features: beyond those that its operations imply."""

    folder: Path
    name: str
    owner: str
    title: str = ""
    engine: str = "standin"
    subnet: str = ""
    addresses: Mapping[str, int] = field(default_factory=dict)
    cluster: Mapping[str, int] = field(default_factory=dict)
    limits: Mapping[str, float] = field(default_factory=dict)
    exported: str = ""
    rows: int = 0
    schema: tuple[Path, ...] = ()
    operations: tuple[Operation, ...] = ()
    questions: tuple[Path, ...] = ()
    tests: tuple[Path, ...] = ()
    opening: tuple[str, ...] = ()
    application: Mapping[str, Any] = field(default_factory=dict)
    package: str = ""
    releases: Releases = FolderReleases()
    printed_forms: Forms = field(default_factory=dict)
    more_features: tuple[str, ...] = ()

    def plugin(self, default: P) -> P:
        """Load its plug-in of the same kind as `default`, which is returned for a site that is only a folder."""
        return load_plugin(type(default), self.package) if self.package else default

    @property
    def features(self) -> set[str]:
        """Those of FEATURES that it has."""
        has = {"application": self.asks_the_application, "copy": self.asks_the_database, "paper": self.forms}
        return {name for name, there in has.items() if there} | set(self.more_features)

    @property
    def kinds(self) -> tuple[str, ...]:
        """The names of its clients' operations."""
        return tuple(one.name for one in self.operations)

    @property
    def checks(self) -> Path | None:
        """The folder of its testinfra files, if it has any."""
        return self.folder / "checks" if self.tests else None

    @property
    def asks_the_application(self) -> bool:
        """Whether some of its clients use the application servers."""
        return any(operation.request for operation in self.operations)

    @property
    def asks_the_database(self) -> bool:
        """Whether some of its clients use the database directly."""
        return any(operation.statements for operation in self.operations)

    @property
    def forms(self) -> Forms:
        """Role -> the forms on which it writes operations down, in the order of the alphabet."""
        forms: dict[str, list[PaperForm]] = {}
        for letter, one in zip(ascii_uppercase, (one for one in self.operations if one.paper), strict=False):
            fields = tuple(Text(bind, bind) for bind in one.binds)
            title = one.title or one.name
            forms.setdefault(one.paper, []).append(PaperForm(letter, Text(title, title), fields, FORMS_AN_HOUR))
        return {**self.printed_forms, **forms}

    def review_playbooks(self) -> None:
        """Raise BadInput if a playbook of its own plan has a syntax error, or would reach outside the replica."""
        for playbook in sorted(self.folder.glob("plan/playbooks/[0-9]*.yml")):
            if objection := review_playbook(playbook):
                raise BadInput(objection, where=str(playbook))

    def can_have(self, fault: str) -> bool:
        """Whether this fault can strike it. Raises BadInput for an unknown one."""
        return not fault_named(fault, self.folder).sample_only or self.package == DEFAULT_SITE

    def limits_for(self, plan: Limits) -> Limits:
        """Its own, but where the plan allows a rehearsal more or less than the others: when people bring the service
        back, for instance."""
        usual = Limits()
        own = {name: value for name, value in self.limits.items() if getattr(plan, name) == getattr(usual, name)}
        asked = [DATABASE] if self.asks_the_database else []
        asked += plan.servers if self.asks_the_application else ()
        return plan.with_({**own, "operations": self.kinds, "servers": asked})

    def programs(self, release: Path | None = None) -> dict[str, Path]:
        """The files of its application, or of another release of it, by their names inside it."""
        return self.releases.programs(self, release)

    def running(self, release: Path) -> dict[str, Any]:
        """The application servers' variables with the release of the application that is in this folder. Raises
        BadInput for a hospital without one."""
        return self.releases.variables(self, release)

    def settings(self, stored: LabSettings) -> LabSettings:
        """A lab's settings with what the site says of them. stored: what the lab was built with; one of another name
        has a subnet of its own. Raises BadInput."""
        if self.package == DEFAULT_SITE:
            return _default_settings(stored)
        variables: dict[str, dict[str, Any]] = {
            "dbservers": {"logical_backup_schema": self.owner, "db_cluster_timing_overrides": dict(self.cluster)}
        }
        if self.asks_the_database:
            statements = {one.name: one.statements for one in self.operations if one.statements}
            business = {"ledger": LEDGER, "operations": statements, "opening": self.opening}
            variables["dbservers"]["dump_source_schema"] = self.owner
            variables["emergency"] = {
                "emergency_server_owner": self.owner,
                "emergency_server_own": str(business_file(business)),
            }
        if self.application:
            variables |= dict.fromkeys(("appservers", "spares"), self.running(self.folder / "application"))
        return checked(
            replace(
                stored,
                subnet=(self.subnet if stored.name == self.name else "") or stored.subnet,
                engine=self.engine,
                variables=variables,
                site=str(self.folder),
                addresses=self.addresses,
            )
        )


@dataclass(frozen=True)
class SitePlugin(Plugin):
    """The site that a package describes."""

    module = "site"
    site: Site


def _default_settings(stored: LabSettings) -> LabSettings:
    """Drop the variables that a comparison or a measurement tried: the inventory describes the default site.

    Raises BadInput for a lab that was built from a site's folder that no longer exists."""
    if stored.site:
        raise BadInput(
            Text("Lab {!r} belongs to {}, which is gone", "环境 {!r} 所属的 {} 已不存在").format(
                stored.name, stored.site
            ),
            todo=Text("Name its new place with --site", "请用 --site 指定它的新位置"),
        )
    return replace(stored, variables={}, addresses={})
