"""Which runs were found intact before, so that a list need not hash gigabytes again. Its file is safe to delete.

A run is known by the inode, size and change time of each sealed file. No ordinary call can set a change time back.
The file is signed with the key that seals the runs, so only who could seal a run again can add to it.
"""

import json
import os
import stat
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.ownership import read_file, read_files
from lab.core.settings import make_state_folder, state_root_folder
from lab.results.seal.runs import VERIFIED_FILES, RunSignatureCheckResult, read_and_verify_run, sha256
from lab.results.seal.signature import (
    local_signing_key_fingerprint,
    signing_key,
    signing_key_path,
    verified_signer_fingerprint,
    write_file_and_signature,
)

WATCHED = frozenset(VERIFIED_FILES)
SETTLED_NS = 2 * 10**9  # a second edit within one tick of the file system's clock would keep the change time
MAX_RUNS = 50_000
FORMAT = "intact runs"  # no other signed file has this key


@dataclass
class IntactRuns:
    """The signer of each intact run, by the state of its files.

    Attributes:
        device: The file system of the signing key. Others, such as a memory stick, may keep no change times.
    """

    device: int | None = None
    signers: dict[str, str] = field(default_factory=dict)

    def read(self, path: Path) -> tuple[dict[str, bytes], RunSignatureCheckResult]:
        """Return a run's run.json and verdict.json, and its seal. That is verified unless no file has changed since."""
        files = {}
        with suppress(BadInput):  # a link, which counts as a change of the run
            files = read_files(path, ("run.json", "verdict.json"))
        state = self._describe_files(path)  # after the reading, so that it also shows an edit that was undone
        if files and state in self.signers:
            return files, RunSignatureCheckResult(self.signers[state])
        verified, result = read_and_verify_run(path, quick=True)
        if state and result.signer and not result.changes and state == self._describe_files(path):
            self.signers[state] = result.signer
        return verified or files, result

    def _describe_files(self, path: Path) -> str:
        """Return a digest that any edit of the run changes, or "" if there is none."""
        try:
            folder = path.lstat()
            with os.scandir(path) as entries:
                files = {entry.name: entry.stat(follow_symlinks=False) for entry in entries if entry.name in WATCHED}
        except OSError:
            return ""
        settled = time.time_ns() - SETTLED_NS
        for file in files.values():
            if file.st_dev != self.device or file.st_ctime_ns > settled or not stat.S_ISREG(file.st_mode):
                return ""
        states = sorted((name, file.st_ino, file.st_size, file.st_ctime_ns) for name, file in files.items())
        return sha256(repr((folder.st_uid, self.device, states)).encode())[:32]


@contextmanager
def remember_intact_runs() -> Iterator[IntactRuns]:
    """Yield what earlier commands have verified, and save what is added. Without the key, nothing is remembered."""
    if sys.platform != "linux" or not (own_key := local_signing_key_fingerprint()):
        yield IntactRuns()
        return
    path = state_root_folder() / "cache" / "intact-runs.json"
    memory = IntactRuns(signing_key_path().stat().st_dev)
    with suppress(OSError, BadInput, ValueError, LookupError):
        content = read_file(path)
        if verified_signer_fingerprint(path, content) == own_key:
            memory.signers = json.loads(content)[FORMAT]
    known = len(memory.signers)
    yield memory
    if len(memory.signers) > known:
        with suppress(OSError, BadInput):
            make_state_folder(path.parent)
            newest = dict(list(memory.signers.items())[-MAX_RUNS:])
            write_file_and_signature(path, json.dumps({FORMAT: newest}).encode(), signing_key())
