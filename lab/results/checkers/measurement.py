"""The verdict of a run of `lab measure`. The other checkers need a replica's faults, steps and samples."""

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import chain, groupby
from math import inf

from lab.core.text import SEMICOLON, Text, _, labelled
from lab.results.checkers.unchecked import BeyondTheLab, beyond_the_lab, could_not_check, does_not_apply
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.measurement import END, GET, KINDS, LOGON, MARK, PRIMARY, SESSION, STABLE_S, Measurement
from lab.results.metadata import MEASURE
from lab.results.outages import Outage
from lab.results.primaries import find_discarded_primary
from lab.results.run_data import RunData
from lab.results.verdict import Finding, Outcome, Verdict, worst_outcome

NO_TABLE = _("no rows were written, because --table was not given")
INSTANCES_UNKNOWN = _(
    "GV$INSTANCE was not read, so an instance that no logon reaches cannot be named. Grant SELECT on GV_$INSTANCE"
)
DOUBLE_WRITES = _("two databases took writes at once")
LOSS_NOT_MEASURED = _(
    "{}; the final primary has no row from a time in which {} served, so what that database lacked was not measured. "
    "Measure again, and end while it is the primary"
)
NEVER_REACHED = _("no logon ever succeeded at {}. Correct that target, or leave it out")
NO_SWITCH = _("no target replaced another, so no switch was measured. Measure during the switch, or leave out `or`")
MOUNTED = re.compile("ORA-01033|ORA-01109")  # the answer of a standby that is not open
NO_LIMIT = _("without a limit there are figures, but no pass. Give --rto, or a site whose site.yml has `rto_s`")


def judge_measurement(run_data: RunData) -> Verdict:
    """Compute the verdict of a measurement."""
    data = Measurement(run_data)
    run = data.run
    outage, loss, clients = _check_outages(data), _check_loss(data), _check_clients(data)
    targets = _check_targets(data)
    findings = (outage, loss, _check_double_writes(data), clients, targets, _check_completeness(data))
    figures = {
        "outage_s": outage.figures["outage_s"],
        "outage_limit_s": run.rto_s,
        "lost": loss.figures.get("lost"),
        "operations": len(data.acknowledged),
        "lasted_s": round(data.end, 1),
    }
    outcome = worst_outcome(finding.verdict for finding in findings)
    notes = (
        *targets.details,
        *_describe_slowdowns(data),
        *_describe_unserved_targets(data),
        *([clients.summary] if clients.details else []),
    )
    return Verdict(
        MEASURE,
        run.trigger,
        run.target,
        run.engine,
        outcome,
        findings,
        figures,
        run.limits,
        diagnosis=notes,
        summary={PRIMARY: _describe_primary_move(data)},
    )


def _describe_primary_move(data: Measurement) -> str:
    """Say whether the primary moved. By its figures alone, an abandoned switchover looks like a completed one."""
    names = [period.database for period in data.primary_periods]
    if not names:
        return _("no primary was seen")
    if any(data.find_double_writes()):
        return DOUBLE_WRITES
    first, *others = dict.fromkeys(names)
    if others:
        text = _("the primary moved from {} to {}").format(first, ", ".join(others))
        return text if names[-1] == others[-1] else _("{}, and is {} again").format(text, names[-1])
    if data.lost or any(outage.successor in data.databases for outage in data.outages):
        return _("the primary may have moved, but its name was always {}").format(first)
    return _("the primary did not move: only {} was seen").format(first)


def _check_outages(data: Measurement) -> Finding:
    seconds = {outage: round(data.measured_s(outage.start, outage.end), 1) for outage in data.outages}
    outcome, summary = _judge_outages(data)
    if data.run.groups is None and _depends_on_missing_groups(data, outcome):
        outcome = Outcome.UNKNOWN
        summary = _("{}, but this older run does not say which targets replace each other").format(summary)
    details = [_describe_outage(data, outage, seconds[outage]) for outage in seconds if not outage.is_slow_logon]
    if details:
        summary = SEMICOLON.join((summary, _("{:.1f} s without service in total").format(data.total_outage_s)))
    figures = {
        "outage_s": data.longest_outage_s if all(outage.ended for outage in seconds) else None,
        "total_s": round(data.total_outage_s, 1),
    }
    details += [*_describe_slow_logons(data), *_describe_slowdowns(data), *_describe_unserved_targets(data)]
    if (outcome is Outcome.PASS or not data.run.rto_s) and _has_missed_switch(data):
        return could_not_check("outage", SEMICOLON.join((summary, NO_SWITCH)), figures, tuple(details))
    return Finding("outage", outcome, summary, figures, tuple(details))


