"""Write a dossier atomically, without overwriting another."""

import csv
import re
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime
from itertools import count
from pathlib import Path
from xml.etree.ElementTree import Element, ElementTree, SubElement

from lab.core.errors import BadInput
from lab.core.installation import require_papers_extra
from lab.core.ownership import copy_folder
from lab.core.text import Say, _, reader_language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.letterhead import hospital_name, read_letterhead
from lab.results.seal.signature import fingerprint, signing_key
from lab.results.store import StoredRun, ensure_private_runs_folder, server_time_zone, start_time
from lab.results.verdict import Outcome
from lab.training.dossier import evaluation_forms, pdf, plan_forms, record_forms
from lab.training.dossier.controls import build_standards_mapping_rows
from lab.training.dossier.details import DETAILS, read_hospital_form_details
from lab.training.dossier.due import ValidRunCriteria
from lab.training.dossier.exercise import ExerciseAuditFormData
from lab.training.dossier.figures import build_rto_rpo_rows
from lab.training.dossier.form import PrintableDocument, form_docx_file_name, to_printable_text
from lab.training.dossier.manifest import hash_run_records_and_signer, write_manifest
from lab.training.dossier.pseudonyms import write_pseudonymised_run
from lab.training.dossier.run_summary import RunSummary
from lab.training.dossier.selection import list_runs_usable_as_evidence
from lab.training.dossier.word import LETTERHEAD, build_default_letterhead, write_forms_as_docx
from lab.training.dossier.words import LINES, format_date, format_message

PDF = "evidence.pdf"
# What a spreadsheet would calculate. Chinese editions take the full-width signs too.
FORMULA = re.compile(r"(?!-\d+(\.\d+)?\Z)\s*[-=+@－＝＋＠]\s*\S")
# In the order of their numbers, each with its table in annex A of GB/T 38645-2020.
FORMS = (
    (plan_forms.build_cover_page, ""),
    (plan_forms.build_yearly_plan_form, "A.1"),
    (plan_forms.build_teams_and_scenarios_form, "A.2"),
    (plan_forms.build_exercise_resources_form, "A.3"),
    (plan_forms.build_evaluation_criteria_form, "A.4"),
    (plan_forms.build_exercise_steps_form, "A.6"),
    (record_forms.build_sign_in_sheet, ""),
    (record_forms.build_incident_reports, "A.7"),
    (record_forms.build_exercise_event_log_form, "A.8"),
    (evaluation_forms.build_evaluation_form, "A.9"),
    (evaluation_forms.build_summary_report, "A.10"),
    (evaluation_forms.build_corrective_actions_form, ""),
    (evaluation_forms.build_plan_revisions_form, ""),
)


def unused_dossier_path(runs: Sequence[StoredRun]) -> Path:
    """Return an unused path runs/evidence/DATE-LANGUAGE, with a number appended if needed."""
    stem = (
        ensure_private_runs_folder()
        / "evidence"
        / f"{start_time(runs[0]).astimezone(server_time_zone(runs[0])):%Y-%m-%d}-{reader_language()}"
    )
    return next(path for number in count(1) if not (path := Path(f"{stem}-{number}") if number > 1 else stem).exists())


def write_signed_audit_documents(
    runs: Sequence[StoredRun], output_folder: Path, forms_folder: Path, criteria: ValidRunCriteria, say: Say
) -> ExerciseAuditFormData:
    """Write the dossier (signed audit documents and run records) for `runs` to the folder `output_folder`.

    `forms_folder` is the folder with the hospital's details and letterhead. Return the data that was used
    to fill in the documents. Raise BadInput if `output_folder` is not empty.
    """
    with new_dossier_folder(output_folder) as folder:
        exercise = _copy_runs_and_collect_dossier_data(runs, folder, forms_folder, criteria, say)
        say(_("filling in the forms"))
        _write_forms(exercise, folder, forms_folder / LETTERHEAD, say)
        _write_csv(folder / "figures.csv", build_rto_rpo_rows(exercise.summaries))
        _write_csv(folder / "controls.csv", build_standards_mapping_rows(exercise))
        _write_junit(folder / "run" / "junit.xml", exercise.summaries)
        for summary in exercise.drill_run_summaries:
            _write_shell_history(summary)
    return exercise


@contextmanager
def new_dossier_folder(output_folder: Path) -> Iterator[Path]:
    """Yield a temporary folder; then sign it, and copy it to `output_folder`. Raises BadInput if that has files."""
    require_papers_extra()
    if output_folder.exists() and any(output_folder.iterdir()):
        raise BadInput(_("The folder is not empty"), where=str(output_folder), todo=_("Name a new one"))
    with tempfile.TemporaryDirectory(prefix="evidence-") as scratch:
        (folder := Path(scratch, "dossier")).mkdir(mode=0o700)
        yield folder
        write_manifest(folder, signing_key())
        copy_folder(folder, output_folder)


