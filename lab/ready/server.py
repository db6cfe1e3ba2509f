"""A server under test, with the answers that several tests need. Each question is asked once, and changes nothing."""

from __future__ import annotations

import base64
import json
import re
import ssl
import threading
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from http import HTTPStatus
from http.client import HTTPException, HTTPSConnection
from typing import Any, cast
from urllib.parse import urlsplit
from xml.etree import ElementTree

import oracledb
import pytest
from testinfra.host import Host

from lab.errors import BadInput
from lab.plan.clause import Hand
from lab.plan.procedure import Procedure
from lab.plan.production import Description, plan_groups
from lab.ready.check import CheckFailed, T
from lab.ready.refusals import remember_refusal, require_not_refused
from lab.text import Text

SECONDS = 10
REFUSED = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
ACCOUNTS = "SELECT username, account_status, expiry_date FROM dba_users"


@dataclass(frozen=True)
class LogonResult:
    """What came of logging on to a BMC or a database. It is kept even if it failed: a second try with a wrong password
    might lock the account. expiries: of its certificate, or its accounts' passwords."""

    problems: tuple[str, ...] = ()
    expiries: Mapping[str, date] = field(default_factory=dict)
    version: str = ""


@dataclass(eq=False, repr=False)
class ProbedServer:
    """site: all servers under test. rehearsed: procedure -> `run.json` of its last rehearsal that passed."""

    described: Description
    host: Host
    site: list[ProbedServer]
    rehearsed: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    _lock: threading.RLock = field(default_factory=threading.RLock)  # a node's tests also ask its partner
    _answers: dict[object, Any] = field(default_factory=dict)

    def _once(self, key: object, question: Callable[[], T]) -> T:
        with self._lock:
            if key not in self._answers:
                self._answers[key] = question()
            return cast(T, self._answers[key])

    def ask(self, command: str, *args: str, root: bool = False) -> Any:
        """testinfra's result of a command. root: through sudo, if the description allows it."""
        key = (f"sudo -n {command}" if root and self.described.sudo else command, *args)
        return self._once(key, lambda: self.host.run(*key))

    def output(self, command: str, *args: str, root: bool = False) -> str:
        """What a command prints. Raises CheckFailed unless it succeeds."""
        done = self.ask(command, *args, root=root)
        if done.rc:
            why = (done.stderr.strip() or Text("status {}", "退出码 {}").format(done.rc)).splitlines()[0]
            raise CheckFailed(Text("`{}` failed: {}", "`{}` 执行失败：{}").format(command.split()[0], why))
        return str(done.stdout.strip())

    def hands(self, procedure: Procedure) -> list[Hand]:
        """What the runbook does here. It names one server of a group as an example, so that counts for all of them."""
        hands = [hand for clause in procedure.clauses if not clause.struck for hand in clause.hand]
        return [self.described.own(hand) for hand in hands if self.described.group in map(plan_groups().get, hand.at)]

    @property
    def unreachable(self) -> str:
        """Why no command can be run here; empty if one can."""
        return self._once("unreachable", self._unreachable)

    def _unreachable(self) -> str:
        try:
            self.output("id -u")
        except (OSError, CheckFailed) as error:
            return str(error) or Text("no answer", "没有应答")
        return ""

    @property
    def cluster(self) -> ElementTree.Element:
        """The cluster as this node sees it. Skips the test without Pacemaker; raises CheckFailed if it is silent."""
        if not self.described.cluster_resources:
            pytest.skip(Text("not described: cluster_resources", "描述文件中没有 cluster_resources"))
        if self.ask("systemctl is-active pacemaker").rc:
            raise CheckFailed(Text("the cluster is stopped", "集群已停止"))
        return ElementTree.fromstring(self.output("crm_mon -1 --output-as=xml", root=True))

    @property
    def holders(self) -> list[str]:
        """The cluster's names of the nodes that run the database; none if this server cannot tell."""
        own = self.described
        if own.group == "dbservers" and own.cluster_resources and not self.unreachable:
            with suppress(CheckFailed, OSError, ElementTree.ParseError):
                started = f"./resources//resource[@id='{own.cluster_resources[0]}'][@role='Started']/node"
                return [node.attrib["name"] for node in self.cluster.findall(started)]
        return []

    @property
    def group(self) -> list[ProbedServer]:
        """The servers of its group that answer, itself included."""
        return [one for one in self.site if one.described.group == self.described.group and not one.unreachable]

    @property
    def bmc(self) -> LogonResult:
        """One GET of the server's system. The password is sent only after the certificate has been verified."""
        return self._once("bmc", self._bmc)

    def _bmc(self) -> LogonResult:
        own, url = self.described, urlsplit(self.described.bmc)
        if not own.bmc:
            return LogonResult()
        account = f"{own.bmc_user}@{url.netloc}", own.bmc_password_file
        try:
            require_not_refused(*account)
            token = base64.b64encode(f"{own.bmc_user}:{own.password('bmc', own.bmc_password_file)}".encode()).decode()
            trust = ssl.create_default_context(cafile=own.bmc_authority)
            with closing(HTTPSConnection(url.netloc, timeout=SECONDS, context=trust)) as connection:
                connection.request("GET", url.path, headers={"Authorization": f"Basic {token}"})
                ends = certificate_date(cast(Any, connection.sock).getpeercert()["notAfter"])
                answer = connection.getresponse()
                if answer.status in REFUSED:
                    remember_refusal(*account)
                return LogonResult(
                    _bmc_problems(answer.status, answer.read()), {Text("the BMC's certificate", "BMC 的证书"): ends}
                )
        except FileNotFoundError:
            return LogonResult(
                (Text("the BMC cannot be asked: there is no {}", "无法查询 BMC：{} 不存在").format(own.bmc_authority),)
            )
        except (OSError, HTTPException, ValueError, BadInput) as error:
            return LogonResult((Text("the BMC cannot be asked: {}", "无法查询 BMC：{}").format(error),))

    @property
    def database(self) -> LogonResult:
        """One SELECT through the service address, for all servers that share it."""
        first = next(one for one in self.site if one.described.database == self.described.database)
        return first._once("database", first._database)

    def _database(self) -> LogonResult:
        if (own := self.described.database) is None:
            return LogonResult()
        account = f"{own.user}@{own.dsn}", own.password_file
        try:
            require_not_refused(*account)
            password = self.described.password("database", own.password_file)
            with oracledb.connect(own.dsn, user=own.user, password=password, tcp_connect_timeout=SECONDS) as session:
                session.call_timeout, cursor = SECONDS * 1000, session.cursor()
                cursor.execute(ACCOUNTS)
                return _accounts(cursor.fetchall(), [own.user, *own.accounts], session.version)
        except (OSError, oracledb.Error, BadInput) as error:
            if "ORA-01017" in str(error):
                remember_refusal(*account)
            return LogonResult(
                (
                    Text("the database cannot be asked: {}", "无法查询数据库：{}").format(
                        " ".join(str(error).splitlines()[:2])
                    ),
                )
            )

    def ageing(self, account: str) -> dict[str, date]:
        """When an account of the system and its password expire, if they do. Skips the test without the right."""
        if not self.described.sudo and self.output("id -u") != "0":
            pytest.skip(Text("not described: sudo", "描述文件中没有 sudo"))
        said = self.output("chage -l %s", account, root=True).replace("password must be changed", "Jan 01, 1970")
        names = {
            "Password": Text(f"the password of {account}", f"{account} 的密码"),
            "Account": Text(f"the account {account}", f"账号 {account}"),
        }
        found = re.findall(r"^(Password|Account) expires\s*: (\w+ \d+, \d+)", said, re.MULTILINE)
        return {names[what]: datetime.strptime(day, "%b %d, %Y").date() for what, day in found}