def _has_missed_switch(data: Measurement) -> bool:
    """Return whether targets were to replace each other, but there was no outage, and none of them stopped serving."""
    targets = [target for group in data.groups if len(group) > 1 for target in group]
    if not targets or any(not outage.is_slow_logon for outage in data.outages):
        return False
    return not any(gap.follows_service for target in targets for gap in data.gaps[target, data.list_kinds(target)[0]])


def _depends_on_missing_groups(data: Measurement, outcome: Outcome) -> bool:
    """Return whether the outcome of a run of release 2.2 depends on the targets that did not serve at its start."""
    if outcome is not Outcome.FAIL:
        gaps = chain.from_iterable(data.gaps[url, GET] for url in data.run.unusable_urls)
        return any(gap.follows_service or not gap.ended for gap in gaps)
    late = [target for target in data.run.names if [target] not in data.groups]
    groups = []
    for (target,) in data.groups:
        groups.append([target, *(other for other in late if data.list_kinds(other) == data.list_kinds(target))])
    grouped = Measurement(replace(data.run_data, run=replace(data.run, groups=groups)))
    return _judge_outages(grouped)[0] is not Outcome.FAIL


def _judge_outages(data: Measurement) -> tuple[Outcome, str]:
    longest_s = data.longest_outage_s
    rto_s = data.run.rto_s or inf
    outages = [outage for outage in data.outages if not outage.is_slow_logon]
    summary = _("the longest outage took {:.1f} s").format(longest_s) if data.outages else _("no outage was seen")
    if any(not outage.ended and data.was_measured_to_end(outage.target) for outage in outages):
        return Outcome.FAIL, _("an outage had not ended when the measurement ended")
    if longest_s > rto_s:
        return Outcome.FAIL, _("{}; the limit is {:g} s").format(summary, rto_s)
    if not all(outage.ended for outage in outages):
        return Outcome.UNKNOWN, _("the end of an outage was not measured")
    if round(data.longest_possible_outage_s, 1) > rto_s:
        return Outcome.UNKNOWN, _("{}, but a pause of this machine may hide one over the limit").format(summary)
    if any(data.end - outage.end < STABLE_S for outage in outages):
        message = _("{}, but the measurement ended before the service had been stable for {:g} s")
        return Outcome.UNKNOWN, message.format(summary, STABLE_S)
    if data.unwatched_instances and not _has_lost_session(data):
        return Outcome.UNKNOWN, _("{}, but not every instance was watched").format(summary)
    if rto_s < inf:
        return Outcome.PASS, summary
    return Outcome.UNKNOWN, SEMICOLON.join((summary, NO_LIMIT))


def _describe_slow_logons(data: Measurement) -> Iterator[str]:
    for target in data.databases:
        if waits := [outage for outage in data.outages if outage.is_slow_logon and outage.target == target]:
            longest_s = max(data.measured_s(wait.start, wait.end) for wait in waits)
            yield _("{}: {} slow logons from {} on, the longest {:.1f} s; one of its addresses may be silent").format(
                data.name(target), len(waits), data.clock(waits[0].start), longest_s
            )


def _describe_slowdowns(data: Measurement) -> Iterator[str]:
    for target in data.run.names:
        kind = data.list_kinds(target)[0]
        if answers := data.list_slow_answers(target, kind):
            times, seconds = zip(*answers, strict=True)
            yield _("{}, {}: {} slow answers from {} to {}, the longest {:.1f} s; a slowdown is no outage").format(
                data.name(target), KINDS[kind], len(answers), data.clock(times[0]), data.clock(times[-1]), max(seconds)
            )


def _describe_outage(data: Measurement, outage: Outage, seconds: float) -> str:
    text = _("{}, {}: {:.1f} s, from {} to {}").format(
        data.name(outage.target), KINDS[outage.kind], seconds, data.clock(outage.start), data.clock(outage.end)
    )
    if paused_s := round(outage.end - outage.start - data.measured_s(outage.start, outage.end), 1):
        text += _("; {:.1f} s more were not measured").format(paused_s)
    if outage.returns:
        text += _("; short returns of the service in it: {}").format(len(outage.returns))
    if outage.successor:
        text += _("; then {} served instead").format(data.name(outage.successor))
    return text if outage.ended else text + _("; NOT ENDED")


def _describe_unserved_targets(data: Measurement) -> Iterator[str]:
    for target in data.run.names:
        for gap in data.gaps[target, data.list_kinds(target)[0]]:
            own = (outage for outage in data.outages if target in (outage.target, outage.successor))
            if not any(outage.start <= gap.start and gap.end <= outage.end for outage in own):
                yield _("{} did not serve from {} to {}: its clients needed another target").format(
                    data.name(target), data.clock(gap.start), data.clock(gap.end) if gap.ended else _("the end")
                )


