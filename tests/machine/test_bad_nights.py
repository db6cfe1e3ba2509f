"""Nightly copy faults on plain containers: each takes effect, is detected and heals idempotently."""

import json
from collections.abc import Iterator

import pytest

from lab.provision.hospital import SiteReplica
from lab.replica.docker.cleanup import remove_lab
from lab.replica.docker.servers import COPIES, EMERGENCY_SETTINGS
from lab.replica.faults import registry
from tests.machine.test_faults_on_containers import SETTINGS, bare_server, lab  # noqa: F401 - a fixture

pytestmark = pytest.mark.machine
MAIN, EMERGENCY = "dbserver-a", "emergency-server"
DUMP_BYTES = 50_000
SOURCE = f"""#!/bin/bash
case "${{SSH_ORIGINAL_COMMAND:-$*}}" in
  fetch*) head -c {DUMP_BYTES} /dev/zero ;;
  *) echo other ;;
esac"""
MADE = {
    MAIN: f"""
cat >/usr/local/bin/lab-dump-source <<'END'
{SOURCE}
END
chmod 755 /usr/local/bin/lab-dump-source
mkdir -p /srv/dumps; chmod 750 /srv/dumps
echo DIRECTORY=/srv/dumps >/etc/lab-dump-source.env
""",
    EMERGENCY: f"""
mkdir -p {COPIES} /etc/emergency /srv/dumps
echo '{{"current": {{"moment": "2026-11-23T01:00:00+00:00"}}}}' >{COPIES}/copies.json
echo '{{"dumps": "/srv/dumps", "limit_hours": 6.0}}' >{EMERGENCY_SETTINGS}
printf '#!/bin/bash\\necho imported "$@"\\n' >/usr/local/bin/impdp
chmod 755 /usr/local/bin/impdp
""",
}


@pytest.fixture(scope="module")
def servers(lab: SiteReplica) -> Iterator[SiteReplica]:  # noqa: F811
    made = [bare_server(lab, name) for name in MADE]
    try:
        for name, script in MADE.items():
            lab.exec(name, ["bash", "-ec", script])
        yield lab
    finally:
        for container in made:
            container.remove(force=True)
        remove_lab(lab.client, SETTINGS)


def fetched(servers: SiteReplica) -> str:
    """Return the dump as the source hands it over: its bytes as one long hexadecimal number."""
    counted = "SSH_ORIGINAL_COMMAND='fetch x' /usr/local/bin/lab-dump-source | od -An -v -tx1 | tr -d ' \\n'"
    return servers.exec(MAIN, ["bash", "-c", counted]).stdout


@pytest.fixture
def struck(servers: SiteReplica, request: pytest.FixtureRequest) -> Iterator[SiteReplica]:
    """Inject a fault twice; afterwards heal it twice and assert that it has no leftovers."""
    name, host = request.param
    registry.inject(servers, name, host)
    registry.inject(servers, name, host)
    assert registry.describe_detected_faults(servers) == [f"{name} on {host}"]
    yield servers
    registry.heal(servers, name, host)
    registry.heal(servers, name, host)
    assert registry.describe_detected_faults(servers) == []


@pytest.mark.parametrize("struck", [("dump-truncated", MAIN)], indirect=True)
def test_a_truncated_dump_lacks_its_end(struck: SiteReplica) -> None:
    assert len(fetched(struck)) == 2 * (DUMP_BYTES - 1024)
    assert struck.exec(MAIN, ["/usr/local/bin/lab-dump-source", "remove"]).stdout == "other\n"


@pytest.mark.parametrize("struck", [("dump-damaged", MAIN)], indirect=True)
def test_a_damaged_dump_is_as_long_and_has_one_other_byte(struck: SiteReplica) -> None:
    dump = fetched(struck)
    assert len(dump) == 2 * DUMP_BYTES
    assert dump.count("01") == 1
    assert set(dump) == {"0", "1"}


@pytest.mark.parametrize("struck", [("export-fails", MAIN)], indirect=True)
def test_the_export_directory_becomes_unwritable(struck: SiteReplica) -> None:
    assert struck.exec(MAIN, ["stat", "-c", "%a", "/srv/dumps"]).stdout == "0\n"


@pytest.mark.parametrize("struck", [("import-hangs", EMERGENCY)], indirect=True)
def test_an_import_hangs_while_time_is_short(struck: SiteReplica) -> None:
    assert struck.exec(EMERGENCY, ["timeout", "1", "impdp", "x=y"], check=False).status == 124
    assert json.loads(struck.exec(EMERGENCY, ["cat", EMERGENCY_SETTINGS]).stdout)["limit_hours"] < 0.01


@pytest.mark.parametrize("struck", [("dumps-full", EMERGENCY)], indirect=True)
def test_there_is_no_room_for_a_dump(struck: SiteReplica) -> None:
    assert (
        struck.exec(EMERGENCY, ["dd", "if=/dev/zero", "of=/srv/dumps/x", "bs=1M", "count=9"], check=False).status == 1
    )


@pytest.mark.parametrize("struck", [("stale-copy", EMERGENCY)], indirect=True)
def test_a_copy_is_three_days_old(struck: SiteReplica) -> None:
    copies = json.loads(struck.exec(EMERGENCY, ["cat", f"{COPIES}/copies.json"]).stdout)
    assert copies["current"]["moment"] == "2026-11-20T01:00:00+00:00"


def test_healing_restores_the_original_state(servers: SiteReplica) -> None:
    assert fetched(servers) == "00" * DUMP_BYTES
    assert servers.exec(MAIN, ["stat", "-c", "%a", "/srv/dumps"]).stdout == "750\n"
    assert servers.exec(EMERGENCY, ["impdp", "a"]).stdout == "imported a\n"
    assert json.loads(servers.exec(EMERGENCY, ["cat", EMERGENCY_SETTINGS]).stdout)["limit_hours"] == 6.0
    copies = json.loads(servers.exec(EMERGENCY, ["cat", f"{COPIES}/copies.json"]).stdout)
    assert copies["current"]["moment"] == "2026-11-23T01:00:00+00:00"


def test_healing_keeps_the_timestamp_of_a_newer_copy(servers: SiteReplica) -> None:
    registry.inject(servers, "stale-copy", EMERGENCY)
    fresh = '{"current": {"moment": "2026-11-24T01:00:00+00:00"}}'
    servers.exec(EMERGENCY, ["bash", "-c", f"echo '{fresh}' >{COPIES}/copies.json"])
    registry.heal(servers, "stale-copy", EMERGENCY)
    copies = json.loads(servers.exec(EMERGENCY, ["cat", f"{COPIES}/copies.json"]).stdout)
    assert copies["current"]["moment"] == "2026-11-24T01:00:00+00:00"
