"""The `application` section of site.yml, and the Ansible variables that install that application."""

import base64
import json
import os
import posixpath
import re
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Annotated, Any, Literal, Self

from pydantic import AfterValidator, Field, StringConstraints, model_validator

from lab.core.errors import BadInput
from lab.core.text import _
from lab.core.topology import Topology
from lab.core.yamlfile import NOT_BLANK, StrictYamlModel
from lab.replica.images.application import ensure_image_archive, read_image_config
from lab.replica.images.application_files import hash_application_folder, list_application_entries
from lab.replica.images.content import hash_values
from lab.replica.images.payload import TARBALLS, ensure_application_tarball
from lab.results.state_diff import NOTE, Facts

KINDS = ("start", "jar", "war", "image")
SERVER_CLASSES = ("appserver", "emergency")  # of the servers that run it
VARIABLES = ("PORT", "DATABASE", "DATABASE_URL", "DATABASE_USER", "DATABASE_PASSWORD", "DATABASE_PASSWORD_FILE")
INSTALL_FOLDER = "/srv/application"  # on the application servers; it has a folder for each version
LOAD_BALANCER_PORTS = (80, 443)
ANSWER_TIMEOUT_S = 300  # of the load balancer, which must not hide an application that hangs
SYSTEM_FOLDER = re.compile(
    r"/+(|etc|home|opt|run|srv|tmp|usr|var|(usr|var)/\w+|usr/local/(etc|share)"
    r"|(boot|dev|proc|root|sys|(usr/(local/)?)?(s?bin|lib(32|64|exec)?)|(etc|opt)/his|(srv|var/cache)/application"
    r"|(etc|run|var/(lib|log|run|spool)|usr/share)/"
    r"(alternatives|apt|cron[.\w]*|dbus(-1)?|default|dpkg|haproxy|java|journal|nginx|security|ssh|ssl|systemd|udev)"
    r"|etc/([^/]+\.d|group|g?shadow|hosts|passwd|sudoers))(/.*)?)"
)


def _require_path_without_parent(path: str) -> str:
    if ".." in path.split("/"):
        raise ValueError(_("a path must not contain `..`"))
    return posixpath.normpath(path)


Stripped = Annotated[str, StringConstraints(strip_whitespace=True, pattern=NOT_BLANK)]
Package = Annotated[str, StringConstraints(pattern="^[a-z0-9][a-z0-9+.-]+$")]
ServerPath = Annotated[Stripped, AfterValidator(_require_path_without_parent)]
Scalar = Annotated[
    str | bool | int | float, AfterValidator(lambda value: value if isinstance(value, str) else json.dumps(value))
]


