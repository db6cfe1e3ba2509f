"""Injecting, proving and healing faults by name, with a record that outlives the process that injected them."""

import json
import logging
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path

from lab.core.errors import BadInput, LabError, StepFailed, TimedOut, format_valid_choices_hint, suggest_names
from lab.core.ownership import replace_file
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.docker.boot import wait_for_boot_and_start_services
from lab.replica.docker.containers import find_container
from lab.replica.faults.catalogue import find_fault, load_fault_definitions
from lab.replica.faults.fault import Fault
from lab.replica.faults.processes import (
    CONFIRM_TIMEOUT_S,
    cache_container_states,
    get_container_init_pid,
    has_process_exited,
    is_host_powered_off,
)
from lab.replica.handle import Replica
from lab.replica.images.engines.registry import get_engine

logger = logging.getLogger(__name__)
EFFECT_TIMEOUT_S = 60.0  # until a fault that needs some work takes effect
FENCED = _("injected, and the server was switched off before more could be seen")


def get_fault_by_name(name: str, site: Path | str | None = None) -> Fault:
    """Return the fault with this name, from the built-in faults or those defined in the folder `site`.

    Raises:
        BadInput: No fault has this name.
    """
    if fault := find_fault(name, site):
        return fault
    todo = suggest_names(name, load_fault_definitions(site), _("`lab faults` lists them"))
    raise BadInput(_("Unknown fault {!r}").format(name), todo=todo)


def prepare_fault_on_hosts(replica: Replica, name: str, hosts: Sequence[str]) -> None:
    """Prepare several servers in parallel for the injection of the same fault.

    The fault is first recorded in faults.json. The caller must then call `inject` for each server.
    Nothing is done if there is only one server, or if the fault does not apply to all the servers.
    """
    fault = get_fault_by_name(name, replica.settings.site)
    if len(hosts) > 1 and set(hosts) <= set(fault.applicable_hosts(replica.topology)):
        _write_unhealed_faults_file(replica, {*read_unhealed_faults_file(replica), *((name, host) for host in hosts)})
        with ThreadPoolExecutor(len(hosts)) as pool:
            list(pool.map(partial(fault.prepare_injection, replica), hosts))


def inject(replica: Replica, name: str, host: str, *, send_work: Callable[[str], None] | None = None) -> str:
    """Inject a fault into a server, and return one line that describes the observed effect.

    The fault is first recorded in a file, so that it can be healed even if this process dies.
    If clients are running, pass `send_work`. For a fault that needs work, it is called with the host,
    and the effect of that work is awaited too.

    Raises:
        BadInput: The fault does not apply to this server.
        StepFailed: The fault did not take effect.
    """
    logger.info("injecting %s on %s", name, host)
    fault, before = get_fault_by_name(name, replica.settings.site), read_unhealed_faults_file(replica)
    if fault.needs_second_site:
        replica.topology.require_second_site(name)
    if not fault.applies_to(replica.topology.host(host)):
        raise BadInput(
            _("{} cannot have {}").format(host, name),
            todo=format_valid_choices_hint(fault.applicable_hosts(replica.topology)),
        )
    if (name, host) not in before:  # or a wait for the disk would come between the servers of one fault
        _write_unhealed_faults_file(replica, {*before, (name, host)})
    try:
        proof = _inject_fault_and_confirm_effect(replica, fault, host)
    except BadInput:
        _write_unhealed_faults_file(replica, set(before))
        raise
    if proof and send_work and fault.needs_work:
        send_work(host)
        proof = _wait_until_fault_detected(lambda: fault.describe_effect(replica, host), EFFECT_TIMEOUT_S)
    if not proof:
        raise StepFailed(_("{} did not take effect on {}").format(name, host), todo=_("See `lab status`"))
    line = " ".join(proof.split())
    return proof if proof == line else line  # joining drops the translation


def _inject_fault_and_confirm_effect(replica: Replica, fault: Fault, host: str) -> str:
    """Inject a fault, wait for its effect, and return a description of the effect ("" if there is none).

    The cluster may fence the server before the effect can be observed. That also counts as success.
    """
    init_pid = get_container_init_pid(replica, host)
    proof = fault.inject(replica, host)
    if proof is not None:
        return proof
    if not init_pid:
        return fault.describe_if_present(replica, host)
    return _wait_until_fault_detected(
        lambda: FENCED if has_process_exited(init_pid) else fault.describe_if_present(replica, host), CONFIRM_TIMEOUT_S
    )


