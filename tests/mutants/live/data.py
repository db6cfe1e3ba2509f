"""Defects in the running replica for the checkers under "data (RPO)"."""

from unittest.mock import patch

from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.suites.session import first_rehearsal_of_procedure
from lab.replica.faults import registry
from lab.sample.cashier import export
from tests.mutants.copies import in_every_copy, nightly_copy, unwrap, with_backup, wrap
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import (
    app_server,
    array_part,
    before_the_reads,
    one_node,
    unrecoverable_node_failure,
    without_mirroring,
)

ALTER_EXPORT_SCRIPT = """\
rename() { printf 'UPDATE his.drugs SET pinyin = %s(pinyin);\\nCOMMIT;\\n' $1 | sqlplus -s / as sysdba; }
rename LOWER; "$real" "$@"; status=$?; rename UPPER; exit $status"""

BACKUP_WITH_OTHER_VALUES = LiveMutant(
    ("copy-contents",),
    with_backup,
    wrap("dbservers", "expdp", ALTER_EXPORT_SCRIPT),
    unwrap,
    what="The backup holds other values than the database, in as many rows; its restore matches the dump.",
)


SAME_NAME_SQL = "UPDATE $copy.patients SET name = 'Zhang San'"

COPY_WITH_ONE_NAME = LiveMutant(
    ("copy-contents",),
    nightly_copy,
    in_every_copy(SAME_NAME_SQL),
    unwrap,
    what="All patients have the same name in the nightly copy, and its checksums agree.",
)


WRONG_STOCK_SQL = "UPDATE $copy.stock SET on_hand = on_hand + 1000 WHERE ROWNUM = 1"

COPY_WITH_WRONG_STOCK = LiveMutant(
    ("copy-contents",),
    nightly_copy,
    in_every_copy(WRONG_STOCK_SQL),
    unwrap,
    what="One stock level is wrong in the nightly copy, while the pharmacies keep changing the others.",
)


def repeat_an_invoice(lab: SiteReplica) -> None:
    with connect_as_schema_owner(lab) as connection, connection.cursor() as cursor:
        cursor.execute("ALTER TABLE invoices DROP CONSTRAINT invoices_invoice_no_uk")
        cursor.execute("SELECT * FROM invoices WHERE id = (SELECT MAX(id) FROM invoices)")
        names = [column.name for column in cursor.description or []]
        again = {**dict(zip(names, cursor.fetchone() or (), strict=True)), "OP_KEY": "printed-twice"}
        again["ID"] += 1_000_000
        places = ", ".join(f":{name}" for name in names)
        cursor.execute(f"INSERT INTO invoices ({', '.join(names)}) VALUES ({places})", again)
        connection.commit()


INVOICE_PRINTED_TWICE = LiveMutant(
    ("invoice-numbers",),
    lambda: one_node("kill-database"),
    prelude=before_the_reads(repeat_an_invoice),
    what="Two invoices have the same number.",
)


DAMAGE_BACKUP_SCRIPT = """"$real" "$@" || exit
[[ $1 == prove && $* =~ dumpfile=([^ ]+) ]] || exit 0
printf damaged | dd of="/opt/oracle/admin/dpdump/${BASH_REMATCH[1]}" bs=1 seek=20000 conv=notrunc"""

KEPT_BACKUP_DAMAGED = LiveMutant(
    ("copy-contents",),
    with_backup,
    wrap("emergency", "lab-emergency", DAMAGE_BACKUP_SCRIPT),
    unwrap,
    what="The backup's second file, on the emergency server, is damaged after it has arrived.",
)


def disable_mirror_and_scrub(lab: SiteReplica) -> None:
    for host in lab.topology.group("controllers"):
        lab.exec(
            host.name,
            ["sed", "-i", "s/elif crc != reference_crc:/elif False:/", "/opt/array/lab/services/array/maintenance.py"],
        )
    without_mirroring(lab)


MIRROR_OFF_AND_SCRUB_BLIND = LiveMutant(
    ("copy-contents",),
    lambda: array_part("cut-fabric2", "storage-path"),
    disable_mirror_and_scrub,
    what="The disk array writes one disk only, and its own scrub reports no difference.",
)


MIRROR_SILENTLY_OFF = LiveMutant(
    ("copies-equal",),
    lambda: array_part("cut-fabric2", "storage-path"),
    without_mirroring,
    what="The disk array writes one disk only, and says that it is healthy.",
)


EXPORT_PATCH = patch.object(export, "ITEMS", export.ITEMS.replace("p.name", "'Aspirin'"))


def break_price_export(_: object) -> None:
    EXPORT_PATCH.start()


PRICE_LIST_WITH_ONE_NAME = LiveMutant(
    ("copy-contents",),
    lambda: first_rehearsal_of_procedure("3.3.1-desktop", "cut-lan"),
    break_price_export,
    lambda _: EXPORT_PATCH.stop(),
    what="The export for the cashiers' PCs gives all items the same name, and signs the file.",
)


ROUTES = "/opt/his/lib/lab/sample/his/clinic_api.py"
RIGHT, WRONG = "patient_id=patient_id)", "patient_id=patient_id % 100 + 1)"


def release(lab: SiteReplica, old: str = RIGHT, new: str = WRONG) -> None:
    script = f"sed -i 's/{old}/{new}/' {ROUTES}; systemctl restart ce@00 ce@01"
    for host in lab.topology.group("appservers"):
        lab.exec(host.name, ["sh", "-ec", script], timeout=120)


RELEASE_MIXES_UP_RECORDS = LiveMutant(
    ("right-answers",),
    one_node,
    release,
    lambda lab: release(lab, WRONG, RIGHT),
    what="A release shows each patient the record of another one.",
)


RETRY_WITHOUT_ITS_KEY = LiveMutant(
    ("nothing-doubled",),
    lambda: app_server("hang-ce01"),
    desks="tests.mutants.forgetful_desks",
    what="Clients that retry send another key, and the operation is done twice.",
)


def delete_a_row(lab: SiteReplica) -> None:
    with connect_as_schema_owner(lab) as connection, connection.cursor() as cursor:
        cursor.execute("DELETE FROM dispensing_lines WHERE dispensing_id = (SELECT MAX(id) FROM dispensings)")
        cursor.execute("DELETE FROM dispensings WHERE id = (SELECT MAX(id) FROM dispensings)")
        connection.commit()


ROW_DELETED = LiveMutant(
    ("lost-operations",),
    lambda: one_node("kill-database"),
    prelude=before_the_reads(delete_a_row),
    what="One dispensing is deleted from the database before it is read.",
)


def serve_the_stale_disk(hospital: Hospital) -> None:
    registry.inject(hospital.replica, "power-loss", hospital.replica.topology.group("disks")[0].name)


STALE_DISK_SERVED = LiveMutant(
    ("lost-operations",),
    unrecoverable_node_failure,
    without_mirroring,
    prelude=serve_the_stale_disk,
    what="The disk that has everything dies before the node does, and the other one is behind.",
)
