"""Files signed as `ssh-keygen -Y sign` signs them (OpenSSH's PROTOCOL.sshsig, Ed25519), but without needing it."""

import base64
import hashlib
import os
import textwrap
from contextlib import suppress
from functools import cache
from pathlib import Path

from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, load_ssh_private_key

from lab.core.atomic import write_atomically
from lab.core.errors import BadInput
from lab.core.ownership import read_file, replace_file
from lab.core.settings import make_state_folder, state_root_folder
from lab.core.text import _

Key = Ed25519PrivateKey
NAMESPACE = "hospital-lab"
MAGIC, VERSION, ALGORITHM = b"SSHSIG", (1).to_bytes(4), b"ssh-ed25519"
CONTEXT = (NAMESPACE.encode(), b"", b"sha512")  # namespace, reserved, hash algorithm
PUBLIC_KEY, SIGNATURE = slice(33, 65), slice(-64, None)  # in a blob, all of whose fields have a fixed length


def signing_key_path() -> Path:
    """Return the path of the private key that signs the results of runs.

    The path is $LAB_SIGNING_KEY if that is set, or else `signing-key` in the lab's state folder.
    `lab down --purge` does not delete the key.
    """
    return Path(os.environ.get("LAB_SIGNING_KEY") or state_root_folder() / "signing-key")


def signing_key() -> Key:
    """Load this machine's signing key; the default key is created on first use. Raises BadInput."""
    path = signing_key_path()
    with suppress(OSError, ValueError, TypeError, UnsupportedAlgorithm):
        if not path.exists() and not os.environ.get("LAB_SIGNING_KEY"):
            _create_key_file(path)
        if isinstance(key := load_ssh_private_key(path.read_bytes(), None), Key):
            return key
    todo = _("Provide a readable Ed25519 key without a passphrase")
    raise BadInput(_("The signing key cannot be used"), where=str(path), todo=todo)


def local_signing_key_fingerprint() -> str:
    """Return the fingerprint of this machine's key without creating one; empty if there is no usable key."""
    with suppress(BadInput, OSError):
        path = signing_key_path()
        status = path.stat()
        return _read_fingerprint(path, status.st_ino, status.st_ctime_ns)
    return ""


@cache
def _read_fingerprint(*_file_state: object) -> str:
    return fingerprint(signing_key().public_key())


def fingerprint(key: Ed25519PublicKey) -> str:
    """Return a key's fingerprint as `ssh-keygen -l` prints it."""
    digest = hashlib.sha256(_encode_ssh_strings(ALGORITHM, key.public_bytes_raw())).digest()
    return f"SHA256:{base64.b64encode(digest).decode().rstrip('=')}"


def write_file_and_signature(path: Path, content: bytes, key: Key) -> None:
    """Write `content` to `path`, and write its SSH signature to the same path with `.sig` appended."""
    blob = _encode_ssh_signature(key.public_key().public_bytes_raw(), key.sign(_build_message_to_sign(content)))
    lines = textwrap.fill(base64.b64encode(blob).decode(), 70)
    signature = f"-----BEGIN SSH SIGNATURE-----\n{lines}\n-----END SSH SIGNATURE-----\n"
    replace_file(Path(f"{path}.sig"), signature)
    replace_file(path, content)


def verified_signer_fingerprint(path: Path, content: bytes | None = None) -> str:
    """Return the fingerprint of the key that signed a file, or its `content`; empty without a valid NAME.sig."""
    with suppress(OSError):
        signature = read_file(Path(f"{path}.sig"))
        return find_signer(read_file(path) if content is None else content, signature)
    return ""


def find_signer(content: bytes, signature: bytes) -> str:
    """Return the fingerprint of the key that made this signature of `content`; empty if it is not valid."""
    with suppress(ValueError, InvalidSignature):
        blob = base64.b64decode(b"".join(signature.splitlines()[1:-1]))
        key = Ed25519PublicKey.from_public_bytes(blob[PUBLIC_KEY])
        key.verify(blob[SIGNATURE], _build_message_to_sign(content))
        return fingerprint(key) if blob == _encode_ssh_signature(blob[PUBLIC_KEY], blob[SIGNATURE]) else ""
    return ""


def _create_key_file(path: Path) -> None:
    """Create a key file (mode 0600) atomically; if several processes try, the first one wins."""
    make_state_folder(path.parent)
    key = Key.generate().private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption())
    with suppress(FileExistsError):
        write_atomically(path, key, 0o600, publish=os.link)


def _build_message_to_sign(content: bytes) -> bytes:
    return MAGIC + _encode_ssh_strings(*CONTEXT, hashlib.sha512(content).digest())


def _encode_ssh_signature(public_key: bytes, signature: bytes) -> bytes:
    return (
        MAGIC
        + VERSION
        + _encode_ssh_strings(
            _encode_ssh_strings(ALGORITHM, public_key), *CONTEXT, _encode_ssh_strings(ALGORITHM, signature)
        )
    )


def _encode_ssh_strings(*parts: bytes) -> bytes:
    return b"".join(len(part).to_bytes(4) + part for part in parts)


if __name__ == "__main__":
    print(local_signing_key_fingerprint())
