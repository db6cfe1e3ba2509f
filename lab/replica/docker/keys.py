"""Generation of a lab's SSH keys and TLS certificates."""

import datetime
import ipaddress
from dataclasses import dataclass, field

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from cryptography.x509.oid import NameOID

USAGES = (
    "digital_signature",
    "content_commitment",
    "key_encipherment",
    "data_encipherment",
    "key_agreement",
    "key_cert_sign",
    "crl_sign",
    "encipher_only",
    "decipher_only",
)


def generate_ssh_key_pair() -> tuple[str, str]:
    """Generate an SSH key pair (private, public) in OpenSSH format."""
    key = ed25519.Ed25519PrivateKey.generate()
    openssh = serialization.PrivateFormat.OpenSSH
    private = key.private_bytes(serialization.Encoding.PEM, openssh, serialization.NoEncryption())
    public = key.public_key().public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH)
    return private.decode(), public.decode()


@dataclass
class CertificateAuthority:
    """A certificate authority for a lab's servers. Its private key is never stored."""

    _key: ec.EllipticCurvePrivateKey = field(default_factory=lambda: ec.generate_private_key(ec.SECP256R1()))
    _name: x509.Name = field(default_factory=lambda: _build_x509_common_name("authority of a lab"))

    @property
    def certificate(self) -> str:
        """The CA certificate, as PEM."""
        usage = x509.KeyUsage(**{name: name == "key_cert_sign" for name in USAGES})
        extensions = ((x509.BasicConstraints(ca=True, path_length=0), True), (usage, True))
        return self._sign_certificate(self._name, self._key, *extensions)

    def issue_certificate(self, name: str, address: str = "") -> tuple[str, str]:
        """Issue (private key, certificate) as PEM for a server name and an optional address or second name."""
        key = ec.generate_private_key(ec.SECP256R1())
        others = [_build_alternative_name(address)] if address else []
        alt_names = x509.SubjectAlternativeName([x509.DNSName(name), *others])
        issuer_id = x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key())
        private = key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        return private.decode(), self._sign_certificate(
            _build_x509_common_name(name), key, (alt_names, False), (issuer_id, False)
        )

    def _sign_certificate(
        self, subject: x509.Name, key: ec.EllipticCurvePrivateKey, *extensions: tuple[x509.ExtensionType, bool]
    ) -> str:
        now = datetime.datetime.now(datetime.UTC)
        builder = (
            x509.CertificateBuilder()
            .subject_name(subject)
            .issuer_name(self._name)
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(now - datetime.timedelta(days=1))
            .not_valid_after(now + datetime.timedelta(days=3650))
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        )
        for extension, critical in extensions:
            builder = builder.add_extension(extension, critical)
        return builder.sign(self._key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def _build_alternative_name(address: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ipaddress.ip_address(address))
    except ValueError:
        return x509.DNSName(address.encode("idna").decode())


def _build_x509_common_name(name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
