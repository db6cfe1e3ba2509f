"""One dispensing is deleted from the database before it is read."""

from __future__ import annotations

from lab.rehearsal.final_reads import connect
from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import before_the_reads, one_node


def delete_a_row(lab: Lab) -> None:
    with connect(lab) as connection, connection.cursor() as cursor:
        cursor.execute("DELETE FROM dispensing_lines WHERE dispensing_id = (SELECT MAX(id) FROM dispensings)")
        cursor.execute("DELETE FROM dispensings WHERE id = (SELECT MAX(id) FROM dispensings)")
        connection.commit()


MUTANT = LiveMutant(("lost-operations",), lambda: one_node("kill-database"), prelude=before_the_reads(delete_a_row))
