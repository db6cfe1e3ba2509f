"""Sealing a run's folder and inspecting its seal. No checker looks at the seal: each judges the evidence as it is."""

import hashlib
import json
import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.ownership import read_file, read_files
from lab.core.text import SEMICOLON, Text, _, escaped
from lab.results.history import CHAIN, find_hash_chain_break
from lab.results.seal.outline import describe_changes_since_signing, parse_json_object, summarise_run_files
from lab.results.seal.signature import (
    Key,
    find_signer,
    local_signing_key_fingerprint,
    signing_key,
    verified_signer_fingerprint,
    write_file_and_signature,
)
from lab.results.verdict import Finding, Outcome, Verdict, worst_outcome

SEAL, DRILL = "seal.json", "drill.json"
ORIGINAL = "original-seal.json"  # in a pseudonymised copy: the seal that the run got when it ended
SCHEMA_ALWAYS_SEALED = 4  # seals and the ledger's hash chain came while run.json's `schema` was 3
# Not report.html, which is made from these, nor logs/, to which a suite's shared clients keep writing.
SEALED_FILES = {
    "run.json": _("the run's description"),
    "history.jsonl": _("the ledger"),
    "timeline.json": _("the timeline"),
    "samples.jsonl": _("the samples of the nodes"),
    "cpu.json": _("the samples of the processors"),
    "final.json": _("the final reads", context="seal"),
    "state.json": _("the state before and after"),
    "verdict.json": _("the verdict"),
    "plan.json": _("the plan's text"),
}
VERIFIED_FILES = (*SEALED_FILES, SEAL, f"{SEAL}.sig", DRILL, f"{DRILL}.sig")
TRUST_HINT = _("If you know that key, name it with --trust")
SEAL_DISCLAIMER = _(
    "A seal shows that nothing was changed without this key. It cannot show that the key's holder was honest or that "
    "the machine's clock was right; witnesses do that, by signing the sign-in sheet on the day."
)


@dataclass(frozen=True)
class RunSignatureCheckResult:
    """The result of verifying the digital signature (seal) of a stored run.

    Attributes:
        signer: The fingerprint of the signing key. Empty if there is no valid signature.
        changes: One message for each change that was made after signing.
    """

    signer: str = ""
    changes: tuple[Text, ...] = ()

    def is_trusted(self, trusted_fingerprints: Collection[str] = ()) -> bool:
        """Return whether the run was signed with a trusted key and was not modified afterwards.

        This machine's key is trusted, and so are the keys whose fingerprints are in `trusted_fingerprints` or
        $LAB_TRUST.
        """
        trusted_fingerprints = (*trusted_fingerprints, *os.environ.get("LAB_TRUST", "").split())
        return (
            bool(self.signer)
            and not self.changes
            and self.signer in (local_signing_key_fingerprint(), *trusted_fingerprints)
        )

    def status_line(self) -> Text:
        """Return a message that names the run's signing key, or says that the run is unsigned or modified."""
        if self.changes:
            return _("changed after it was recorded: ") + escaped(SEMICOLON.join(self.changes))
        if not self.signer:
            return _("NOT SEALED: nothing shows that this run is unchanged")
        if self.signer == local_signing_key_fingerprint():
            return _("sealed with this machine's key {}").format(self.signer)
        return _("sealed with ANOTHER machine's key {}").format(self.signer)

    @property
    def outcome(self) -> Outcome:
        """The result of the signature check as "pass", "fail" or "unknown".

        It is "fail" if the run's files were modified. It is "unknown" if the run is unsigned or the signing
        key is not trusted. Otherwise it is "pass".
        """
        return Outcome.FAIL if self.changes else Outcome.PASS if self.is_trusted() else Outcome.UNKNOWN

    def downgrade_if_untrusted(self, verdict: Verdict) -> Verdict:
        """Return the verdict, lowered if the run's signature (seal) cannot be trusted.

        If the signature is missing or its key is not trusted, "pass" becomes "unknown". If the files were
        changed after signing, the verdict becomes "fail", and its stored findings and metrics are removed.
        """
        if (outcome := self.outcome) is Outcome.PASS:
            return verdict
        if self.changes:
            verdict = replace(verdict, engine="?", findings=(), summary={}, figures=dict.fromkeys(verdict.figures))
        advice = (TRUST_HINT,) if self.is_trusted([self.signer]) else ()
        return replace(
            verdict,
            verdict=worst_outcome([verdict.verdict, outcome]),
            findings=(Finding("seal", outcome, self.status_line(), details=advice), *verdict.findings),
            starved=False,
        )


def sign_run_files(path: Path, key: Key, run_json: str = "") -> None:
    """Write the hashes of a run's files to seal.json, and sign that file.

    If `run_json` is given, that text is used instead of the run.json on disk. Raises OSError.
    """
    files = _read_files_covered_by_signature(path) | ({"run.json": run_json.encode()} if run_json else {})
    values = {"sha256": _hash_files(files), "outline": summarise_run_files(files)}
    write_file_and_signature(path / SEAL, json.dumps(values, indent=1).encode(), key)