class SiteApplicationSettings(StrictYamlModel):
    """The section of site.yml that says how to run the hospital's application."""

    start: Stripped = Field(
        "", description="The start command, run in application/.", examples=["start: python3 server.py"]
    )
    jar: ServerPath = Field("", description="A file in application/, run with Java 17.", examples=["jar: his.jar"])
    war: ServerPath = Field("", description="A file in application/, run in Tomcat.", examples=["war: his.war"])
    image: Stripped = Field("", description="A Docker image on this machine.", examples=["image: vendor/his:4.2"])
    arguments: list[Scalar] = Field([], description="Arguments for a jar, or instead of an image's CMD.")
    tomcat: Literal[9, 10] | None = Field(
        None, description="Tomcat's version. By default 10 if the war uses jakarta.*, otherwise 9."
    )
    port: int = Field(
        0, strict=True, ge=1, le=65535, description="The application's HTTP port, if it does not use ${PORT}."
    )
    instances: Literal[1, 2] | None = Field(
        None, description="Instances on each server. By default 2 for `start` without `port`, otherwise 1."
    )
    environment: dict[str, Scalar] = Field(
        {},
        description="Environment variables. ${DATABASE_URL} and the like are filled in.",
        examples=["environment: {JDBC_URL: '${DATABASE_URL}'}"],
    )
    templates: list[ServerPath] = Field([], description="Files in which ${DATABASE_URL} and the like are filled in.")
    writable: list[ServerPath] = Field(
        [], description="Folders that the application writes to.", examples=["writable: [logs]"]
    )
    logs: list[ServerPath] = Field([], description="Log files to keep with each run.", examples=["logs: [logs/*.log]"])
    start_timeout_s: int = Field(
        120, strict=True, ge=1, le=3600, description="How long the application may take to start."
    )
    memory_mb: int = Field(2048, strict=True, ge=64, description="The application is killed if it uses more megabytes.")
    health: str = Field(
        "",
        pattern=r"^/[\w./?&=%~:;,+@!-]*$",
        description="A URL path that returns HTTP 200 while the application works.",
        examples=["health: /health"],
    )
    creates_schema: bool = Field(False, description="Whether the application creates its own tables when it starts.")
    packages: list[Package] = Field(
        [], description="Debian 12 packages that the application needs.", examples=["packages: [fontconfig]"]
    )

    @model_validator(mode="after")
    def _reject_contradictions(self) -> Self:
        if problem := next(self._find_contradictions(), None):
            raise ValueError(problem)
        return self

    def _find_contradictions(self) -> Iterator[str]:
        if sum(bool(getattr(self, kind)) for kind in KINDS) != 1:
            yield _("write exactly one of {}").format(", ".join(KINDS))
        for key, kinds in {"arguments": ("jar", "image"), "tomcat": ("war",), "packages": KINDS[:3]}.items():
            if getattr(self, key) and not any(getattr(self, kind) for kind in kinds):
                yield _("`{}` is only for {}").format(key, ", ".join(kinds))
        if self.port and self.instances == 2:
            yield _("two instances cannot share one port. Remove `port` or `instances`")
        if re.search(r"\$\{?DATABASE_PASSWORD\b", f"{self.start} {self.arguments}"):
            yield _("every account can read a password in a command line. Use `environment` or `templates`")
        for name in re.findall(r"\$\{(DATABASE\w*)\}", f"{self.environment} {self.arguments}"):
            if name not in (*VARIABLES, *self.environment):
                yield _("unknown variable {}. Use one of {}").format(name, ", ".join(VARIABLES))
        for folder in () if self.image else filter(SYSTEM_FOLDER.fullmatch, self.writable):
            yield _("{} belongs to the server. Name a folder of the application in `writable`").format(folder)

    @property
    def program_numbers(self) -> list[str]:
        """The numbers of the programs that run on each application server: 00, and perhaps 01."""
        return ["00", "01"][: self.instances or (2 if self.start and not self.port else 1)]

    def require_files(self, folder: Path) -> None:
        """Raise BadInput if `folder` lacks a file that the settings name, or if the jar or war cannot be run."""
        list_application_entries(folder)  # refuses links that lead out of it
        names = [path.name for path in folder.glob("*")]
        if self.image:
            return
        if not names:
            raise BadInput(_("the folder is empty"), todo=_("Add your application's files, or a tarball"))
        if self.start and len(names) == 1 and names[0].lower().endswith(TARBALLS):
            return
        for name in filter(None, (self.jar, self.war, *self.templates)):
            if name.startswith("/") or not os.path.isfile(folder / name):
                raise BadInput(_("there is no file {}").format(name), todo=_("Add it, or correct site.yml"))
        if (archive := self.jar or self.war) and not zipfile.is_zipfile(folder / archive):
            raise BadInput(_("{} is not a Java archive").format(archive), todo=_("Copy it again"))

    def find_port(self) -> int:
        """Return `port`, or the only port that the image exposes, or 0 if the application serves on $PORT.

        Raises:
            BadInput: The image is missing, or the port is ambiguous or belongs to the load balancer.
        """
        exposed = (read_image_config(self.image)["ExposedPorts"] or ()) if self.image else ()
        is_told_port = self.instances == 2 or "${PORT}" in f"{self.environment} {self.arguments}"
        ports = [int(name[:-4]) for name in exposed if name.endswith("/tcp") and not is_told_port]
        if not self.port and len(ports) > 1:
            raise BadInput(_("{} exposes several ports").format(self.image), todo=_("Write its HTTP port as `port`"))
        if (port := self.port or next(iter(ports), 0)) in LOAD_BALANCER_PORTS:
            raise BadInput(
                _("The load balancer of the application servers uses port {}").format(port),
                todo=_("Have the application serve on another port, and write that as `port`"),
            )
        return port

    def build_ansible_variable(self, folder: Path) -> dict[str, Any]:
        """Pack the files in `folder` and the image, and return the value of `app_server_own`. Raises BadInput."""
        self.require_files(folder)
        image, port = read_image_config(self.image) if self.image else {}, self.find_port()
        tomcat = (self.tomcat or choose_tomcat_version(folder / self.war)) if self.war else None
        settings = {**self.model_dump(), "image_config": image, "port": port, "tomcat": tomcat}
        java = ["default-jre-headless"] if self.jar or self.war else []
        return {
            **{name: settings[name] for name in ("health", "port", "start_timeout_s", "memory_mb")},
            "settings": base64.b64encode(json.dumps(settings).encode()).decode(),
            "packages": sorted({*self.packages, *java, *([f"libtomcat{tomcat}-java"] if tomcat else [])}),
            # An empty folder would replace a link of the image, such as /lib.
            "release": str(ensure_application_tarball(folder, with_empty_folders=not image)),
            "image": str(ensure_image_archive(image["Id"])) if image else "",
            "version": hash_values(hash_application_folder(folder), image),
        }

    def build_server_variables(self) -> dict[str, Any]:
        """Return the Ansible variables that adapt the load balancer and the procedures to this application."""
        return {
            "app_server_instances": self.program_numbers,
            "app_server_answer_timeout": ANSWER_TIMEOUT_S,
            "his_service_timeout": self.start_timeout_s,
        }

    def without_writable_files(self, facts: Facts, topology: Topology) -> Facts:
        """Return a snapshot of the replica without the files that the application may change on its servers."""
        servers = {host.name for host in topology.hosts.values() if host.server_class in SERVER_CLASSES}
        return {
            part: {
                name: value
                for name, value in values.items()
                if not (part in servers and self._may_write(name.removeprefix(NOTE)))
            }
            for part, values in facts.items()
        }

    def _may_write(self, path: str) -> bool:
        """Return whether the application may change the file that has this path on an application server."""
        if not path.startswith("/"):
            return False
        relative = re.sub(rf"^{INSTALL_FOLDER}/\w+/", "", path)
        if relative != path and (self.image or "." in self.writable):
            return True
        return any(f"{relative}/".startswith(f"{folder}/") for folder in self.writable)


