"""The emergency server's settings (/etc/emergency/emergency.json, written by the role emergency_server)."""

from __future__ import annotations

import json
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.plugins import load_plugin
from lab.services.emergency.business import EmergencyPlugin
from lab.services.emergency.own import HospitalEmergencySql

PATH = Path("/etc/emergency/emergency.json")
SCOPES = ("whole", "base-data")
TRANSFER_MODES = ("copy", "straight")


@dataclass(frozen=True)
class MainServerSettings:
    """The SSH settings and the connect string of the main database server."""

    host: str
    port: int
    user: str
    key: str
    known_hosts: str
    dsn: str


@dataclass(frozen=True)
class EmergencySettings:
    """The emergency server's settings.

    Attributes:
        dsn: The connect string of the local database.
        owner: The schema owner in the main database.
        scope: `whole` copies all rows. `base-data` omits the rows of business transactions.
        way: `copy` exports the dump and then downloads it. `straight` exports directly to this server.
        generations: The number of database copies to keep.
        limit_hours: The time limit for making a copy.
        stale_hours: The age at which a copy is reported as too old.
        spare_mib: The disk space that must stay free.
        rooms: The folders that contain the database's files.
        dumps: The folder for dump files. The operating system user `dump_owner` owns these files.
        parfile: The Data Pump parameter file, which includes the encryption password.
        state: The folder for status files, such as the list of copies.
        notice: A command that reads an alarm message from standard input and sends it; may be empty.
        own: The site's SQL.
        package: The package with the site's plug-ins; empty if it has none.
        firewall: A command that allows LAN access to the database only while the emergency system is open.
        stamp_command: The engine's command that prints the tables' stamps. If empty, the data dictionary is asked.
    """

    source: MainServerSettings
    dsn: str
    owner: str
    password_file: Path
    main_password_file: Path
    scope: str
    way: str
    generations: int
    limit_hours: float
    stale_hours: float
    spare_mib: int
    rooms: tuple[Path, ...]
    dumps: Path
    parfile: Path
    dump_owner: str
    state: Path
    notice: tuple[str, ...]
    own: HospitalEmergencySql = HospitalEmergencySql()
    package: str = ""
    firewall: str = ""
    stamp_command: str = ""

    @property
    def hooks(self) -> EmergencyPlugin:
        """The site's own functions."""
        return load_plugin(EmergencyPlugin, self.package)

    @property
    def password(self) -> str:
        """The password of the local schemas that hold the database copies.

        No other server knows this password. Raises BadInput if the password file cannot be read.
        """
        return _read_password(self.password_file)

    @property
    def main_database_password(self) -> str:
        """The password of the schema's owner in the main database. Raises BadInput."""
        return _read_password(self.main_password_file)


def _read_password(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8").strip()
    except OSError as error:
        raise BadInput("The password cannot be read", where=str(error), todo="Run as root") from None


def read_settings(path: Path = PATH) -> EmergencySettings:
    """Read the emergency server's settings. Raises BadInput for a missing or invalid value."""
    try:
        values: dict[str, Any] = json.loads(path.read_text(encoding="utf-8"))
        parsed = {item.name: values[item.name] for item in fields(EmergencySettings)}
        for name in ("password_file", "main_password_file", "dumps", "parfile", "state"):
            parsed[name] = Path(parsed[name])
        parsed["rooms"] = tuple(map(Path, parsed["rooms"]))
        parsed["notice"] = tuple(map(str, parsed["notice"]))
        own = json.loads(Path(parsed["own"]).read_text(encoding="utf-8")) if parsed["own"] else {}
        parsed["own"] = HospitalEmergencySql(**own)
        settings = EmergencySettings(**{**parsed, "source": MainServerSettings(**values["source"])})
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise BadInput("The settings cannot be read", where=f"{path}: {error!r}", todo="Apply the role again") from None
    if settings.scope not in SCOPES:
        raise BadInput(f"Unknown scope {settings.scope!r}", where=str(path), todo=f"Use one of {', '.join(SCOPES)}")
    if settings.way not in TRANSFER_MODES:
        raise BadInput(f"Unknown way {settings.way!r}", where=str(path), todo=f"Use one of {', '.join(TRANSFER_MODES)}")
    return settings
