"""Building a replica, resetting it, and removing it without a trace."""

import shutil
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from importlib.metadata import version
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path
from typing import Any

from lab.core import settings as lab_settings
from lab.core.errors import BadInput, TimedOut
from lab.core.settings import DISTRIBUTION
from lab.core.site_servers import CLIENT_ADDRESS
from lab.core.text import Say, _, labelled
from lab.provision.application_servers import temporarily_stop_application, wait_for_application
from lab.provision.built import BuildRecord, describe_converged, read_build_record, record_path, without_applied_files
from lab.provision.connections import set_own_passwords
from lab.provision.diagnosis import explain_timeout_with_connect_string
from lab.provision.hospital import SiteReplica
from lab.provision.site_playbook import apply_site_playbook, list_servers_with_other_playbook, needs_site_playbook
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
from lab.replica.docker.status import can_appserver_commit_transaction, find_server_with_client_address
from lab.replica.docker.volume import (
    ensure_disk_volumes_initialised,
    ensure_volume,
    find_image_that_initialised_disks,
    mark_disks_for_reset,
    read_passwords_hash,
    remove_volume_if_present,
    store_passwords_hash,
)
from lab.replica.faults import registry
from lab.replica.handle import convert_docker_errors
from lab.replica.images.cleanup import remove_obsolete_images
from lab.replica.images.content import hash_values
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.golden import PASSWORDS
from lab.replica.images.payload import PACKAGES, pack_code_and_get_ansible_variables
from lab.replica.images.store import ImagePlan, ImageStore
from lab.replica.playbook import PlaybookResult, run_playbook
from lab.results.checkers.cleanup import join_first
from lab.results.state_diff import Facts
from lab.services.standby.state import DR
from lab.site.loader import read_site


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
            if read_build_record(replica.settings).is_of_another_release:
                if not new_data:
                    todo = _("Run `lab reset`, which replaces its data")
                    raise BadInput(_("Another release of the lab made this replica"), todo=todo)
                progress(_("another release of the lab made this replica, so it is made again with the initial data"))
                down(replica, progress=progress)
            _prepare_machine(replica, progress)
        with _timed(seconds, "images"):
            if new_data or not _find_image_of_data(replica):
                _follow_size_of_data(replica, progress)
            store = prepare_image_store(replica, progress)
            plan = store.make_plan(store.ensure_sources())
            kept = {} if _needs_filling(replica, plan.golden, new_data) else _find_converged(replica, plan)
            # Disks that hold data are not touched before all images are known to build.
            fill = partial(_ensure_volumes, replica, plan.golden, progress, new_data)
            store.build_missing_images(plan, kept, fill if not _find_image_of_data(replica) else lambda: None)
        watch = ReplicaStartupMonitor(replica.topology, progress)
        with _timed(seconds, "start"):
            progress(_("starting the servers"))
            ensure_networks(replica.client, replica.topology)
            fill()
            started = _start_as_planned(replica, plan, kept)
        if _find_converged(replica, plan).keys() != kept.keys():  # Docker had to replace one, from its older image
            return up(replica, progress, new_data=new_data)
        with _timed(seconds, "serve"):
            _wait_until_serving(replica, watch, started, new_data=new_data)
    return LabStartReport(started, seconds)


def reset(
    replica: SiteReplica, progress: Say = ignore_progress_message, *, after_failure: bool = False
) -> LabStartReport:
    """Recreate every server from its image, with the initial data. Raises LabNotRunning, LabError.

    After `lab converge`, the images are built first.
    `after_failure` keeps the servers' logs, and leaves out a second site that only a rehearsal has added.
    """
    seconds: dict[str, float] = {}
    with lab_lock(replica.settings), convert_docker_errors():
        if (record := read_build_record(replica.settings)).is_of_another_release:
            return up(replica, progress, new_data=True)
        if after_failure:
            keep_server_logs(replica.topology, get_engine(replica.settings.engine).command_by_database_action["log"])
            _forget_data(replica)
        record.require_up(replica.settings, list(replica.topology.hosts))
        discarded = _describe_changes(replica)
        for line in discarded:
            progress(_("warning: {}").format(_("the reset discards the changes of {}").format(line)))
        if _follow_size_of_data(replica, progress):
            down(replica, progress=progress)
            return replace(up(replica, progress), discarded=discarded)
        plan = None
        if record.converged or not replica.client.images.list(name=record.golden):  # another lab may have removed it
            with _timed(seconds, "images"):
                store = prepare_image_store(replica, progress)
                store.build_missing_images(plan := store.make_plan(store.ensure_sources()))
        with _timed(seconds, "refill"):
            progress(_("restoring all servers and the initial data"))
            remove_containers(replica.client, cleanup.list_lab_containers(replica.client, replica.settings, "server"))
            mark_disks_for_reset(replica.settings)
            _ensure_volumes(replica, (plan or record).golden, progress)
        watch = ReplicaStartupMonitor(replica.topology, progress)
        with _timed(seconds, "start"):
            started = _start_as_planned(replica, plan, {}) if plan else _start_servers(replica, record.hosts)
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
        record_path(replica.settings).unlink(missing_ok=True)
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
        progress(_("removing the standby database and its data centre"))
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
    _require_subnet_apart_from_production(replica)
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


def _require_subnet_apart_from_production(replica: SiteReplica) -> None:
    """Raise BadInput if one of production's addresses lies in the lab's subnet, where the clients would contact it."""
    for address in replica.topology.production_addresses:
        if IPv4Address(address) in IPv4Network(replica.settings.subnet):
            what = _("The lab's subnet {} holds {} of your inventory").format(replica.settings.subnet, address)
            raise BadInput(what, todo=_("Choose another `subnet` in site.yml"))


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


