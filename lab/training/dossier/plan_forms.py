"""Forms 00 to 05: the cover, and what an exercise is planned by (GB/T 38645-2020, tables A.1 to A.6)."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import groupby
from math import inf
from typing import get_args

from lab.core.text import COLON, SEMICOLON, _, labelled
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import Clause, ClauseKind, Condition, ManualCommand
from lab.plan.engine_note import NO_DATA_GUARD, NO_RAC, NOTES, TIMING_NOTES
from lab.plan.limits import limits_from_dict
from lab.plan.runbook_words import CONDITIONS
from lab.plan.servers import name_replica_servers
from lab.results.database_clients import describe_database_clients
from lab.results.failovers import is_site_failover_run
from lab.results.metadata import GitState
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.results.timeline import Kind
from lab.results.verdict import Outcome
from lab.training.dossier.departures import build_limit_sources_table, summarise_departures
from lab.training.dossier.details import Group
from lab.training.dossier.due import group_by_procedure, next_rehearsal_due_date
from lab.training.dossier.exercise import ExerciseAuditFormData
from lab.training.dossier.exercise_results import describe_exercise_event
from lab.training.dossier.figures import recovery_phase_timings
from lab.training.dossier.form import (
    Block,
    FormTable,
    Heading,
    PrintableDocument,
    build_label_value_table,
    build_overview_section,
    build_signature_table,
    build_table,
)
from lab.training.dossier.run_summary import RunSummary, describe_fault_and_servers, run_or_trainee_outcome
from lab.training.dossier.words import (
    LINES,
    NONE,
    format_clause_id,
    format_date,
    format_datetime,
    format_message,
    format_seconds,
    join_server_names,
    join_unique,
    question_answered_by_checker,
    simplify_ids_for_display,
    split_row_into_cells,
)
from lab.training.drills.score import PASS_SCORE


def build_cover_page(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the cover page: scope, result, contents and disclaimers."""
    details, others = form_data.details, form_data.same_day_runs_not_in_dossier
    hashes = join_unique(summary.run_data.run.plan_hash for summary in form_data.summaries)
    red = sum(run_or_trainee_outcome(run) is not Outcome.PASS for run in others)
    where = (
        details.hospital,
        form_data.title,
        form_data.time_range_text,
        format_message("replica"),
        form_data.performed_by_text,
        form_data.database_engines_text,
    )
    missing = (
        _("Planned rehearsals that were not performed: {}.").format(len(form_data.unstarted_rehearsals))
        if form_data.unstarted_rehearsals
        else ""
    )
    result = join_unique(
        [
            form_data.result_summary,
            summarise_departures(form_data.summaries),
            missing,
            _(
                "Other runs on the same date that are not in this dossier: {}, of which {} did not pass or finish."
            ).format(len(others), red)
            if others
            else "",
        ],
        LINES,
    )
    yield build_label_value_table(
        _(
            "Hospital|Exercise|Time|Environment|Performed by|Database engine|Version of the plan|Hash of the "
            "plan|Result|Key fingerprint|Digest of the records"
        ),
        *where,
        details.plan_version,
        hashes,
        result,
        form_data.signer,
        form_data.digest,
    )
    yield SEAL_DISCLAIMER
    yield build_signature_table(_("Prepared by|Reviewed by|Approved by"))
    titles = [PrintableDocument(f"{number:02}", ()).title for number in range(1, 13)]
    yield build_label_value_table(
        _("Contents|Also in the folder"),
        LINES.join(titles),
        _("The figures, the mapping to the standards, the pseudonymised records and a signed manifest."),
    )
    yield _(
        "Generated from the sealed records on {}, after the exercise. Plans, marks and conclusions are "
        "proposals until signed. Empty fields are for people to fill in; a dash means not applicable or not "
        "measured."
    ).format(format_datetime(form_data.created_at))
    yield _(
        "Editions consulted: GB/T 38645-2020 (annex A, in a public transcript), GB/T 22239-2019 (level 3, "
        "excerpts), GB/T 20988-2025 (table of contents), ISO 22301:2019 (clause titles), HIPAA, 45 CFR "
        "164.308(a)(7) (excerpts). Compare with the official texts before filing. This dossier is not a "
        "certification or an assessment of conformity."
    )


