"""Building a replica, resetting it, and removing it without a trace."""

import json
import shutil
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from importlib.metadata import version
from pathlib import Path
from typing import Any

from lab.core import settings as lab_settings
from lab.core.errors import BadInput, LabNotRunning
from lab.core.settings import DISTRIBUTION
from lab.core.text import Say, _, labelled
from lab.provision.application_servers import temporarily_stop_application, wait_for_application
from lab.provision.diagnosis import explain_timeout_with_connect_string
from lab.provision.hospital import SiteReplica
from lab.provision.trial_load import load_on_temporary_server, read_measured_gib
from lab.replica.burst_table import prepare_burst_table
from lab.replica.cluster_timing import restore_default_timing
from lab.replica.docker import cleanup, preflight, standby
from lab.replica.docker.array import read_controller_status, rebuild_failed_disks
from lab.replica.docker.bug_report import keep_server_logs
from lab.replica.docker.containers import (
    RUNNING,
    create_and_start_containers_as_needed,
    find_container,
    remove_containers,
)
from lab.replica.docker.engine import DockerNotInstalled
from lab.replica.docker.facts import FIRST_BOOT, find_changes_since_build
from lab.replica.docker.lock import lab_lock, list_other_locked_labs
from lab.replica.docker.networks import ensure_networks, list_subnets_used_outside_lab, require_subnet_unused
from lab.replica.docker.orphans import remove_orphaned_docker_objects
from lab.replica.docker.secrets import load_or_generate_secrets
from lab.replica.docker.servers import ContainerSpecFactory, list_volume_names_for_server_type
from lab.replica.docker.startup import ReplicaStartupMonitor
from lab.replica.docker.status import can_appserver_commit_transaction
from lab.replica.docker.volume import (
    ensure_disk_volumes_initialised,
    ensure_volume,
    find_image_that_initialised_disks,
    mark_disks_for_reset,
    remove_volume_if_present,
)
from lab.replica.faults import registry
from lab.replica.handle import convert_docker_errors
from lab.replica.images.cleanup import remove_obsolete_images
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.payload import PACKAGES, pack_code_and_get_ansible_variables
from lab.replica.images.store import ImageStore, LabDockerImageTags
from lab.replica.playbook import PlaybookResult, run_playbook
from lab.results.checkers.cleanup import join_first
from lab.results.state_diff import Facts
from lab.services.standby.state import DR
from lab.site.loader import read_site

IMAGE_TAGS_FILE = "images.json"  # in a lab's state folder, from `lab up` until `lab down`; `lab reset` reuses them


def ignore_progress_message(_: str) -> None:
    """Discard a progress message."""


@dataclass(frozen=True)
class LabStartReport:
    """The result of starting or resetting a lab.

    Attributes:
        started: The hosts that had to be started.
        seconds: The duration of each phase, by phase name.
        discarded: The changed files and settings that a reset has discarded, with a line for each server.
    """

    started: list[str]
    seconds: dict[str, float]
    discarded: Sequence[str] = ()


def up(replica: SiteReplica, progress: Say = ignore_progress_message, *, new_data: bool = False) -> LabStartReport:
    """Build missing images, start stopped servers, and wait until the replica can commit transactions.

    Existing data are kept. If `new_data` is true, data from a different build are replaced.
    Without it, a replica of another release is refused.

    Raises:
        LabError: The replica cannot be built or started.
    """
    seconds: dict[str, float] = {}
    with lab_lock(replica.settings), convert_docker_errors():
        with _timed(seconds, "prepare"):
            replica.connect_to_docker(progress)
            if _is_of_another_release(replica):
                if not new_data:
                    todo = _("Run `lab reset`, which replaces its data")
                    raise BadInput(_("Another release of the lab made this replica"), todo=todo)
                progress(_("another release of the lab made this replica, so it is made again with the initial data"))
                down(replica, progress=progress)
            _prepare_machine(replica, progress)
        with _timed(seconds, "images"):
            disks = list_volume_names_for_server_type(replica.topology, "disk")
            if new_data or not find_image_that_initialised_disks(replica.client, replica.settings, disks):
                _follow_size_of_data(replica, progress)
            images = prepare_image_store(replica, progress).build_missing_images()
        watch = ReplicaStartupMonitor(replica.topology, progress)
        with _timed(seconds, "start"):
            progress(_("starting the servers"))
            ensure_networks(replica.client, replica.topology)
            _ensure_volumes(replica, images.golden, progress, new_data)
            started = _start_servers(replica, images.hosts)
            _save_image_tags(replica, images)
        with _timed(seconds, "serve"):
            _wait_until_serving(replica, watch, started, new_data=new_data)
    return LabStartReport(started, seconds)


