"""The secrets of one lab: made once, kept in one file that only its owner may read."""

import base64
import secrets
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from lab.core.atomic import write_atomically
from lab.core.errors import BadInput
from lab.core.settings import ANSIBLE, LabSettings
from lab.core.text import _
from lab.core.yamlsyntax import LOADER

Secrets = dict[str, Any]
# Of the BMCs, by the server that each one switches; a certificate names the address too.
BMC_SECRETS = {"bmc_addresses", "bmc_passwords", "bmc_tls", "bmc_authority"}
NAMES = BMC_SECRETS | {
    "oracle_password",
    "his_password",
    "copy_password",
    "burst_password",
    "corosync_authkey",
    "quorum_keys",
    "standby_keys",
    "dump_password",
    "seal_key",
    "dump_source_client_key",
    "dump_source_client_public_key",
    "dump_source_host_key",
    "dump_source_host_public_key",
}


def load_or_generate_secrets(settings: LabSettings, bmc_addresses: Mapping[str, str]) -> Secrets:
    """Return the lab's passwords and keys, after generating and saving any that are missing.

    `bmc_addresses` maps each server name to the IP address of its management controller (BMC).
    Raises BadInput if the existing secrets file cannot be read.
    """
    path = settings.secrets
    stored = read_secrets(path) if path.exists() else {}
    if stored.get("bmc_addresses") != dict(bmc_addresses):
        stored = {name: value for name, value in stored.items() if name in NAMES - BMC_SECRETS}
    if stored.keys() >= NAMES:
        return stored
    values = {**_generate_secrets(bmc_addresses), **stored}
    _write_secrets_file(path, values)
    return values


def read_secrets(path: Path) -> Secrets:
    """Read the secrets, a file of Ansible variables. Raises BadInput if it is missing or damaged."""
    try:
        loaded = yaml.load(path.read_text(), LOADER)
    except FileNotFoundError:
        raise BadInput(
            _("The lab's secrets cannot be read"), where=str(path), todo=_("Run `lab down` and `lab up`")
        ) from None
    except OSError, ValueError, yaml.YAMLError:
        loaded = None
    # New passwords would not open the existing database.
    if not (isinstance(loaded, dict) and loaded.get("oracle_password") and loaded.get("his_password")):
        todo = _("Delete this file, then run `lab down` and `lab up`. The replica starts with its initial data")
        raise BadInput(_("The lab's secrets cannot be read"), where=str(path), todo=todo)
    return {str(key): value for key, value in loaded.items()}


def _write_secrets_file(path: Path, values: Secrets) -> None:
    path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    heading = "# Generated for this lab alone; `lab down --purge` removes it.\n"
    write_atomically(path, heading + yaml.safe_dump(values), 0o600)


def _generate_secrets(bmc_addresses: Mapping[str, str]) -> Secrets:
    # once in a lab's life, and slow to import
    from lab.replica.docker.keys import CertificateAuthority, generate_ssh_key_pair

    authority, quorum_authority, standby_authority = (CertificateAuthority() for _unused in range(3))
    issued = {
        server: authority.issue_certificate(f"bmc-{server}", address) for server, address in bmc_addresses.items()
    }
    client, client_public = generate_ssh_key_pair()
    host, host_public = generate_ssh_key_pair()
    return {
        "dump_source_client_key": client,
        "dump_source_client_public_key": client_public,
        "dump_source_host_key": host,
        "dump_source_host_public_key": host_public,
        "oracle_password": generate_password(),
        "his_password": generate_password(),
        "copy_password": generate_password(),
        "burst_password": generate_password(),
        "bmc_addresses": dict(bmc_addresses),
        "bmc_passwords": {server: generate_password() for server in bmc_addresses},
        "bmc_tls": {server: {"key": key, "certificate": certificate} for server, (key, certificate) in issued.items()},
        "bmc_authority": authority.certificate,
        "dump_password": generate_password(),
        "seal_key": secrets.token_urlsafe(24),  # 32 characters
        "corosync_authkey": base64.b64encode(secrets.token_bytes(128)).decode(),
        "standby_keys": {
            name: "".join((*standby_authority.issue_certificate(name), standby_authority.certificate))
            for name in ("database", "witness")
        },
        # Corosync asks for these names.
        "quorum_keys": {
            end: "".join((*quorum_authority.issue_certificate(name), quorum_authority.certificate))
            for end, name in {"server": "Qnetd Server", "node": _default_cluster_name()}.items()
        },
    }


def _default_cluster_name() -> str:
    defaults = ANSIBLE / "roles" / "db_cluster" / "defaults" / "main.yml"
    return str(yaml.load(defaults.read_text(encoding="utf-8"), LOADER)["db_cluster_name"])


def generate_password() -> str:
    """Generate a 24-character password that needs no quoting and starts with a letter, as Oracle requires."""
    return "L" + secrets.token_hex(12)[:23]
