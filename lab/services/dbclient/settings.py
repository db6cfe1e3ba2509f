"""The application's settings, from its environment (/etc/his/ce.env on a server)."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, fields
from pathlib import Path


class BadSetting(Exception):
    """A key of the environment file is missing or wrong. Correct it and start the program again."""


@dataclass(frozen=True)
class HisSettings:
    """The application's settings, each from the variable `HIS_<NAME>`. Times are in seconds.

    Attributes:
        password_file: A file that only the application's account can read.
        instance: The program's name, such as CE00.
        connect_timeout: Limit for connecting and logging on at one address.
        call_timeout: Limit for one database call.
        request_timeout: Limit for a whole request, including its wait for a connection and its one retry.
        reconnect_every: Pause after a failed attempt to connect, while a request waits.
        logon_every: Interval between test logons.
        failures: The program exits after this many internal errors in a row.
        memory: The file in which it records such an exit for the next process.
        emergency_copy: ISO time of the copy in use on the emergency server; empty on the main system.
    """

    dsn: str
    user: str
    password_file: Path
    instance: str = "CE00"
    listen: str = "127.0.0.1"
    port: int = 8000
    pool_size: int = 16
    connect_timeout: float = 2.0
    call_timeout: float = 1.5
    request_timeout: float = 2.0
    reconnect_every: float = 0.1
    logon_every: float = 3600.0
    failures: int = 5
    memory: Path | None = None
    emergency_copy: str = ""

    @property
    def password(self) -> str:
        """The password, read again each time so that it may be changed while the program runs. Raises BadSetting."""
        try:
            return self.password_file.read_text(encoding="utf-8").strip()
        except OSError as error:
            raise BadSetting(f"The password file cannot be read ({error})") from None


def read_settings(environment: Mapping[str, str] | None = None) -> HisSettings:
    """Read the settings from the HIS_* environment variables. Raises BadSetting for a missing or invalid one."""
    environment = os.environ if environment is None else environment
    values: dict[str, object] = {}
    for field in fields(HisSettings):
        key = f"HIS_{field.name.upper()}"
        text = environment.get(key)
        if text:
            values[field.name] = _parse_setting_value(str(field.type), text, key)
    missing = [f"HIS_{name.upper()}" for name in ("dsn", "user", "password_file") if name not in values]
    if missing:
        raise BadSetting(f"Not set: {', '.join(missing)}")
    return HisSettings(**values)  # type: ignore[arg-type]


def _parse_setting_value(kind: str, text: str, key: str) -> object:
    converters = {"int": int, "float": float, "Path": Path, "Path | None": Path, "str": str}
    try:
        value = converters[kind](text)
    except ValueError:
        raise BadSetting(f"{key}={text} is not a number") from None
    if isinstance(value, int | float) and value <= 0:
        raise BadSetting(f"{key}={text} must be above zero")
    return value
