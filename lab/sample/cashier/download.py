"""Download of the reference data, nightly and at each logon. If it fails, the local copy stays."""

from __future__ import annotations

import logging
from pathlib import Path

from lab.core.atomic import write_atomically
from lab.core.errors import BadInput, LabError
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.keys import parse_public_key
from lab.sample.cashier.reference_data import OfflineReferenceData, parse_signed_reference_file
from lab.sample.cashier.versions import delete_old_file_versions, versioned_file_path

log = logging.getLogger(__name__)
REFERENCE_DATA_FILE = "base.data"
MAX_OLD_VERSIONS = 10  # old versions to keep: an open batch continues with its approved version
CONNECT_TIMEOUT_S = 1.5  # seconds; a logon must not hang while the network is down


def read_local_reference_data(directory: Path, identity: PcIdentity) -> OfflineReferenceData | None:
    """Read the reference data (such as prices) from this PC's disk, and verify its signature.

    Returns None if the file does not exist. Raises BadSignature if the file is damaged.
    """
    path = directory / REFERENCE_DATA_FILE
    if not path.exists():
        return None
    return parse_signed_reference_file(path.read_bytes(), parse_public_key(identity.centre_key), str(path))


def read_reference_data_version(
    directory: Path, identity: PcIdentity, version: int
) -> tuple[OfflineReferenceData | None, str]:
    """Load a given version of the reference data from disk. Returns (data, "") or (None, error message)."""
    for path in (directory / REFERENCE_DATA_FILE, versioned_file_path(directory / REFERENCE_DATA_FILE, version)):
        try:
            data = parse_signed_reference_file(path.read_bytes(), parse_public_key(identity.centre_key), str(path))
        except (OSError, LabError) as error:
            log.warning("%s", error)
            continue
        if data.version == version:
            return data, ""
    return None, f"Base data version {version}, which was approved, is not on this PC: close the batch"


def fetch_reference_data(directory: Path, identity: PcIdentity) -> tuple[OfflineReferenceData | None, str]:
    """Download the reference data (such as prices), and save it if it is newer than the PC's copy.

    Returns the newest available data and an error message. The message is empty if nothing failed.
    """
    problem = ""
    try:
        local = read_local_reference_data(directory, identity)
    except LabError as error:
        local, problem = None, error.format_one_line()
    if not identity.source:
        return local, problem
    try:
        content = _read_file_or_url(identity.source)
        new = parse_signed_reference_file(content, parse_public_key(identity.centre_key), identity.source)
    except LabError as error:
        log.warning("%s", error.format_one_line())
        return local, " ".join(filter(None, [problem, error.format_one_line()]))
    if local and new.version <= local.version:
        return local, problem
    if local:
        write_atomically(
            versioned_file_path(directory / REFERENCE_DATA_FILE, local.version),
            (directory / REFERENCE_DATA_FILE).read_bytes(),
        )
        delete_old_file_versions(directory / REFERENCE_DATA_FILE, MAX_OLD_VERSIONS)
    write_atomically(directory / REFERENCE_DATA_FILE, content)
    return new, ""


def _read_file_or_url(source: str) -> bytes:
    try:
        if source.startswith(("http://", "https://")):
            return _download_url(source)
        return Path(source).read_bytes()
    except OSError as error:
        raise BadInput("The base data cannot be downloaded", where=f"{source}: {error}") from None


def _download_url(source: str) -> bytes:
    import httpx  # slow to import

    try:
        answer = httpx.get(source, timeout=httpx.Timeout(20, connect=CONNECT_TIMEOUT_S), trust_env=False)
        answer.raise_for_status()
    except httpx.HTTPError as error:
        raise BadInput("The base data cannot be downloaded", where=f"{source}: {error}") from None
    return answer.content