def build_yearly_plan_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that lists when each emergency procedure must next be rehearsed.

    The form follows table A.1 of the standard GB/T 38645-2020.
    """
    plan, rows = read_emergency_plan(), []
    for number, (name, proofs) in enumerate(group_by_procedure(form_data.proofs).items(), 1):
        due = sum(bool(proof.why) for proof in proofs)
        when = (
            _("Due now; clauses without proof: {}").format(due)
            if due
            else _("By {}").format(format_date(next_rehearsal_due_date(proofs, form_data.created_at.date())))
        )
        roles = join_unique(plan.roles[proof.clause.who] for proof in proofs if proof.clause.who != "automatic")
        purpose = _("Test section {} ({} clauses)").format(proofs[0].clause.section, len(proofs))
        rows.append(
            (
                number,
                plan.title(name),
                purpose,
                _("Practical, internal"),
                when,
                roles,
                _("Review, set up, perform, report, revise"),
            )
        )
    yield _(
        "Proposed for the twelve months from {}. A proof lasts a year, unless the plan or the configuration changes."
    ).format(format_date(form_data.created_at))
    yield build_table(
        _("No.|Exercise|Purpose|Type|Time|Departments|Arrangement|In the budget?"),
        (6, 14, 13, 11, 15, 18, 14, 9),
        rows,
        blank_rows=1,
    )
    yield build_signature_table(_("Prepared by|Approved by"))


def build_teams_and_scenarios_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that lists the exercise's teams, scenarios and rules.

    The form follows table A.2 of the standard GB/T 38645-2020.
    """
    yield from build_overview_section(form_data)
    yield Heading(_("Teams, roles and duties"))
    members = {
        group: join_unique(person.name for person in form_data.participants if person.group == group)
        for group in get_args(Group)
    }
    yield build_table(
        _("Group|Duty (proposed)|Names"),
        (24, 42, 34),
        [(*split_row_into_cells(format_message(f"group.{group}")), names) for group, names in members.items()],
    )
    yield Heading(_("Content"))
    summaries = LINES.join(summary.heading for summary in form_data.summaries)
    back = [
        procedure.title + COLON + simplify_ids_for_display(procedure.back_out)
        for procedure in form_data.procedures
        if procedure.back_out
    ]
    rules = (
        _(
            "Check the replica, open the desks, inject the fault, follow the plan, restore the replica, compare "
            "the data, seal the records."
        ),
        "",
        format_message("programme.rules"),
        format_message("programme.abort"),
    )
    yield build_label_value_table(
        format_message("programme.fields"),
        "",
        "",
        summaries,
        *rules,
        LINES.join([format_message("programme.back"), *back]),
    )
    yield build_signature_table(_("Prepared by|Approved by"))


