"""The header of the printed plan: its version, who approved it, whom to call."""

from pathlib import Path

from lab.core.dates import Date
from lab.core.plugins import DEFAULT_SITE_FOLDER
from lab.core.settings import selected_site_folder
from lab.core.suffixes import find_file
from lab.core.yamlfile import (
    BilingualText,
    StrictYamlModel,
    load_yaml_unvalidated,
    read_and_validate_yaml,
)

FILE = "letterhead.yml"  # beside the plan, so that a new telephone number does not change the plan's hash


class Letterhead(StrictYamlModel):
    """The header of a runbook. A missing value is printed as a blank line to fill in."""

    version: str = ""
    date: Date | None = None
    approved_by: BilingualText | None = None
    call: BilingualText | None = None


def read_letterhead(site: Path | None = None) -> Letterhead:
    """Read a site's letterhead.yml, by default the selected site's. Raises BadInput."""
    path = find_file((site or selected_site_folder() or DEFAULT_SITE_FOLDER) / FILE)
    return read_and_validate_yaml(path, Letterhead) if path.is_file() else Letterhead()


def hospital_name() -> str:
    """Return the hospital's name, which is the `title` in its configuration file `site.yml`.

    Return an empty string if no title is set or no hospital is selected. Raises BadInput if the file
    cannot be read.
    """
    site = selected_site_folder()
    values = load_yaml_unvalidated(find_file(site / "site.yml"), dict[str, str]) if site else {}
    return str(values.get("title") or "")
