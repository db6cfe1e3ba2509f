"""What a change touches and the application does not reach."""

from lab.verify.checks.coverage import find_changed_but_unused_db_objects
from lab.verify.leftovers import NEW, DbObjectOrSettingId

APPLICATION = "insert into invoices (total) values (billing.price(:x)); select name from open_visits"
USED = {
    DbObjectOrSettingId("TABLE", "INVOICES"): "",
    DbObjectOrSettingId("COLUMN", "INVOICES.TOTAL"): "",
    DbObjectOrSettingId("TRIGGER", "INVOICES.AUDITED"): "BEGIN note_it; END;",
    DbObjectOrSettingId("PROCEDURE", "NOTE_IT"): "BEGIN NULL; END; -- not close_month",
    DbObjectOrSettingId("PROCEDURE", "BILLING.PRICE"): "",
    DbObjectOrSettingId("VIEW", "OPEN_VISITS"): "SELECT * FROM visits",
    DbObjectOrSettingId("INDEX", "VISITS.BY_DAY"): "",
}
IDLE = {
    DbObjectOrSettingId("COLUMN", "INVOICES.REMARK"): "",
    DbObjectOrSettingId("PROCEDURE", "CLOSE_MONTH"): "DELETE FROM recalls;",
    DbObjectOrSettingId("PROCEDURE", "BILLING.DISCOUNT"): "",
    DbObjectOrSettingId("TRIGGER", "VISITS.ONLY_READ"): "",
    DbObjectOrSettingId("TABLE", "RECALLS"): "",
}


def test_use_is_followed_through_views_triggers_and_programs() -> None:
    schema = {
        **USED,
        **IDLE,
        DbObjectOrSettingId("COLUMN", "RECALLS.ID"): "",
        DbObjectOrSettingId("dbserver-a", "/etc/motd"): "",
    }
    assert find_changed_but_unused_db_objects(dict.fromkeys(schema, NEW), schema, APPLICATION) == list(IDLE)
