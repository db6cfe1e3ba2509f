"""A Data Pump file in a site's `schema/`, which must be encrypted.

Where the edition that exports it cannot encrypt, `openssl enc` does: `real.dmp.enc`.
"""

import os
import shlex
import shutil
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _
from lab.replica.images.engines.registry import get_engine as engine_named

DUMP, ENCRYPTED = ".dmp", ".dmp.enc"
CIPHER = ("openssl", "enc", "-aes-256-ctr", "-pbkdf2", "-pass", "env:LAB_DUMP_PASSWORD")
SALT = b"Salted__"  # followed by 8 bytes of salt, then ciphertext as long as the plaintext
PASSWORD = "LAB_DUMP_PASSWORD"  # environment variable with the file's encryption password
STANDIN_MAGIC = b"STANDIN-DUMP"


def is_data_pump_file_name(path: Path) -> bool:
    """Tell by its name whether a file is a Data Pump file."""
    return path.name.lower().endswith((DUMP, ENCRYPTED))


def require_safe_importable_dump(dump: Path, engine: str) -> None:
    """Raise BadInput if a dump is unencrypted, readable by other users, or unreadable for the engine."""
    name = shlex.quote(dump.name)
    if dump.name.lower().endswith(ENCRYPTED):
        with dump.open("rb") as file:
            if file.read(len(SALT)) != SALT:
                raise BadInput(
                    _("openssl has not encrypted it"),
                    todo=_("Encrypt it: `{} -in real.dmp -out {}`").format(" ".join(CIPHER), name),
                )
        if not shutil.which(CIPHER[0]):
            raise BadInput(_("openssl is not installed"), todo=_("Install it"))
        return
    if not os.environ.get(PASSWORD):
        encrypt = f"{' '.join(CIPHER)} -in {name} -out {name}.enc"
        todo = _("Encrypt it: {}. Where Data Pump has, give the password as ${}").format(encrypt, PASSWORD)
        raise BadInput(_("it may hold patient data, and is not known to be encrypted"), todo=todo)
    if dump.stat().st_mode & 0o077:
        raise BadInput(_("others can read it"), todo=_("It may hold patient data: chmod 600 {}").format(name))
    with dump.open("rb") as file:
        from_standin = file.read(len(STANDIN_MAGIC)) == STANDIN_MAGIC
    if from_standin == engine_named(engine).capabilities.oracle_dumps:
        todo = _(
            "Set engine: oracle-xe, or put the SQL here that "
            "`impdp sqlfile=… exclude=STATISTICS,USER,DB_LINK` makes of it"
        )
        raise BadInput(
            _("the engine {} cannot read it").format(engine), todo=_("Export it there again") if from_standin else todo
        )
