"""The supported database engines."""

import docker

from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.text import Say, _
from lab.replica.images.engines.engine import Engine
from lab.replica.images.engines.oracle import build_oracle_image
from lab.replica.images.standin import build_standin_image


def _build_standin_database_image(engine: Engine, client: docker.DockerClient, base_image: str, say: Say) -> str:
    return build_standin_image(client, base_image, say)


ENGINES = {
    engine.name: engine
    for engine in (
        Engine(
            name="standin",
            references=(),
            sid="XE",
            build=_build_standin_database_image,
            service="XEPDB1",
        ),
        Engine(
            name="oracle-xe",
            references=("gvenzl/oracle-xe:21", "ghcr.io/gvenzl/oracle-xe:21"),
            sid="XE",
            build=build_oracle_image,
            service="XEPDB1",
            processors=("x86_64",),
        ),
        Engine(
            name="oracle-free",
            references=("gvenzl/oracle-free:23", "ghcr.io/gvenzl/oracle-free:23"),
            sid="FREE",
            build=build_oracle_image,
            service="XEPDB1",
            # This image's own pluggable database is FREEPDB1; the lab's clients ask for XEPDB1 on every engine.
            environment={"ORACLE_DATABASE": "XEPDB1"},
        ),
    )
}


def get_engine(name: str) -> Engine:
    """Return the engine of this name. Raises BadInput."""
    if name not in ENGINES:
        raise BadInput(_("Unknown engine {!r}").format(name), todo=format_valid_choices_hint(ENGINES))
    return ENGINES[name]
