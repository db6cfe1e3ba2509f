"""Dropping an account through a driver's session, as the audit's restore does."""

from threading import Timer

import oracledb
import pytest

from lab.services.emergency.accounts import drop_account

pytestmark = pytest.mark.thorough


def test_an_account_is_dropped_once_its_last_session_has_ended(standin) -> None:
    with oracledb.connect(standin.dsn, user="system", password="manager") as system, system.cursor() as cursor:
        drop_account("LATE", cursor.execute)  # it does not exist yet
        cursor.execute("CREATE USER late IDENTIFIED BY secret1")
        cursor.execute("GRANT CREATE SESSION TO late")
        session = oracledb.connect(standin.dsn, user="late", password="secret1")
        with pytest.raises(oracledb.DatabaseError, match="ORA-01940"):
            cursor.execute("DROP USER late CASCADE")
        Timer(2, session.close).start()
        drop_account("LATE", cursor.execute)
        assert not cursor.execute("SELECT 1 FROM all_users WHERE username = 'LATE'").fetchall()