def reset(
    replica: SiteReplica, progress: Say = ignore_progress_message, *, after_failure: bool = False
) -> LabStartReport:
    """Recreate every server from its image, with the initial data. Raises LabNotRunning, LabError.

    `after_failure` keeps the servers' logs, and leaves out a second site that only a rehearsal has added.
    """
    seconds: dict[str, float] = {}
    with lab_lock(replica.settings), convert_docker_errors():
        if _is_of_another_release(replica):
            return up(replica, progress, new_data=True)
        if after_failure:
            keep_server_logs(replica.topology, get_engine(replica.settings.engine).command_by_database_action["log"])
            _forget_data(replica)
        images, golden = _read_image_tags(replica)
        discarded = _describe_changes(replica)
        for line in discarded:
            progress(_("warning: {}").format(_("the reset discards the changes of {}").format(line)))
        if _follow_size_of_data(replica, progress):
            down(replica, progress=progress)
            return replace(up(replica, progress), discarded=discarded)
        with _timed(seconds, "refill"):
            progress(_("restoring all servers and the initial data"))
            remove_containers(replica.client, cleanup.list_lab_containers(replica.client, replica.settings, "server"))
            mark_disks_for_reset(replica.settings)
            _ensure_volumes(replica, golden, progress)
        watch = ReplicaStartupMonitor(replica.topology, progress)
        with _timed(seconds, "start"):
            started = _start_servers(replica, images)
        with _timed(seconds, "serve"):
            _wait_until_serving(replica, watch, started)
    return LabStartReport(started, seconds, discarded)


def down(replica: SiteReplica, *, purge: bool = False, progress: Say = ignore_progress_message) -> dict[str, int]:
    """Remove the lab's containers, networks and volumes, and return how many of each were removed.

    If `purge` is true, also delete the Docker images and the lab's state folder with its passwords.
    """
    removed = {"containers": 0}
    with suppress(DockerNotInstalled), lab_lock(replica.settings), convert_docker_errors():
        progress(_("removing the servers"))
        removed = cleanup.remove_lab(replica.client, replica.settings, progress)
        _tags_file(replica).unlink(missing_ok=True)
        replica.settings.control_file.unlink(missing_ok=True)
        _forget_data(replica)
        if purge:
            if others := list_other_locked_labs(replica.settings):
                progress(_("leaving the images that {} may be about to use").format(", ".join(others)))
            removed["images"] = cleanup.remove_unused_cached_images(
                replica.client, replica.settings.name if others else ""
            )
    if purge:
        shutil.rmtree(replica.settings.state, ignore_errors=True)
    return removed


def add_second_site(replica: SiteReplica, progress: Say = ignore_progress_message) -> None:
    """Add the disaster-recovery servers to a running replica, and create the standby database.

    Raises LabError.
    """
    with lab_lock(replica.settings):
        replica.change_settings(standby=True)
        up(replica, progress)


def remove_second_site(replica: SiteReplica, progress: Say = ignore_progress_message) -> None:
    """Remove the disaster-recovery servers and their database, after making the main site the primary.

    Raises LabError.
    """
    with lab_lock(replica.settings), convert_docker_errors():
        restore_site_roles(replica, progress)
        progress(_("removing the second site and its copy of the database"))
        _remove_standby_servers(replica)
        with standby.convert_broker_errors():
            standby.make_broker_client(replica.topology).release_main_site()
        replica.change_settings(standby=False, keep_standby=False)


