"""A Data Pump file of the real schema, read by the replica's own impdp. It stays encrypted, and no copy is kept.

Where the edition that exports it cannot encrypt, `openssl enc` does: `real.dmp.enc`.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import tarfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO

from lab.core.errors import BadInput, StepFailed
from lab.core.text import Text
from lab.core.wait import wait_until
from lab.replica.docker.status import active_node
from lab.replica.faults.fault import Replica
from lab.replica.images.engines.registry import engine as engine_named
from lab.services.emergency.datapump import COMPLETED_STATUSES, SYSDBA, error_cause

DUMP, ENCRYPTED = ".dmp", ".dmp.enc"
CIPHER = ("openssl", "enc", "-aes-256-ctr", "-pbkdf2", "-pass", "env:LAB_DUMP_PASSWORD")
SALT = b"Salted__"  # followed by 8 bytes of salt, then ciphertext as long as the plaintext
# impdp runs as oracle, which could not open root's pipe with the password.
IMPDP = ("sh", "-c", 'chown oracle /dev/stdin; exec impdp "$@"', "sh")
DATA_PUMP_DIR = "/opt/oracle/admin/dpdump"  # DATA_PUMP_DIR of every database server
PASSWORD = "LAB_DUMP_PASSWORD"  # environment variable with the file's encryption password
DUMP_TIMEOUT_S = 4 * 3600.0
IMPORTED = re.compile(r'imported "(\w+)"\."([^"]+)"\s.*?(\d+) rows')
STANDIN_MAGIC = b"STANDIN-DUMP"


def is_dump(path: Path) -> bool:
    """Tell by its name whether a file is a Data Pump file."""
    return path.name.endswith((DUMP, ENCRYPTED))


def validate_dump(dump: Path, engine: str) -> None:
    """Raise BadInput if a dump is unencrypted, readable by other users, or unreadable for the engine."""
    if dump.name.endswith(ENCRYPTED):
        with dump.open("rb") as file:
            if file.read(len(SALT)) != SALT:
                raise BadInput(
                    Text("openssl has not encrypted it", "不是用 openssl 加密的文件"),
                    todo=Text("Encrypt it: `{} -in real.dmp -out {}`", "请加密：`{} -in real.dmp -out {}`").format(
                        " ".join(CIPHER), dump.name
                    ),
                )
        if not shutil.which(CIPHER[0]):
            raise BadInput(Text("openssl is not installed", "没有安装 openssl"), todo=Text("Install it", "请先安装"))
        return
    if PASSWORD not in os.environ:
        encrypt = f"{' '.join(CIPHER)} -in {dump.name} -out {dump.name}.enc"
        todo = Text(
            "Encrypt it: {}. Where Data Pump has, give the password as ${}",
            "请加密：{}。如已由 Data Pump 加密，请通过 ${} 提供密码",
        ).format(encrypt, PASSWORD)
        raise BadInput(
            Text("it may hold patient data, and is not known to be encrypted", "可能含有患者信息，且无法确认已加密"),
            todo=todo,
        )
    if dump.stat().st_mode & 0o077:
        raise BadInput(
            Text("others can read it", "其他用户可以读取"),
            todo=Text(f"It may hold patient data: chmod 600 {dump.name}", f"其中可能有患者信息：chmod 600 {dump.name}"),
        )
    with dump.open("rb") as file:
        from_standin = file.read(len(STANDIN_MAGIC)) == STANDIN_MAGIC
    if from_standin == engine_named(engine).can.oracle_dumps:
        todo = Text(
            "Set engine: oracle-xe, or put the SQL here that `impdp sqlfile=…` makes of it",
            "请设置 engine: oracle-xe，或改放 `impdp sqlfile=…` 生成的 SQL",
        )
        raise BadInput(
            Text("the engine {} cannot read it", "数据库引擎 {} 无法读取").format(engine),
            todo=Text("Export it there again", "请重新导出") if from_standin else todo,
        )


def import_dump(lab: Replica, dump: Path, exported: str, owner: str) -> str:
    """Import a dump's schema `exported` as `owner`, and return a summary. Raises BadInput, StepFailed."""
    if PASSWORD not in os.environ:
        raise BadInput(
            Text(f"{dump.name} is encrypted", f"{dump.name} 已加密"),
            todo=Text(f"Give its password as ${PASSWORD}", f"请通过 ${PASSWORD} 提供密码"),
        )
    host, name, parfile = (
        str(
            wait_until(
                lambda: active_node(lab.client, lab.topology),
                30,
                Text("one server to have the database", "某台服务器打开数据库"),
            )
        ),
        "site.dmp",
        _password(dump),
    )
    arguments = [SYSDBA, "directory=DATA_PUMP_DIR", f"dumpfile={name}", "nologfile=y", "exclude=USER"]
    arguments += [
        f"schemas={exported}",
        f"remap_schema={exported}:{owner}",
        *(["parfile=/dev/stdin"] if parfile else []),
    ]
    capabilities = engine_named(lab.settings.engine).can
    if capabilities.oracle_dumps:
        arguments.append("transform=segment_attributes:n")  # the real database's tablespaces are not there
    try:
        _put(lab, host, dump, name)
        lab.exec(host, ["chown", f"--reference={DATA_PUMP_DIR}", f"{DATA_PUMP_DIR}/{name}"])
        result = lab.exec(host, [*IMPDP, *arguments], timeout=DUMP_TIMEOUT_S, check=False, stdin=parfile)
    finally:
        lab.exec(host, ["rm", "-f", f"{DATA_PUMP_DIR}/{name}"], check=False)
    output = result.stdout + result.stderr
    row_counts = {table: int(rows) for _, table, rows in IMPORTED.findall(output)}
    if result.status not in COMPLETED_STATUSES:
        todo = (
            Text(f"See whether ${PASSWORD} is right", f"请确认 ${PASSWORD} 是否正确")
            if dump.name.endswith(ENCRYPTED)
            else ""
        )
        if parfile and not capabilities.encrypts_dumps:
            todo = Text(
                "This engine lacks Data Pump's encryption: export without it, and use openssl (docs/site.md)",
                "此引擎不支持 Data Pump 加密：请不加密导出，再用 openssl 加密（docs/site.md）",
            )
        raise StepFailed(
            Text(f"{dump.name} cannot be imported", f"{dump.name} 无法导入"),
            where=error_cause(output) or Text("no reason", "原因不明"),
            todo=todo,
        )
    warning = Text("; warning: {}", "；警告：{}").format(error_cause(output)) if error_cause(output) else ""
    return Text("{} held {} rows in {} tables{}", "{0} 含 {2} 张表、{1} 行数据{3}").format(
        dump.name, sum(row_counts.values()), len(row_counts), warning
    )


