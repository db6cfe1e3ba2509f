"""A rehearsal of the engine: one throwaway database server does what a replica will ask of it, with the same programs
and settings. A step that fails is noted, and the trial goes on with every step that does not depend on it."""

from __future__ import annotations

import json
import math
import secrets
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

import oracledb

from lab.core.errors import LabError, StepFailed
from lab.core.text import Text, labelled
from lab.core.wait import pace
from lab.replica.docker.execution import Completed, run_in_container
from lab.replica.images.engines.engine import Engine
from lab.replica.images.engines.registry import engine
from lab.replica.images.golden import ON_A_VOLUME, Golden
from lab.services.emergency.datapump import COMPLETED, REPLACE, cause, copy_parameters, errors

WRITING = 3.0  # seconds, until everything is killed
PATIENCE = 1800  # seconds for one command
ROOM = 4.0  # how many times longer than here a time-out lets things take
CLOSED = 7  # exit status of `lab-engine status`
DUMP, PARFILE = "trial.dmp", "/run/trial.par"
COPY = copy_parameters(DUMP, "HIS", "TRIAL_COPY", PARFILE)
WRITER = """WHENEVER SQLERROR EXIT FAILURE
CREATE USER trial IDENTIFIED BY "{}";
GRANT CREATE SESSION, CREATE TABLE, CREATE SEQUENCE, UNLIMITED TABLESPACE TO trial;
EXIT
"""


@dataclass
class Trial:
    """What was tried. server: the container of a configured database server with empty storage. seconds: of each step
    that passed; problems: a line for each one that failed; skipped: steps that needed a failed one; warnings: what Data
    Pump completed with; log: the end of the engine's own logs."""

    golden: Golden
    server: str
    seconds: dict[str, float] = field(default_factory=dict)
    problems: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    log: str = ""

    def run(self) -> None:
        """All steps, in a few minutes."""
        self._step(
            "create", Text("creating the database", "正在创建数据库"), lambda: self.golden.create(self.server), needs=""
        )
        self._step(
            "schema",
            Text("applying the hospital's schema and data", "正在写入医院的表结构和数据"),
            lambda: self.golden.fill(self.server),
        )
        self._step("status", Text("checking that it is open", "正在确认数据库已打开"), self._status)
        self._step(
            "probe",
            Text("committing as the cluster does", "正在按集群的方式试提交"),
            lambda: self._run(self._engine.verbs["probe"]),
        )
        self._step("export", Text("exporting as the nightly copy does", "正在按夜间拷贝的方式导出"), self._export)
        self._step(
            "import", Text("importing and comparing the copy", "正在导入并比对拷贝"), self._import, needs="export"
        )
        self._step(
            "recover",
            Text("killing it while it writes, and starting it again", "正在写入时强行终止数据库，再重新启动"),
            self._crash_and_recover,
        )
        self._step("stop", Text("shutting it down", "正在关闭数据库"), self._stop)
        self.log = run_in_container(self.server, [self._engine.verbs["log"]], check=False).stdout

    def timeouts(self) -> dict[str, int]:
        """Variables of the role db_engine that leave this machine enough time, where the usual ones do not."""
        took = {**self.seconds, "start": max(self.seconds.get(name, 0) for name in ("create", "recover"))}
        return {
            f"db_engine_{name}_timeout": math.ceil(ROOM * took[name])
            for name, seconds in self._engine.seconds.items()
            if ROOM * took.get(name, 0) > seconds
        }

    @property
    def _engine(self) -> Engine:
        return engine(self.golden.topology.settings.engine)

    def _step(self, name: str, doing: str, act: Callable[[], object], needs: str = "create") -> None:
        if needs and needs not in self.seconds:
            self.skipped.append(name)
            return
        self.golden.say(doing)
        begin = time.monotonic()
        try:
            act()
            self.seconds[name] = round(time.monotonic() - begin, 1)
        except (LabError, oracledb.Error, OSError) as error:
            self.problems.append(StepFailed(labelled(name, error)).line())

    def _run(self, *words: str, allowed: tuple[int, ...] = (0,), stdin: str = "", user: str | None = None) -> Completed:
        """Raises StepFailed with the engine's last errors, or else with the last line."""
        command = [*ON_A_VOLUME, *words]
        done = run_in_container(self.server, command, timeout=PATIENCE, check=False, stdin=stdin, user=user)
        if done.status not in allowed:
            said = f"{done.stdout}\n{done.stderr}".strip()
            last = errors(said)[-5:] or said.splitlines()[-1:]
            raise StepFailed(
                Text("{} exited with status {}", "{} 的退出码为 {}").format(words[0], done.status),
                where="; ".join(last),
            )
        return done

    def _status(self) -> None:
        if self._run("lab-engine", "status", allowed=(0, CLOSED)).status == CLOSED:
            names = self._run("ps", "-u", self._engine.user, "-o", "args=").stdout.splitlines()
            seen = ", ".join(name.split()[0] for name in names[:5])
            raise StepFailed(
                Text("The open database counts as closed", "已打开的数据库被判为关闭"),
                where=Text("its processes: {}", "其进程：{}").format(seen),
            )

    def _export(self) -> None:
        answer = json.loads(self._run("lab-dump-source", "export", DUMP, user=self._engine.user).stdout)
        if answer["warning"]:
            self.warnings.append(answer["warning"])

    def _import(self) -> None:
        password = self._run("sed", "-n", "/^ENCRYPTION_PASSWORD=/p", "/etc/lab-dump-source.par").stdout
        self._run("install", "-o", self._engine.user, "-m", "0400", "/dev/stdin", PARFILE, stdin=password)
        done = self._run("impdp", *COPY, REPLACE, allowed=COMPLETED)
        if warning := cause(done.stdout + done.stderr):
            self.warnings.append(
                Text("impdp ended with {}: {}", "impdp 的退出码为 {}：{}").format(done.status, warning)
            )
        said = self._run("lab-dumpcheck", *COPY, allowed=(0, 1)).stdout
        if wrong := after_an_import(json.loads(said or "{}")):
            raise StepFailed(wrong[0])

    def _crash_and_recover(self) -> None:
        """Every process dies at once; what was acknowledged is there afterwards, and sequences go on."""
        password, acknowledged = f"T{secrets.token_hex(10)}", list[int]()
        self._run("sqlplus", "-s", "/", "as", "sysdba", stdin=WRITER.format(password))
        connection = self._connect(password)
        connection.cursor().execute("CREATE TABLE trial_rows (id NUMBER PRIMARY KEY)")
        connection.cursor().execute("CREATE SEQUENCE trial_numbers")
        writer = threading.Thread(target=_write, args=(connection, acknowledged), daemon=True)
        writer.start()
        pace(WRITING)
        self._run("lab-engine", "kill")
        writer.join(60)
        self._run("lab-engine", "start")
        with self._connect(password) as connection, connection.cursor() as cursor:
            there = {number for (number,) in cursor.execute("SELECT id FROM trial_rows")}
            (following,) = cursor.execute("SELECT trial_numbers.NEXTVAL FROM dual").fetchone() or (0,)
        if wrong := after_a_crash(acknowledged, there, following):
            raise StepFailed(wrong[0])

    def _stop(self) -> None:
        """By the engine's own verb first: `lab-engine stop` kills what does not shut down, and would hide a failure."""
        self._run(self._engine.verbs["stop"])
        self._run("lab-engine", "stop")
        self._run("lab-engine", "status", allowed=(CLOSED,))

    def _connect(self, password: str) -> oracledb.Connection:
        """As the applications do: with the real driver, through the listener."""
        container = self.golden.client.containers.get(self.server)
        address = next(iter(container.attrs["NetworkSettings"]["Networks"].values()))["IPAddress"]
        return oracledb.connect(user="trial", password=password, dsn=f"{address}:1521/{self._engine.service}")


