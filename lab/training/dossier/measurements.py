"""The dossier of runs of `lab measure`. The exercise's forms do not fit: they speak of a replica and of clauses."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from lab.core.terms import translate_status_word
from lab.core.text import SEMICOLON, Say, _, labelled
from lab.results.measurement import TITLE, describe_scope
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.results.seal.signature import fingerprint, signing_key
from lab.results.store import StoredRun, start_time
from lab.results.verdict import worst_outcome
from lab.training.dossier.details import read_hospital_form_details
from lab.training.dossier.form import Block, Heading, PrintableDocument, build_label_value_table, build_signature_table
from lab.training.dossier.manifest import hash_run_records_and_signer
from lab.training.dossier.pseudonyms import write_pseudonymised_run
from lab.training.dossier.word import LETTERHEAD, write_forms_as_docx
from lab.training.dossier.words import LINES
from lab.training.dossier.writer import PDF, new_dossier_folder, write_pdf


@dataclass(frozen=True)
class MeasurementDossier:
    """What witnesses compare with the paper: the key's fingerprint, the records' digest, and the result."""

    signer: str
    digest: str
    result_summary: str


def write_measurement_dossier(runs: Sequence[StoredRun], output: Path, forms: Path, say: Say) -> MeasurementDossier:
    """Write the sealed records, and a form to sign for each run, as Word and PDF. Raises BadInput."""
    with new_dossier_folder(output) as folder:
        key = signing_key()
        copies = [folder / "run" / f"{n:02}-{start_time(run):%Y%m%dT%H%M%SZ}" for n, run in enumerate(runs, 1)]
        verdicts = [write_pseudonymised_run(run.path, copy, key)[1] for run, copy in zip(runs, copies, strict=True)]
        signer = fingerprint(key.public_key())
        digest = hash_run_records_and_signer(copies, signer)
        documents = [PrintableDocument("", list(_build_form(run, signer, digest)), TITLE) for run in runs]
        values = {
            "hospital": read_hospital_form_details(forms).hospital,
            "date": runs[0].run.as_measurement().clock[:10],
        }
        values |= {"exercise": TITLE, "title": TITLE, "fingerprint": signer, "digest": digest}
        write_forms_as_docx(folder / "measurement.docx", documents, forms / LETTERHEAD, values)
        write_pdf(folder / PDF, documents, forms / LETTERHEAD, values, say)
    outcome = worst_outcome(verdict.verdict for verdict in verdicts)
    return MeasurementDossier(signer, digest, labelled(TITLE, translate_status_word(outcome)))


def _build_form(run: StoredRun, signer: str, digest: str) -> Iterator[Block]:
    assert run.verdict
    yield build_label_value_table(
        _("Start|Measured from|Targets|Limit (RTO), s|Result|Key fingerprint|Digest of the records"),
        run.run.as_measurement().clock,
        run.run.machine,
        LINES.join(run.run.as_measurement().describe_targets()),
        str(run.verdict.limits.get("rto_s", "-")),
        SEMICOLON.join((translate_status_word(run.verdict.verdict), *run.verdict.summary.values())),
        signer,
        digest,
    )
    yield describe_scope(run.run)
    for finding in run.verdict.findings:
        yield Heading(
            labelled(_("{} ({})").format(finding.checker, translate_status_word(finding.verdict)), finding.summary)
        )
        yield from finding.details
    yield SEAL_DISCLAIMER
    yield build_signature_table(_("Measured by|Witness|Approved by"))