def restore_site_roles(replica: SiteReplica, progress: Say = ignore_progress_message) -> None:
    """Start the main and the disaster-recovery site, and make the main site's database the primary again.

    See `standby.return_to_main_site`. Raises LabError.
    """
    registry.heal_all(replica, find_unrecorded=False)
    containers = (find_container(replica.client, host.container) for host in replica.topology.hosts_without_cold_spares)
    if not all(container and container.status == RUNNING for container in containers):
        up(replica, progress)
    standby.return_to_main_site(replica.topology, progress)


def apply(
    replica: SiteReplica, playbook: Path, variables: Mapping[str, str] | None = None, **options: Any
) -> PlaybookResult:
    """Run an Ansible playbook on the replica's servers, and return the result.

    The playbook receives `variables` and the paths of the code archives that the Ansible roles
    install. Cold spare servers are skipped, unless the option `limit` includes them.
    """
    cold = [f"!{host.name}" for host in replica.topology.hosts.values() if host.is_cold_spare]
    options.setdefault("limit", ":".join(["all", "localhost", *cold]))
    return run_playbook(
        replica.settings,
        playbook,
        pack_code_and_get_ansible_variables(sorted(PACKAGES)) | dict(variables or {}),
        **options,
    )


def prepare_image_store(replica: SiteReplica, progress: Say = ignore_progress_message) -> ImageStore:
    """Write the lab's secrets and Ansible inventory, and return the object that builds its Docker images.

    No image is built yet. The caller must call `build_missing_images` on the result.
    """
    replica.connect_to_docker(progress)
    bmcs = replica.topology.with_second_site.group("bmcs")
    secrets = load_or_generate_secrets(
        replica.settings, {bmc.vars["powers"]: bmc.addresses["management"] for bmc in bmcs}
    )
    replica.settings.bmc_ca_file.write_text(secrets["bmc_authority"])
    standby.write_broker_key(replica.topology, secrets["standby_keys"]["database"])
    replica.topology.write_inventory()
    return ImageStore(replica.client, replica.settings, replica.topology, secrets, progress)


def _follow_size_of_data(replica: SiteReplica, progress: Say) -> bool:
    """Try a new schema on a temporary server, and store its size. Return whether the LUN must be made again."""
    site = read_site(replica.settings.site)
    if not site.schema or site.application.get("creates_schema"):  # their tables do not come from schema/
        return False
    gib = read_measured_gib(site, replica.settings.engine)
    if gib is None:
        gib = load_on_temporary_server(prepare_image_store(replica, progress), site)
    if gib == replica.settings.data_gib:
        return False
    preflight.require_room_for_data(preflight.measure_free_resources(replica.client), gib)
    mark_disks_for_reset(replica.settings)
    replica.change_settings(data_gib=gib)
    return True


def _prepare_machine(replica: SiteReplica, progress: Say) -> None:
    running = sum(c.status == RUNNING for c in cleanup.list_lab_containers(replica.client, replica.settings, "server"))
    preflight.install_tools_and_raise_inotify_limit(progress)
    if missing := len(replica.topology.hosts_without_cold_spares) - running:
        read_site(replica.settings.site).validate_playbooks()
        _check_machine(replica, progress, missing)
    cleanup.remove_leftover_containers(replica.client, replica.settings)
    lab_settings.save_lab_settings(replica.settings)
    for warning in replica.topology.warnings:
        progress(_("warning: {}").format(warning))
    if connection := read_site(replica.settings.site).connection:
        for line in connection.describe():
            progress(line)
    for fault in registry.heal_all(replica, find_unrecorded=False):
        progress(_("healed {}, which a killed command left behind").format(fault))


