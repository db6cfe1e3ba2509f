"""What a patient would ask and no server's own health answers: is business done now, as quickly as before, and who
holds it up? And would the next takeover work? `lab status` asks this; the steady state does not, since a busy machine
can sway the answers."""

from __future__ import annotations

import asyncio
import json
import re
import socket
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import permutations, product
from statistics import median

import oracledb

from lab.errors import LabError
from lab.faults.application_programs import PROGRAMS
from lab.machine import latent
from lab.machine.containers import RUNNING
from lab.machine.health import LabStatus, commits, quickest_answer
from lab.provision import Lab
from lab.store import write_whole
from lab.text import Text, labelled
from lab.topology import LAN, Host

Question = Callable[[], Iterator[str]]
TWINS = ("dbservers", "appservers")
PATIENCE_S, HELD_S, EXPIRY_DAYS = 5, 3, 14
SLOW_S, SLOWER, REMEMBERED = 0.4, 10, 100  # a commit is slow if it takes this long, and so many times the usual
# Sessions that others wait for, or that hold a whole table (modes 4 to 6), so that the next patient will wait.
HOLDERS = """
SELECT l.sid, s.serial#, s.username, s.program, s.machine, l.ctime, l.id1
FROM v$lock l LEFT JOIN v$session s ON s.sid = l.sid
WHERE l.type = 'TM' AND l.ctime >= :held AND s.blocking_session IS NULL
  AND (l.lmode >= 4 OR l.sid IN (SELECT blocking_session FROM v$session))"""
OBJECT = "SELECT owner || '.' || object_name FROM dba_objects WHERE object_id = :id"
ACCOUNT = "SELECT account_status, expiry_date - SYSDATE FROM dba_users WHERE username = UPPER(:name)"
HOLDS = Text(
    "session {},{} of {} ({} on {}) has held a lock for {} s: business on {} waits for it",
    "会话 {},{}（用户 {}，程序 {}，位于 {}）已持锁 {} 秒，涉及 {} 的业务都在等它",
)
DUPLICATE = "timeout 0.5 arping -D -f -I $(ip -o addr show to $0 | cut -d' ' -f2) $0"
PINGS, LOSSY = 50, 0.05
PING = f"for size in 56 1472; do timeout -s INT 2 ping -nq -c {PINGS} -i 0.004 -W 0.5 -s $size $0; done"


def diagnosed(lab: Lab) -> LabStatus:
    """`Lab.status` with these answers added. Raises LabError."""
    status = lab.status()
    running = [lab.topology.host(host.name) for host in status.hosts if host.state == RUNNING]
    nodes = [host.name for host in running if host.server_class == "dbserver"]
    clients = [host.addresses[LAN] for host in running if host.server_class == "appserver"]
    questions = [partial(_business, lab, status), *(partial(_network, lab, node, clients) for node in nodes if clients)]
    with ThreadPoolExecutor() as pool:
        found = [text for texts in pool.map(_answers, questions) for text in texts]
        found += [text for texts in pool.map(_answers, _latent(lab, running)) for text in texts]
    return replace(status, business=tuple(dict.fromkeys(found)))


def _answers(question: Question) -> list[str]:
    """A server that does not answer is reported by `Lab.status`."""
    with suppress(LabError):
        return list(question())
    return []


def _latent(lab: Lab, running: list[Host]) -> Iterator[Question]:
    nodes, appservers = ([one for one in lab.topology.group(name) if one in running] for name in TWINS)
    yield from (partial(latent.unit_concerns, host) for host in running)
    yield from (partial(latent.drift, twins) for twins in (nodes, appservers) if twins)
    yield from (partial(latent.node_concerns, node, partner) for node, partner in permutations(nodes, 2))
    yield from (partial(latent.configuration_concerns, node) for node in nodes)
    yield from (partial(latent.http_server_concerns, host) for host in appservers)


