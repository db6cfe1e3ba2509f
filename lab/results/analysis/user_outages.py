"""The periods in which the users of a locustfile could not work.

Such a user sends the next request only after the last one has ended. So a user who waits sends nothing, while the
others may be served. Some pages are also answered without the database. For both reasons, the pauses between answers
are shorter than the outage. This module follows each user instead.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from math import inf
from statistics import median

from lab.results.analysis.attempts import ClientRequestAttempt
from lab.results.history import LOCUST_USER

HANGING_S = 1.0  # a client that waits longer has noticed it


def find_user_outages(attempts: Iterable[ClientRequestAttempt]) -> list[tuple[float, float]]:
    """Return the start and the end of each period in which a user's request hung, or failed again and again.

    The periods may overlap. The end is infinity if the request never worked again. Requests that are not from a
    locustfile, or have no outcome yet, are ignored. `attempts` must be sorted by their end.
    """
    ended = [attempt for attempt in attempts if LOCUST_USER in attempt.desk and attempt.ended < inf]
    series = list(_find_series_of_failures(ended))
    answers = [attempt for attempt in ended if not attempt.is_service_failure]
    periods = [(failures[0].invoked, _find_recovery_time(failures, series, answers)) for failures in series]
    for name in {answer.operation for answer in answers}:
        same = [answer for answer in answers if answer.operation == name]
        limit_s = HANGING_S + min(median(answer.seconds for answer in same), same[0].seconds, 4 * HANGING_S)
        periods += [(answer.invoked, answer.ended) for answer in same if answer.seconds > limit_s]
    return sorted(periods)


def _find_series_of_failures(attempts: Sequence[ClientRequestAttempt]) -> Iterator[list[ClientRequestAttempt]]:
    """Yield each series of failures that one user had with one kind of request, without a success between them."""
    by_user_and_kind = defaultdict[tuple[str, str], list[ClientRequestAttempt]](list)
    for attempt in attempts:
        by_user_and_kind[attempt.desk, attempt.operation].append(attempt)
    for own in by_user_and_kind.values():
        yield from (list(series) for failed, series in groupby(own, lambda item: item.is_service_failure) if failed)


def _find_recovery_time(
    failures: Sequence[ClientRequestAttempt],
    all_series: Sequence[Sequence[ClientRequestAttempt]],
    answers: Sequence[ClientRequestAttempt],
) -> float:
    """Return when a series of failures was over, or infinity if it never was.

    The user may not need the same request again for a long time. So the series also ends with the user's next success
    in another kind of request that has been failing, unless that kind worked for the user while this one failed.
    A single failure also ends when the same request works for another user.
    """
    last, own_answers = failures[-1], [answer for answer in answers if answer.desk == failures[0].desk]
    last_worked = {answer.operation: answer.ended for answer in own_answers if answer.ended <= last.invoked}
    for answer in answers if len(failures) == 1 else own_answers:
        if answer.ended < last.ended:
            continue
        if answer.operation == last.operation or (
            answer.desk == last.desk
            and any(
                series[0].operation == answer.operation
                and series[0].invoked < answer.invoked
                and series[-1].ended > last_worked.get(answer.operation, 0.0)
                for series in all_series
            )
        ):
            return answer.ended
    return inf
