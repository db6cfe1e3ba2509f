"""A run in plain sentences: what broke, what the users noticed, and what was lost. Each rests on the run's records."""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from lab.core.terms import translate_status_word
from lab.core.text import COMMA, Text, _
from lab.results.analysis.availability import (
    AvailabilityState,
    allowed_outage_seconds,
    compute_availability,
    has_waited_for_repair,
    successful_planned_stops,
)
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.checkers.headline import pick_unmerged
from lab.results.details import FaultDetail
from lab.results.failovers import idempotency_key_for_reentry, list_operations_lost_in_failovers
from lab.results.history import first_success_per_operation
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Outcome

HEADINGS = {"broke": _("What broke"), "noticed": _("What users noticed"), "lost": _("What was lost")}
TRANSPORT_FAULTS = ("standby-transport-stopped", "cut-site-link")  # while one lasts, the standby receives nothing
OTHER_DATA = {
    "data-kept": _("the rest of the database"),
    "right-data": _("the rest of the database"),
    "emergency-merged": _("the emergency server's work"),
}
PLACES = {"main-room": _("the whole main computer room")}  # targets with too many servers to list
MAX_LISTED = 4  # faults in a sentence, and servers of a fault
SPACE = Text(" ", "")  # between sentences
STAGED = _("The test staged this loss: it had stopped the redo transport to the standby.")
# What happened to the servers `{}`. Any other fault is given by its description.
FAULT_SENTENCES = {
    "power-loss": _("{} lost power."),
    "power-supply": _("The power supply of {} failed, and its BMC with it."),
    "freeze": _("{} froze."),
    "kill-database": _("The database on {} crashed."),
    "hang-database": _("The database on {} hung."),
    "cut-lan": _("The network cable of {} was pulled."),
    "cut-all-networks": _("All network cables of {} were pulled."),
    "cut-interconnect": _("The interconnect cable of {} was pulled."),
    "cut-fabric1": _("{} lost the connection to storage switch 1."),
    "kill-ce00": _("The application program CE00 on {} crashed."),
    "hang-ce00": _("The application program CE00 on {} hung."),
    "disks-lost": _("All data on {} were erased."),
    "storage-lost": _("The disk array stopped presenting its LUN to {}."),
    "standby-transport-stopped": _("A firewall stopped the redo transport to {}."),
    "switchover": _("The database was moved away from {}, as planned."),
}
AND = _(" and ", context="enumeration")
USERS = {"outpatient": _("outpatients"), "inpatient": _("inpatients")}


class GroupOutage(NamedTuple):
    """What one group of clients went through. Times are in seconds.

    Attributes:
        outage_s: The longest unplanned outage; None if the service never came back.
        limit_s: The limit of that outage.
        planned_s: The longest time without service in a planned stop.
        fallback_s: How long they were without service before they first worked on a fallback; None if they never did.
        waited_for_repair: Whether the longest outage lasted until the test removed a fault.
    """

    name: Text
    outage_s: float | None
    limit_s: float
    planned_s: float
    fallback_s: float | None
    waited_for_repair: bool = False


def list_group_outages(run_data: RunData) -> list[GroupOutage]:
    """Measure the outage of each group of clients."""
    groups, outages = compute_availability(run_data), []
    for group in groups:
        fallback = next((period.start for period in group.periods[AvailabilityState.FALLBACK]), None)
        served = [period.end for period in group.periods[AvailabilityState.SERVED] if period.end <= (fallback or 0)]
        outages.append(
            GroupOutage(
                translate_status_word(group.name),
                round(group.longest_outage.seconds, 3) if group.recovered else None,
                allowed_outage_seconds(run_data, groups, group, group.longest_outage),
                round(group.longest_planned_stop_s, 3),
                None if fallback is None else round(fallback - max(served, default=0.0), 3),
                has_waited_for_repair(run_data, group),
            )
        )
    return outages


def summarise_run(run_data: RunData, findings: Sequence[Finding]) -> dict[str, str]:
    """Return the sentences for each key of HEADINGS. What was not measured is said to be so."""
    by_checker = {finding.checker: finding for finding in findings}
    return {
        "broke": SPACE.join(_describe_what_broke(run_data)),
        "noticed": SPACE.join(_describe_what_users_noticed(run_data, by_checker)),
        "lost": SPACE.join(_describe_what_was_lost(run_data, by_checker)),
    }