def create_default_details_and_letterhead(forms_folder: Path) -> dict[Path, bool]:
    """Create the default hospital details file and Word letterhead in the folder `forms_folder`.

    Existing files are kept. Return a map from each file's path to whether the file was created now.
    """
    require_papers_extra()
    forms_folder.mkdir(parents=True, exist_ok=True)
    files = {
        forms_folder / DETAILS: Path(__file__).with_name(DETAILS).read_bytes(),
        forms_folder / LETTERHEAD: build_default_letterhead(),
    }
    new = {path: not path.exists() for path in files}
    for path in filter(new.get, files):
        path.write_bytes(files[path])
    return new


def _copy_runs_and_collect_dossier_data(
    runs: Sequence[StoredRun], folder: Path, forms_folder: Path, criteria: ValidRunCriteria, say: Say
) -> ExerciseAuditFormData:
    details, key, summaries = read_hospital_form_details(forms_folder), signing_key(), []
    programme = runs[0].run.exercise
    hospital = details.hospital or (programme and programme.hospital) or runs[0].run.hospital or hospital_name()
    current = all(run.run.plan_hash == read_emergency_plan().hash for run in runs)
    version = details.plan_version or (read_letterhead().version if current else "")
    place = details.place or (programme.place if programme else "")
    details = details.model_copy(update={"hospital": hospital, "plan_version": version, "place": place})
    zone = next((zone for zone in map(server_time_zone, runs) if zone != UTC), UTC)
    say(_("replacing names, and judging the runs again"))
    for number, run in enumerate(runs, 1):
        copy = folder / "run" / f"{number:02}-{start_time(run):%Y%m%dT%H%M%SZ}"
        summaries.append(RunSummary(number, run, copy, *write_pseudonymised_run(run.path, copy, key), zone))
    signer = fingerprint(key.public_key())
    digest = hash_run_records_and_signer((summary.copy for summary in summaries), signer)
    return ExerciseAuditFormData(
        summaries,
        details,
        list_runs_usable_as_evidence(),
        criteria.overdue_status_per_clause(),
        signer,
        digest,
        criteria.now.astimezone(zone),
    )


def _write_forms(form_data: ExerciseAuditFormData, folder: Path, letterhead: Path, say: Say) -> None:
    values = {
        "hospital": form_data.details.hospital,
        "exercise": form_data.title,
        "date": format_date(form_data.summaries[0].to_server_time(0)),
    }
    values |= {
        "fingerprint": form_data.signer,
        "digest": form_data.digest,
        "title": _("Exercise dossier"),
    }
    forms = [
        PrintableDocument(f"{number:02}", [*([format_message("source", source)] if source else []), *fill(form_data)])
        for number, (fill, source) in enumerate(FORMS)
    ]
    for form in forms:
        write_forms_as_docx(
            folder / form_docx_file_name(form.number), [form], letterhead, values | {"title": form.title}
        )
    write_pdf(folder / PDF, forms, letterhead, values, say)


def write_pdf(
    path: Path, forms: Sequence[PrintableDocument], letterhead: Path, placeholders: Mapping[str, str], say: Say
) -> None:
    """Write all forms into one PDF file, without the hospital's own letterhead.

    If the file `letterhead` exists, call `say` to warn the user that only the Word files use it.
    """
    if letterhead.exists():
        say(_("the PDF lacks your letterhead: print the Word files"))
    pdf.write_forms_as_pdf(path, forms, placeholders)


def _write_csv(path: Path, rows: Iterable[Sequence[object]]) -> None:
    """Write a CSV file with a byte order mark, which Excel needs for Chinese."""
    with path.open("w", encoding="utf-8-sig", newline="") as file:
        csv.writer(file).writerows(map(_format_csv_cell, row) for row in rows)


def _format_csv_cell(cell: object) -> object:
    """Put an apostrophe before a text that looks like a formula, so that a spreadsheet shows it as text."""
    if not isinstance(cell, str):
        return cell
    text = to_printable_text(cell)
    return f"'{text}" if FORMULA.match(text) else text


def _write_junit(path: Path, summaries: Sequence[RunSummary]) -> None:
    """Write a JUnit XML file with one test case for each run, based on the run's signed verdict.

    pytest's own XML file is not used, because it is not signed and covers only one pytest session.
    """
    red = [summary.number for summary in summaries if summary.outcome is not Outcome.PASS]
    suite = Element("testsuite", name="lab", tests=str(len(summaries)), failures=str(len(red)))
    for summary in summaries:
        verdict = summary.verdict
        name = f"{summary.copy.name} {verdict.trigger}, {verdict.target}".removesuffix(", ") + f" ({verdict.engine})"
        names = {"classname": to_printable_text(verdict.procedure), "name": to_printable_text(name)}
        case = SubElement(suite, "testcase", names, time=f"{summary.run_data.end:.1f}")
        if summary.number in red:
            SubElement(case, "failure", message=to_printable_text(LINES.join(text for text, _ in summary.findings)))
    ElementTree(suite).write(path, encoding="utf-8", xml_declaration=True)


def _write_shell_history(summary: RunSummary) -> None:
    typed = (event for event in summary.events if event.kind == "typed")
    lines = (
        f"{datetime.fromtimestamp(event.at, summary.zone):%F %T %z} {event.where}# {event.what}\n" for event in typed
    )
    (summary.copy / "shell.txt").write_text(to_printable_text("".join(lines)), encoding="utf-8")
