"""Validity of the run: checkers that the faults took effect, the workload ran and the records are complete."""

from collections import Counter
from collections.abc import Iterator
from datetime import datetime
from itertools import pairwise

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import RunDataIncomplete
from lab.core.text import COMMA, Text, _, labelled
from lab.results.analysis.windows import workload_end_time
from lab.results.checkers.checker import (
    WITH_PEOPLE,
    CheckerCategory,
    checker,
    get_run_purpose,
    should_have_before_after_snapshots,
)
from lab.results.checkers.unchecked import does_not_apply
from lab.results.details import FaultDetail
from lab.results.failovers import LAG_SAMPLES, SITE_SAMPLES
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.records import require
from lab.results.run_data import RunData
from lab.results.state_diff import list_reached_calls
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Miss, Outcome


@checker(CheckerCategory.VALIDITY, _("Did every fault take effect?"))
def check_faults_proved(run_data: RunData) -> Finding:
    """Check that every injected fault really took effect on its target servers.

    The result is "unknown" if no fault was injected or an effect was not observed. It is never "fail",
    because an ineffective fault is a problem of the test, not of the hospital's systems.
    """
    marks = [*run_data.faults, *run_data.timeline_entries(Kind.LOSS), *run_data.timeline_entries(Kind.CHANGE)]
    proofs = [
        (_("{} on {}").format(mark.name, host), _get_proof_fault_took_effect(mark, host))
        for mark in marks
        for host in _list_hosts_targeted_by_fault(mark)
    ]
    if not proofs:
        return does_not_apply("faults-proved", _("no fault was injected on a server"))
    missing = [_("{}: no proof that it took effect").format(injection) for injection, proof in proofs if not proof]
    return Finding(
        "faults-proved",
        Outcome.UNKNOWN if missing else Outcome.PASS,
        _("{} of {} injected faults were observed on their servers").format(len(proofs) - len(missing), len(proofs)),
        {"injected": len(proofs), "unproved": len(missing)},
        tuple(missing or (labelled(injection, proof) for injection, proof in proofs)),
    )


SCHEMA_WITH_USED_BY = 6  # run.json's `schema` since which a fault says whose clients used the broken part
RECENT_S = 10.0  # before a fault, in which those clients must have been answered


@checker(
    CheckerCategory.VALIDITY,
    _("Did every fault break a part that carried work?"),
    when=lambda run: run.run.schema >= SCHEMA_WITH_USED_BY,
)
def check_faults_hit_work(run_data: RunData) -> Finding:
    """Check that clients depended on the broken part at each fault, and were answered in the 10 seconds before.

    Otherwise the result is "unknown". It does not apply if the test declares all its parts as idle.
    """
    faults = [mark for mark in run_data.faults if _list_hosts_targeted_by_fault(mark) and not mark.detail.idle]
    if not faults:
        return does_not_apply("faults-hit-work", _("no fault was meant for a part that carries work"))
    answers = [record for record in (*run_data.history, *run_data.probes) if record.phase is ClientRequestState.OK]
    message = _("{} on {} broke a part that carried no work. If that is intended, add `idle=True` to @rehearses")
    idle = []
    for fault in faults:
        answering = {answer.server for answer in answers if fault.time - RECENT_S <= answer.time <= fault.time}
        if answering.isdisjoint(fault.detail.used_by):
            idle.append(message.format(fault.name, fault.detail.host))
    summary = _("{} of {} faults broke a part that carried work").format(len(faults) - len(idle), len(faults))
    return Finding("faults-hit-work", Outcome.UNKNOWN if idle else Outcome.PASS, summary, {}, tuple(idle))


def _list_hosts_targeted_by_fault(entry: TimelineEntry[FaultDetail]) -> list[str]:
    """List the servers on which a fault was injected.

    The list is empty for a placeholder entry, which `lab verify` and benchmarks record instead of a fault.
    """
    if entry.detail.host == entry.detail.role == "":
        return []
    return str(entry.detail.host or _("an unnamed server")).split(", ")


def _get_proof_fault_took_effect(entry: TimelineEntry[FaultDetail], host: str) -> str:
    return str((entry.detail.proof or {}).get(host) or "").strip()


