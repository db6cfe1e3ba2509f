"""Which lab a command means. Nearly every command asks, so this imports nothing else of a site."""

import os
from pathlib import Path
from typing import Annotated

from lab.core.errors import BadInput
from lab.core.settings import DEFAULT_NAME, LabSettings, load_lab_settings, selected_site_folder, validate_settings
from lab.core.suffixes import find_file
from lab.core.text import _
from lab.core.yamlfile import load_yaml_unvalidated, make_pydantic_validator, validate_as_type

SITE = "site.yml"


def _validate_name(name: str) -> str:
    if name == DEFAULT_NAME:
        raise BadInput(_("{} is the sample's name").format(name), todo=_("Use another one"))
    return validate_settings(LabSettings(name=name)).name


LabName = Annotated[str, make_pydantic_validator(_validate_name)]


def load_saved_lab_settings(lab: str | None = None) -> LabSettings:
    """Load the settings that a lab was built with, or the default settings if none are stored.

    If `lab` is None, the lab's name comes from $LAB_NAME or from the selected site.

    Raises:
        BadInput: The name or the settings are invalid.
    """
    site, name = selected_site_folder(), lab or os.environ.get("LAB_NAME")
    return load_lab_settings(read_lab_name(site) if site and not name else name)


def read_lab_name(folder: Path) -> str:
    """Read the lab's name from site.yml without validating the rest. Raises BadInput."""
    try:
        name = load_yaml_unvalidated(find_file(folder / SITE), dict[str, str])["name"]
        return str(validate_as_type(dict[str, LabName], {"name": name})["name"])
    except (KeyError, TypeError) as error:
        raise BadInput(
            _("{} gives the lab no name").format(SITE), where=f"{folder}: {error}", todo=_("Run `lab site check`")
        ) from None