def _check_loss(data: Measurement) -> Finding:
    if not data.run.table:
        return does_not_apply("lost-rows", NO_TABLE)
    if not data.primary:
        return Finding("lost-rows", Outcome.UNKNOWN, _("the final primary was not read; use `lab measure --finish`"))
    if not data.acknowledged:
        return Finding("lost-rows", Outcome.UNKNOWN, _("no row was acknowledged"))
    doubts = [record for record in data.attempts if record.phase is ClientRequestState.INFO]
    span_s = round(data.lost_span_s, 1)
    discarded = find_discarded_primary(data.primary_periods, data.kept)
    possible_s = inf if discarded else round(data.longest_possible_loss_s, 1)
    span = (_("at least {:.1f} s") if possible_s > span_s else _("{:.1f} s")).format(span_s)
    summary = _("{} lacks {} of {} acknowledged rows; the loss spans {}; commits in doubt: {}").format(
        data.name(data.primary["target"]), len(data.lost), len(data.acknowledged), span, len(doubts)
    )
    details = [
        _("row {} was in doubt at {}: {}").format(
            record.key, data.clock(record.time), _("it is there") if record.key in data.kept else _("it is not there")
        )
        for record in doubts
    ]
    lost = None if discarded and not data.lost else len(data.lost)
    figures = {"lost": lost, "lost_span_s": span_s, "in_doubt": len(doubts)}
    if possible_s > span_s:
        figures["at_least"] = True
    outcome, summary = _judge_loss(data, summary, span_s, possible_s, discarded)
    return Finding("lost-rows", outcome, summary, figures, (*_describe_lost_rows(data), *details))


def _judge_loss(
    data: Measurement, summary: Text, span_s: float, possible_s: float, discarded: str | None
) -> tuple[Outcome, Text]:
    """Judge a loss of between `span_s` and `possible_s`, and add the reason to `summary`."""
    rpo_s = data.run.rpo_s
    outcome = Outcome.FAIL if data.lost and span_s >= rpo_s else Outcome.PASS  # the loss began before its first row
    if data.lost:
        summary = _("{}; the limit (--rpo) is {:g} s").format(summary, rpo_s)
    if outcome is Outcome.PASS and possible_s > span_s and possible_s >= rpo_s:
        outcome = Outcome.UNKNOWN
    if data.longest_possible_loss_s == inf:
        summary = _("{}; the first row is lost too, so the loss may have begun long before the start").format(summary)
    elif discarded:
        summary = LOSS_NOT_MEASURED.format(summary, discarded)
    elif outcome is Outcome.UNKNOWN:
        summary = _("{}, but a time in which no row was written may hide a larger loss").format(summary)
    if data.has_hole:
        outcome = Outcome.FAIL
        summary = _("{}; later rows of the same session are there, so no failover explains this").format(summary)
    return outcome, summary


def _describe_lost_rows(data: Measurement) -> Iterator[str]:
    for target in data.databases:
        of_target = [record for record in data.acknowledged if record.server == target]
        of_target.sort(key=lambda record: int(record.key))
        for kept, group in groupby(of_target, lambda record: record.key in data.kept):
            if not kept and (rows := list(group)):
                times = data.clock(rows[0].time), data.clock(rows[-1].time)
                yield _("{}: {} rows lost, with numbers from {} to {}, acknowledged from {} to {}").format(
                    data.name(target), len(rows), rows[0].key, rows[-1].key, *times
                )


def _check_double_writes(data: Measurement) -> Finding:
    if details := tuple(
        _("{} and {}, from {} to {}").format(data.name(first), data.name(second), data.clock(start), data.clock(end))
        for first, second, start, end in data.find_double_writes()
    ):
        return Finding("split-brain", Outcome.FAIL, DOUBLE_WRITES, details=details)
    if not data.run.table or len(data.databases) < 2:
        return does_not_apply("split-brain", _("this needs --table, and the standby's connect string"))
    reached = {record.server for record in data.attempts if _has_reached(record)}
    if unseen := [data.name(target) for target in data.databases if target not in reached]:
        return could_not_check("split-brain", NEVER_REACHED.format(", ".join(unseen)))
    if dropped := ", ".join(map(data.name, data.dropped)):
        return could_not_check("split-brain", _("{} was not measured until the end").format(dropped))
    outcome = Outcome.PASS if data.primary and data.acknowledged else Outcome.UNKNOWN
    return Finding("split-brain", outcome, _("no writes to two databases at once were seen"))


def _has_reached(record: LedgerRecord) -> bool:
    """Return whether the target itself answered, if only as a standby."""
    return bool(record.response or not record.error or MOUNTED.search(record.error))