@checker(CheckerCategory.VALIDITY, _("Did the workload really run?"), drills=True, timed=True)
def check_workload_ran(run_data: RunData) -> Finding:
    """Check that the simulated clients used every type of operation and every application server.

    Each operation type and each server needs at least `min_operations` successful requests. Each server
    must also have answered a request successfully before the first fault.
    """
    limits = run_data.limits
    successes = [record for record in run_data.history if record.phase is ClientRequestState.OK]
    counts = Counter((record.server, record.operation) for record in successes)
    kinds, servers = Counter(r.operation for r in successes), Counter(r.server for r in successes)
    problems = [
        _("{} {}, at least {} wanted").format(totals[name], name, limits.min_operations)
        for totals, names in ((kinds, limits.operations), (servers, limits.servers))
        for name in names
        if totals[name] < limits.min_operations
    ]
    first = run_data.faults[0].time
    before = {record.server for record in successes if record.time < first}
    problems += [
        _("{} served nothing before the fault").format(server) for server in limits.servers if server not in before
    ]
    return Finding(
        "workload-ran",
        Outcome.FAIL if problems or not successes else Outcome.PASS,
        _("{} answers from {} servers, {} too few").format(
            len(successes), len({record.server for record in successes}), len(problems)
        ),
        {f"{server} {operation}": n for (server, operation), n in sorted(counts.items())},
        tuple(problems),
        (Miss(first, workload_end_time(run_data)),),
    )


SCHEMA_WITH_MISSING_CALLS = 9  # run.json's `schema` since which a program with such a call loads


def _counts_missing_calls(run_data: RunData) -> bool:
    engine = CAPABILITIES.get(run_data.run.engine)
    return run_data.run.schema >= SCHEMA_WITH_MISSING_CALLS and bool(engine and engine.own_grammar)


@checker(
    CheckerCategory.VALIDITY, _("Did the stand-in have each built-in that was called?"), when=_counts_missing_calls
)
def check_missing_calls(run_data: RunData) -> Finding:
    """Check that no PL/SQL has called one of Oracle's built-ins which the stand-in lacks, such as `UTL_FILE.FOPEN`.

    The database counts these calls, so a handler cannot hide one. The result is then "unknown", because Oracle would
    have done more.
    """
    servers = require(run_data.states_before_and_after.servers, "state.json: servers")
    if names := list_reached_calls(servers.before, servers.after):
        summary = _("a program called {}, which the stand-in lacks; `lab site check` lists such calls")
        return Finding("missing-calls", Outcome.UNKNOWN, summary.format(COMMA.join(names)))
    if "instance" not in servers.before.keys() & servers.after.keys():
        raise RunDataIncomplete(_("These parts did not report their state: {}").format("instance"))
    return Finding("missing-calls", Outcome.PASS, _("no missing built-in was called"))


SCHEMA_WITH_END_RECORD = 2  # run.json's `schema` since which a ledger has an end


@checker(CheckerCategory.VALIDITY, _("Is the ledger complete?"), drills=True)
def check_whole_ledger(run_data: RunData) -> Finding:
    """Check that the ledger, the log of all client requests, is complete and consistent.

    The check fails if the database holds an operation of this run that is not in the ledger. The result
    is "unknown" if the ledger lost records or contradicts itself. It is also "unknown" if the tables were
    not read at the end, or if the prefix of the run's operation keys was not recorded or matches nothing.
    A locustfile makes its own keys. With it alone, the search for the run's prefix does not apply.
    """
    run = run_data.run.key_prefix or ""
    if not run:
        raise RunDataIncomplete(_("The run does not say what its keys begin with"))
    requested = {record.key for record in run_data.history}
    stored = [
        str(row["op_key"]) for row in run_data.final_rows("operations") if str(row["op_key"]).startswith(f"{run}-")
    ]
    unrequested = [key for key in stored if key not in requested]
    written, present = run_data.written, len(run_data.history) + len(run_data.probes) + len(run_data.reads)
    if not unrequested and run_data.run.schema >= SCHEMA_WITH_END_RECORD and written != present:
        raise RunDataIncomplete(
            _("The ledger has {} records, its writers wrote {}").format(present, written or _("no end"))
        )
    if not unrequested and (damaged := next(_find_inconsistent_ledger_records(run_data), None)):
        raise RunDataIncomplete(
            _("The ledger's record of {} at {:.3f} s does not fit those before it").format(damaged.key, damaged.time)
        )
    if not stored and run_data.run.locustfile is not None:
        return does_not_apply("whole-ledger", _("the ledger has all that its writers wrote; no key is the lab's own"))
    if not stored:
        summary = _("no key in the database has this run's prefix, so requests that the ledger lacks cannot be found")
        return Finding("whole-ledger", Outcome.UNKNOWN, summary)
    return Finding(
        "whole-ledger",
        Outcome.FAIL if unrequested else Outcome.PASS,
        _("{} operations of this run in the database, {} unknown to the ledger").format(len(stored), len(unrequested)),
        {"stored": len(stored), "unknown": len(unrequested)},
        tuple(_("{} is in the database, but the ledger has no such request").format(key) for key in unrequested[:50]),
    )