def _find_converged(replica: SiteReplica, plan: ImagePlan) -> dict[str, str]:
    """Return the servers that `lab converge` has made equal to their planned images, each with its older image."""
    record, kept = read_build_record(replica.settings), {}
    for name in record.converged.keys() & plan.hosts.keys():
        container = find_container(replica.client, replica.topology.host(name).container)
        if container and record.converged[name] == describe_converged(container.id, plan.hosts[name]):
            kept[name] = record.hosts[name]
    outdated = set(list_servers_with_other_playbook(replica, record))
    return {name: image for name, image in kept.items() if name not in outdated}


def _start_as_planned(replica: SiteReplica, plan: ImagePlan, kept: Mapping[str, str]) -> list[str]:
    """Start the servers from the plan's images, but those `kept` from their own. Record that, and remove old images."""
    old = read_build_record(replica.settings)
    # One that was converged with another edit differs from its image, even if that is the planned one.
    changed = (old.converged.keys() - kept.keys()) | set(list_servers_with_other_playbook(replica, old))
    names = (host.container for host in replica.topology.hosts.values() if host.name in changed)
    remove_containers(replica.client, filter(None, (find_container(replica.client, name) for name in names)))
    new = BuildRecord(
        hosts=plan.hosts | dict(kept),
        golden=plan.golden,
        release=version(DISTRIBUTION),
        sources=plan.sources,
        frame=plan.frame,
        roles=plan.roles | {name: old.roles[name] for name in kept},
        installed=plan.installed,
        converged={name: old.converged[name] for name in kept},
        playbook=old.playbook,
        not_tried=old.not_tried,
        applied=old.applied,
    )
    started = _start_servers(replica, new.hosts)
    if new != old:
        new.save(replica.settings)
        current = {*new.hosts.values(), *plan.hosts.values(), *plan.parents.values(), plan.golden}
        remove_obsolete_images(replica.client, replica.settings, current)
    return started


def _needs_filling(replica: SiteReplica, initial_db_image: str, new_data: bool) -> bool:
    """Return whether the array has no data or, if `new_data` is true, data from a different image."""
    current_image = _find_image_of_data(replica)
    return current_image is None or (new_data and current_image != initial_db_image)


def _find_image_of_data(replica: SiteReplica) -> str | None:
    disks = list_volume_names_for_server_type(replica.topology, "disk")
    return find_image_that_initialised_disks(replica.client, replica.settings, disks)


def _ensure_volumes(replica: SiteReplica, initial_db_image: str, progress: Say, new_data: bool = True) -> None:
    """Copy the initial database from the image `initial_db_image` to the disk array, if the array has no data.

    If `new_data` is true, also replace data that came from a different image. The standby and the
    emergency server lose their copies of the replaced data.
    """
    if _needs_filling(replica, initial_db_image, new_data):
        disks = list_volume_names_for_server_type(replica.topology, "disk")
        progress(_("filling the disk array with the hospital's initial data"))
        _remove_data_servers(replica)
        ensure_disk_volumes_initialised(replica.client, replica.settings, disks, initial_db_image)
    elif _find_image_of_data(replica) != initial_db_image:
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
    wanted = {host.container for host in replica.topology.all_hosts.values()}
    servers = cleanup.list_lab_containers(replica.client, replica.settings, "server")
    remove_containers(replica.client, (server for server in servers if server.name not in wanted))  # with its address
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
        _configure_own_servers(replica, progress)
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
    _configure_own_servers(replica, progress)
    if replica.topology.client_address:
        _wait_for_client_address(replica, monitor)
    replica.database.check_operations(progress)
    prepare_burst_table(replica.database.dsn, replica.secrets, progress)


def _configure_own_servers(replica: SiteReplica, progress: Say) -> None:
    if needs_site_playbook(replica, read_build_record(replica.settings)):
        apply_site_playbook(replica, progress)


def _wait_for_client_address(replica: SiteReplica, monitor: ReplicaStartupMonitor) -> None:
    """Wait until the application answers at the address of the site's clients. Raises TimedOut."""
    monitor.say(_("waiting for a commit through {}").format(CLIENT_ADDRESS))
    can_commit = partial(can_appserver_commit_transaction, replica.topology, CLIENT_ADDRESS)
    try:
        monitor.wait(can_commit, 60, _("{} to commit").format(CLIENT_ADDRESS))
    except TimedOut as error:
        owner = find_server_with_client_address(replica.client, replica.topology)
        todo = _("{} has it, but passes no GET /health to port 80 of an application server").format(owner)
        what = _("The application does not answer at `client_address`, which is {} in the replica")
        raise TimedOut(
            what.format(replica.topology.url_of(CLIENT_ADDRESS)),
            todo=todo if owner else _("No server has that address. Check your `playbook`"),
            log=error.log,
        ) from None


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
    if read_passwords_hash(replica.settings) != (passwords := hash_values(*map(replica.secrets.get, PASSWORDS))):
        monitor.wait(partial(set_own_passwords, replica), 120, _("the database to take the lab's passwords"))
        store_passwords_hash(replica.settings, passwords)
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
    return [labelled(part, join_first(names)) for part, names in without_applied_files(replica, changes).items()]


def _forget_data(replica: SiteReplica) -> None:
    mark_disks_for_reset(replica.settings)
    if replica.settings.standby and not replica.settings.keep_standby:
        replica.change_settings(standby=False)


@contextmanager
def _timed(seconds: dict[str, float], phase: str) -> Iterator[None]:
    begin = time.monotonic()
    try:
        yield
    finally:
        seconds[phase] = round(time.monotonic() - begin, 2)
