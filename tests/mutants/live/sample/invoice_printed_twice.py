"""Two invoices have the same number."""

from __future__ import annotations

from lab.rehearsal.final_reads import connect
from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import before_the_reads, one_node


def repeat_an_invoice(lab: Lab) -> None:
    with connect(lab) as connection, connection.cursor() as cursor:
        cursor.execute("ALTER TABLE invoices DROP CONSTRAINT invoices_invoice_no_uk")
        cursor.execute("SELECT * FROM invoices WHERE id = (SELECT MAX(id) FROM invoices)")
        names = [column.name for column in cursor.description or []]
        again = {**dict(zip(names, cursor.fetchone() or (), strict=True)), "OP_KEY": "printed-twice"}
        again["ID"] += 1_000_000
        places = ", ".join(f":{name}" for name in names)
        cursor.execute(f"INSERT INTO invoices ({', '.join(names)}) VALUES ({places})", again)
        connection.commit()


MUTANT = LiveMutant(
    ("invoice-numbers",), lambda: one_node("kill-database"), prelude=before_the_reads(repeat_an_invoice)
)