def describe_fault(entry: TimelineEntry[FaultDetail]) -> Text:
    """Describe an injected fault with its servers, or name what a test did in `Hospital.disturbance`."""
    if not entry.detail.host:
        return translate_status_word(entry.name)
    return _("{} ({})").format(entry.detail.title or entry.name, name_servers(entry.detail))


def name_servers(fault: FaultDetail) -> Text:
    """Name the servers of a fault, or their place, in a few words."""
    hosts = (fault.host or "").split(", ")
    listed = COMMA.join(hosts[:MAX_LISTED])
    listed = _("{} and {} more").format(listed, len(hosts) - MAX_LISTED) if hosts[MAX_LISTED:] else listed
    return PLACES.get(fault.role or "", listed)


def describe_wait_for_repair(groups: Sequence[GroupOutage]) -> Iterator[Text]:
    """Yield a sentence that names the groups whose outage lasted until the test's repair, if there are any."""
    if names := [_name_users(group) for group in groups if group.waited_for_repair]:
        sentence = _("Service for {} returned only when the test removed the fault; a real repair can take hours.")
        yield sentence.format(AND.join(names))


def _describe_what_broke(run_data: RunData) -> Iterator[Text]:
    entries = run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE)
    for number, entry in enumerate(entries[:MAX_LISTED]):
        if not entry.detail.host:
            sentence = _("Planned action: {}.").format(translate_status_word(entry.name))
        elif entry.name in FAULT_SENTENCES:
            sentence = FAULT_SENTENCES[entry.name].format(name_servers(entry.detail))
        else:
            sentence = _("On {}, {}.").format(name_servers(entry.detail), entry.detail.title or entry.name)
        if sentence.startswith("the "):  # one of PLACES
            sentence = Text("T" + sentence.en[1:], sentence.zh)
        yield _("{:.0f} s later: {}").format(entry.time - entries[number - 1].time, sentence) if number else sentence
    if entries[MAX_LISTED:]:
        yield _("The timeline has {} more.").format(len(entries) - MAX_LISTED)
    if not any(entry.detail.host for entry in entries):
        yield _("No fault was injected.")


def _describe_what_users_noticed(run_data: RunData, findings: Mapping[str, Finding]) -> Iterator[str]:
    if exercise := findings.get("departments-served"):
        yield exercise.summary
    elif "outage" not in findings or not findings["outage"].figures:
        yield _("The outage was not judged in this run.")
    else:
        groups = list_group_outages(run_data)
        if all(group.outage_s == 0 and group.fallback_s is None for group in groups):
            yield _("There was no unplanned outage.")
        else:
            yield from _describe_outages(groups)
            yield from describe_wait_for_repair(groups)
        if len(run_data.timeline_entries(Kind.PLANNED_STOP)) > len(successful_planned_stops(run_data)):
            yield _("Something failed during a planned stop, so all of that stop counts as an outage.")
        if planned_s := max((group.planned_s for group in groups), default=0):
            limit_s = run_data.limits.planned_stop_s
            sentence = _("The longest planned stop lasted {} s; the limit is {:g} s.")
            yield sentence.format(_format_seconds(planned_s, limit_s), limit_s)
        if planned_s or findings["outage"].figures.get("simulated"):
            yield _("People's steps were simulated; real staff need longer.")


def _describe_outages(groups: Sequence[GroupOutage]) -> Iterator[Text]:
    """Yield one sentence for all groups whose outages have the same limit, and one for each other case."""
    by_limit: dict[float, list[Text]] = {}
    for group in groups:
        users = _name_users(group)
        if group.outage_s is None:
            yield _("Service for {} did not come back by itself.").format(users)
            continue
        if group.fallback_s is not None:
            yield _("After {:.1f} s, a fallback system served {}.").format(group.fallback_s, users)
        if group.outage_s:
            seconds = _format_seconds(group.outage_s, group.limit_s)
            by_limit.setdefault(group.limit_s, []).append(_("{} s for {}").format(seconds, users))
        elif group.fallback_s is None:
            yield _("There was no outage for {}.").format(users)
    for limit_s, outages in by_limit.items():
        yield _("The longest outage lasted {}; the limit is {:g} s.").format(AND.join(outages), limit_s)


