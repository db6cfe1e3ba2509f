"""What is printed before an exercise: programme, script, sign-in sheet, role cards, observers' sheets, paper forms."""

import tempfile
from collections.abc import Iterator, Sequence
from itertools import count
from pathlib import Path

from lab.core.ownership import copy_folder
from lab.core.text import SEMICOLON, Say, _, local, reader_language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.paper.forms import Forms
from lab.plan.paper.pack import render_department_forms_pdf
from lab.training.dossier.form import (
    Block,
    FormTable,
    Heading,
    PrintableDocument,
    QrCode,
    build_label_value_table,
    build_signature_table,
    build_table,
    form_docx_file_name,
)
from lab.training.dossier.record_forms import SIGN_IN_LINES
from lab.training.dossier.word import write_forms_as_docx
from lab.training.dossier.words import (
    LINES,
    NONE,
    department_display_name,
    format_clause_id_or_dash,
    format_date,
    join_unique,
    role_card_instruction_text,
    split_row_into_cells,
)
from lab.training.dossier.writer import write_pdf
from lab.training.exercises import role_cards
from lab.training.exercises.folder import ExerciseFolder
from lab.training.exercises.programme import CENTRE, ExerciseConfig, ParticipantPosition, ParticipantRole
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import load_injects

PDF = "exercise.pdf"


def write_printable_documents(folder: ExerciseFolder, paper_forms: Forms, letterhead: Path, say: Say) -> Path | None:
    """Write the documents to print before an exercise, such as role cards and the sign-in sheet.

    Existing documents are moved to an archive folder. Return that folder, or None if nothing was moved.
    """
    programme = folder.programme
    values = {
        "hospital": programme.hospital,
        "exercise": format_message("title.whole"),
        "date": format_date(programme.date),
    }
    values |= {"title": format_message("title.whole"), "fingerprint": "", "digest": format_date(programme.date)}
    with tempfile.TemporaryDirectory(prefix="papers-") as scratch:
        (staging := Path(scratch, "papers")).mkdir(mode=0o700)
        say(_("writing the papers"))
        files = _build_forms_by_file_name(folder, paper_forms)
        for name, pages in files.items():
            write_forms_as_docx(staging / name, pages, letterhead, values)
        write_pdf(staging / PDF, [page for pages in files.values() for page in pages], letterhead, values, say)
        for name, desks in programme.departments.items():
            if programme.level == 1 and paper_forms[name]:
                pack = render_department_forms_pdf(
                    read_emergency_plan(), name, reader_language(), desks, forms=paper_forms
                )
                department = local(department_display_name(name)).replace(" ", "-")
                (staging / f"{local(format_message('file.forms'))}-{department}.pdf").write_bytes(pack)
        for file in staging.iterdir():
            file.chmod(0o600)
        earlier = _archive_old_documents(folder.printouts_folder)
        copy_folder(staging, folder.printouts_folder)
    return earlier


def _archive_old_documents(printouts_folder: Path) -> Path | None:
    free = next(path for number in count(1) if not (path := Path(f"{printouts_folder}-{number}")).exists())
    return printouts_folder.rename(free) if printouts_folder.exists() else None


def _build_forms_by_file_name(folder: ExerciseFolder, paper_forms: Forms) -> dict[str, list[PrintableDocument]]:
    programme = folder.programme
    numbered = {
        "02": _build_exercise_programme_document(programme),
        "05": _build_instructor_script(programme, paper_forms),
        "06": _build_sign_in_sheet(programme),
    }
    files = {form_docx_file_name(number): [PrintableDocument(number, [*blocks])] for number, blocks in numbered.items()}
    for title, watching in ((_("role-cards"), False), (_("observers-sheets"), True)):
        seats = [seat for seat in programme.seats if (seat.role is ParticipantRole.OBSERVER) is watching]
        pages = [
            PrintableDocument(
                "", [*_build_role_card(folder, seat, paper_forms)], format_message("card.title", seat.title)
            )
            for seat in seats
        ]
        files |= {f"{local(title)}.docx": pages} if pages else {}
    return files


def _build_overview_section(config: ExerciseConfig) -> Iterator[Block]:
    departments = join_unique(map(department_display_name, [CENTRE, *config.departments]))
    about = (
        format_message("purpose"),
        format_message(f"scenario.{config.level}"),
        format_message("kind.whole"),
        department_display_name(CENTRE),
    )
    yield Heading(_("Overview"))
    yield build_label_value_table(
        format_message("overview.fields"), format_date(config.date), config.place, *about, departments
    )


def _build_exercise_programme_document(config: ExerciseConfig) -> Iterator[Block]:
    """Yield the headings and tables of the exercise programme (standard GB/T 38645-2020, table A.2).

    The times of the faults are left out, because participants read this document.
    """
    yield format_message("source", "A.2")
    yield from _build_overview_section(config)
    yield Heading(_("Teams, roles and duties"))
    members = {"command": config.commander, "supervision": "", "evaluation": "", "technical": config.centre}
    members["execution"] = join_unique(map(department_display_name, config.departments))
    yield build_table(
        _("Group|Duty (proposed)|Names"),
        (24, 42, 34),
        [(*split_row_into_cells(format_message(f"group.{key}")), names) for key, names in members.items()],
    )
    yield Heading(_("Content"))
    course = (
        format_message(f"scenario.{config.level}"),
        _(
            "Sign in; normal work; unannounced fault; report, assess, declare and switch; emergency work; "
            "recovery; entry of forms; results and feedback."
        ),
        _(
            "A phone or PC for each seat on the network of {}; a projector; printed role cards and paper forms; pens."
        ).format(config.url),
    )
    rules = (format_message("programme.rules"), format_message("programme.abort"), format_message("programme.back"))
    yield build_label_value_table(format_message("programme.fields"), "", "", *course, *rules)
    yield Heading(_("Limits in minutes"))
    yield build_table(
        _("First patient served|Notice|Decide|Declare|Switch|Tell"),
        (25, *[15] * 5),
        [[f"{most:g}" for _, most in config.minutes]],
    )
    yield build_signature_table(_("Prepared by|Approved by"))


