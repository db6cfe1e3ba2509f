"""An exercise's folder: `exercise.yml`, the papers to print, and the secrets behind the cards' codes and TLS."""

import base64
import hmac
import os
import secrets
from dataclasses import dataclass
from pathlib import Path

import yaml

from lab.core.errors import BadInput
from lab.core.ownership import keep_until_handed_over, replace_file
from lab.core.settings import RESOURCES
from lab.core.suffixes import find_file
from lab.core.text import _, local
from lab.core.yamlfile import read_and_validate_yaml
from lab.site.site import Site
from lab.training.exercises.programme import ExerciseConfig, ParticipantPosition
from lab.training.exercises.words import format_message
from lab.training.tls import ensure_certificate, ensure_secret_file, read_fingerprint

FILE = "exercise.yml"
CODE_LENGTH = 12  # 60 bits, and short enough to type at a PC without a camera


@dataclass(frozen=True)
class ExerciseFolder:
    """An exercise's folder, and the configuration read from its file exercise.yml."""

    path: Path
    programme: ExerciseConfig

    @classmethod
    def read(cls, path: Path, site: Site) -> ExerciseFolder:
        """Load an exercise's folder. Raise BadInput if exercise.yml is missing or invalid."""
        if not (file := find_file(path / FILE)).is_file():
            todo = _("Run `lab exercise new`, or name its folder")
            raise BadInput(_("There is no exercise in this folder"), where=str(path), todo=todo)
        return cls(
            path.resolve(),
            read_and_validate_yaml(file, ExerciseConfig).require_departments_known_to_site(site, str(file)),
        )

    @classmethod
    def create(cls, path: Path, config: ExerciseConfig) -> ExerciseFolder:
        """Create an exercise's folder with owner-only access, and save `config` in it as exercise.yml.

        Also write a .gitignore file that excludes the printable documents and the secret keys.
        """
        path.mkdir(parents=True, exist_ok=True, mode=0o700)
        keep_until_handed_over(path)
        replace_file(path / ".gitignore", b"/secrets/\n/papers*/\n")
        schema = os.path.relpath(RESOURCES / "docs" / "schemas" / "exercise.json", path)
        values = config.model_dump(mode="json") | {"date": config.date}
        head = f"# yaml-language-server: $schema={schema}\n# {local(format_message('file.head'))}\n"
        replace_file(path / FILE, (head + yaml.safe_dump(values, allow_unicode=True, sort_keys=False)).encode())
        return cls(path.resolve(), config)

    @property
    def printouts_folder(self) -> Path:
        """The folder of printable documents, which contain the access codes."""
        return self.path / "papers"

    def participant_sign_in_code(self, participant: ParticipantPosition) -> str:
        """Return a participant's sign-in code. The code never changes, so printed role cards stay valid."""
        key = ensure_secret_file(self.path, "cards", secrets.token_hex(32)).read_bytes()
        return base64.b32encode(hmac.digest(key, participant.name.encode(), "sha256")).decode().lower()[:CODE_LENGTH]

    def sign_in_url(self, participant: ParticipantPosition) -> str:
        """Return the URL with which a participant signs in. It is printed as a QR code on their role card."""
        return f"{self.programme.url}/c/{self.participant_sign_in_code(participant)}"

    def certificate(self) -> Path:
        """Return the path of the PEM file with the web server's TLS key and certificate.

        Create the file if it does not exist. Raise BadInput if an existing file is invalid.
        """
        return ensure_certificate(self.path, "lab-exercise", self.programme.address)

    def certificate_fingerprint(self) -> str:
        """Return the certificate's SHA-256 fingerprint, as a browser shows it."""
        return read_fingerprint(self.certificate())
