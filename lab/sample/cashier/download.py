"""Download of the base data, nightly and at each logon. If it fails, the local copy stays."""

from __future__ import annotations

import logging
from pathlib import Path

from lab.core.errors import BadInput, LabError
from lab.sample.cashier.basedata import BaseData, read_base_data
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.keys import public_key
from lab.sample.cashier.versions import forget, keep, version_path

log = logging.getLogger(__name__)
FILE = "base.data"
MOST_FORMER = 10  # old versions to keep: an open batch continues with its approved version
PATIENCE = 1.5  # seconds; a logon must not hang while the network is down


def kept_data(directory: Path, identity: PcIdentity) -> BaseData | None:
    """Return the verified local base data, or None. Raises BadSignature for a damaged file."""
    path = directory / FILE
    if not path.exists():
        return None
    return read_base_data(path.read_bytes(), public_key(identity.centre_key), str(path))


def data_of_batch(directory: Path, identity: PcIdentity, version: int) -> tuple[BaseData | None, str]:
    """Load a given version of the base data from disk. Returns (data, "") or (None, error message)."""
    for path in (directory / FILE, version_path(directory / FILE, version)):
        try:
            data = read_base_data(path.read_bytes(), public_key(identity.centre_key), str(path))
        except (OSError, LabError) as error:
            log.warning("%s", error)
            continue
        if data.version == version:
            return data, ""
    return None, f"Base data version {version}, which was approved, is not on this PC: close the batch"


def fetch(directory: Path, identity: PcIdentity) -> tuple[BaseData | None, str]:
    """Update the base data from its source. Returns the newest available data and an error message, or ""."""
    problem = ""
    try:
        local = kept_data(directory, identity)
    except LabError as error:
        local, problem = None, error.line()
    if not identity.source:
        return local, problem
    try:
        content = _read(identity.source)
        new = read_base_data(content, public_key(identity.centre_key), identity.source)
    except LabError as error:
        log.warning("%s", error.line())
        return local, " ".join(filter(None, [problem, error.line()]))
    if local and new.version <= local.version:
        return local, problem
    if local:
        keep(version_path(directory / FILE, local.version), (directory / FILE).read_bytes())
        forget(directory / FILE, MOST_FORMER)
    keep(directory / FILE, content)
    return new, ""


def _read(source: str) -> bytes:
    try:
        if source.startswith(("http://", "https://")):
            return _download(source)
        return Path(source).read_bytes()
    except OSError as error:
        raise BadInput("The base data cannot be downloaded", where=f"{source}: {error}") from None


def _download(source: str) -> bytes:
    import httpx  # slow to import

    try:
        answer = httpx.get(source, timeout=httpx.Timeout(20, connect=PATIENCE), trust_env=False)
        answer.raise_for_status()
    except httpx.HTTPError as error:
        raise BadInput("The base data cannot be downloaded", where=f"{source}: {error}") from None
    return answer.content