def mark_new_tables_harmless(before: Facts, after: Facts, owner: str) -> Facts:
    """Return the snapshot `after`, with the owner's new tables and their parts as notes that fail no rehearsal.

    Objects that are gone or have changed still count.
    """
    if "database" not in before or "database" not in after:
        return after
    prefixes = tuple(f"{kind} {owner}." for kind in ("TABLE", "COLUMN", "CONSTRAINT", "INDEX", "SEQUENCE"))
    new = {name for name in after["database"] if name.startswith(prefixes) and name not in before["database"]}
    return {
        **after,
        "database": {NOTE + name if name in new else name: value for name, value in after["database"].items()},
    }


def choose_tomcat_version(war: Path) -> int:
    """Return 10 if the war is written for jakarta.servlet, and 9 if it is for javax.servlet. Raises BadInput."""
    damaged = (zipfile.BadZipFile, zlib.error, EOFError, RuntimeError)
    with suppress(*damaged), zipfile.ZipFile(war) as archive:
        for name in archive.namelist():
            content = archive.read(name) if name.endswith((".class", "WEB-INF/web.xml")) else b""
            if re.search(r"/spring-web-[6-9]", name) or re.search(rb"jakarta/servlet/|ns/jakartaee", content):
                return 10
        return 9
    raise BadInput(_("{} is not a Java archive").format(war.name), todo=_("Copy it again"))
