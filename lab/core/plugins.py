"""Hooks, with which a site adds its own behaviour to the lab. Only they lead to the code of the sample hospital.

A part of the lab that a site can extend defines a subclass of `Plugin`, whose defaults hold for every site.
A site that is a package of the lab has an instance as `PLUGIN` in `plugins/<module>.py`. Nothing has to be registered,
so every process finds the same plug-ins.

The default site is named in `lab/core/plugins.toml`, not by an entry point: `lab verify` runs two checkouts in one
Python environment, and the servers get the code without an installation.
"""

from __future__ import annotations

import tomllib
from dataclasses import dataclass
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import ClassVar, TypeVar

CONFIGURATION = Path(__file__).resolve().with_suffix(".toml")
LAB = CONFIGURATION.parents[1]
DEFAULT_SITE: str = tomllib.loads(CONFIGURATION.read_text(encoding="utf-8"))["default-site"]
DEFAULT_SITE_FOLDER = LAB.parent.joinpath(*DEFAULT_SITE.split("."))
LOADER_FILES = (CONFIGURATION, Path(__file__).resolve())  # what a server needs to load a plug-in


class Plugin:
    """The base class for plug-ins: the hooks of one part of the lab, each with a default.

    Attributes:
        module: The name of the module in the site's `plugins/` folder that defines the plug-in.
    """

    module: ClassVar[str]


@dataclass(frozen=True)
class PrivacyPlugin(Plugin):
    """What a site says about its data.

    Attributes:
        real_data: Whether its database can hold data of real patients, so that the lab masks what it shows and stores.
    """

    module = "privacy"
    real_data: bool = True


P = TypeVar("P", bound=Plugin)


def find_package(site_folder: Path | str | None) -> str:
    """Return the package with a site's plug-ins, or "" if it has none. Without a folder, that of the default site."""
    folder = Path(site_folder or DEFAULT_SITE_FOLDER).resolve()
    return f"{LAB.name}.{folder.name}" if folder.parent == LAB and (folder / "plugins").is_dir() else ""


def load_plugin(plugin_class: type[P], package: str) -> P:
    """Return the plug-in of the class `plugin_class` from a site's package, or the defaults if `package` is "".

    Raises:
        ImportError: The package has no such plug-in. The defaults are not used instead, because a rehearsal
            could wrongly pass if the site's checkers were missing.
    """
    if not package:
        return plugin_class()
    plugin = _import_plugin(package, plugin_class.module)
    if not isinstance(plugin, plugin_class):
        raise ImportError(f"{package}.plugins.{plugin_class.module}.PLUGIN is not a {plugin_class.__name__}")
    return plugin


@cache
def _import_plugin(package: str, module: str) -> object:
    if find_package(LAB / package.rpartition(".")[2]) != package:  # a stored run must not choose any other code
        raise ImportError(f"{package} is not a site of this lab")
    return getattr(import_module(f"{package}.plugins.{module}"), "PLUGIN", None)
