"""The signed list of a dossier's files, each with its SHA-256 and its SM3 (GB/T 32905)."""

import json
import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.hashes import SM3, Hash

from lab.core.ownership import read_file
from lab.core.text import Text, _
from lab.results.seal.outline import parse_json_object
from lab.results.seal.runs import DRILL, ORIGINAL, SEALED_FILES, sha256
from lab.results.seal.signature import Key, verified_signer_fingerprint, write_file_and_signature

MANIFEST = "manifest.json"
RANDOM = re.compile(rb'~[0-9a-f]{9}|(?<=,"chain":")[0-9a-f:]+(?="}\n)')
CPU_SAMPLES = "cpu.json"
FIRST_RELEASE = "1.0"  # its digest covers the runs' first seals and the drills' scores, but not the key
LAST_SCHEMA_OF_1_0, LAST_SCHEMA_OF_2_2 = 3, 6
IGNORED_FILES = (".DS_Store", "Thumbs.db")  # what a file manager leaves in a folder that it has shown


def write_manifest(folder: Path, key: Key) -> None:
    """Write a signed manifest of all files in the folder."""
    write_file_and_signature(
        folder / MANIFEST, json.dumps(_hash_folder_files(folder), ensure_ascii=False, indent=1).encode(), key
    )


def verify_folder_against_manifest(folder: Path) -> Iterator[Text]:
    """Compare a folder with its signed list of file checksums, and yield a message for each difference.

    If the list (the manifest) is missing or its signature is invalid, yield only a message about that.
    """
    if not verified_signer_fingerprint(folder / MANIFEST):
        yield _("the manifest is missing, or does not match its signature")
        return
    listed, actual = parse_json_object(read_file(folder / MANIFEST)), _hash_folder_files(folder)
    for name in sorted(listed | actual):
        if name not in actual:
            yield _("{} is missing", context="dossier").format(name)
        elif name not in listed:
            yield _("{} was added").format(name)
        elif listed[name] != actual[name]:
            yield _("{} was changed").format(name)


def hash_run_records_and_signer(runs: Iterable[Path], key_fingerprint: str) -> str:
    """Return a 128-bit hash of the runs' record files and the signing key's fingerprint (`key_fingerprint`).

    Random pseudonyms are ignored, so the same runs and key always give the same hash. Participants sign
    a paper that shows the hash. After that, even the key's owner cannot change the records unnoticed.
    """
    return _hash_records(runs, key_fingerprint, [*SEALED_FILES])


def list_digests_of_earlier_releases(runs: Sequence[Path], key_fingerprint: str) -> dict[str, str]:
    """Return the digests that earlier releases printed on the sign-in sheet, by release.

    A release is left out if it cannot have written these runs.
    """
    if any((run / CPU_SAMPLES).exists() for run in runs):  # none of these digests would cover the file
        return {}
    schemas = [_read_json_object(run / "run.json").get("schema") for run in runs]
    digests = {}
    if all(schema in range(LAST_SCHEMA_OF_2_2 + 1) for schema in schemas):
        names = [name for name in SEALED_FILES if name != CPU_SAMPLES]
        digests["2.0-2.2"] = _hash_records(runs, key_fingerprint, names)
    if all(schema in range(LAST_SCHEMA_OF_1_0 + 1) for schema in schemas):
        digests[FIRST_RELEASE] = _format_digest("".join(sorted(map(_describe_first_seal_and_score, runs))))
    return digests


def _hash_records(runs: Iterable[Path], key_fingerprint: str, names: Sequence[str]) -> str:
    parts = [[_hash_without_pseudonyms(run / name) for name in (*names, ORIGINAL, DRILL)] for run in runs]
    return _format_digest(json.dumps([key_fingerprint, parts]))


def _describe_first_seal_and_score(run: Path) -> str:
    seals = [sha256(read_file(run / ORIGINAL))] if (run / ORIGINAL).is_file() else []
    return json.dumps([seals, *map(_read_json_object(run / DRILL).get, ("who", "points", "passed"))])


def _read_json_object(path: Path) -> dict[str, Any]:
    return parse_json_object(read_file(path)) if path.is_file() else {}


def _format_digest(text: str) -> str:
    return "-".join(textwrap.wrap(sha256(text.encode())[:32], 4))


def _hash_without_pseudonyms(path: Path) -> str:
    """Return the SHA-256 of a file, ignoring its pseudonyms and any hashes computed from them.

    Pseudonyms are random replacements for personal data. They differ each time that a run is exported.
    """
    content = read_file(path) if path.is_file() else b"missing"
    if derived := {"run.json": "digests", DRILL: "seal"}.get(path.name):
        content = json.dumps({**parse_json_object(content), derived: None}).encode()
    return sha256(RANDOM.sub(b"~", content))


def _hash_folder_files(folder: Path) -> dict[str, dict[str, str]]:
    paths = (
        path
        for path in folder.rglob("*")
        if (path.is_symlink() or not path.is_dir()) and path.name not in IGNORED_FILES
    )
    files = {path.relative_to(folder).as_posix(): path for path in sorted(paths)}
    return {name: _file_digests(path) for name, path in files.items() if name not in (MANIFEST, f"{MANIFEST}.sig")}


def _file_digests(path: Path) -> dict[str, str]:
    if path.is_symlink() or not path.is_file():
        return {}
    content, sm3 = read_file(path), Hash(SM3())
    sm3.update(content)
    return {"sha256": sha256(content), "sm3": sm3.finalize().hex()}