def _check_machine(replica: SiteReplica, progress: Say, servers_to_start: int) -> None:
    """Remove orphaned Docker objects, then verify that this machine can start `servers_to_start` more servers.

    The lab's name and subnet must also be unused by other labs.

    Raises:
        MachineNotReady: The machine does not meet a requirement.
    """
    progress(_("checking this machine"))
    if orphan_count := remove_orphaned_docker_objects(replica.client, replica.settings):
        progress(_("removed {} leftovers of deleted checkouts").format(orphan_count))
    preflight.require_lab_name_unused(replica.client, replica.settings)
    require_subnet_unused(replica.settings, list_subnets_used_outside_lab(replica.client, replica.settings))
    needs = preflight.estimate_remaining_needs(replica.client, replica.settings)
    preflight.require_enough_resources(
        preflight.measure_free_resources(replica.client), replica.settings, servers_to_start, needs
    )


def _save_image_tags(replica: SiteReplica, images: LabDockerImageTags) -> None:
    """Save the current Docker image tags in images.json. If they have changed, delete outdated images."""
    record = json.dumps({"hosts": images.hosts, "golden": images.golden, "release": version(DISTRIBUTION)})
    if not _tags_file(replica).exists() or _tags_file(replica).read_text() != record:
        _tags_file(replica).write_text(record)
        remove_obsolete_images(replica.client, replica.settings, images.all_tags())


def _is_of_another_release(replica: SiteReplica) -> bool:
    with suppress(OSError, ValueError):
        return bool(json.loads(_tags_file(replica).read_text()).get("release") != version(DISTRIBUTION))
    return False


def _read_image_tags(replica: SiteReplica) -> tuple[dict[str, str], str]:
    try:
        record = json.loads(_tags_file(replica).read_text())
        return {name: record["hosts"][name] for name in replica.topology.hosts}, record["golden"]
    except OSError, ValueError, KeyError:
        raise LabNotRunning(_("Lab {!r} is not up").format(replica.settings.name), todo=_("Run `lab up`")) from None


def _ensure_volumes(replica: SiteReplica, initial_db_image: str, progress: Say, new_data: bool = True) -> None:
    """Copy the initial database from the image `initial_db_image` to the disk array, if the array has no data.

    If `new_data` is true, also replace data that came from a different image. The standby and the
    emergency server lose their copies of the replaced data.
    """
    disks = list_volume_names_for_server_type(replica.topology, "disk")
    current_image = find_image_that_initialised_disks(replica.client, replica.settings, disks)
    if current_image is None or (new_data and current_image != initial_db_image):
        progress(_("filling the disk array with the hospital's initial data"))
        _remove_data_servers(replica)
        ensure_disk_volumes_initialised(replica.client, replica.settings, disks, initial_db_image)
    elif current_image != initial_db_image:
        progress(_("keeping the hospital's data, which an earlier build made; `lab reset` replaces them"))
    for volume in (
        *list_volume_names_for_server_type(replica.topology, "emergency"),
        *list_volume_names_for_server_type(replica.topology, "standby"),
        *list_volume_names_for_server_type(replica.topology.with_second_site, "bmc"),
    ):
        ensure_volume(replica.client, replica.settings, volume)


def _start_servers(replica: SiteReplica, images: Mapping[str, str]) -> list[str]:
    """Start the servers, and return the names of those that were off. `images` maps each host to its image."""
    rack = ContainerSpecFactory(replica.client, replica.topology, dict(images))
    create_and_start_containers_as_needed(replica.client, [rack.build_docker_proxy_spec()])
    return create_and_start_containers_as_needed(replica.client, rack.specs())


def _remove_data_servers(replica: SiteReplica) -> None:
    classes = ("dbserver", "controller", "disk", "emergency")
    names = {host.container for host in replica.topology.hosts.values() if host.server_class in classes}
    servers = cleanup.list_lab_containers(replica.client, replica.settings, "server")
    remove_containers(replica.client, (server for server in servers if server.name in names))
    # This volume is encrypted. A new checkout in the same folder would find it, but not have its key.
    for volume in list_volume_names_for_server_type(replica.topology, "emergency"):
        remove_volume_if_present(replica.client, volume)
    _remove_standby_servers(replica)


