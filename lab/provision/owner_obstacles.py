"""The places where a site's files name the schema's owner, and where the emergency server's copy cannot follow."""

from collections.abc import Iterator

from lab.core.text import _, labelled
from lab.provision.sequence_room import Obstacle
from lab.results.checkers.data.copies import OWNER_IN_CODE
from lab.services.emergency.owner_code import AFTER_IMPORT, Definition, SchemaCode
from lab.services.emergency.owner_names import OwnerNames
from lab.site.site import Site

NIGHTLY_COPY = "3.2.1-nightly-copy"
EMERGENCY_SERVER = "3.2.1-emergency-server"


def find_owner_obstacles(site: Site) -> Iterator[Obstacle]:
    """Yield an obstacle for the stored code that keeps its owner's name in the copy, and for clients' SQL with it."""
    statements = [item for item in site.schema_statements if not (item.is_foreign or item.reason_not_to_run)]
    names = OwnerNames(site.owner.upper(), {statement.subject[1] for statement in statements})
    latest = {statement.subject: statement for statement in statements if statement.verb in ("CREATE", "DROP")}
    places = {}
    for (kind, name), statement in latest.items():
        if statement.head and kind in (*AFTER_IMPORT, "MATERIALIZED VIEW"):
            places[Definition(kind, name, statement.sql[statement.head.end() :])] = statement.place
    if "nightly-copy" not in site.accept_unchecked:
        for code, name in SchemaCode(names, tuple(places)).find_names_that_stay():
            message = labelled(places[code], OWNER_IN_CODE.format(f"{code.kind} {code.name} ({name})"))
            yield from (Obstacle(procedure, message) for procedure in (NIGHTLY_COPY, EMERGENCY_SERVER))
    yield from _find_owner_in_clients_sql(site, names)


def _find_owner_in_clients_sql(site: Site, names: OwnerNames) -> Iterator[Obstacle]:
    scripts = {"emergency/": list(site.opening)}
    for operation in (*site.operations, *site.lookups):
        scripts[f"operations/{operation.name}.sql"] = [sql for sql, _binds in operation.statements]
    message = _("{} names {}, but the emergency server's copy has another owner. Remove the owner from that name")
    for file, statements in scripts.items():
        if name := names.find(";\n".join(statements)):
            yield Obstacle(EMERGENCY_SERVER, message.format(file, name))