def _build_instructor_script(config: ExerciseConfig, paper_forms: Forms) -> Iterator[Block]:
    """Yield the headings and tables of the instructor's script (standard GB/T 38645-2020, table A.6)."""
    yield format_message("source", "A.6")
    yield from _build_overview_section(config)
    yield format_message("script.secret")
    calm = (f"{config.calm / 2:g}", f"{config.calm:g}")
    for part in role_cards.role_card_instruction_ids_by_phase(ParticipantRole.COMMAND, config.level, paper_forms):
        yield Heading(format_message(f"part.{part}"))
        cue = format_message(f"cue.{part}", *calm, config.drill_to_solve.ticket)
        rows: list[Sequence[str]] = [(department_display_name(ParticipantRole.INSTRUCTOR), NONE, cue)]
        alike: dict[str, list[str]] = {}
        for name in (ParticipantRole.COMMAND.value, CENTRE, *config.departments):
            for item in role_cards.role_card_instruction_ids_by_phase(name, config.level, paper_forms).get(part, ()):
                alike.setdefault(item, []).append(name)
        rows += [
            (
                _join_department_names(names, config),
                format_clause_id_or_dash(item),
                _instruction_text_with_commands(item),
            )
            for item, names in alike.items()
        ]
        yield build_table(_("Who|Clause|Action|Time"), (20, 13, 57, 10), rows)
    yield Heading(_("Injects"))
    injects = [
        (department_display_name(to), *split_row_into_cells(format_message(f"inject.{name}"))[1:])
        for name, to in load_injects().items()
    ]
    yield build_table(_("To|Inject|Expected"), (20, 40, 40), injects)


def _build_sign_in_sheet(config: ExerciseConfig) -> Iterator[Block]:
    yield FormTable(
        (24, 76),
        [
            *zip(
                split_row_into_cells(format_message("sign_in.head")),
                (format_message("title.whole"), format_date(config.date), config.place),
                strict=False,
            )
        ],
    )
    names = {ParticipantRole.COMMAND: config.commander, ParticipantRole.CENTRE: config.centre}
    rows = [
        (names.get(seat.role, ""), seat.title, format_message(f"role.{seat.role}"))
        for seat in config.seats
        if seat.role is not ParticipantRole.SCREEN
    ]
    yield build_table(
        _("Name|Department|Role|In|Out|Signature"),
        (16, 20, 18, 12, 12, 22),
        rows,
        blank_rows=max(4, SIGN_IN_LINES - len(rows)),
    )


def _build_role_card(folder: ExerciseFolder, participant: ParticipantPosition, paper_forms: Forms) -> Iterator[Block]:
    programme = folder.programme
    yield QrCode(folder.sign_in_url(participant))
    how = (
        format_message("card.scan"),
        folder.sign_in_url(participant),
        format_message("card.warning", folder.certificate_fingerprint()),
    )
    yield FormTable(
        (18, 82),
        [
            *zip(
                split_row_into_cells(format_message("card.fields")),
                (*how, format_message(f"card.{participant.role}")),
                strict=True,
            )
        ],
    )
    if participant.role is ParticipantRole.OBSERVER:
        for name in programme.departments_observed_by(participant):
            items = [
                item
                for part in role_cards.role_card_instruction_ids_by_phase(name, programme.level, paper_forms).values()
                for item in part
            ]
            yield Heading(department_display_name(name))
            yield build_table(
                _("Clause|Expected|Yes / no|Remark"),
                (13, 57, 12, 18),
                [(format_clause_id_or_dash(item), role_card_instruction_text(item)) for item in items],
            )
    elif participant.role in (ParticipantRole.DESK, ParticipantRole.COMMAND, ParticipantRole.CENTRE):
        for part, items in role_cards.role_card_instruction_ids_by_phase(
            participant.department, programme.level, paper_forms
        ).items():
            yield Heading(format_message(f"part.{part}"))
            if part == role_cards.PAPER and participant.role is ParticipantRole.DESK:
                yield join_unique(
                    format_message("card.form", form.title) for form in paper_forms[participant.department][:1]
                ) or format_message("no_form")
            yield FormTable(
                (18, 82), [(format_clause_id_or_dash(item), _instruction_text_with_commands(item)) for item in items]
            )


def _join_department_names(names: Sequence[str], config: ExerciseConfig) -> str:
    everybody = len(names) == len(config.departments) > 1
    return (
        department_display_name("departments")
        if everybody
        else join_unique(map(department_display_name, names), SEMICOLON)
    )


def _instruction_text_with_commands(instruction_id: str) -> str:
    commands = role_cards.list_opening_commands(instruction_id) if instruction_id in role_cards.OPENING else ()
    return LINES.join(
        [
            role_card_instruction_text(instruction_id),
            *(f"emergency-server# {command}" for command in commands),
        ]
    )
