"""The table of connection pools: their recommended settings, and what `lab bench pools` measured."""

from functools import cache
from pathlib import Path
from typing import Any

import yaml

MEASUREMENTS_FILE = Path(__file__).with_name("pool_measurements.yml")
DEFAULTS, RECOMMENDED = "defaults", "recommended"


@cache
def read_recommended_settings() -> dict[str, dict[str, dict[str, int | str]]]:
    """Return the recommended settings as pool -> purpose -> name of the setting -> value."""
    return dict(yaml.safe_load(Path(__file__).with_name("pools.yml").read_text(encoding="utf-8")))


def list_recommended_settings(pool: str, *purposes: str) -> list[str]:
    """Return a pool's recommended settings as `name=value`, for the given purposes or for all."""
    settings = read_recommended_settings()[pool]
    return [f"{name}={value}" for purpose in purposes or settings for name, value in settings.get(purpose, {}).items()]


def read_pool_measurements() -> dict[str, Any]:
    """Return the published figures of `lab bench pools`, by the name of the fault."""
    return dict(yaml.safe_load(MEASUREMENTS_FILE.read_text(encoding="utf-8")))