def _find_inconsistent_ledger_records(run_data: RunData) -> Iterator[LedgerRecord]:
    """Yield the records of the request log (ledger) that contradict earlier records.

    A response must follow its request, unless the request belongs to the previous run. A retry must have
    the same content as the original request. A client's timestamps must never decrease.
    """
    sent: dict[str, LedgerRecord] = {}
    clocks: dict[str, float] = {}
    for record in run_data.history:
        last, invoke = sent.get(record.key), record.phase is ClientRequestState.INVOKE
        fits = record.time >= clocks.get(record.desk, 0.0) and (
            record.response is None or record.phase is ClientRequestState.OK
        )
        fits = (
            fits
            and (not record.error or record.phase in (ClientRequestState.FAIL, ClientRequestState.INFO))
            and (invoke or not record.request)
        )
        clocks[record.desk] = record.time
        if last is None:
            fits = fits and (
                invoke or not record.key.startswith(require(run_data.run.key_prefix, "run.json: parameters"))
            )
        elif invoke:
            fits = fits and record.time >= last.time and record.request == last.request
        else:
            same = all(
                getattr(record, name) == getattr(last, name) for name in ("desk", "operation", "attempt", "server")
            )
            fits = fits and record.time >= last.time and same
        if invoke:
            sent[record.key] = record
        if not fits:
            yield record


MAX_CLOCK_DRIFT_S = 30.0  # between the wall clock and the run's own
MAX_IDLE_SHARE = 0.5  # of the workload's time, at most, after the ledger's last record


@checker(
    CheckerCategory.VALIDITY,
    _("Does all evidence belong to this run?"),
    when=should_have_before_after_snapshots,
    drills=True,
)
def check_own_evidence(run_data: RunData) -> Finding:
    """Check that the stored files belong to this run and were not modified afterwards.

    The check also fails if the recorded timestamps do not fit the run's duration. The result is "unknown"
    if the wall clock and the monotonic clock give different durations, for example because the machine
    was suspended. The clocks are not compared in drills and exercises.
    """
    states, run = run_data.states_before_and_after, run_data.run
    problems = [_("{} was changed after the run").format(name) for name in run_data.altered]
    if states.run != require(run.key_prefix, "run.json: parameters"):
        problems.append(_("state.json is of the run {}").format(states.run))
    problems += [*_find_workload_timeline_mismatches(run_data, states.time), *_find_sample_problems(run_data)]
    lasted = states.unix - datetime.fromisoformat(run.started).timestamp()
    if not problems and get_run_purpose(run_data) not in WITH_PEOPLE and abs(lasted - states.time) > MAX_CLOCK_DRIFT_S:
        raise RunDataIncomplete(
            _("The run took {:.0f} s by the wall clock and {:.0f} s by its own").format(lasted, states.time)
        )
    return Finding(
        "own-evidence",
        Outcome.FAIL if problems else Outcome.PASS,
        _("a run of {:.0f} s, {} pieces of evidence do not belong to it").format(lasted, len(problems)),
        {},
        tuple(problems),
    )


def _find_workload_timeline_mismatches(run_data: RunData, end: float) -> Iterator[Text]:
    workloads = run_data.timeline_entries(Kind.WORKLOAD)
    if len(workloads) != 1:
        yield _("the timeline has {} workloads").format(len(workloads))
    last = max((record.time for record in run_data.history), default=0.0)
    idle = any(mark.end - last > MAX_IDLE_SHARE * mark.end for mark in workloads)
    if last > end or (idle and not run_data.run.problem):
        yield _("the ledger ends at {:.0f} s, the run at {:.0f} s").format(last, end)


def _find_sample_problems(run_data: RunData) -> Iterator[Text]:
    """Yield messages if the samples of the nodes, the sites or the lag are out of order or name unknown servers.

    Tests of the storage lock may be out of order, because a separate thread records them.
    """
    sites, lags = ((run_data.final or {}).get(name, ()) for name in (SITE_SAMPLES, LAG_SAMPLES))
    series = [[sample.time for sample in run_data.samples if sample.lock_refused is None]]
    series += [[row["time"] for row in rows] for rows in (sites, lags)]
    if any(later <= earlier for times in series for earlier, later in pairwise(times)):
        yield _("the samples do not follow each other in time")
    unknown = {site for row in sites for site in (*row["writable"], *row["closed"])} - {"main", "dr"}
    if servers := require(run_data.states_before_and_after.servers, "state.json: servers").before:
        unknown |= {host for sample in run_data.samples for host in sample.open} - servers.keys()
    if unknown:
        yield _("the samples are of other servers: {}").format(", ".join(sorted(unknown)))