def _business(lab: Lab, status: LabStatus) -> Iterator[str]:
    if status.serving:
        yield from _speed(lab, status.serving[0])
    for server, program in product(status.serving, PROGRAMS):
        if (seconds := quickest_answer(lab.topology, server, program) or 0) > SLOW_S:
            words = Text("{} is slow: each operation takes {:.1f} s or more", "{} 缓慢：每笔业务至少需要 {:.1f} 秒")
            yield labelled(server, words.format(program, seconds))
    if status.active:
        with suppress(LabError):
            if lab.exec(status.active, ["lab-engine", "probe"], check=False).status == 3:
                yield Text("the shared storage is slow; a takeover would not help", "共享存储很慢，切换节点也无济于事")
            address = lab.topology.service_addresses["db_vip"]
            if "Unicast reply" in lab.exec(status.active, ["sh", "-c", DUPLICATE, address], check=False).stdout:
                yield Text("another machine has the service address too", "另一台机器也占用了服务地址")
        with suppress(oracledb.Error, OSError, LabError):  # the application servers say that they do not commit
            asked = obstacles(lab.hospital.dsn, lab.secrets["oracle_password"], lab.hospital.account[0])
            yield from asyncio.run(asyncio.wait_for(asked, PATIENCE_S))


async def obstacles(dsn: str, password: str, owner: str, held_s: int = HELD_S) -> list[str]:
    """Locks that have held business up for `held_s` seconds, and what keeps the schema's owner from logging on, now or
    soon. password: SYSTEM's. Raises oracledb.Error, OSError."""
    found: list[str] = []
    async with oracledb.connect_async(user="system", password=password, dsn=dsn) as db:
        for *holder, table in await db.fetchall(HOLDERS, [held_s]):
            found.append(
                HOLDS.format(
                    *("?" if one is None else one for one in holder), *(await db.fetchone(OBJECT, [table]) or [table])
                )
            )
        for state, days in await db.fetchall(ACCOUNT, [owner]):
            if state != "OPEN":
                found.append(Text("the database account {} is {}", "数据库账户 {} 的状态为 {}").format(owner, state))
            elif days is not None and days < EXPIRY_DAYS:
                found.append(
                    Text("the password of {} expires in {:.0f} days", "{} 的密码 {:.0f} 天后过期").format(owner, days)
                )
    return found


def _speed(lab: Lab, server: str) -> Iterator[str]:
    """The quickest of three commits against those of earlier looks, of which slow ones are not remembered."""
    path, earlier, times = lab.settings.state / "commits.json", [], []
    with suppress(OSError, ValueError):
        earlier = json.loads(path.read_text())
    for _ in range(3):
        begin = time.monotonic()
        commits(lab.topology, server)
        times.append(time.monotonic() - begin)
    if min(times) > max(SLOW_S, SLOWER * median(earlier or [0])):
        usually = Text(", usually {:.2f} s", "，平时 {:.2f} 秒").format(median(earlier)) if earlier else ""
        yield Text("business is slow: a commit takes {:.1f} s{}", "业务缓慢：一次提交需要 {:.1f} 秒{}").format(
            min(times), usually
        )
    else:
        with suppress(OSError):  # another look writes at the same moment
            write_whole(path, json.dumps([*earlier[-REMEMBERED:], min(times)]))


def _network(lab: Lab, node: str, clients: list[str]) -> Iterator[str]:
    """Only what the node has with every application server is its own."""
    with suppress(LabError, ValueError):
        for client in clients:
            if not (trouble := _path(lab, node, client)):
                return
        yield labelled(node, trouble)


def _path(lab: Lab, node: str, client: str) -> str:
    said = lab.exec(node, ["sh", "-c", PING, client], timeout=15, check=False).stdout
    small, large = (
        1 - int(back) / max(1, int(sent)) for sent, back in re.findall(r"(\d+) packets transmitted, (\d+)", said)
    )
    if small == 1:
        return Text(
            "reaches no application server: check its switch port and VLAN",
            "连不上任何应用服务器，请检查交换机端口和 VLAN",
        )
    if large == 1:
        return Text("loses its large packets on the LAN: check the MTU", "在局域网上丢失大数据包，请检查 MTU")
    if (lost := (small + large) / 2) >= LOSSY:
        return Text("loses {:.0%} of its packets on the LAN", "在局域网上丢包 {:.0%}").format(lost)
    try:
        socket.create_connection((lab.topology.host(node).addresses[LAN], 1521), timeout=2).close()
    except TimeoutError:
        return Text(
            "drops new connections to port 1521: check its firewall and connection table",
            "丢弃发往 1521 端口的新连接，请检查防火墙和连接表",
        )
    except OSError:
        pass  # refused, as on the standby
    return ""
