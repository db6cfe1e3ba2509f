"""Applying a site's own playbook to the running servers, after the lab's roles.

Its result is in no image, so each new container needs it. A container that has another version of it is made again,
because taking a task out does not undo it. Only `lab converge` applies a new version on top of an old one.
"""

import json
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

from lab.core.errors import BadInput, StepFailed
from lab.core.site_servers import APPSERVERS
from lab.core.text import Say, _
from lab.provision.built import BuildRecord, describe_converged, noting_applied_files, read_build_record
from lab.provision.hospital import SiteReplica
from lab.provision.packages import fetch_package_repository, offer_repository_to_servers
from lab.provision.spares import spares_switched_on
from lab.provision.user_playbooks import production_surroundings
from lab.replica.docker.containers import RUNNING, find_container
from lab.replica.guard import NOT_TRIED, REFUSAL
from lab.replica.playbook import AnsibleTaskResult, Event, run_playbook
from lab.site.loader import read_site
from lab.site.playbook import SitePlaybook
from lab.site.playbook_inventory import PlaybookInventory


def list_servers_with_other_playbook(replica: SiteReplica, record: BuildRecord) -> Iterator[str]:
    """Yield the servers that have had another version of the site's playbook, or only a part of this one."""
    playbook = read_site(replica.settings.site).playbook if record.playbook else None
    version = playbook.hash_inputs() if playbook else "none"
    for name in record.playbook.keys() & replica.topology.hosts.keys():
        container = find_container(replica.client, replica.topology.host(name).container)
        has_had_one = container and record.playbook[name].startswith(f"{container.id} ")
        if container and has_had_one and record.playbook[name] != describe_converged(container.id, version):
            yield name


def needs_site_playbook(replica: SiteReplica, record: BuildRecord) -> bool:
    """Tell whether a server lacks the present version of the site's playbook."""
    if not (playbook := read_site(replica.settings.site).playbook):
        return False
    return not _describe_servers(replica, playbook, playbook.hash_inputs()).items() <= record.playbook.items()


def apply_site_playbook(replica: SiteReplica, say: Say) -> list[AnsibleTaskResult]:
    """Run the site's playbook, note that in the lab's record, and return its tasks' results.

    Raises:
        BadInput: The playbook has a mistake, or one of its servers is off.
        LabError: A task has failed, or a package is not available.
    """
    playbook, record = read_site(replica.settings.site).playbook, read_build_record(replica.settings)
    assert playbook
    review, version = playbook.review(replica.topology), playbook.hash_inputs()
    if review.problems:
        raise BadInput(review.problems[0], todo=_("`lab site check` names everything that is wrong"))
    inventories = playbook.make_inventories(replica.topology)
    servers = inventories[-1].servers
    for host in servers:
        if not host.is_cold_spare and replica.container(host.name).status != RUNNING:
            raise BadInput(_("{} does not answer").format(host.name), todo=_("Run `lab faults heal --all`"))
    first = replica.topology.group(APPSERVERS)[0].name
    if not any(name in ("", first) or "{" in name for name in review.hosts):
        inventories = inventories[:1]  # it has nothing for a spare
    hosts = inventories[-1].servers
    archive = fetch_package_repository(playbook.packages, say)
    say(_("applying your playbook {}").format(playbook.path.name))
    record.playbook = _describe_servers(replica, playbook, "")  # if it stops half-way, their state is unknown
    record.save(replica.settings)
    with (
        spares_switched_on(replica, [host.name for host in hosts]),
        noting_applied_files(replica, record, [host.name for host in hosts]),
        TemporaryDirectory(prefix="lab-playbook-") as folder,
    ):
        offer_repository_to_servers(replica, archive, hosts)
        (not_tried := Path(folder, "not-tried")).touch()
        tasks = [task for inventory in inventories for task in _run(replica, playbook, inventory, not_tried)]
        lines = dict.fromkeys(not_tried.read_text(encoding="utf-8").splitlines())
    record.playbook, record.not_tried = _describe_servers(replica, playbook, version), [*map(json.loads, lines)]
    record.save(replica.settings)
    for message in describe_not_tried(replica):
        say(_("warning: {}").format(message))
    return tasks


def describe_not_tried(replica: SiteReplica) -> list[str]:
    """Return a message for each task of the site's playbook that changes what a container cannot have."""
    playbook, record = read_site(replica.settings.site).playbook, read_build_record(replica.settings)
    return [playbook.describe_not_tried(*task) for task in record.not_tried] if playbook else []


def _describe_servers(replica: SiteReplica, playbook: SitePlaybook, version: str) -> dict[str, str]:
    servers = playbook.make_inventories(replica.topology)[-1].servers
    return {host.name: describe_converged(replica.container(host.name).id, version) for host in servers}


def _run(
    replica: SiteReplica, playbook: SitePlaybook, inventory: PlaybookInventory, not_tried: Path
) -> tuple[AnsibleTaskResult, ...]:
    """Run the playbook once. The runs share their facts, which the one for a spare could not gather."""
    events = list[Event]()
    with production_surroundings(replica, inventory, playbook.project) as options:
        options["environment"] |= {
            NOT_TRIED: str(not_tried),
            "ANSIBLE_CACHE_PLUGIN": "jsonfile",
            "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(not_tried.with_name("facts")),
        }
        limit, log = ",".join(inventory.like_appservers), "spare-playbook" if inventory.like_appservers else "playbook"
        result = run_playbook(
            replica.settings, playbook.path, None, events.append, limit=limit, log_name=log, **options
        )
    for data in (event.get("event_data", {}) for event in events):  # no task may ignore the guard
        if refusal := REFUSAL.search(json.dumps(data.get("res", {}), default=str)):
            raise StepFailed(refusal[0], where=str(data.get("task_path")))
    return result.tasks