def _wait_until_fault_detected(check: Callable[[], str], timeout_s: float) -> str:
    try:
        return wait_until(check, timeout_s, _("the fault to show"))
    except TimedOut:
        return check()  # an error from the check says more than the time-out


def heal(replica: Replica, name: str, host: str) -> None:
    """Heal one fault, and remove it from the file of injected faults.

    If the server's container no longer exists, only the file is updated.
    """
    logger.info("healing %s on %s", name, host)
    fault = get_fault_by_name(name, replica.settings.site)
    exists = find_container(replica.client, replica.topology.host(host).container) is not None
    if exists and host in fault.applicable_hosts(replica.topology):
        fault.heal(replica, host)
    _write_unhealed_faults_file(replica, set(read_unhealed_faults_file(replica)) - {(name, host)})


def heal_all(replica: Replica, *, find_unrecorded: bool = True) -> list[str]:
    """Heal all faults that were recorded as injected, and return a line "FAULT on HOST" for each.

    If `find_unrecorded` is true, also search the servers for unrecorded faults and heal them.
    If a fault cannot be healed, continue with the others and raise the first error at the end.
    """
    healed, errors = list[str](), []
    for name, host in sorted(
        {*read_unhealed_faults_file(replica), *(_detect_present_faults(replica) if find_unrecorded else ())}
    ):
        try:
            heal(replica, name, host)
            healed.append(_("{} on {}").format(name, host))
        except LabError as error:
            errors.append(error)
    if errors:
        raise errors[0]
    return healed


def finish_healing(replica: Replica) -> None:
    """Retry removing the faults that remained because a server was off or unreachable.

    Errors are ignored, because the servers may still be starting. Call it repeatedly.
    """
    unhealed = read_unhealed_faults_file(replica)
    with cache_container_states():
        for name, fault in load_fault_definitions(replica.settings.site).items():
            with suppress(LabError):
                for host in fault.leftovers(replica) if fault.needs_second_site or fault.survives_reboot else ():
                    if (name, host) not in unhealed:
                        heal(replica, name, host)


def describe_detected_faults(replica: Replica) -> list[str]:
    """Search the servers for active faults, and return the text "FAULT on HOST" for each one found."""
    faults = [
        (name, host)
        for name, host in read_unhealed_faults_file(replica)
        if get_fault_by_name(name, replica.settings.site).describe_if_present(replica, host)
    ]
    return sorted({_("{} on {}").format(name, host) for name, host in {*faults, *_detect_present_faults(replica)}})


def start_stopped_servers(replica: Replica) -> list[str]:
    """Start every server that is off, except cold spares; returns their names."""
    off = [host.name for host in replica.topology.hosts_without_cold_spares if is_host_powered_off(replica, host.name)]
    for name in off:
        replica.container(name).start()
    return off


def wait_for_boot(replica: Replica, *hosts: str) -> None:
    """Wait for these servers, or all, to boot; start their services, and finish healing them. Raises TimedOut."""
    servers = map(replica.topology.host, hosts) if hosts else replica.topology.hosts_without_cold_spares
    containers = (host.container for host in servers)
    wait_for_boot_and_start_services(containers, get_engine(replica.settings.engine).default_timeouts["start"])
    finish_healing(replica)


def read_unhealed_faults_file(replica: Replica) -> list[tuple[str, str]]:
    """Read the faults that were injected and not yet healed from faults.json, as (fault, host) pairs."""
    try:
        entries = json.loads(_unhealed_faults_file_path(replica).read_text(encoding="utf-8"))
    except FileNotFoundError, ValueError:
        return []
    site, hosts = replica.settings.site, replica.topology.hosts
    return [(name, host) for name, host in entries if find_fault(name, site) and host in hosts]


def _detect_present_faults(replica: Replica) -> list[tuple[str, str]]:
    with cache_container_states():
        return [
            (fault.name, host)
            for fault in load_fault_definitions(replica.settings.site).values()
            for host in fault.leftovers(replica)
        ]


def _write_unhealed_faults_file(replica: Replica, fault_host_pairs: set[tuple[str, str]]) -> None:
    path = _unhealed_faults_file_path(replica)
    path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    replace_file(path, json.dumps(sorted(fault_host_pairs)) + "\n")


def _unhealed_faults_file_path(replica: Replica) -> Path:
    return replica.settings.state / "faults.json"
