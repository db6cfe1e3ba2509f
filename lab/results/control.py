"""The result of the control experiment: what a database engine changes by itself (noise), and how slow it is.

`lab.rehearsal.readings.control` performs the experiment.
"""

import math
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from lab.core.text import COMMA, Text, _, labelled
from lab.results.records import ALWAYS_WRITTEN, Record
from lab.results.state_diff import NOTE, WAS_SET, Facts

TITLE = _("control experiment")
MARGIN = 1.5  # the experiment has no clients, and no crash to recover from
# The fixed waits of the playbooks and of the steady state are long enough for an engine that stays below these caps.
MAX_RESTART_S, MAX_DATA_PUMP_S = 90, 300
# Without a measurement: the longest times in public reports, for opening after a crash and for a small job.
REPORTED_RESTART_S, REPORTED_DATA_PUMP_S = 35, 49
ENGINE_FILE = re.compile(r"(/opt)?/oracle/(?!.*(\.ora$|/orapw))")  # but not its configuration


@dataclass(frozen=True)
class ControlResult(Record):
    """What the control experiment has found.

    Attributes:
        noise: The names of the facts that the engine has changed, such as `PARAMETER shared_pool_reserved_size`.
        seconds: The time of a `restart`, an `export` and an `import`. One that failed is missing.
        problems: The steps that failed, and the differences that cannot be noise.
        image: The image with the replica's initial database.
    """

    noise: Sequence[str] = field(default=(), metadata=ALWAYS_WRITTEN)
    seconds: Mapping[str, float] = field(default_factory=dict, metadata=ALWAYS_WRITTEN)
    problems: Sequence[str] = field(default=(), metadata=ALWAYS_WRITTEN)
    image: str = field(default="", metadata=ALWAYS_WRITTEN)

    @property
    def restart_allowance_s(self) -> int:
        """The seconds that are allowed for each stop and start of the database."""
        return self._compute_allowance(("restart",), REPORTED_RESTART_S, MAX_RESTART_S)

    @property
    def data_pump_allowance_s(self) -> int:
        """The seconds that are allowed for each Data Pump job."""
        return self._compute_allowance(("export", "import"), REPORTED_DATA_PUMP_S, MAX_DATA_PUMP_S)

    def _compute_allowance(self, steps: Sequence[str], reported_s: int, cap_s: int) -> int:
        times = (self.seconds[step] * MARGIN if step in self.seconds else reported_s for step in steps)
        return min(math.ceil(max(times)), cap_s)

    def to_json(self) -> dict[str, Any]:
        """Return plain values for control.json and run.json."""
        allowances = {"restart": self.restart_allowance_s, "data_pump": self.data_pump_allowance_s}
        return {**super().to_json(), "allowances": allowances}

    def summarise(self) -> Text:
        """Return one line with the allowances, and the numbers of noise names and problems."""
        text = _("{} s allowed for a restart, {} s for a Data Pump job; {} names are noise; {} problems")
        figures = (self.restart_allowance_s, self.data_pump_allowance_s, len(self.noise), len(self.problems))
        return labelled(TITLE, text.format(*figures))

    def describe(self) -> Iterator[Text]:
        """Yield lines with the measured times, all noise, each problem, and the summary."""
        times = (self.seconds.get(step, "?") for step in ("restart", "export", "import"))
        yield labelled(TITLE, _("a restart took {} s, the export {} s, the import {} s").format(*times))
        if self.noise:
            yield labelled(TITLE, _("the engine changes these by itself: {}").format(COMMA.join(self.noise)))
        yield from (labelled(TITLE, problem) for problem in self.problems)
        yield self.summarise()


def control_result_from_dict(values: Mapping[str, Any]) -> ControlResult:
    """Create the result from stored values. The allowances are computed again, so the caps always apply."""
    return ControlResult(**{name: values[name] for name in ("noise", "seconds", "problems", "image") if name in values})


def can_be_noise(name: str, is_oracles_by_user: Mapping[str, bool], *snapshots: Facts) -> bool:
    """Tell whether a fact is the engine's own: its file, an object in Oracle's schemas, or a parameter that is not set.

    Args:
        name: The fact, such as `TABLE SYS.KUPC$DATAPUMP_QUETAB_1`.
        is_oracles_by_user: For each database account, whether Oracle maintains it.
        snapshots: The states that show which parameters are set.
    """
    if name.startswith("/"):
        return bool(ENGINE_FILE.match(name))
    if name.startswith("PARAMETER "):  # the upper-case ones are the database's properties, such as its character set
        return name.removeprefix("PARAMETER ").islower() and not _is_set_parameter(name, *snapshots)
    kind_and_user, *rest = name.split(".")
    user = kind_and_user.rpartition(" ")[2]
    if name.startswith("GRANT "):  # grantee.privilege.owner.object; the grantee may be a role
        if len(rest) < 3:
            return False
        privilege, owner, target = rest[:3]
        if privilege == "INHERIT PRIVILEGES":  # its object is an account, which Oracle always lists under SYS
            owner = target
        return is_oracles_by_user.get(user, True) and is_oracles_by_user.get(owner, False)
    is_directory = name.startswith("DIRECTORY ")  # SYS owns the hospital's too
    return bool(rest) and not is_directory and is_oracles_by_user.get(user, False)


def _is_set_parameter(name: str, *snapshots: Facts) -> bool:
    signs = [prefix + name.removeprefix("PARAMETER") for prefix in ("SPFILE", WAS_SET)]
    return any(sign in snapshot.get("database", ()) for sign in signs for snapshot in snapshots)


def mark_noise_harmless(noise: Sequence[str], before: Facts, after: Facts) -> tuple[Facts, Facts]:
    """Return both snapshots with these names as notes, on every server. A parameter that is set now still counts."""
    names = {name for name in noise if not _is_set_parameter(name, before, after)}

    def mark(snapshot: Facts) -> Facts:
        return {
            part: {NOTE + name if name in names else name: value for name, value in facts.items()}
            for part, facts in snapshot.items()
        }

    return mark(before), mark(after)