def certificate_date(text: str) -> date:
    """The day (UTC) of a time as OpenSSL writes it."""
    return datetime.fromtimestamp(ssl.cert_time_to_seconds(text), UTC).date()


def _bmc_problems(status: int, body: bytes) -> tuple[str, ...]:
    if status in REFUSED:
        return (Text("the BMC refuses the password", "BMC 不接受该密码"),)
    known = status == HTTPStatus.OK and "PowerState" in json.loads(body)
    return (
        ()
        if known
        else (
            Text(
                "the BMC does not report the server's power (HTTP {})", "BMC 未报告服务器的电源状态（HTTP {}）"
            ).format(status),
        )
    )


def _accounts(rows: list[Any], names: list[str], version: str) -> LogonResult:
    known = {name: (status, expires) for name, status, expires in rows}
    needed = {name: known.get(name, ("missing", None)) for name in map(str.upper, names)}
    closed = {name: state for name, (state, _) in needed.items() if not state.startswith("OPEN")}
    problems = [
        Text("the database account {} is {}", "数据库账号 {} 的状态为 {}").format(name, state)
        for name, state in closed.items()
    ]
    expiries: dict[str, date] = {
        Text("the database password of {}", "数据库账号 {} 的密码").format(name): day.date()
        for name, (_, day) in needed.items()
        if day
    }
    return LogonResult(tuple(problems), expiries, version)
