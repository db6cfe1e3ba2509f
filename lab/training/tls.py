"""The TLS certificate of the exercise's and the console's web server: one PEM file with the key and the certificate."""

import ssl
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes

from lab.core.errors import BadInput
from lab.core.ownership import open_folder, replace_file
from lab.core.text import _
from lab.replica.docker.keys import CertificateAuthority


def ensure_secret_file(folder: Path, name: str, initial_content: str) -> Path:
    """Return the path of a private file in the folder's `secrets/`. Create it if it does not exist."""
    path = folder / "secrets" / name
    if not path.exists():
        with open_folder(folder) as opened:
            (opened / "secrets").mkdir(exist_ok=True, mode=0o700)
        replace_file(path, initial_content, 0o600)
    return path


def ensure_certificate(folder: Path, server_name: str, address: str) -> Path:
    """Return the folder's `secrets/ADDRESS.pem`, and create it if needed. Raises BadInput if the file is invalid."""
    key_and_certificate = "".join(CertificateAuthority().issue_certificate(server_name, address))
    path = ensure_secret_file(folder, f"{address}.pem", key_and_certificate)
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(path, password="")
    except ssl.SSLError:
        what = _("The file is not a key with its certificate")
        todo = _("Put both into it as PEM, or delete it")
        raise BadInput(what, where=str(path), todo=todo) from None
    return path


def read_fingerprint(path: Path) -> str:
    """Return the certificate's SHA-256 fingerprint, as a browser shows it."""
    certificate = x509.load_pem_x509_certificates(path.read_bytes())[0]
    return certificate.fingerprint(hashes.SHA256()).hex(" ", 4)
