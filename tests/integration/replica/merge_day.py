"""One emergency without a replica: two accounts of the stand-in work, and a script merges one into the other."""

from contextlib import ExitStack
from dataclasses import replace
from tempfile import TemporaryFile

from lab.provision.database import SiteDatabase
from lab.schema.merge.comparison import compare_merge
from lab.schema.merge.readings import TableReader, read_keys
from lab.schema.tables.queries import LEDGER
from lab.services.dbclient.script import split_statements
from lab.services.emergency import own
from lab.services.emergency.business import EmergencyDbActivationStep
from lab.services.emergency.merge_script import run_merge_script
from lab.site.loader import read_site

OPERATION = "/* every: 1 */\nBEGIN NULL; END;\n/\n"


def merge_twice(dsn, folder, case, summed=()):
    """Return the comparison after the first merge if it has differences, or else that after the second."""
    files = {"schema/a.sql": case.schema, "operations/idle.sql": OPERATION, "emergency/merge.sql": case.script}
    for name, text in {"site.yml": "name: clinic\nowner: M\n", **files}.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    site = read_site(folder)
    sql = own.HospitalEmergencySql(LEDGER, {}, list(split_statements(case.opening)), merge=site.merge)
    with ExitStack() as stack:
        main, copy = (open_account(stack, replace(site, owner=owner), dsn) for owner in ("M", "E"))
        reader = TableReader(stack.enter_context(TemporaryFile()), summed)
        readings = {"night": reader.begin(copy)()}
        numbers = own.read_sequence_restart_values(copy)
        own.prepare_copy_with_hospital_sql(copy, sql, numbers, EmergencyDbActivationStep.OPEN)
        readings["opened"] = reader.begin(copy)()
        for connection, work in ((main, case.main), (copy, case.emergency)):
            for statement in split_statements(work):
                connection.cursor().execute(statement)
            connection.commit()
        readings |= {"closed": reader.begin(copy)(), "before": reader.begin(main)()}
        keys = read_keys(main, site.merge_header)
        for batch in ("first", "second"):
            assert not run_merge_script(copy, main, sql, batch).conflicts
            readings["after"] = reader.begin(main)()
            if (result := compare_merge(readings, keys, site.merge_header))["differences"]:
                break
        return result


def open_account(stack, site, dsn):
    database = SiteDatabase(site, dsn, "Secret1", "manager")
    system = stack.enter_context(database.connect("system"))
    stack.callback(lambda: system.cursor().execute(f"DROP USER {site.owner} CASCADE"))
    database.ensure_schema(recreate_outdated=False)
    return stack.enter_context(database.connect())
