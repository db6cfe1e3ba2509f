"""Signing keys as files: the private part 0600, both as one line of base64."""

from __future__ import annotations

import base64
import binascii
import os
from contextlib import suppress
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

from lab.core.errors import BadInput
from lab.core.textfile import read_user_file


def public_key_to_text(key: Ed25519PublicKey) -> str:
    """Return a public key as text."""
    return base64.b64encode(key.public_bytes_raw()).decode()


def private_key_to_text(key: Ed25519PrivateKey) -> str:
    """Return a private key as text. Keep it secret."""
    return base64.b64encode(key.private_bytes_raw()).decode()


def parse_public_key(text: str, source_name: str = "") -> Ed25519PublicKey:
    """Return a public key from its text. Raises BadInput."""
    return Ed25519PublicKey.from_public_bytes(_decode_key(text, source_name))


def parse_private_key(text: str, source_name: str = "") -> Ed25519PrivateKey:
    """Return a private key from its text. Raises BadInput."""
    return Ed25519PrivateKey.from_private_bytes(_decode_key(text, source_name))


def find_pc_public_key(public_keys_text: str, pc_name: str) -> Ed25519PublicKey:
    """Return a PC's public key from `public_keys_text`, in which each line has a PC name and a key.

    Raises BadInput unless there is exactly one valid key for this PC.
    """
    matches = [
        key for name, _, key in (line.partition(" ") for line in public_keys_text.splitlines()) if name == pc_name
    ]
    if len(matches) != 1:
        todo = f"Put in the one line that `setup` printed on the PC: {pc_name} and its key"
        raise BadInput(f"Expected one public key of {pc_name}, found {len(matches)}", todo=todo)
    return parse_public_key(matches[0], pc_name)


def generate_key_pair_files(path: Path) -> Ed25519PrivateKey:
    """Generate a key pair into `path` and `path`.pub. Raises BadInput if `path` exists."""
    key = Ed25519PrivateKey.generate()
    create_owner_only_file(path, private_key_to_text(key) + "\n")
    path.with_name(path.name + ".pub").write_text(public_key_to_text(key.public_key()) + "\n")
    return key


def create_owner_only_file(path: Path, text: str) -> None:
    """Create a file that only its owner can read. Raises BadInput if it exists."""
    try:
        handle = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    except OSError as error:
        raise BadInput("A key file cannot be made", where=f"{path}: {error.strerror}", todo="Use a new name") from None
    with os.fdopen(handle, "w") as stream:
        stream.write(text)


def read_key_text(path: Path) -> str:
    """Return the text of a key file. Raises BadInput."""
    return read_user_file(path).strip()


def list_secret_readings(path: Path) -> list[str]:
    """Return the texts that the releases have read from a secret's file, today's first. Raises BadInput.

    A PC keeps what was derived from one of them. Until 2.5, the file was read in the computer's own encoding, and a
    byte order mark was part of the secret.
    """
    earlier = []
    for encoding in ("utf-8", "locale"):
        with suppress(OSError, UnicodeError):
            earlier.append(path.read_text(encoding).strip())
    try:
        return list(dict.fromkeys([read_key_text(path), *earlier]))
    except BadInput:
        if not earlier:
            raise
        return list(dict.fromkeys(earlier))


def _decode_key(text: str, source_name: str) -> bytes:
    try:
        raw = base64.b64decode(text.strip(), validate=True)
    except (ValueError, binascii.Error):
        raw = b""
    if len(raw) != 32:
        raise BadInput("A key is not 32 bytes in base64", where=source_name, todo="Use the file that `centre-key` made")
    return raw
