"""Verifying a dossier from its files alone: no replica, no network, no key. It writes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from lab.core.errors import BadInput, LabError
from lab.core.ownership import read_file
from lab.core.text import COLON, _, escaped
from lab.results.checkers.judge import compute_run_verdict
from lab.results.metadata import GitState
from lab.results.run_data import load_run_data
from lab.results.seal.outline import describe_changes_since_signing, parse_json_object
from lab.results.seal.runs import DRILL, ORIGINAL, summarise_run_folder, verify_run_signature
from lab.results.seal.signature import verified_signer_fingerprint
from lab.results.store import read_verdict_ignoring_signature
from lab.results.verdict import Verdict
from lab.training.dossier.manifest import MANIFEST, hash_run_records_and_signer, verify_folder_against_manifest

FINGERPRINT_MISMATCH = _(
    "{} is neither its key's fingerprint nor its records' digest: it was sealed again, or is another exercise's"
)
VERDICT_MISMATCH = _("judged again, it does not get its stored verdict (it was made by version {} of the lab)")


@dataclass
class DossierVerificationResult:
    """The result of checking that a dossier (a signed folder of audit evidence) is unchanged.

    Attributes:
        signer: The fingerprint of the key that signed the dossier.
        digest: The hash of the run records in the dossier.
        verdicts: The verdict of each run, computed again from its records.
        drills: For each drill, the trainee's name, the score and whether the trainee passed.
        first_signers: The fingerprints of the keys that signed the original runs.
    """

    signer: str
    digest: str
    problems: list[str] = field(default_factory=list)
    verdicts: list[Verdict] = field(default_factory=list)
    drills: list[dict[str, object]] = field(default_factory=list)
    first_signers: set[str] = field(default_factory=set)


def verify_signatures_and_verdicts(
    folder: Path, expected_fingerprints: Sequence[str] = ()
) -> DossierVerificationResult:
    """Check the signatures and files of a dossier (audit evidence), and recompute each run's verdict.

    Args:
        folder: The dossier folder that `lab evidence` wrote.
        expected_fingerprints: The expected key fingerprint or record hash, or both, from the paper sign-in sheet.

    Raises:
        BadInput: The folder is not a dossier, and `expected_fingerprints` is empty.
    """
    if not expected_fingerprints and not any((folder / name).exists() for name in ("run", MANIFEST)):
        todo = _("Name a folder that `lab evidence` wrote; for a single run, use `lab report --check`")
        raise BadInput(_("Not a dossier"), where=str(folder), todo=todo)
    runs, key = (
        sorted(path for path in folder.glob("run/*") if path.is_dir()),
        verified_signer_fingerprint(folder / MANIFEST),
    )
    result = DossierVerificationResult(key, hash_run_records_and_signer(runs, key))
    for run in runs:
        result.problems += [run.name + COLON + line for line in _find_run_problems(run, result)]
    result.problems += verify_folder_against_manifest(folder)
    result.problems += [] if runs else [_("it holds no run")]
    accepted = (result.signer, result.signer.removeprefix("SHA256:"), result.digest)
    result.problems += [
        FINGERPRINT_MISMATCH.format(value) for value in expected_fingerprints if value.strip() not in accepted
    ]
    return replace(result, problems=[*map(escaped, result.problems)])


def _find_run_problems(run_folder: Path, result: DossierVerificationResult) -> Iterator[str]:
    seal = verify_run_signature(run_folder)
    if seal.changes or not seal.signer:
        yield from seal.changes or [seal.status_line()]
        return
    if result.signer not in ("", seal.signer):
        yield _("it is sealed with another key than the manifest")
    try:
        yield from _find_changes_since_first_signing(run_folder, result)
        yield from _recheck_stored_verdict(run_folder, result)
    except (LabError, ValueError, KeyError, TypeError, AttributeError) as error:  # a forger can sign any nonsense
        yield _("it cannot be judged: {}").format(error)


def _find_changes_since_first_signing(run_folder: Path, result: DossierVerificationResult) -> Iterator[str]:
    if key := verified_signer_fingerprint(run_folder / ORIGINAL):
        result.first_signers.add(key)
        yield from describe_changes_since_signing(
            parse_json_object(read_file(run_folder / ORIGINAL))["outline"], summarise_run_folder(run_folder)
        )
    else:
        yield _("the seal from the end of the run is missing or changed")


def _recheck_stored_verdict(run_folder: Path, result: DossierVerificationResult) -> Iterator[str]:
    run_data, stored = load_run_data(run_folder), read_verdict_ignoring_signature(run_folder)
    result.verdicts.append(verdict := compute_run_verdict(run_data))
    if stored is None or _verdict_values_to_compare(stored) != _verdict_values_to_compare(verdict):
        yield VERDICT_MISMATCH.format((run_data.run.git or GitState()).commit[:10] or "?")
    if (run_folder / DRILL).exists():
        record = parse_json_object(read_file(run_folder / DRILL))
        result.drills.append({name: record[name] for name in ("who", "points", "passed")})


def _verdict_values_to_compare(verdict: Verdict) -> tuple[object, ...]:
    return verdict.verdict, verdict.engine, *map(verdict.figures.get, ("outage_s", "planned_s", "lost", "operations"))