def write_signed_drill_record(path: Path, record: Mapping[str, Any], key: Key) -> None:
    """Write and sign drill.json, which records who took part in a drill and their score.

    The file is separate because the score is known only after the run was signed. Raises OSError.
    """
    values = {**record, "seal": sha256(read_file(path / SEAL))}
    write_file_and_signature(path / DRILL, json.dumps(values, ensure_ascii=False, indent=1).encode(), key)


def save_signed_drill_result_in_run(result_json: str) -> bool:
    """Save a drill's result as a signed file in the folder of its run.

    `result_json` is JSON whose key `run` names the folder. Return False if the run is unsigned or signing fails.
    """
    record = json.loads(result_json)
    with suppress(BadInput, OSError):
        if record.get("run") and verified_signer_fingerprint(Path(record["run"], SEAL)):
            write_signed_drill_record(Path(record["run"]), record, signing_key())
            return True
    return False


def verify_run_signature(path: Path, *, quick: bool = False) -> RunSignatureCheckResult:
    """Verify a run's digital signature (seal), and report any changes made after signing.

    A killed run has no signature. If `quick` is true and the run is signed, the hash chain of the ledger
    is not verified. A link that root may not follow is a change, so that one such run does not stop a list of all.
    """
    return read_and_verify_run(path, quick=quick)[1]


def read_and_verify_run(path: Path, *, quick: bool) -> tuple[dict[str, bytes], RunSignatureCheckResult]:
    """Return a run's files by name, and what `verify_run_signature` says about exactly these bytes."""
    try:
        files = read_files(path, VERIFIED_FILES)
    except BadInput as error:
        return {}, RunSignatureCheckResult(changes=(error.format_one_line(),))
    return files, _compare_run_with_seal(files, quick)


def sha256(content: bytes) -> str:
    """Return the SHA-256 digest in hexadecimal."""
    return hashlib.sha256(content).hexdigest()


def summarise_run_folder(path: Path) -> Mapping[str, Any]:
    """Summarise a run's current files: its main results, its limits and hashes of its ledger."""
    return summarise_run_files(_read_files_covered_by_signature(path))


def _compare_run_with_seal(files: Mapping[str, bytes], quick: bool) -> RunSignatureCheckResult:
    key = _find_signer_of(SEAL, files)
    run = parse_json_object(files.get("run.json", b""))
    if key and run.get("state") != "running":
        return RunSignatureCheckResult(
            key,
            (
                *_find_file_changes_since_signing(files),
                *(() if quick else _find_ledger_hash_chain_problems(files)),
                *_find_signer_and_drill_file_problems(files, run, key),
            ),
        )
    if run.get("state") != "running" and SEAL in files:
        return RunSignatureCheckResult(changes=(_("the seal does not match its signature"),))
    return RunSignatureCheckResult(changes=tuple(_find_changes_without_seal(run, files)))


def _find_signer_of(name: str, files: Mapping[str, bytes]) -> str:
    return find_signer(files[name], files.get(f"{name}.sig", b"")) if name in files else ""


def _find_changes_without_seal(run: Mapping[str, Any], files: Mapping[str, bytes]) -> Iterator[Text]:
    """Yield what shows that a run without a seal was changed. A run from before seals has nothing that could."""
    is_early = run.get("schema") in range(1, SCHEMA_ALWAYS_SEALED)
    may_lack_seal = is_early or run.get("state") != "finished" or run.get("unsealed")
    if "signer" in run or not may_lack_seal:
        yield _("the seal was removed")
    if not is_early or "signer" in run or f',"{CHAIN}":'.encode() in files.get("history.jsonl", b""):
        yield from _find_ledger_hash_chain_problems(files)


def _find_file_changes_since_signing(files: Mapping[str, bytes]) -> Iterator[Text]:
    sealed, current = parse_json_object(files[SEAL]), _hash_files(files)
    try:
        changed = [name for name in SEALED_FILES if sealed["sha256"].get(name) != current.get(name)]
        yield from describe_changes_since_signing(sealed["outline"], summarise_run_files(files)) if changed else ()
    except KeyError, TypeError, AttributeError:
        yield _("the seal cannot be read")
        return
    for name in changed:
        problem = _("is not the file that was sealed") if name in current else _("is missing")
        yield _("{} ({}) {}").format(name, SEALED_FILES[name], problem)


def _find_ledger_hash_chain_problems(files: Mapping[str, bytes]) -> Iterator[Text]:
    if line := find_hash_chain_break(files.get("history.jsonl", b"")):
        yield _("the ledger's hash chain breaks at line {}").format(line)


def _find_signer_and_drill_file_problems(
    files: Mapping[str, bytes], run_json: Mapping[str, Any], key_fingerprint: str
) -> Iterator[Text]:
    if run_json.get("signer", key_fingerprint) != key_fingerprint:
        yield _("it was sealed again with another key")
    if DRILL in files or f"{DRILL}.sig" in files:
        signed = parse_json_object(files[DRILL]) if _find_signer_of(DRILL, files) == key_fingerprint else {}
        if signed.get("seal") != sha256(files[SEAL]):
            yield _("the drill's record was changed, or is another run's")


def _read_files_covered_by_signature(path: Path) -> dict[str, bytes]:
    return read_files(path, SEALED_FILES)


def _hash_files(files: Mapping[str, bytes]) -> dict[str, str]:
    return {name: sha256(content) for name, content in files.items()}