def build_exercise_resources_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that lists the people, rooms and equipment for the exercise.

    The form follows table A.3 of the standard GB/T 38645-2020.
    """
    details, runs = form_data.details, [summary.run_data.run for summary in form_data.summaries]
    yield build_label_value_table(
        _("Subject|Scope|Needs|Purpose|Lead department|Supporting departments"),
        form_data.title,
        format_message("replica"),
        "",
        "",
        details.department,
    )
    machines = join_unique(
        _("A machine with {} processors and {} GiB of memory").format(*sizes)
        for run in runs
        if len(sizes := run.machine.split()[::2]) == 2
    )
    commits = join_unique(
        (run.git or GitState()).commit[:10] + (_(", with local changes") if run.git and run.git.changed else "")
        for run in runs
    )
    tools = _("The lab, version {}; database: {}").format(commits or NONE, form_data.database_engines_text)
    checked = _(
        'The machine checks of "lab doctor" are a precondition of starting the replica. The replica was '
        "healthy before {} of {} runs."
    ).format(sum(has_passed_health_checks(summary, "before") for summary in form_data.summaries), len(runs))
    people = join_unique(person.name for person in form_data.participants if person.group in ("support", "technical"))
    yield build_label_value_table(
        _("People|Funds|Rooms|Infrastructure|Communications|Technology|Safety|Checks"),
        people,
        "",
        details.place,
        machines,
        "",
        tools,
        _(
            "The replica has private networks, and the lab refuses to change any other server. Patients' names "
            "are replaced in the attached records."
        ),
        checked,
    )
    yield from dict.fromkeys(NOTES[run.engine] for run in runs if run.engine in NOTES)
    yield from describe_database_clients(runs)
    yield NO_RAC
    yield from dict.fromkeys(TIMING_NOTES[run.timing_profile] for run in runs)
    if any(run.standby for run in runs):
        yield NO_DATA_GUARD
    yield build_signature_table(_("Prepared by|Approved by"))


def build_evaluation_criteria_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the form that lists the criteria for passing the exercise (GB/T 38645-2020, table A.4).

    It includes each run's limits, such as the longest allowed outage, which were fixed before the run.
    """
    yield build_label_value_table(
        _("Time|Place|Subject|Method"),
        "",
        "",
        form_data.title,
        _(
            "The desks record every request and answer; afterwards this ledger is compared with the database. A "
            "run passes only if it meets every criterion. The evaluators then mark the nine items of form 09."
        ),
    )
    yield from build_evaluator_table(form_data)
    yield Heading(_("Limits, fixed before each run"))
    rows = [
        (
            summary.number,
            summary.title,
            LINES.join(labelled(group.name, format_seconds(group.limit_s)) for group in summary.outages) or NONE,
            _("up to {} of work, in the failover").format(format_seconds(summary.run_data.limits.rpo_s))
            if summary.run_data.limits.rpo_s and is_site_failover_run(summary.run_data)
            else 0,
            join_unique(_describe_additional_pass_limits(summary), SEMICOLON) or NONE,
        )
        for summary in form_data.summaries
    ]
    yield build_table(_("Run|Scenario|Longest outage|Lost operations|Further limits"), (6, 36, 20, 14, 24), rows)
    yield build_limit_sources_table(form_data.summaries)
    criteria = defaultdict(list)
    for summary in form_data.summaries:
        for finding in summary.verdict.findings:
            if finding.verdict is not Outcome.NOT_CHECKED:
                criteria[question_answered_by_checker(finding.checker)].append(str(summary.number))
    yield Heading(_("Criteria"))
    where = {
        text: _("all") if len(runs) == len(form_data.summaries) else join_unique(runs)
        for text, runs in criteria.items()
    }
    yield build_table(
        _("No.|Criterion|Runs"), (8, 66, 26), [(number, *row) for number, row in enumerate(where.items(), 1)]
    )


