"""Formatting of the plan for a terminal."""

from collections.abc import Sequence

from lab.core.text import Language, _
from lab.plan.catalogue import NO_STANDBY, EmergencyPlan
from lab.plan.clause import Clause
from lab.plan.procedure import Procedure

KINDS = {
    "trigger": _("trigger"),
    "automatic": _("automatic"),
    "step": _("step"),
    "duty": _("duty"),
    "limit": _("limit"),
}
WHO = _("who")
EXCLUDED = _("excluded")
LEVEL = _("level")
CHECKED = _("procedure {procedure}; checkers: {checkers}")
NO_CHECKERS = _("none")
REHEARSAL = _("rehearsal: {name}")
NOT_REHEARSED = _("not rehearsed yet")


def format_procedure_list(plan: EmergencyPlan, language: Language) -> list[str]:
    """Format a list of all procedures and their clauses."""
    lines: list[str] = []
    for procedure in plan.procedures.values():
        if procedure.clauses[0].struck == NO_STANDBY:
            continue
        lines += [*([""] if lines else []), _format_procedure_heading(procedure, language)]
        lines += [
            f"  {clause.id:26} {_format_clause_kind(clause, language):10} {_format_clause_text(clause, language)}"
            for clause in procedure.clauses
        ]
    return lines


def format_clause_details(plan: EmergencyPlan, clause: Clause, language: Language) -> list[str]:
    """Format one clause with its kind, level, role and checkers."""
    who = plan.roles[clause.who].in_(language)
    checkers = ", ".join(plan.procedures[clause.procedure].checks.get(clause.id, ()))
    return [
        f"{clause.id}  {_format_clause_kind(clause, language)}, {LEVEL.in_(language)} {clause.level}, "
        f"{WHO.in_(language)}: {who}",
        f"  {_format_clause_text(clause, language)}",
        "  " + CHECKED.in_(language).format(procedure=clause.procedure, checkers=checkers or NO_CHECKERS.in_(language)),
    ]


def format_procedure_details(
    plan: EmergencyPlan, procedure: Procedure, labels: Sequence[str], language: Language
) -> list[str]:
    """Format one procedure with its clauses, their roles, and the labels of its rehearsals."""
    lines = [_format_procedure_heading(procedure, language)]
    for clause in procedure.clauses:
        who = plan.roles[clause.who].in_(language)
        lines.append(
            f"  {clause.id:26} {_format_clause_kind(clause, language):10} "
            f"{_format_clause_text(clause, language)} [{who}]"
        )
    rehearsals = [REHEARSAL.in_(language).format(name=label) for label in labels]
    return lines + [f"  {line}" for line in rehearsals or [NOT_REHEARSED.in_(language)]]


def _format_procedure_heading(procedure: Procedure, language: Language) -> str:
    return f"{procedure.id}: {procedure.title.in_(language)} ({LEVEL.in_(language)} {procedure.level})"


def _format_clause_text(clause: Clause, language: Language) -> str:
    return clause.text.in_(language) + (f" ({EXCLUDED.in_(language)}: {clause.struck})" if clause.struck else "")


def _format_clause_kind(clause: Clause, language: Language) -> str:
    return KINDS[clause.kind].in_(language)
