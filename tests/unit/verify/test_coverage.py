"""What a change touches and the application does not reach."""

from lab.verify.checks.coverage import find_unused_objects
from lab.verify.snapshots.leftovers import GONE, NEW, SchemaItem, Setting

APPLICATION = "insert into invoices (total) values (billing.price(:x)); select name from open_visits"
USED = {
    SchemaItem("TABLE", "INVOICES"): "",
    SchemaItem("COLUMN", "INVOICES.TOTAL"): "",
    SchemaItem("TRIGGER", "INVOICES.AUDITED"): "BEGIN note_it; END;",
    SchemaItem("PROCEDURE", "NOTE_IT"): "BEGIN NULL; END; -- not close_month",
    SchemaItem("PROCEDURE", "BILLING.PRICE"): "",
    SchemaItem("VIEW", "OPEN_VISITS"): "SELECT * FROM visits",
    SchemaItem("INDEX", "VISITS.BY_DAY"): "",
}
IDLE = {
    SchemaItem("COLUMN", "INVOICES.REMARK"): "",
    SchemaItem("PROCEDURE", "CLOSE_MONTH"): "DELETE FROM recalls;",
    SchemaItem("PROCEDURE", "BILLING.DISCOUNT"): "",
    SchemaItem("TRIGGER", "VISITS.ONLY_READ"): "",
    SchemaItem("TABLE", "RECALLS"): "",
}


def test_use_is_followed_through_views_triggers_and_programs() -> None:
    schema = {
        **USED,
        **IDLE,
        SchemaItem("COLUMN", "RECALLS.ID"): "",
    }
    assert find_unused_objects(
        dict.fromkeys([*schema, Setting("dbserver-a", "/etc/motd")], NEW), schema, APPLICATION
    ) == list(IDLE)


def test_what_is_removed_is_judged_like_what_is_changed() -> None:
    package = SchemaItem("PACKAGE", "ARCHIVE")
    trigger_of_written_table = SchemaItem("TRIGGER", "INVOICES.NUMBERED")
    removed = [*IDLE, package, SchemaItem("PROCEDURE", "ARCHIVE.RUN"), trigger_of_written_table]
    assert find_unused_objects(dict.fromkeys(removed, GONE), USED, APPLICATION) == [*IDLE, package]