def _check_clients(data: Measurement) -> Finding:
    """List the missing clients. They do not fail the run, because their users may have closed them."""
    before = data.list_clients_before()
    if before is None or not data.primary or data.primary["clients"] is None:
        return beyond_the_lab(BeyondTheLab.OTHER_CLIENTS, _("GV$SESSION could not be read both before and after"))
    missing = tuple(sorted(before - set(data.primary["clients"])))
    summary = _("{} of {} clients that were connected before have not come back").format(len(missing), len(before))
    if before and not missing:
        return Finding("clients", Outcome.PASS, summary)
    return beyond_the_lab(BeyondTheLab.OTHER_CLIENTS, summary, details=missing)


def _check_targets(data: Measurement) -> Finding:
    """Name the targets and instances that were not measured.

    Once a session has failed, the instance that failed was watched. The others then change no verdict.
    """
    targets = list(_describe_unmeasured_targets(data))
    instances = [
        _("instance {} was not reached in time, so its clients were not measured").format(name)
        for name in data.unwatched_instances
    ]
    if data.run.instances is None:
        instances.append(INSTANCES_UNKNOWN)
    late = []
    for target in data.run.unusable_urls:
        if answers := [record for record in data.records[target, GET] if _has_reached(record)]:
            late.append(_("{} was measured only from {} on").format(data.name(target), data.clock(answers[0].time)))
    details = (*targets, *instances, *late, *data.run.warnings)
    if targets or (instances and not _has_lost_session(data)):
        return could_not_check("targets", _("not everything was measured"), details=details)
    if instances or late:
        return does_not_apply("targets", _("not everything was measured"), details=details)
    return Finding("targets", Outcome.PASS, _("all targets and instances were measured"), details=details)


def _describe_unmeasured_targets(data: Measurement) -> Iterator[str]:
    for target in data.run.names:
        records = data.records[target, LOGON if target in data.databases else GET]
        if drop := data.dropped.get(target):
            message = _("{} was not measured after {}: {}")
            yield message.format(data.name(target), data.clock(drop.time), drop.request["reason"])
        elif not records:
            yield labelled(data.name(target), _("no answer"))
        elif not any(map(_has_reached, records)):
            yield _("{} never answered as it should: {}").format(data.name(target), records[-1].error)


def _has_lost_session(data: Measurement) -> bool:
    # The other instances of a RAC stall too when one fails, but only briefly.
    return any(record.error for record in data.attempts if record.operation == SESSION)


def _check_completeness(data: Measurement) -> Finding:
    measured_s, run_data = data.measured_s(0, data.end), data.run_data
    outcome = Outcome.PASS
    summary = _("{:.1f} s measured, {:.1f} s not measured").format(measured_s, data.end - measured_s)
    if problem := data.run.problem:
        outcome, summary = Outcome.UNKNOWN, _("the measurement ended early: {}").format(problem)
    elif run_data.altered or (run_data.written and run_data.written != len(run_data.history)):
        outcome, summary = Outcome.UNKNOWN, _("The history is damaged")
    elif not data.records["", END]:
        outcome = Outcome.UNKNOWN
        message = _("{}; the command was killed or could not write, and nothing after {} was measured")
        summary = message.format(summary, data.clock(data.end))
    elif data.end < (planned_s := data.run.planned_s or 0):
        outcome = Outcome.UNKNOWN
        summary = _("{}; it was ended before the {:g} s of --for").format(summary, planned_s)
    events = tuple(f"{data.clock(time)} " + text for time, text in sorted(_list_events(data)))
    logons = (record for record in data.attempts if record.operation == LOGON and not record.error)
    slowest_s = max((round(data.measured_s(logon.request["sent"], logon.time), 1) for logon in logons), default=None)
    return Finding("events", outcome, summary, {"slowest_logon_s": slowest_s}, events)


def _list_events(data: Measurement) -> Iterator[tuple[float, str]]:
    """Yield the marks, the pauses, and each client's errors and changes of database. Repeats are counted."""
    yield from ((mark.time, _("mark: {}").format(mark.name)) for mark in data.run_data.timeline_entries(MARK))
    yield from ((pause.time, _("not measured for {:.1f} s").format(pause.end - pause.time)) for pause in data.pauses)
    for target, kind in data.gaps:
        records = [
            record for record in data.records[target, kind] if kind != SESSION or record.error or record.response
        ]
        for _result, group in groupby(records, _summarise_result):
            first, *repeats = group
            where = " ".join((first.response or {}).values())
            text = f"{first.error} (×{len(repeats) + 1})" if first.error else _("served") + f" {where}".rstrip()
            yield first.time, labelled(f"{target} " + KINDS[kind], text)


def _summarise_result(record: LedgerRecord) -> object:
    """Return what makes a result differ from the one before. A RAC may send each logon to another instance."""
    if record.error:
        return re.findall(r"(?:ORA|DPY)-\d+", record.error) or record.error
    return record.response and (
        record.response["database"],
        record.operation == SESSION and record.response["instance"],
    )