def after_a_crash(acknowledged: list[int], there: set[int], following: int) -> list[str]:
    """What is wrong with a database that was killed while rows were written. following: the next number of the sequence
    that had numbered them."""
    if not acknowledged:
        return [Text("No row could be written", "无法写入任何数据")]
    if lost := set(acknowledged) - there:
        return [
            Text(
                f"{len(lost)} of {len(acknowledged)} acknowledged commits are lost after a crash",
                f"崩溃后，已确认的 {len(acknowledged)} 次提交中丢失 {len(lost)} 次",
            )
        ]
    return (
        [Text("After a crash a sequence gives {} again", "崩溃后序列再次给出 {}").format(following)]
        if following <= max(acknowledged)
        else []
    )


def after_an_import(compared: dict[str, Any]) -> list[str]:
    """What is wrong with a copy. compared: as `lab-dumpcheck` says it."""
    if compared.get("checksums_equal"):
        return []
    return [
        Text("The import differs from its dump: {}", "导入结果与导出文件不一致：{}").format(
            (compared.get("different") or [Text("nothing was compared", "没有进行比对")])[0]
        )
    ]


def _write(connection: oracledb.Connection, acknowledged: list[int]) -> None:
    """One row after the other, until the database is gone."""
    with suppress(oracledb.Error), connection, connection.cursor() as cursor:
        while True:
            (number,) = cursor.execute("SELECT trial_numbers.NEXTVAL FROM dual").fetchone() or (0,)
            cursor.execute("INSERT INTO trial_rows VALUES (:1)", [number])
            connection.commit()
            acknowledged.append(number)
