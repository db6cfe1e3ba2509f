"""The lines of the role cards, taken from the plan. The desks' pages show the same lines, and observers tick them."""

from lab.plan.catalogue import read_emergency_plan
from lab.plan.paper.forms import Forms
from lab.plan.paper.pack import list_department_duties
from lab.rehearsal.systems.emergency.day import PROCEDURE
from lab.training.exercises.programme import CENTRE, ParticipantRole

CALM, EMERGENCY, PAPER, BACK = "calm", "2", "1", "back"  # the parts of a card
RECOVERY_CLAUSES = ("3.2.1-Q", "4.2.2-3")
OPENING = ("3.2.1-F", "3.2.1-G", "3.2.1-H", "3.2.1-I")
LEADER_CARDS = {
    ParticipantRole.COMMAND.value: {
        CALM: ["listen"],
        EMERGENCY: ["declare-2"],
        PAPER: ["declare-1"],
        BACK: ["declare-end"],
    },
    CENTRE: {CALM: ["diagnose", "assess"], EMERGENCY: [*OPENING, "tell"], PAPER: ["assess-1"], BACK: []},
}


def role_card_instruction_ids_by_phase(department: str, level: int, paper_forms: Forms) -> dict[str, list[str]]:
    """Return the ids of the instructions that a department must follow, grouped by exercise phase.

    `level` is the most serious emergency level of the exercise. Level 1 includes all phases. Level 2
    omits the work on paper. Level 3 also omits the work on the emergency server.
    """
    parts = LEADER_CARDS.get(department) or _staff_instruction_ids_by_phase(
        department, paper_forms, on_paper=level == 1
    )
    skipped = (EMERGENCY, PAPER)[3 - level :]
    return {part: lines for part, lines in parts.items() if lines and part not in skipped}


def _staff_instruction_ids_by_phase(department: str, paper_forms: Forms, *, on_paper: bool) -> dict[str, list[str]]:
    plan = read_emergency_plan()
    emergency = [
        clause.id for clause in plan.procedure(PROCEDURE).clauses if clause.who == department and not clause.struck
    ]
    paper = [clause.id for clause in list_department_duties(plan, department, paper_forms)]
    return {
        CALM: ["serve", "report"],
        EMERGENCY: [clause for clause in emergency if clause not in RECOVERY_CLAUSES] or ["go-on"],
        PAPER: [clause for clause in paper if clause not in RECOVERY_CLAUSES],
        BACK: ["enter", "feedback"] if on_paper and paper_forms[department] else ["feedback"],
    }


def list_opening_commands(step: str) -> list[str]:
    """List the commands that change the emergency server in one of the steps of `OPENING`."""
    commands = read_emergency_plan().clause(step).list_commands("replica")
    return [item.run for item in commands if item.run and "emergency" in item.at and item.expect == "success"]