def _password(dump: Path) -> str:
    """Return the parfile line with the dump's password, which keeps it out of the process list."""
    password = "" if dump.name.endswith(ENCRYPTED) else os.environ.get(PASSWORD)
    return f'encryption_password="{password}"\n' if password else ""


@contextmanager
def _opened(dump: Path) -> Iterator[tuple[IO[bytes], int]]:
    """Yield a dump's stream, decrypted by openssl if needed, and its size in bytes."""
    size = dump.stat().st_size
    if not dump.name.endswith(ENCRYPTED):
        with dump.open("rb") as file:
            yield file, size
        return
    with subprocess.Popen([*CIPHER, "-d", "-in", str(dump)], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as openssl:
        assert openssl.stdout is not None
        yield openssl.stdout, size - 2 * len(SALT)


def _put(lab: Replica, host: str, dump: Path, name: str) -> None:
    """Stream a dump to a server, readable only by its owner."""
    read_end, write_end = os.pipe()

    def pack() -> None:
        with (
            os.fdopen(write_end, "wb") as stream,
            tarfile.open(fileobj=stream, mode="w|") as archive,
            _opened(dump) as (file, size),
        ):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = size, 0o600
            archive.addfile(entry, file)

    packing = threading.Thread(target=pack, daemon=True)
    packing.start()
    with os.fdopen(read_end, "rb") as stream:
        lab.container(host).put_archive(DATA_PUMP_DIR, stream)
    packing.join()
