"""Defects that show only if a crash meets commits."""

from dataclasses import replace

from lab.core.wait import wait_until
from lab.provision.hospital import SiteReplica
from lab.rehearsal.suites.marks import Rehearsal
from lab.replica.faults import registry
from lab.workload.config import MIN_LOAD_SHARE
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import before_the_fault, one_node, passive


def at_lowest_rate(trigger: str) -> Rehearsal:
    """Return a node failure at which the usual clients are hardly ever committing."""
    return replace(one_node(trigger), load_share=MIN_LOAD_SHARE)


def alter_system(lab: SiteReplica, *clauses: str) -> None:
    """Change settings of the PostgreSQL inside the stand-in."""
    for statement in (*(f"ALTER SYSTEM {clause}" for clause in clauses), "SELECT pg_reload_conf()"):
        lab.exec(lab.find_active_node() or "", ["/opt/oracle/bin/dbsql", statement])


LAZY_COMMIT = LiveMutant(
    ("lost-commits",),
    lambda: at_lowest_rate("power-loss"),
    lambda lab: alter_system(
        lab, "SET synchronous_commit = off", "SET wal_writer_delay = '10s'", "SET wal_writer_flush_after = '1GB'"
    ),
    lambda lab: alter_system(lab, "RESET synchronous_commit", "RESET wal_writer_delay", "RESET wal_writer_flush_after"),
    what="The database acknowledges a commit up to ten seconds before it writes the redo.",
)


WRITE_CACHE = """
import os
submit_now = Multipath.submit

def submit_later(self, request):
    if not os.path.exists("/run/write-cache"):
        return submit_now(self, request)
    if request.command is not ArrayRequestType.READ:
        request.done(b"")
        request = replace(request, done=lambda data: None)
    asyncio.get_running_loop().call_later(0.1, submit_now, self, request)

Multipath.submit = submit_later
"""


def install_write_cache(lab: SiteReplica) -> None:
    node = passive(lab)  # its multipath program starts when it takes the storage
    lab.exec(node, ["tee", "-a", "/opt/array/lab/services/array/paths.py"], stdin=WRITE_CACHE)
    active = lab.find_active_node() or ""
    registry.inject(lab, "switchover", active)
    wait_until(lambda: lab.find_active_node() == node, 120, "the database to move", interval=0.5)
    registry.heal(lab, "switchover", active)


def enable_write_cache(lab: SiteReplica) -> None:
    lab.exec(lab.find_active_node() or "", ["touch", "/run/write-cache"])


WRITE_CACHE_WITHOUT_BATTERY = LiveMutant(
    ("lost-commits",),
    lambda: at_lowest_rate("power-loss"),
    install_write_cache,
    prelude=before_the_fault(enable_write_cache),
    what="The storage acknowledges writes and flushes 0.1 s before they leave a cache that has no battery.",
)


BOOK_AGAIN = '''
from lab.services.dbclient.operations import IdempotentOperationRunner
run_once = IdempotentOperationRunner.run

async def run_and_book_again(self, request, work):
    answer = await run_once(self, request, work)

    async def copy_invoice(cursor, again):
        roll, number = await _take_next_invoice_number(cursor, answer["cashier_id"])
        same = "cashier_id, patient_id, total, insurance_share, patient_share"
        statement = f"""INSERT INTO invoices (id, op_key, invoice_no, roll_id, {same})
            SELECT invoices_seq.NEXTVAL, :1, :2, :3, {same} FROM invoices WHERE id = :4"""
        await cursor.execute(statement, [again.key, number, roll, answer["id"]])
        return {}

    if request.kind == "charge" and answer["replayed"]:
        await run_once(self, Request("charge", request.key + "-2", request.body), copy_invoice)
    return answer

IdempotentOperationRunner.run = run_and_book_again
'''


def release_double_booking(lab: SiteReplica) -> None:
    for host in lab.topology.group("appservers"):
        lab.exec(host.name, ["tee", "-a", "/opt/his/lib/lab/sample/his/charging.py"], stdin=BOOK_AGAIN)
        lab.exec(host.name, ["systemctl", "restart", "ce@00", "ce@01"], timeout=120)


RETRIED_PAYMENT_BOOKED_TWICE = LiveMutant(
    ("right-data",),
    lambda: at_lowest_rate("kill-database"),
    release_double_booking,
    what="A payment whose commit was in doubt gets a second invoice when it is retried. The answers are right.",
)
