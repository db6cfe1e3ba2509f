"""The links of each procedure: what must be true for it, and which of that the checks have shown.

A link is a health check. docs/reference/readiness.md lists them.
"""

from collections.abc import Iterator, Sequence

from lab.core.problems import Code, Problem, Severity
from lab.core.text import _
from lab.health.check import CHECKS
from lab.health.runner import CheckResult, list_applicable_procedures, list_parameters

# The link was shown, and these say how far that goes. Any other problem that is "not checked" leaves it open.
REMARKS = (
    "content-not-checked|capacity-not-read|files-not-verified|not-rehearsed|expiry-not-read"
    "|not-described:same_files|not-described:bmc"  # no file needs to be equal, and a person can press the power button
)
# No right would show these links, so they do not change the exit status.
BEYOND_ANY_RIGHT = "program-too-old|tie-not-known|fence-target-not-known|paths-not-known"
# Nor do the parts that the description leaves out, such as a job's log or a service's second instance.
# For all else, a right or an answer is missing.
LEFT_OUT = "not-described|no-ssh|job-end-not-known|rac-move-not-known"


def leaves_link_open(problem: Problem) -> bool:
    """Tell whether a problem says that its link could not be read."""
    return problem.severity is Severity.NOT_CHECKED and not problem.matches(REMARKS)


def is_unanswered(problem: Problem) -> bool:
    """Tell whether a link stayed open for want of a right or an answer."""
    return leaves_link_open(problem) and not problem.matches(f"{BEYOND_ANY_RIGHT}|{LEFT_OUT}")


def list_links_without_server(results: Sequence[CheckResult], groups: set[str]) -> Iterator[CheckResult]:
    """Yield a result for each link that no described server can show. `groups` are those that have a server."""
    checked = {procedure for result in results for procedure in result.procedures}
    applicable = [procedure.id for procedure in list_applicable_procedures() if procedure.id in checked]
    for function, check in CHECKS.items():
        procedures = tuple(name for name in applicable if name in check.needed_by)
        is_for_any_server = not check.cluster and "replica" not in list_parameters(function)
        if procedures and is_for_any_server and groups.isdisjoint(check.on):
            problem = Code.NOT_DESCRIBED(_("a server of this group"), host=check.on[0])
            yield CheckResult(check.name or function.__name__, check.on[0], procedures, (problem,))
