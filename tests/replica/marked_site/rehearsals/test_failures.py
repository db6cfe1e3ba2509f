"""Rehearsals that fail, each with patients' data in its errors."""

from lab import rehearses


def read_patients(hospital):
    with hospital.connect() as connection:
        return connection.cursor().execute("SELECT name, id_number, phone FROM patients").fetchall()


@rehearses("5.1-standby-trigger", label="wrong row, passive")
def test_marked_assertion(hospital):
    with hospital.connect() as connection:
        connection.cursor().execute("UPDATE patients SET debt = -1")
        connection.commit()
    patients = read_patients(hospital)
    for server in hospital.servers("pair"):
        server.check_output("logger %s", f"call {patients[0][1]} at tel.{patients[0][2]}")
    assert patients == [], f"{patients[0][0]} and {patients[1][0]} are still here"


@rehearses("6.1-list", label="failed task, appserver-1")
def test_marked_playbook(hospital):
    hospital.server("appserver-1").check_output("echo %s >/run/note", str(read_patients(hospital)))
    hospital.run_runbook("6.1-list")
