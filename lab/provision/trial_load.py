"""A first load of a site's schema on one temporary server, before the replica is built.

It shows early what does not load, and measures the data. The LUN and the time-outs then follow their size.
"""

import math
from functools import partial
from ipaddress import IPv4Network
from pathlib import Path

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import BadInput
from lab.core.settings import state_root_folder
from lab.core.text import _
from lab.provision.database import SiteDatabase, hash_schema
from lab.provision.dump import import_dump
from lab.replica.docker.networks import ensure_networks
from lab.replica.docker.preflight import GIB
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.store import ImageStore
from lab.schema.scripts.left_out import format_warnings
from lab.site.site import Site

SIZE = "SELECT NVL(SUM(bytes), 0) FROM user_segments"
SMALL_BYTES = GIB // 8  # the default LUN and time-outs are enough for this
COPIES_IN_ONE_DATABASE = 3  # the emergency server imports one copy while it keeps two


def read_measured_gib(site: Site, engine: str) -> int | None:
    """Return the result of an earlier `load_on_temporary_server` for this schema, or None if there is none."""
    try:
        return int(_result_path(site, engine).read_text())
    except OSError, ValueError:
        return None


def load_on_temporary_server(store: ImageStore, site: Site) -> int:
    """Load the schema, and try the SQL operations and checks. Return the data's size in GiB, or 0 if it is small.

    Raises:
        LabError: An operation or check does not work, or the data are too large for the engine.
    """
    engine = store.topology.settings.engine
    network = store.topology.networks["management"]
    address = str(IPv4Network(network.subnet)[-2])  # above those of the inventory
    builder = store.make_initial_database_builder()
    ensure_networks(store.client, store.topology)
    store.say(_("loading your hospital's schema on a temporary server first"))
    with (
        builder.temporary_volume("schema") as volume,
        builder.temporary_server(volume, "schema", networks=((network.full_name, address),)) as server,
    ):
        builder.create_database(server)
        find_server = partial(store.client.containers.get, server)
        load = partial(
            import_dump, find_server, engine=engine, source_schema=site.exported or site.owner, owner=site.owner
        )
        dsn = f"{address}:1521/{get_engine(engine).service}"
        database = SiteDatabase(site, dsn, store.secrets["his_password"], store.secrets["oracle_password"], load=load)
        database.ensure_schema(recreate_outdated=True)
        for warning in format_warnings(database.read_schema_load().left_out):
            store.say(warning)
        database.check_operations(store.say)
        with database.connect() as connection:
            ((size,),) = connection.cursor().execute(SIZE)
    require_size_within_limit(size, engine)
    gib = math.ceil(size / GIB) if size > SMALL_BYTES else 0
    _result_path(site, engine).parent.mkdir(parents=True, exist_ok=True)
    _result_path(site, engine).write_text(str(gib))
    return gib


def require_size_within_limit(size_bytes: int, engine: str) -> None:
    """Raise BadInput if the engine cannot hold the emergency server's copies of so much data."""
    limit_gib = CAPABILITIES[engine].max_data_gib / COPIES_IN_ONE_DATABASE
    if size_bytes > limit_gib * GIB:
        raise BadInput(
            _("Your data take {:.1f} GiB, and the limit with {} is {:g} GiB").format(
                size_bytes / GIB, engine, limit_gib
            ),
            where="schema/",
            todo=_("Export fewer rows"),
        )


def _result_path(site: Site, engine: str) -> Path:
    return state_root_folder() / "cache" / "schema-sizes" / f"{engine}-{hash_schema(site)}"