def _wait_until_serving(
    replica: SiteReplica, monitor: ReplicaStartupMonitor, started_containers: Sequence[str], *, new_data: bool = True
) -> None:
    progress = monitor.say
    progress(_("waiting for the servers to boot"))
    registry.wait_for_boot(replica)
    application, servers = replica.site.application_settings, replica.topology.group("appservers")
    # Without its database, a site's application would start again and again, and slow down the cluster.
    too_early = [host.name for host in servers if application and host.container in started_containers]
    with temporarily_stop_application(replica, too_early):
        _wait_for_database(replica, monitor)
        if not (dr_is_primary := standby.find_primary_site(replica.topology) == DR):
            with explain_timeout_with_connect_string(replica):
                replica.database.prepare_schema(progress, recreate_outdated=new_data)
    if dr_is_primary:
        progress(_("the standby server is the primary; see `lab status`"))
        if too_early and not standby.read_status_of_both_sites(replica.topology)[DR]["restricted"]:
            standby.move_application(replica.topology, DR, "start")
        return
    for name in (host.name for host in servers):
        with explain_timeout_with_connect_string(replica):
            if application:
                progress(_("waiting for your application on {}").format(name))
                wait_for_application(replica, name, application)
            else:
                progress(_("waiting for a commit through {}").format(name))
                can_commit = partial(can_appserver_commit_transaction, replica.topology, name)
                monitor.wait(can_commit, 120, _("{} to commit").format(name))
    replica.database.check_operations(progress)
    prepare_burst_table(replica.database.dsn, replica.secrets, progress)


def _wait_for_database(replica: SiteReplica, monitor: ReplicaStartupMonitor) -> None:
    progress = monitor.say
    for line in restore_default_timing(replica):
        progress(line)
    monitor.wait(
        lambda: read_controller_status(replica.topology).owning_controller, 60, _("a controller to own the disk array")
    )
    for slot in rebuild_failed_disks(replica.topology):
        progress(_("disk {} of the array had failed and is being rebuilt").format(slot + 1))
    progress(_("waiting for the cluster to start the database"))
    timeout_s = 60 + max(60, get_engine(replica.settings.engine).default_timeouts["start"])
    monitor.wait(replica.find_active_node, timeout_s, _("the cluster to start the database"))
    delete = ["cibadmin", "--delete", "--xml-text", f'<cluster_property_set id="{FIRST_BOOT}"/>']
    monitor.wait(lambda: replica.exec(replica.find_active_node() or "", delete), 30, _("the steady state"))
    if replica.settings.standby:
        standby.complete_standby_setup(replica.topology, progress)


def _remove_standby_servers(replica: SiteReplica) -> None:
    hosts = (host for host in replica.topology.all_hosts.values() if host.is_in_second_site)
    remove_containers(replica.client, filter(None, (find_container(replica.client, host.container) for host in hosts)))
    for volume in list_volume_names_for_server_type(replica.topology.with_second_site, "standby"):
        remove_volume_if_present(replica.client, volume)


def _describe_changes(replica: SiteReplica) -> list[str]:
    changes: Facts = find_changes_since_build(replica.client, replica.topology)
    if application := read_site(replica.settings.site).application_settings:
        changes = application.without_writable_files(changes, replica.topology)
    return [labelled(part, join_first(list(names))) for part, names in changes.items() if names]


def _forget_data(replica: SiteReplica) -> None:
    mark_disks_for_reset(replica.settings)
    if replica.settings.standby and not replica.settings.keep_standby:
        replica.change_settings(standby=False)


def _tags_file(replica: SiteReplica) -> Path:
    return replica.settings.state / IMAGE_TAGS_FILE


@contextmanager
def _timed(seconds: dict[str, float], phase: str) -> Iterator[None]:
    begin = time.monotonic()
    try:
        yield
    finally:
        seconds[phase] = round(time.monotonic() - begin, 2)
