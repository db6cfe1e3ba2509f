"""A site's limit of an outage, for `lab measure`. The rest of the site is not read, because that needs Linux."""

from pathlib import Path

from pydantic import BaseModel

from lab.core.suffixes import find_file
from lab.core.timing import TimingProfile
from lab.core.yamlfile import read_and_validate_yaml
from lab.plan.limits import LimitValues
from lab.plan.site_limits import OUTAGE_LIMITS

AUTOMATIC_FAILOVER = "3.1-one-node"


class _SiteLimits(BaseModel):
    timing: TimingProfile = TimingProfile.DEFAULT
    limits: LimitValues | None = None
    procedure_limits: dict[str, LimitValues] = {}


def read_site_rto(folder: Path) -> float | None:
    """Return the seconds that the site allows for an automatic failover, or None if it names none. Raises BadInput.

    The lab's own defaults are for the replica, and say nothing about what a hospital accepts.
    """
    site = read_and_validate_yaml(find_file(folder / "site.yml"), _SiteLimits)
    written: dict[str, float] = {}
    for section in filter(None, (site.limits, site.procedure_limits.get(AUTOMATIC_FAILOVER))):
        written |= section.model_dump(exclude_unset=True)
    names = OUTAGE_LIMITS if site.timing is TimingProfile.RAC else ("rto_s",)
    return max((written[name] for name in names if name in written), default=None)
