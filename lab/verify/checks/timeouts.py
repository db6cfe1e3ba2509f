"""Time-outs that let a request hang for longer than an outage may last, set as a variable or inside a release.

A rehearsal shows them only if enough requests hang at once to use up the connections, so they are also read.
Only known settings with a known unit count. Any other number is left to the rehearsals.
"""

import json
import re
from collections.abc import Iterator, Mapping
from math import inf

from lab.core.archives import read_text_of_files_and_archives
from lab.core.text import _
from lab.core.timing import TimingProfile
from lab.health.check import ONE_NODE
from lab.plan.limits import Limits
from lab.results.diagnosis.settings import PoolSetting, find_pool_settings
from lab.site.site import Site
from lab.verify.change.planned import PlannedProductionChange

HANGS = _("a request may hang for {:g} s ({}), the plan allows {:g} s")
HANGS_FOREVER = _("a request may hang without a limit ({}), the plan allows {:g} s")


def describe_long_timeouts(change: PlannedProductionChange, site: Site, new: Site | None = None) -> list[str]:
    """Return a message for each timeout that the change sets above the recovery time objective (RTO).

    `new` is the site after the change, if its site.yml may differ.
    """
    new = new or site
    limit = new.limits_with_site_overrides(Limits(), ONE_NODE).rto_s
    messages: list[str] = [
        HANGS.format(value, name, limit)
        for values in change.variables.values()
        for name, value in values.items()
        if re.fullmatch("app_server_(call|request|answer|connect)_timeout", name)
        if isinstance(value, int | float) and value > limit
    ]
    if change.programs or new.application != site.application:
        old_files, files = (
            read_text_of_files_and_archives(site.list_release_files(at)) for at in (None, change.programs)
        )
        old_files["site.yml"], files["site.yml"] = (json.dumps(dict(at.application), indent=1) for at in (site, new))
        messages += describe_raised_timeouts(old_files, files, limit)
    return messages


def describe_site_timeouts(difference: PlannedProductionChange, old: Site, new: Site) -> list[str]:
    """Return a message for each timeout that the new version of a site raises above its own RTO."""
    limits = new.limits_with_site_overrides(Limits(), ONE_NODE)
    messages = describe_long_timeouts(difference, old, new)
    old_s, new_s = (site.cluster.get("token", 0) / 1000 for site in (old, new))
    limit = limits.rto_s if new.timing == TimingProfile.DEFAULT else limits.rac_rto_s
    if new_s > max(old_s, limit):
        message = _("the cluster waits {:g} s for a silent node (site.yml: token), the plan allows {:g} s")
        messages.append(message.format(new_s, limit))
    return messages


def describe_raised_timeouts(old_files: Mapping[str, str], files: Mapping[str, str], limit_s: float) -> Iterator[str]:
    """Describe each time-out of a driver or pool that a release raises above `limit_s`, or turns off.

    `old_files` and `files` map the file names of the two releases to the files' text. A new file is compared with
    those that are gone, because it may only have a new name.
    """
    gone = {name: text for name, text in old_files.items() if name not in files}
    for name, text in files.items():
        for setting in find_pool_settings({name: text}, files):
            earlier = find_pool_settings({name: old_files[name]} if name in old_files else gone, old_files)
            allowed = max([limit_s, *(_longest_wait_s(old) for old in earlier if old.purpose == setting.purpose)])
            if allowed < (seconds := _longest_wait_s(setting)) < inf:
                yield HANGS.format(seconds, setting.text, limit_s)
            elif allowed < seconds:
                yield HANGS_FOREVER.format(setting.text, limit_s)


def _longest_wait_s(setting: PoolSetting) -> float:
    """Return how long the setting lets a request wait. Only for reading does 0 mean "no limit" in every driver."""
    if setting.purpose == "read" and setting.seconds <= 0 and not setting.is_unread:
        return inf
    return setting.seconds if re.match(r"[^=]*(timeout|wait(.?millis)?)=", setting.text, re.IGNORECASE) else 0