def build_exercise_steps_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that lists each run's faults and recovery steps in time order.

    The form follows table A.6 of the standard GB/T 38645-2020.
    """
    yield from build_overview_section(form_data)
    yield format_message("script.note")
    yield form_data.performed_by_text
    for summary in form_data.summaries:
        yield Heading(summary.heading)
        yield build_table(
            format_message("script.columns"), (14, 8, 13, 22, 31, 12), _build_fault_and_step_rows(summary)
        )


def build_evaluator_table(form_data: ExerciseAuditFormData) -> tuple[Heading, FormTable]:
    """Build a heading and a table that list the people who evaluate the exercise.

    The table ends with empty rows for adding names by hand.
    """
    named = [(person.name, person.department) for person in form_data.participants if person.group == "evaluation"]
    return Heading(_("Evaluation team")), build_table(
        _("Name|Unit|Position|Expertise"), (24, 30, 20, 26), named, blank_rows=max(1, 2 - len(named))
    )


def has_passed_health_checks(summary: RunSummary, before_or_after: str) -> bool:
    """Return whether all health checks passed `before` or `after` the run."""
    return {
        mark.detail.healthy for mark in summary.run_data.timeline_entries(Kind.STEADY) if mark.name == before_or_after
    } == {True}


def _describe_additional_pass_limits(summary: RunSummary) -> Iterator[str]:
    if summary.had_planned_stop:
        yield (_("longest planned stop") + " " + format_seconds(summary.run_data.limits.planned_stop_s))
    yield from (
        format_message(f"phase.{timing.phase}") + " " + format_seconds(timing.wanted)
        for timing in recovery_phase_timings(summary)
        if timing.wanted
    )
    if summary.drill:
        yield _("{} minutes allowed; pass mark {} of 100").format(f"{summary.drill.par:g}", PASS_SCORE)
    elif plan := summary.run_data.run.site_limits or summary.run_data.run.plan_limits:
        plan_rto_s = limits_from_dict(plan).for_timing(summary.run_data.run.timing_profile).rto_s
        if summary.run_data.limits.rto_s != plan_rto_s:
            yield _("NOTE: not the plan's default limits (outage {})").format(format_seconds(plan_rto_s))


def _build_fault_and_step_rows(summary: RunSummary) -> Iterator[Sequence[str]]:
    """Yield a table row for each injected fault and each recovery step of a run, in time order.

    Manual steps without a recorded time follow the others. The last row is the final data comparison.
    """
    clauses, zero = read_emergency_plan().clauses, min((mark.time for mark in summary.staged), default=0.0)
    began, lab = {mark.clause: mark.time for mark in reversed(summary.steps)}, _("the lab")
    automatic = [name for name in summary.clauses if name in clauses and clauses[name].kind is ClauseKind.AUTOMATIC]
    inject = split_row_into_cells(format_message("script.inject"))
    rows = [
        (
            mark.time,
            True,
            [NONE, lab, describe_fault_and_servers(mark), *(inject if mark.detail.host else (NONE, NONE))],
        )
        for mark in summary.staged
    ]
    if summary.drill:
        ticket = [
            NONE,
            summary.trainee_drill_record["who"],
            summary.drill.ticket,
            format_message("script.solve"),
            format_message("script.passes", PASS_SCORE),
        ]
        rows.append((inf, False, ticket))
    if timeline := summary.exercise_timeline:
        for mark in timeline.marks_of_kind(Kind.DECLARED):
            event = describe_exercise_event(timeline, mark)
            cells = [NONE, format_message("seat.command"), event, NONE, format_message("script.in_turn")]
            rows.append((mark.time, True, cells))
    for name in dict.fromkeys([*automatic, *summary.required_steps]):
        rows.append(
            (began.get(name, zero if name in automatic else inf), name in began, _build_step_row(summary, name))
        )
    for time, recorded, (clause, *rest) in sorted(rows, key=lambda row: row[0]):
        yield clause, format_seconds(round(time - zero)) if recorded else NONE, *rest
    yield NONE, NONE, lab, format_message("script.compare"), NONE, format_message("script.back")


def _build_step_row(summary: RunSummary, step_id: str) -> list[str]:
    clause = read_emergency_plan().clauses.get(step_id)
    expected = (
        "restorable"
        if step_id == summary.run_data.required_steps.backup
        else "in_turn"
        if step_id in summary.required_steps
        else "unaided"
    )
    commands = LINES.join(_format_commands_by_host(_list_commands_of_run(summary, clause) if clause else ()))
    return [
        format_clause_id(step_id),
        summary.responsible_role(step_id),
        summary.clause_text(step_id),
        commands or NONE,
        format_message(f"script.{expected}"),
    ]


def _list_commands_of_run(summary: RunSummary, clause: Clause) -> list[ManualCommand]:
    """List a step's commands, without those for a direction in which the run did not switch over."""
    directions = set()
    for step in summary.run_data.timeline_entries(Kind.STEP):
        for change in summary.run_data.timeline_entries(Kind.ADDRESS_CHANGE):
            if step.clause.startswith(clause.procedure) and step.time <= change.time <= step.end:
                is_home = change.detail.to == change.detail.desks_of
                directions.add(Condition.TO_MAIN if is_home else Condition.TO_DR)
    not_taken = {Condition.TO_DR, Condition.TO_MAIN} - directions if directions else set()
    return [command for command in clause.list_commands("replica") if command.only not in not_taken]


def _format_commands_by_host(commands: Sequence[ManualCommand]) -> Iterator[str]:
    for (patterns, condition), group in groupby(commands, lambda command: (command.at, command.only)):
        if condition:
            yield CONDITIONS[condition].format(host="HOST")
        if patterns:
            servers = join_server_names(name_replica_servers(patterns))
            is_one_of_them = condition and "{host}" in CONDITIONS[condition]
            yield (_("HOST is one of {}").format(servers) if is_one_of_them else servers) + COLON
        for command in group:
            run = command.run.replace("{host}", "HOST").replace("{schema}", "SCHEMA")
            yield run or format_message(f"power.{command.power}")