def _name_users(group: GroupOutage) -> Text:
    return USERS.get(group.name, _("the {} clients").format(group.name))


def _format_seconds(seconds: float, limit_s: float) -> str:
    """Round to tenths, unless that would hide on which side of its limit a time is."""
    return f"{seconds:.2f}" if round(seconds, 1) in (0, limit_s) else f"{seconds:.1f}"


def _describe_what_was_lost(run_data: RunData, findings: Mapping[str, Finding]) -> Iterator[str]:
    commits = findings.get("lost-commits")
    if commits and commits.verdict is Outcome.FAIL:
        yield _("The database lost {lost:,} of the {acknowledged:,} test commits at the fault.").format(
            **commits.figures
        )
    finding = findings.get("lost-operations")
    merge = findings.get("emergency-merged")
    if not finding or not finding.figures.get("acknowledged"):
        yield _("Whether operations were lost was not checked.")
    elif finding.figures["lost"]:
        yield _("The database lost {lost:,} of {acknowledged:,} acknowledged operations.").format(**finding.figures)
        yield from _describe_loss_in_failover(run_data, finding)
    elif not (merge and any(pick_unmerged(merge).values())):  # otherwise the sentence on the merge says more
        yield _("None of the {acknowledged:,} acknowledged operations was lost.").format(**finding.figures)
    yield from _describe_restore(run_data)
    for name, subject in OTHER_DATA.items():
        if name in findings and findings[name].verdict is Outcome.FAIL:
            yield _("The check of {} failed ({}).").format(subject, findings[name].summary)
        elif name in findings and findings[name].verdict is not Outcome.PASS:
            yield _("This run does not show whether {} was kept ({}).").format(subject, findings[name].summary)


def _describe_restore(run_data: RunData) -> Iterator[Text]:
    if not run_data.timeline_entries(Kind.RESTORE):
        return
    yield _("The main database was restored from its backup.")
    backups = [
        step.time for step in run_data.timeline_entries(Kind.STEP) if step.clause == run_data.required_steps.backup
    ]
    losses, answers = run_data.timeline_entries(Kind.LOSS), first_success_per_operation(run_data.history)
    if backups and losses and not any(backups[0] < answer.time < losses[0].time for answer in answers):
        yield _("No client worked between that backup and the failure; such work would have been lost.")


def _describe_loss_in_failover(run_data: RunData, finding: Finding) -> Iterator[Text]:
    lost = list_operations_lost_in_failovers(run_data)
    if lost and _was_transport_stopped(run_data, lost[-1].time):
        yield STAGED
    if finding.verdict is Outcome.PASS:
        sentence = _("That is the last {:.1f} s of work; a failover to the standby may lose {:g} s.")
        yield sentence.format(finding.figures["lost_s"], run_data.limits.rpo_s)
    else:
        yield _("That is not allowed.")
    if lost:
        acknowledged = {answer.key for answer in first_success_per_operation(run_data.history)}
        again = sum(idempotency_key_for_reentry(answer.key) in acknowledged for answer in lost)
        yield _("Staff entered {:,} of them again.").format(again)


def _was_transport_stopped(run_data: RunData, time: float) -> bool:
    entries = run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE, Kind.HEAL)
    last_kind = {entry.name: entry.kind for entry in entries if entry.time < time}
    return any(last_kind.get(fault, "heal") != "heal" for fault in TRANSPORT_FAULTS)


def describe_rate(run: RunMetadata) -> str:
    """Return the run's rate of patients and probes in words, or "" if it is not stored. Only areas get patients."""
    pace = run.parameters.pace if run.parameters else {}
    if not pace.get("probe_interval") or run.purpose in WITH_PEOPLE:
        return ""
    probes = 1 / pace["probe_interval"]
    if not (run.parameters and run.parameters.groups):
        return _("{:.3g} probes a second at each server").format(probes)
    message = _("each server gets a patient every {:.2g} s, and {:.3g} probes a second")
    return message.format(1 / pace["visits_per_second"], probes)
