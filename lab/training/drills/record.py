"""The training record that an inspector is shown: a line for each person and drill, and room for signatures."""

from collections.abc import Mapping, Sequence
from typing import Any

from lab.core.text import COLON, COMMA, Language, _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.engine_note import NO_RAC
from lab.training.drills.debrief import VERDICTS
from lab.training.drills.drill import Drill, read_drills
from lab.training.drills.score import PASS_SCORE
from lab.training.drills.stops import MAX_STOP_S
from lab.training.drills.words import unix_time_to_server_datetime

TITLE = _("Training record: IT emergency plan")
# Heading and width in mm.
COLUMNS = {
    "date": (_("Date"), 23),
    "department": (_("Department"), 25),
    "staff_number": (_("Staff no."), 19),
    "who": (_("Name"), 22),
    "drill": (_("Drill", context="drills"), 34),
    "clause": (_("Clause"), 30),
    "points": (_("Score"), 13),
    "passed": (_("Result"), 24),
    "hints": (_("Hints"), 13),
    "attempts": (_("Attempts"), 19),
    "instructor": (_("Instructor"), 21),
}
CAUSE_VIEWED_NOTE = _("* The instructor's view of the cause was opened during this attempt.")
UNCONFIRMED = _("unconfirmed")
UNCONFIRMED_NOTE = _("unconfirmed: no trusted seal confirms this result. It is from the unsigned file register.jsonl.")
RULES = _(
    "Practised on a replica (database engine: {}). Each line is the best attempt. Half of the score is the patients' "
    "waiting and half the handling; {} of 100 pass, and any loss of data fails. "
    "So does a needless stop of working desks for more than {:g} seconds."
)
SIGNERS = (_("Instructor's signature"), _("Head of department's signature"), _("Date and stamp"))
Entry = Mapping[str, Any]


def best_attempt_rows(drill_results: Sequence[Entry]) -> list[dict[str, str]]:
    """Return one table row for each person and drill, showing the attempt with the best score.

    A missing staff number or department is taken from another entry of the same person.
    Unconfirmed results get rows of their own, after the others, so that they change no confirmed row.
    """
    confirmed = [entry for entry in drill_results if not entry.get("unconfirmed")]
    unconfirmed = [entry for entry in drill_results if entry.get("unconfirmed")]
    return [*_list_best_attempts(confirmed), *_list_best_attempts(unconfirmed)]


def list_notes(rows: Sequence[Mapping[str, str]]) -> list[str]:
    """Return the notes that explain the marks in these rows of the table."""
    notes = {"*": CAUSE_VIEWED_NOTE, UNCONFIRMED: UNCONFIRMED_NOTE}
    return [note for mark, note in notes.items() if any(mark in row["passed"] for row in rows)]


def _list_best_attempts(drill_results: Sequence[Entry]) -> list[dict[str, str]]:
    drills, attempts = {drill.id: drill for drill in read_drills()}, dict[tuple[str, ...], list[Entry]]()
    for entry in drill_results:
        first = next(
            (other for other in drill_results if other["who"] == entry["who"] and other["staff_number"]), entry
        )
        completed = {**entry, **{name: entry[name] or first[name] for name in ("staff_number", "department")}}
        attempts.setdefault((completed["who"], completed["staff_number"], completed["drill"]), []).append(completed)
    return [_best_attempt_row(attempts[key], drills.get(key[-1])) for key in sorted(attempts, key=lambda key: key[:2])]


def _best_attempt_row(attempts: Sequence[Entry], drill: Drill | None) -> dict[str, str]:
    best = max(attempts, key=lambda entry: (entry["points"], entry["at"]))
    result = VERDICTS[best["passed"]] + (" *" if best.get("looked") else "")
    return {name: str(best.get(name, "")) for name in COLUMNS} | {
        "date": f"{unix_time_to_server_datetime(best['at'], best['zone']):%Y-%m-%d}",
        "drill": COLON.join([read_emergency_plan().title(drill.procedure), drill.title]) if drill else best["drill"],
        "clause": _format_clause_numbers(drill) if drill else "",
        "passed": COMMA.join([result, UNCONFIRMED]) if best.get("unconfirmed") else result,
        "attempts": str(len(attempts)),
    }


def _format_clause_numbers(drill: Drill) -> str:
    """Return the drill's section number in the emergency plan, followed by its required steps' letters.

    An example is `3.1.1 C D E`.
    """
    plan = read_emergency_plan()
    letters = [plan.clause(step.clause).letter for step in drill.required_steps]
    return " ".join([plan.procedure(drill.procedure).clauses[0].section, *letters]).strip()


def render_training_record_pdf(drill_results: Sequence[Entry], hospital: str, language: Language) -> bytes:
    """Return a PDF that lists each trainee's best result for each drill, with space for signatures.

    The pages are A4 landscape. Details that were not recorded are left blank.
    """
    from lab.plan.paper.sheet import PdfBuilder  # slow to import

    sheet, (heads, widths) = PdfBuilder(TITLE, language, wide=True), zip(*COLUMNS.values(), strict=True)
    sheet.add_paragraph(TITLE, size=18)
    sheet.add_paragraph(COLON.join([_("Hospital"), hospital or "_" * 40]), size=11)
    rows = best_attempt_rows(drill_results)
    lines = [[*row.values(), ""] for row in rows]
    sheet.add_table([[*heads, _("Signature")], *lines], [*widths, 24], padding=6)
    sheet.add_paragraph(
        RULES.format(COMMA.join(sorted({entry.get("engine", "?") for entry in drill_results})), PASS_SCORE, MAX_STOP_S)
    )
    sheet.add_paragraph(NO_RAC)
    for note in list_notes(rows):
        sheet.add_paragraph(note)
    sheet.add_table([SIGNERS, [""] * len(SIGNERS)], padding=6, blank_height_mm=8)
    return sheet.render_pdf()
