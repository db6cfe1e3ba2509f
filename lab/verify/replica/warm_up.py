"""The clients' work before their response times are measured.

A new application is slow at first, as Java is. Without the change, that would hide a slowdown.
With a change that restarts it, that would look like one. So every such measurement begins with a warm-up.
"""

from collections import defaultdict
from collections.abc import Iterable
from contextlib import suppress
from statistics import median

from lab.core.errors import TimedOut
from lab.core.text import _
from lab.core.wait import wait_until
from lab.rehearsal.hospital import Hospital
from lab.results.analysis.attempts import ClientRequestAttempt, attempts_from_ledger
from lab.results.history import ClientRequestState
from lab.verify.comparison.latency import NOISE

PERIOD_S = 15  # two such periods are compared, so a warm-up takes at least twice as long
MAX_WARM_UP_S = 120


def warm_up(hospital: Hospital) -> None:
    """Let the clients work until their answers stop getting faster, or for MAX_WARM_UP_S."""
    context = hospital.context
    begin = context.record.now()

    def is_warm() -> bool:
        if (now := context.record.now()) < begin + 2 * PERIOD_S:
            return False
        return not is_getting_faster(attempts_from_ledger(context.clients.process.read_records()), now)

    context.record.say(_("warming the application up"))
    with suppress(TimedOut):
        wait_until(is_warm, MAX_WARM_UP_S, _("the steady state"), interval=1)


def is_getting_faster(attempts: Iterable[ClientRequestAttempt], now: float) -> bool:
    """Tell whether an operation was clearly faster in the PERIOD_S before `now` than in the period before that."""
    earlier_ms = defaultdict[str, list[float]](list)
    later_ms = defaultdict[str, list[float]](list)
    for attempt in attempts:
        if attempt.phase is ClientRequestState.OK and attempt.invoked > now - 2 * PERIOD_S:
            period = later_ms if attempt.invoked > now - PERIOD_S else earlier_ms
            period[attempt.operation].append(1000 * attempt.seconds)
    share, least_ms = NOISE
    for name in earlier_ms.keys() & later_ms.keys():
        usual_ms = median(later_ms[name])
        if median(earlier_ms[name]) - usual_ms > max(share * usual_ms, least_ms):
            return True
    return False
