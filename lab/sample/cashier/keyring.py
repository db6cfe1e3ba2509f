"""The key of the encrypted store, wrapped once for every user with that user's password.

Without a password not even root can read the store. File: `keyring.json`, 0600.
"""

from __future__ import annotations

import base64
import json
import os
from pathlib import Path
from typing import Any

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

from lab.core.atomic import write_atomically
from lab.core.errors import BadInput
from lab.core.text import _
from lab.sample.cashier.refusal import BusinessRuleError

SCRYPT_COST = 2**15  # scrypt's n: about 0.1 s and 32 MiB a try
MIN_PASSWORD_LENGTH = 8  # characters of a password


class PerUserDatabaseKeyFile:
    """A file with one copy of the local database's key per user, encrypted with that user's password."""

    def __init__(self, path: Path) -> None:
        self.path = path
        try:
            self._slots: dict[str, Any] = json.loads(path.read_text()) if path.exists() else {}
        except (OSError, ValueError) as error:
            raise BadInput("The key ring cannot be read", where=f"{path}: {error}", todo="Restore it") from None

    def users(self) -> list[str]:
        """Return the names of the users who can unlock the local database."""
        return sorted(self._slots)

    def add_user(self, name: str, password: str, key: bytes) -> None:
        """Save the database key, encrypted with the user's password. Raises BusinessRuleError for a short password."""
        if len(password) < MIN_PASSWORD_LENGTH:
            raise BusinessRuleError(
                "short_password", _("A password has at least {} characters").format(MIN_PASSWORD_LENGTH)
            )
        salt, nonce = os.urandom(16), os.urandom(12)
        wrapped = AESGCM(_derive_key(password, salt, SCRYPT_COST)).encrypt(nonce, key, name.encode())
        self._slots[name] = {
            "n": SCRYPT_COST,
            "salt": _to_base64(salt),
            "nonce": _to_base64(nonce),
            "key": _to_base64(wrapped),
        }
        self._save_to_file()

    def remove(self, name: str) -> None:
        """Delete a user's copy of the encryption key, so that the user cannot unlock the PC's database."""
        self._slots.pop(name, None)
        self._save_to_file()

    def decrypt_database_key(self, name: str, password: str) -> bytes:
        """Use a user's password to decrypt the key of the PC's local database, and return that key.

        Raises the same BusinessRuleError for an unknown user and for a wrong password.
        """
        slot = self._slots.get(name) or DECOY
        cipher = AESGCM(_derive_key(password, _from_base64(slot["salt"]), slot["n"]))
        try:
            return cipher.decrypt(_from_base64(slot["nonce"]), _from_base64(slot["key"]), name.encode())
        except InvalidTag:
            raise BusinessRuleError("wrong_password", _("User name or password is wrong")) from None

    def _save_to_file(self) -> None:
        write_atomically(self.path, json.dumps(self._slots), 0o600, only_writer=True)


def _derive_key(password: str, salt: bytes, work_factor: int) -> bytes:
    return Scrypt(salt=salt, length=32, n=work_factor, r=8, p=1).derive(password.encode())


def _to_base64(content: bytes) -> str:
    return base64.b64encode(content).decode()


def _from_base64(text: str) -> bytes:
    return base64.b64decode(text)


DECOY: dict[str, Any] = {
    "n": SCRYPT_COST,
    "salt": _to_base64(bytes(16)),
    "nonce": _to_base64(bytes(12)),
    "key": _to_base64(bytes(48)),
}
