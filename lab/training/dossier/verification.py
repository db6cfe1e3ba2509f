"""Verifying a dossier from its files alone: no replica, no network, no key. It writes nothing."""

import re
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from lab.core.errors import BadInput, LabError
from lab.core.ownership import read_file
from lab.core.text import COLON, _, escaped
from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import load_run_data
from lab.results.seal.outline import describe_changes_since_signing, parse_json_object
from lab.results.seal.runs import DRILL, ORIGINAL, summarise_run_folder, verify_run_signature
from lab.results.seal.signature import local_signing_key_fingerprint, verified_signer_fingerprint
from lab.results.store import read_verdict_ignoring_signature
from lab.results.verdict import Outcome, Verdict
from lab.results.verdict_change import VerdictChange, find_verdict_change, make_unjudged_verdict
from lab.training.dossier.manifest import (
    FIRST_RELEASE,
    MANIFEST,
    hash_run_records_and_signer,
    list_digests_of_earlier_releases,
    verify_folder_against_manifest,
)

BAD_DATA = (LabError, ValueError, KeyError, TypeError, AttributeError)
FINGERPRINT_MISMATCH = _(
    "{} is neither its key's fingerprint nor its records' digest: it was sealed again, or is another exercise's"
)


@dataclass
class DossierVerificationResult:
    """The result of checking that a dossier (a signed folder of audit evidence) is unchanged.

    Attributes:
        signer: The fingerprint of the key that signed the dossier.
        digest: The hash of the run records in the dossier.
        earlier_digests: The same hash as earlier releases printed it, by release.
        problems: What shows that the dossier is not what was sealed.
        judged_differently: The stored verdict and today's, by the run's folder name, where they differ.
        origin_confirmed: Whether the dossier is intact, and its key is this machine's or that of the sign-in sheet.
        digest_confirmed: Whether the dossier is intact, and has the digest of the sign-in sheet.
        verdicts: The verdict of each run, computed again from its records.
        drills: For each drill, the trainee's name, the score and whether the trainee passed.
        first_signers: The fingerprints of the keys that signed the original runs.
    """

    signer: str
    digest: str
    earlier_digests: dict[str, str] = field(default_factory=dict)
    problems: list[str] = field(default_factory=list)
    judged_differently: dict[str, VerdictChange] = field(default_factory=dict)
    origin_confirmed: bool = False
    digest_confirmed: bool = False
    verdicts: list[Verdict] = field(default_factory=list)
    drills: list[dict[str, object]] = field(default_factory=list)
    first_signers: set[str] = field(default_factory=set)

    @property
    def outcome(self) -> Outcome:
        """The result: "fail" for a changed dossier, and "unknown" while a forgery could look the same.

        A verdict that the key's holder has edited and sealed again differs from today's too. Only the digest shows it.
        """
        if self.problems:
            return Outcome.FAIL
        if self.origin_confirmed and (self.digest_confirmed or not self.judged_differently):
            return Outcome.PASS
        return Outcome.UNKNOWN


def verify_signatures_and_verdicts(
    folder: Path, expected_fingerprints: Sequence[str] = ()
) -> DossierVerificationResult:
    """Check the signatures and files of a dossier (audit evidence), and recompute each run's verdict.

    Args:
        folder: The dossier folder that `lab evidence` wrote.
        expected_fingerprints: The expected key fingerprint or record hash, or both, from the paper sign-in sheet.

    Raises:
        BadInput: The folder is not a dossier, and `expected_fingerprints` is empty; or one of them is incomplete.
    """
    if not expected_fingerprints and not any((folder / name).exists() for name in ("run", MANIFEST)):
        todo = _("Name a folder that `lab evidence` wrote; for a single run, use `lab report --check`")
        raise BadInput(_("Not a dossier"), where=str(folder), todo=todo)
    witnessed = [*map(_parse_value_of_sheet, expected_fingerprints)]
    runs, key = (
        sorted(path for path in folder.glob("run/*") if path.is_dir()),
        verified_signer_fingerprint(folder / MANIFEST),
    )
    result = DossierVerificationResult(key, hash_run_records_and_signer(runs, key))
    result.earlier_digests = list_digests_of_earlier_releases(runs, key)
    for run in runs:
        result.problems += [run.name + COLON + line for line in _find_run_problems(run, result)]
    result.problems += verify_folder_against_manifest(folder)
    result.problems += [] if runs else [_("it holds no run")]
    _compare_with_sheet(result, witnessed)
    return replace(result, problems=[*map(escaped, result.problems)])


def _parse_value_of_sheet(typed: str) -> str:
    """Return a digest or fingerprint as the lab prints it. A typing mistake must not look like a forgery."""
    digits = re.sub(r"[-\s]", "", typed)
    if re.fullmatch(r"[0-9a-fA-F]{32}", digits):
        return "-".join(textwrap.wrap(digits.lower(), 4))
    if re.fullmatch(r"(SHA256:)?[A-Za-z0-9+/]{43}", digits):
        return digits
    todo = _("A digest has 8 groups of 4 characters, and a fingerprint has 43 after SHA256:")
    raise BadInput(_("{!r} is neither a whole digest nor a whole fingerprint").format(typed), todo=todo)


def _compare_with_sheet(result: DossierVerificationResult, witnessed: Sequence[str]) -> None:
    fingerprints = {result.signer, result.signer.removeprefix("SHA256:")}
    digests = {result.digest, *result.earlier_digests.values()}
    result.problems += [
        FINGERPRINT_MISMATCH.format(value) for value in witnessed if value not in fingerprints | digests
    ]
    if result.problems:
        return
    is_key_witnessed = any(value != result.earlier_digests.get(FIRST_RELEASE) for value in witnessed)
    result.origin_confirmed = is_key_witnessed or result.signer == local_signing_key_fingerprint()
    result.digest_confirmed = not digests.isdisjoint(witnessed)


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
        if (run_folder / DRILL).exists():
            record = parse_json_object(read_file(run_folder / DRILL))
            result.drills.append({name: record[name] for name in ("who", "points", "passed")})
    except BAD_DATA as error:  # a forger can sign any nonsense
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
    stored = read_verdict_ignoring_signature(run_folder)
    if stored is None:
        yield _("it has no verdict")
        return
    try:
        run_data = load_run_data(run_folder)
        yield from (_("{} was changed after the run").format(name) for name in run_data.altered)
        today = compute_run_verdict(run_data)
    except BAD_DATA as error:  # the seal is intact, so this is no sign of a change
        today = make_unjudged_verdict(run_folder.name, error)
    result.verdicts.append(today)
    if change := find_verdict_change(stored, today):
        result.judged_differently[run_folder.name] = change
