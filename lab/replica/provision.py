"""One lab: building it, running commands in it, and removing it without a trace."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from pathlib import Path
from typing import Any

import docker
from docker.errors import DockerException
from docker.models.containers import Container

from lab.core import settings as lab_settings
from lab.core.errors import LabNotRunning, MachineNotReady
from lab.core.settings import LabSettings, Variables
from lab.core.text import Say, _, labelled
from lab.core.topology import Topology, read_topology
from lab.replica.burst_table import prepare_burst_table
from lab.replica.cluster_timing import restore_default_timing
from lab.replica.docker import cleanup, preflight, standby
from lab.replica.docker.array import read_controller_status, rebuild_failed_disks
from lab.replica.docker.boot import wait_for_boot_and_start_services
from lab.replica.docker.bug_report import keep_server_logs
from lab.replica.docker.containers import (
    RUNNING,
    create_and_start_containers_as_needed,
    find_container,
    remove_containers,
)
from lab.replica.docker.engine import connect
from lab.replica.docker.execution import CompletedCommand, run_in_container
from lab.replica.docker.facts import FIRST_BOOT, find_changes_since_build
from lab.replica.docker.lock import lab_lock, list_other_locked_labs
from lab.replica.docker.networks import ensure_networks, list_subnets_used_outside_lab, require_subnet_unused
from lab.replica.docker.orphans import remove_orphaned_docker_objects
from lab.replica.docker.secrets import load_or_generate_secrets, read_secrets
from lab.replica.docker.servers import ContainerSpecFactory, list_volume_names_for_server_type
from lab.replica.docker.startup import ReplicaStartupMonitor
from lab.replica.docker.status import (
    EmergencyServerStatus,
    LabStatus,
    active_node,
    can_appserver_commit_transaction,
    read_emergency_server_status,
    read_lab_status,
)
from lab.replica.docker.volume import (
    ensure_disk_volumes_initialised,
    ensure_volume,
    find_image_that_initialised_disks,
    mark_disks_for_reset,
    remove_volume_if_present,
)
from lab.replica.faults import registry
from lab.replica.images.cleanup import remove_obsolete_images
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.payload import PACKAGES, pack_code_and_get_ansible_variables
from lab.replica.images.store import ImageStore, LabDockerImageTags
from lab.replica.playbook import PlaybookResult, run_playbook
from lab.replica.site.application_servers import temporarily_stop_application, wait_for_application
from lab.replica.site.diagnosis import explain_timeout_with_connect_string
from lab.replica.site.hospital import HospitalDatabase, make_hospital_database
from lab.replica.site.loader import read_site
from lab.replica.site.trial_load import load_on_temporary_server, read_measured_gib
from lab.results.checkers.cleanup import join_first
from lab.results.state_diff import Facts
from lab.services.standby.state import DR

IMAGE_TAGS_FILE = "images.json"  # in a lab's state folder, from `lab up` until `lab down`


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


@dataclass
class Lab:
    """A replica of the hospital's servers in Docker, with methods to build, inspect and remove it."""

    settings: LabSettings
    _seconds: dict[str, float] = field(default_factory=dict)
    _say: Say = print

    @cached_property
    def topology(self) -> Topology:
        """The replica's hosts, networks and IP addresses. Raises BadInput if the settings are invalid."""
        return read_topology(self.settings)

    @cached_property
    def client(self) -> docker.DockerClient:
        """The client for the Docker API. Raises MachineNotReady if Docker is not available."""
        return connect(self._say)

    @cached_property
    def hospital(self) -> HospitalDatabase:
        """The object that installs the hospital's schema, checks its data and configures simulated clients.

        Raises:
            BadInput: The hospital's configuration folder is invalid.
        """
        return make_hospital_database(self)

    @property
    def secrets(self) -> dict[str, Any]:
        """The lab's generated passwords and keys. Raises BadInput if `lab up` has not created them yet."""
        return read_secrets(self.settings.secrets)

    def up(self, progress: Say = ignore_progress_message, *, new_data: bool = False) -> LabStartReport:
        """Build missing images, start stopped servers, and wait until the replica can commit transactions.

        Existing data are kept. If `new_data` is true, data from a different build are replaced.

        Raises:
            LabError: The replica cannot be built or started.
        """
        self._seconds, self._say = {}, progress
        with lab_lock(self.settings), convert_docker_errors():
            with self._record_phase_duration("prepare"):
                self._prepare_machine(progress)
            with self._record_phase_duration("images"):
                disks = list_volume_names_for_server_type(self.topology, "disk")
                if new_data or not find_image_that_initialised_disks(self.client, self.settings, disks):
                    self._follow_size_of_data(progress)
                images = self.prepare_image_store(progress).build_missing_images()
            watch = ReplicaStartupMonitor(self.topology, progress)
            with self._record_phase_duration("start"):
                progress(_("starting the servers"))
                ensure_networks(self.client, self.topology)
                self._ensure_volumes_and_initial_data(images.golden, progress, new_data)
                started = self._start_servers(images.hosts)
                self._save_tags_and_delete_old_images(images)
            with self._record_phase_duration("serve"):
                self._finish_startup_and_prepare_schema(watch, started, new_data=new_data)
        return LabStartReport(started, self._seconds)

    def _follow_size_of_data(self, progress: Say) -> bool:
        """Try a new schema on a temporary server, and store its size. Return whether the LUN must be made again."""
        site = read_site(self.settings.site)
        if site.package or site.application.get("creates_schema"):  # their tables do not come from schema/
            return False
        gib = read_measured_gib(site, self.settings.engine)
        if gib is None:
            gib = load_on_temporary_server(self.prepare_image_store(progress), site)
        if gib == self.settings.data_gib:
            return False
        preflight.require_room_for_data(preflight.measure_free_resources(self.client), gib)
        mark_disks_for_reset(self.settings)
        self._replace_settings(data_gib=gib)
        return True

    def _prepare_machine(self, progress: Say) -> None:
        running = sum(c.status == RUNNING for c in cleanup.list_lab_containers(self.client, self.settings, "server"))
        preflight.install_tools_and_raise_inotify_limit(progress)
        if missing := len(self.topology.hosts_without_cold_spares) - running:
            read_site(self.settings.site).validate_playbooks()
            self._clean_up_and_require_machine_ready(progress, missing)
        cleanup.remove_leftover_containers(self.client, self.settings)
        lab_settings.save_lab_settings(self.settings)
        for warning in self.topology.warnings:
            progress(_("warning: {}").format(warning))
        if connection := read_site(self.settings.site).connection:
            for line in connection.describe():
                progress(line)
        for fault in registry.heal_all(self, find_unrecorded=False):
            progress(_("healed {}, which a killed command left behind").format(fault))

    def _clean_up_and_require_machine_ready(self, progress: Say, servers_to_start: int) -> None:
        """Remove orphaned Docker objects, then verify that this machine can start `servers_to_start` more servers.

        The lab's name and subnet must also be unused by other labs.

        Raises:
            MachineNotReady: The machine does not meet a requirement.
        """
        progress(_("checking this machine"))
        if orphan_count := remove_orphaned_docker_objects(self.client, self.settings):
            progress(_("removed {} leftovers of deleted checkouts").format(orphan_count))
        preflight.require_lab_name_unused(self.client, self.settings)
        require_subnet_unused(self.settings, list_subnets_used_outside_lab(self.client, self.settings))
        needs = preflight.estimate_remaining_needs(self.client, self.settings)
        preflight.require_enough_resources(
            preflight.measure_free_resources(self.client), self.settings, servers_to_start, needs
        )

    def prepare_image_store(self, progress: Say = ignore_progress_message) -> ImageStore:
        """Write the lab's secrets and Ansible inventory, and return the object that builds its Docker images.

        No image is built yet. The caller must call `build_missing_images` on the result.
        """
        bmcs = self.topology.with_second_site.group("bmcs")
        secrets = load_or_generate_secrets(
            self.settings, {bmc.vars["powers"]: bmc.addresses["management"] for bmc in bmcs}
        )
        self.settings.bmc_ca_file.write_text(secrets["bmc_authority"])
        standby.write_broker_key(self.topology, secrets["standby_keys"]["database"])
        self.topology.write_inventory()
        return ImageStore(self.client, self, self.topology, secrets, progress)

    def _save_tags_and_delete_old_images(self, images: LabDockerImageTags) -> None:
        """Save the current Docker image tags in images.json. If they have changed, delete outdated images."""
        record = json.dumps({"hosts": images.hosts, "golden": images.golden})
        if not self._image_tags_file_path.exists() or self._image_tags_file_path.read_text() != record:
            self._image_tags_file_path.write_text(record)
            remove_obsolete_images(self.client, self.settings, images.all_tags())

    @property
    def _image_tags_file_path(self) -> Path:
        """The path of images.json, which lists the lab's Docker images so that `lab reset` can reuse them."""
        return self.settings.state / IMAGE_TAGS_FILE

    def _read_saved_docker_image_tags(self) -> tuple[dict[str, str], str]:
        try:
            record = json.loads(self._image_tags_file_path.read_text())
            return {name: record["hosts"][name] for name in self.topology.hosts}, record["golden"]
        except (OSError, ValueError, KeyError):
            raise LabNotRunning(_("Lab {!r} is not up").format(self.settings.name), todo=_("Run `lab up`")) from None

    def _ensure_volumes_and_initial_data(self, initial_db_image: str, progress: Say, new_data: bool = True) -> None:
        """Copy the initial database from the image `initial_db_image` to the disk array, if the array has no data.

        If `new_data` is true, also replace data that came from a different image. The standby and the
        emergency server lose their copies of the replaced data.
        """
        disks = list_volume_names_for_server_type(self.topology, "disk")
        current_image = find_image_that_initialised_disks(self.client, self.settings, disks)
        if current_image is None or (new_data and current_image != initial_db_image):
            progress(_("filling the disk array with the hospital's initial data"))
            self._remove_database_servers_and_copies()
            ensure_disk_volumes_initialised(self.client, self.settings, disks, initial_db_image)
        elif current_image != initial_db_image:
            progress(_("keeping the hospital's data, which an earlier build made; `lab reset` replaces them"))
        for volume in (
            *list_volume_names_for_server_type(self.topology, "emergency"),
            *list_volume_names_for_server_type(self.topology, "standby"),
            *list_volume_names_for_server_type(self.topology.with_second_site, "bmc"),
        ):
            ensure_volume(self.client, self.settings, volume)

    def _start_servers(self, images: Mapping[str, str]) -> list[str]:
        """Start the servers, and return the names of those that were off. `images` maps each host to its image."""
        rack = ContainerSpecFactory(self.client, self.topology, dict(images))
        create_and_start_containers_as_needed(self.client, [rack.build_docker_proxy_spec()])
        return create_and_start_containers_as_needed(self.client, rack.specs())

    def _remove_database_servers_and_copies(self) -> None:
        classes = ("dbserver", "controller", "disk", "emergency")
        names = {host.container for host in self.topology.hosts.values() if host.server_class in classes}
        servers = cleanup.list_lab_containers(self.client, self.settings, "server")
        remove_containers(self.client, (server for server in servers if server.name in names))
        # This volume is encrypted. A new checkout in the same folder would find it, but not have its key.
        for volume in list_volume_names_for_server_type(self.topology, "emergency"):
            remove_volume_if_present(self.client, volume)
        self._remove_second_site_servers()

    def wait_for_boot(self, *hosts: str) -> None:
        """Wait for the servers to boot, start their enabled services, and finish healing them. Raises TimedOut."""
        containers = (self.topology.host(host).container for host in hosts)
        wait_for_boot_and_start_services(containers, get_engine(self.settings.engine).default_timeouts["start"])
        registry.finish_healing(self)

    def _finish_startup_and_prepare_schema(
        self, monitor: ReplicaStartupMonitor, started_containers: Sequence[str], *, new_data: bool = True
    ) -> None:
        progress = monitor.say
        progress(_("waiting for the servers to boot"))
        self.wait_for_boot(*(host.name for host in self.topology.hosts_without_cold_spares))
        application, servers = self.hospital.site.application_settings, self.topology.group("appservers")
        # Without its database, a site's application would start again and again, and slow down the cluster.
        too_early = [host.name for host in servers if application and host.container in started_containers]
        with temporarily_stop_application(self, too_early):
            self._wait_for_database(monitor)
            if not (dr_is_primary := standby.find_primary_site(self.topology) == DR):
                with explain_timeout_with_connect_string(self):
                    self.hospital.prepare_schema(progress, recreate_outdated=new_data)
        if dr_is_primary:
            progress(_("the standby server is the primary; see `lab status`"))
            if too_early and not standby.read_status_of_both_sites(self.topology)[DR]["restricted"]:
                standby.move_application(self.topology, DR, "start")
            return
        for name in (host.name for host in servers):
            with explain_timeout_with_connect_string(self):
                if application:
                    progress(_("waiting for your application on {}").format(name))
                    wait_for_application(self, name, application)
                else:
                    progress(_("waiting for a commit through {}").format(name))
                    can_commit = partial(can_appserver_commit_transaction, self.topology, name)
                    monitor.wait(can_commit, 120, _("{} to commit").format(name))
        self.hospital.check_operations(progress)
        prepare_burst_table(self.hospital.dsn, self.secrets, progress)

    def _wait_for_database(self, monitor: ReplicaStartupMonitor) -> None:
        progress = monitor.say
        for line in restore_default_timing(self):
            progress(line)
        monitor.wait(
            lambda: read_controller_status(self.topology).owning_controller, 60, _("a controller to own the disk array")
        )
        for slot in rebuild_failed_disks(self.topology):
            progress(_("disk {} of the array had failed and is being rebuilt").format(slot + 1))
        progress(_("waiting for the cluster to start the database"))
        timeout_s = 60 + max(60, get_engine(self.settings.engine).default_timeouts["start"])
        monitor.wait(self.find_active_node, timeout_s, _("the cluster to start the database"))
        delete = ["cibadmin", "--delete", "--xml-text", f'<cluster_property_set id="{FIRST_BOOT}"/>']
        monitor.wait(lambda: self.exec(self.find_active_node() or "", delete), 30, _("the steady state"))
        if self.settings.standby:
            standby.complete_standby_setup(self.topology, progress)

    def add_second_site(self, progress: Say = ignore_progress_message) -> None:
        """Add the disaster-recovery servers to a running replica, and create the standby database.

        Raises LabError.
        """
        with lab_lock(self.settings):
            self._replace_settings(standby=True)
            self.up(progress)

    def remove_second_site(self, progress: Say = ignore_progress_message) -> None:
        """Remove the disaster-recovery servers and their database, after making the main site the primary.

        Raises LabError.
        """
        with lab_lock(self.settings), convert_docker_errors():
            self.restore_site_roles(progress)
            progress(_("removing the second site and its copy of the database"))
            self._remove_second_site_servers()
            with standby.convert_broker_errors():
                standby.make_broker_client(self.topology).release_main_site()
            self._replace_settings(standby=False, keep_standby=False)

    def restore_site_roles(self, progress: Say = ignore_progress_message) -> None:
        """Start the main and the disaster-recovery site, and make the main site's database the primary again.

        See `standby.return_to_main_site`. Raises LabError.
        """
        registry.heal_all(self, find_unrecorded=False)
        containers = (find_container(self.client, host.container) for host in self.topology.hosts_without_cold_spares)
        if not all(container and container.status == RUNNING for container in containers):
            self.up(progress)
        standby.return_to_main_site(self.topology, progress)

    def reload_second_site_setting(self) -> None:
        """Update `settings` and `topology` if another process has added or removed the second site."""
        if (stored := lab_settings.load_lab_settings(self.settings.name).standby) != self.settings.standby:
            self.settings = replace(self.settings, standby=stored)
            self.__dict__.pop("topology", None)

    def _remove_second_site_servers(self) -> None:
        hosts = (host for host in self.topology.all_hosts.values() if host.is_in_second_site)
        remove_containers(self.client, filter(None, (find_container(self.client, host.container) for host in hosts)))
        for volume in list_volume_names_for_server_type(self.topology.with_second_site, "standby"):
            remove_volume_if_present(self.client, volume)

    def reset(self, progress: Say = ignore_progress_message, *, after_failure: bool = False) -> LabStartReport:
        """Recreate every server from its image, with the initial data. Raises LabNotRunning, LabError.

        `after_failure` keeps the servers' logs, and leaves out a second site that only a rehearsal has added.
        """
        self._seconds = {}
        with lab_lock(self.settings), convert_docker_errors():
            if after_failure:
                keep_server_logs(self.topology, get_engine(self.settings.engine).command_by_database_action["log"])
                self._forget_data_and_temporary_standby()
            images, golden = self._read_saved_docker_image_tags()
            discarded = self._describe_changes_since_build()
            for line in discarded:
                progress(_("warning: {}").format(_("the reset discards the changes of {}").format(line)))
            if self._follow_size_of_data(progress):
                self.down(progress=progress)
                return replace(self.up(progress), discarded=discarded)
            with self._record_phase_duration("refill"):
                progress(_("restoring all servers and the initial data"))
                remove_containers(self.client, cleanup.list_lab_containers(self.client, self.settings, "server"))
                mark_disks_for_reset(self.settings)
                self._ensure_volumes_and_initial_data(golden, progress)
            watch = ReplicaStartupMonitor(self.topology, progress)
            with self._record_phase_duration("start"):
                started = self._start_servers(images)
            with self._record_phase_duration("serve"):
                self._finish_startup_and_prepare_schema(watch, started)
        return LabStartReport(started, self._seconds, discarded)

    def _describe_changes_since_build(self) -> list[str]:
        changes: Facts = find_changes_since_build(self.client, self.topology)
        if application := read_site(self.settings.site).application_settings:
            changes = application.without_writable_files(changes, self.topology)
        return [labelled(part, join_first(list(names))) for part, names in changes.items() if names]

    def _forget_data_and_temporary_standby(self) -> None:
        mark_disks_for_reset(self.settings)
        if self.settings.standby and not self.settings.keep_standby:
            self._replace_settings(standby=False)

    def status(self, *, ask_servers: bool = True) -> LabStatus:
        """Return the state of the servers and the disk array, and the results of the test transactions.

        If `ask_servers` is false, no command runs on a server, so the active node and the storage paths
        are unknown.
        """
        with convert_docker_errors():
            return read_lab_status(self.client, self.topology, ask_servers=ask_servers)

    def find_active_node(self) -> str | None:
        """Return the name of the node that has the database's virtual IP address, or None if there is none."""
        with convert_docker_errors():
            return active_node(self.client, self.topology)

    def emergency_status(self) -> EmergencyServerStatus | None:
        """Read the emergency server's state; None if it does not respond."""
        return read_emergency_server_status(self.topology)

    def apply(self, playbook: Path, variables: Mapping[str, str] | None = None, **options: Any) -> PlaybookResult:
        """Run an Ansible playbook on the replica's servers, and return the result.

        The playbook receives `variables` and the paths of the code archives that the Ansible roles
        install. Cold spare servers are skipped, unless the option `limit` includes them.
        """
        cold = [f"!{host.name}" for host in self.topology.hosts.values() if host.is_cold_spare]
        options.setdefault("limit", ":".join(["all", "localhost", *cold]))
        return run_playbook(
            self, playbook, pack_code_and_get_ansible_variables(sorted(PACKAGES)) | dict(variables or {}), **options
        )

    def reconfigure(self, variables: Variables) -> None:
        """Replace the Ansible variables in the lab's saved settings and inventory.

        The servers do not change until a playbook is run.
        """
        self._replace_settings(variables=variables)

    def _replace_settings(self, **changes: Any) -> None:
        self.settings = replace(self.settings, **changes)
        self.__dict__.pop("topology", None)
        lab_settings.save_lab_settings(self.settings)
        self.topology.write_inventory()

    def down(self, *, purge: bool = False, progress: Say = ignore_progress_message) -> dict[str, int]:
        """Remove the lab's containers, networks and volumes, and return how many of each were removed.

        If `purge` is true, also delete the Docker images and the lab's state folder with its passwords.
        """
        with lab_lock(self.settings), convert_docker_errors():
            progress(_("removing the servers"))
            removed = cleanup.remove_lab(self.client, self.settings, progress)
            self._image_tags_file_path.unlink(missing_ok=True)
            self.settings.control_file.unlink(missing_ok=True)
            self._forget_data_and_temporary_standby()
            if purge:
                if others := list_other_locked_labs(self.settings):
                    progress(_("leaving the images that {} may be about to use").format(", ".join(others)))
                removed["images"] = cleanup.remove_unused_cached_images(
                    self.client, self.settings.name if others else ""
                )
        if purge:
            shutil.rmtree(self.settings.state, ignore_errors=True)
        return removed

    def container(self, host: str) -> Container:
        """Return the host's Docker container, whether it is running or stopped.

        Raises:
            BadInput: The host name is unknown.
            LabNotRunning: The container does not exist.
        """
        with convert_docker_errors():
            container = find_container(self.client, self.topology.host(host).container)
        if container is None:
            raise LabNotRunning(_("Lab {!r} has no {}").format(self.settings.name, host), todo=_("Run `lab up`"))
        return container

    def exec(
        self,
        host: str,
        argv: Sequence[str],
        *,
        timeout: float = 30.0,
        check: bool = True,
        stdin: str = "",
        user: str | None = None,
    ) -> CompletedCommand:
        """Run a command in the host's container, and return its exit status and output.

        The options are passed to `run_in_container`.
        """
        return run_in_container(
            self.topology.host(host).container, argv, timeout=timeout, check=check, stdin=stdin, user=user
        )

    @contextmanager
    def _record_phase_duration(self, name: str) -> Iterator[None]:
        begin = time.monotonic()
        try:
            yield
        finally:
            self._seconds[name] = round(time.monotonic() - begin, 2)


@contextmanager
def convert_docker_errors() -> Iterator[None]:
    """Convert Docker's exceptions in the block to MachineNotReady."""
    try:
        yield
    except DockerException as error:
        raise MachineNotReady(
            _("The Docker engine refused"), where=str(error), todo=_("See the engine's log")
        ) from error
