"""The sentences of the answer, which the terminal, the page and the JSON share. Passwords are masked."""

import json
import re
from collections.abc import Iterator, Sequence

from lab.core.privacy import mask_secrets
from lab.core.text import COLON, COMMA, SEMICOLON, _
from lab.results.checkers.cleanup import join_first
from lab.verify.answer.changed import describe_plan
from lab.verify.answer.decision import GO, NO_GO, Decision, is_accepted
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.change.planned import NO_WAY_BACK
from lab.verify.checks.foreign_keys import GENERATED_NAME, ForeignKey
from lab.verify.findings import Finding, Kind

NOT_TRIED = _("not tried")
ACCEPTED = _("accepted without a trial: {}")
ACCEPT_IN_FILE = _("to accept what was not tried, put this line into the change's file: {}")
ACCEPT_IN_SITE = _("to accept what was not tried, put this line into site.yml: {}")
ACCEPTED_IN_FILE = _("{} (accepted in the change's file)")
ACCEPTED_IN_SITE = _("{} (accepted in site.yml)")
VIOLATED_KEY = re.compile(r"ORA-0229[12]: [^(]*\([^.]*\.([^)]+)\)")


def list_changed(report: ChangeVerificationReport) -> list[str]:
    """List what has changed on the replica. If nothing was seen there, list what the change's file says."""
    if report.changed:
        return report.changed
    planned = describe_plan(report.change, report.settings)
    return planned if report.changed is None else [_("no lasting difference in settings, programs or data"), *planned]


def list_reasons(report: ChangeVerificationReport) -> list[str]:
    """List why the change is rejected or undecided, the most serious reason first. A GO has one line."""
    decision = report.decision
    no_way_back = [NO_WAY_BACK] if report.change.is_irreversible else []
    if decision.answer == GO:
        briefs = dict.fromkeys((*no_way_back, *_list_briefs(report.findings)))
        return [mask_secrets(SEMICOLON.join(briefs) or _("no problems found"))]
    first, *others = _describe_causes(decision)
    first = SEMICOLON.join([first, *_name_keys_behind(first, report.new_keys), *no_way_back])
    reasons = [*map(mask_secrets, (first, *_explain_first_cause(report), *others))]
    if decision.unaccepted and (report.change.is_site_version or not report.explain):  # the lab's checkout has no file
        line = f"accept_untried: {json.dumps(_list_names(report.findings), ensure_ascii=False)}"
        reasons.append((ACCEPT_IN_SITE if report.change.is_site_version else ACCEPT_IN_FILE).format(line))
    return reasons


def list_caveats(report: ChangeVerificationReport) -> list[str]:
    """List what the first line of a GO has, except what was not tried. No name of an accepted thing is left out."""
    briefs = [finding.brief for finding in report.findings if finding.brief and finding.kind is Kind.CAVEAT]
    accepted = [ACCEPTED.format(SEMICOLON.join(names))] if (names := list_accepted(report)) else []
    no_way_back = [NO_WAY_BACK] if report.change.is_irreversible else []
    return [*map(mask_secrets, dict.fromkeys((*no_way_back, *accepted, *briefs)))]


def list_advice(report: ChangeVerificationReport) -> list[str]:
    """List what the change board should know, whatever the decision is."""
    messages = [finding.message for finding in report.findings if finding.kind is Kind.CAVEAT]
    names = _list_names(report.findings)
    unused = [name for name in report.change.accepted if not is_accepted(name, names)]
    if unused and not report.skipped_steps:
        messages.append(_("`accept_untried` names what needs no acceptance: {}").format(COMMA.join(unused)))
    return [*map(mask_secrets, messages)]


def list_untested_parts(report: ChangeVerificationReport) -> list[str]:
    """List what was not applied, not used, or not tried as on Oracle. What needs acceptance comes first."""
    messages: list[str] = []
    accepted = ACCEPTED_IN_SITE if report.change.is_site_version else ACCEPTED_IN_FILE
    for finding in sorted(report.findings, key=lambda finding: (not finding.name, not finding.brief)):
        if finding.name and is_accepted(finding.name, report.change.accepted):
            messages.append(accepted.format(finding.message))
        elif finding.kind is Kind.NOT_TRIED:
            messages.append(finding.message)
    return [*map(mask_secrets, messages)]


def list_accepted(report: ChangeVerificationReport) -> list[str]:
    """List the names of what was not tried, and what the change's file accepts."""
    return [name for name in _list_names(report.findings) if is_accepted(name, report.change.accepted)]


def _list_names(findings: Sequence[Finding]) -> list[str]:
    return list(dict.fromkeys(finding.name for finding in findings if finding.name))


def _list_briefs(findings: Sequence[Finding]) -> Iterator[str]:
    """Yield the parts of a GO's first line: what is accepted, the caveats, and the most important untried thing."""
    if names := _list_names(findings):
        yield ACCEPTED.format(join_first(names))
    yield from (finding.brief for finding in findings if finding.brief)
    untried = [finding for finding in findings if finding.kind is Kind.NOT_TRIED]
    if untried and not any(finding.brief or finding.name for finding in untried):
        yield COLON.join((NOT_TRIED, untried[0].message))


def _describe_causes(decision: Decision) -> Iterator[str]:
    for cause in decision.causes:
        is_only_cause = cause.is_refusal and decision.answer != NO_GO
        yield _("{}: the change cannot be made").format(cause.message) if is_only_cause else cause.message
    yield from map(_("a measurement is missing: {}").format, decision.missing)
    if decision.unaccepted:
        yield COLON.join((NOT_TRIED, SEMICOLON.join(_list_names(decision.unaccepted))))


def _explain_first_cause(report: ChangeVerificationReport) -> Sequence[str]:
    steps = report.runs.measured_steps
    failed = [step for step in steps if step.reason_to_reject] or [step for step in steps if step.after and step.doubt]
    return report.explain(failed[0].name) if report.explain and failed else ()


def _name_keys_behind(problem: str, new_keys: Sequence[ForeignKey]) -> Iterator[str]:
    """Name the table and columns of a violated new key. A copy has other generated names than its source."""
    if violated := VIOLATED_KEY.search(problem):
        keys = [key for key in new_keys if key.name == violated[1]]
        if not keys and violated[1].startswith(GENERATED_NAME):
            keys = [key for key in new_keys if key.name.startswith(GENERATED_NAME)]
        if keys:
            yield _("the change adds the foreign key {}").format(COMMA.join(map(str, keys)))
