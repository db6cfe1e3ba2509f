"""Applying edited roles to the running servers, which keep their data. No image is built.

A cold spare is switched on for that, so that it has the edits however it is started later.
A server that has all edits afterwards equals the image that would be built, so `lab up` leaves it alone.
Any other server that was touched is made again from its image.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import yaml

from lab.core.errors import BadInput, StepFailed, suggest_names
from lab.core.text import COMMA, Say, _
from lab.core.topology import Host
from lab.provision import replicas
from lab.provision.built import BuildRecord, describe_converged, noting_applied_files, read_build_record
from lab.provision.hospital import SiteReplica
from lab.provision.site_playbook import apply_site_playbook, needs_site_playbook
from lab.provision.spares import spares_switched_on
from lab.replica.docker.containers import RUNNING, find_container
from lab.replica.docker.lock import lab_lock
from lab.replica.handle import convert_docker_errors
from lab.replica.images.content import get_role_name, read_plays
from lab.replica.images.role_inputs import BAKE, CONFIGURE, RUN
from lab.replica.images.store import SITE, ImagePlan
from lab.replica.playbook import AnsibleTaskResult, PlaybookResult
from lab.site.loader import read_site

LEFT_OUT = "not-converged"  # the tag of the other roles, which stay in the play for their variables


@dataclass(frozen=True)
class ConvergeReport:
    """What `converge` has done.

    Attributes:
        roles: The roles that were applied, by server.
        changed: The tasks that changed something, each with its server.
        changed_again: Those that did so when the roles were applied a second time.
        outdated: The servers that still lack an edit.
        needs_new_data: Whether the initial database depends on an edit.
        playbook: The name of the site's playbook, if that was applied.
    """

    roles: Mapping[str, Sequence[str]]
    changed: Sequence[str] = ()
    changed_again: Sequence[str] = ()
    outdated: Sequence[str] = ()
    needs_new_data: bool = False
    playbook: str = ""


def converge(replica: SiteReplica, names: Sequence[str], say: Say, *, idempotence: bool = False) -> ConvergeReport:
    """Apply the edited roles to the running servers that have them, with their handlers, and then the site's playbook.

    Args:
        names: Roles and groups that narrow this. A role that is named is applied even without an edit.
            The site's playbook always runs whole.
        idempotence: Whether to apply the roles twice. Without any edit, that is the site's playbook or else all roles.

    Raises:
        BadInput: A name is unknown, or an edit needs a rebuild.
        LabError: The lab is not up, or a task has failed.
    """
    settings, hosts = replica.settings, replica.topology.hosts
    with lab_lock(settings), convert_docker_errors():
        record = read_build_record(settings)
        record.require_up(settings, list(hosts))
        plan = replicas.prepare_image_store(replica, say).make_plan(record.sources) if record.sources else None
        site = read_site(settings.site)
        if not plan or plan.frame != record.frame or record.is_of_another_release or site.servers != settings.servers:
            what = _("The inventory, a playbook or the lab has changed, and that needs a rebuild")
            raise BadInput(what, todo=_("Run `lab up`"))
        containers = {name: find_container(replica.client, host.container) for name, host in hosts.items()}
        running = {
            name: container.id
            for name, container in containers.items()
            if container and (container.status == RUNNING or hosts[name].is_cold_spare)
        }
        own_roles = site.playbook.list_role_names() if site.playbook else []
        lab_names = [name for name in names if name not in own_roles]
        or_all = idempotence and not site.playbook
        chosen = _choose_roles(plan, record, [hosts[name] for name in running], lab_names, or_all)
        chosen = chosen if lab_names or not names else {}
        changed, changed_again = _apply(replica, plan, record, chosen, say, idempotence) if chosen else ([], [])
        outdated = [name for name in hosts if record.roles[name] != plan.roles[name]]
        for name, container in running.items():  # one whose own roles have no edit may share a parent image with one
            if name not in outdated and (name in record.converged or record.hosts[name] != plan.hosts[name]):
                record.converged[name] = describe_converged(container, plan.hosts[name])
        record.save(settings)
        playbook = ""
        if site.playbook and (chosen or names or idempotence or needs_site_playbook(replica, record)):
            playbook = site.playbook.path.name
            changed += _list_changed_tasks(apply_site_playbook(replica, say))
            changed_again += _list_changed_tasks(apply_site_playbook(replica, say)) if idempotence else []
    return ConvergeReport(chosen, changed, changed_again, outdated, plan.golden != record.golden, playbook)


def _choose_roles(
    plan: ImagePlan, record: BuildRecord, running: Sequence[Host], names: Sequence[str], or_all: bool
) -> dict[str, list[str]]:
    """Return the roles to apply, by server: the edited ones or, if there is none and `or_all` is true, all.

    Raises BadInput if a name is unknown, or no running server fits.
    """
    known_roles = {role for roles in plan.roles.values() for role in roles}
    known_groups = {group for host in running for group in host.groups}
    for name in names:
        if name not in (known := sorted(known_roles | known_groups)):
            what = _("{!r} is neither a role nor a group of the running servers").format(name)
            raise BadInput(what, todo=suggest_names(name, known))
    roles, groups = known_roles.intersection(names), known_groups.intersection(names)
    fitting = {
        host.name: [role for role in plan.roles[host.name] if role in roles or not roles]
        for host in running
        if groups.intersection(host.groups) or not groups
    }
    if not any(fitting.values()):
        raise BadInput(_("No running server fits {}").format(COMMA.join(names) or "all"), todo=_("See `lab status`"))
    edited = {
        name: [role for role in own if record.roles[name].get(role) != plan.roles[name][role]]
        for name, own in fitting.items()
    }
    chosen = fitting if roles or (or_all and not any(edited.values())) else edited
    return {name: own for name, own in chosen.items() if own}


def _apply(
    replica: SiteReplica, plan: ImagePlan, record: BuildRecord, chosen: Mapping[str, list[str]], say: Say, twice: bool
) -> tuple[list[str], list[str]]:
    """Apply the roles, and note that in the record. Return the tasks that changed something, for each time."""
    pairs = [(name, role) for name, roles in chosen.items() for role in roles]
    installs = any(record.installed[name].get(role) != plan.installed[name][role] for name, role in pairs)
    for name, role in pairs:  # if the playbook stops half-way, the servers' state is unknown
        record.converged[name] = record.roles[name][role] = ""
        if name in record.playbook:  # a role may undo what the site's playbook has done
            record.playbook[name] += " undone"
        if installs:
            record.installed[name][role] = ""
    record.save(replica.settings)
    say(_("applying {} to {}").format(COMMA.join(dict.fromkeys(role for _name, role in pairs)), COMMA.join(chosen)))
    with spares_switched_on(replica, chosen), noting_applied_files(replica, record, chosen):
        changed = _list_changed_tasks(_run_roles(replica, chosen, installs).tasks)
        for name, role in pairs:
            record.roles[name][role], record.installed[name][role] = plan.roles[name][role], plan.installed[name][role]
        if not twice:
            return changed, []
        say(_("applying them again"))
        return changed, _list_changed_tasks(_run_roles(replica, chosen, installs).tasks)


def _run_roles(replica: SiteReplica, chosen: Mapping[str, list[str]], installs: bool) -> PlaybookResult:
    """Run site.yml with only the chosen roles. If `installs`, the tasks of `bake` run too. Raises StepFailed."""
    plays = []
    for play in read_plays(SITE):
        by_roles: dict[tuple[str, ...], list[str]] = {}
        for name, roles in chosen.items():
            if replica.topology.host(name).groups[0] in play["hosts"]:
                by_roles.setdefault(tuple(roles), []).append(name)
        for wanted, servers in by_roles.items():
            entries = [role if isinstance(role, dict) else {"role": role} for role in play["roles"]]
            entries = [role if get_role_name(role) in wanted else role | {"tags": [LEFT_OUT]} for role in entries]
            plays.append(play | {"hosts": servers, "roles": entries})
    playbook = replica.settings.state / "converge.yml"
    playbook.write_text(yaml.safe_dump(plays, sort_keys=False, allow_unicode=True))
    tags = [*([BAKE] if installs else []), CONFIGURE, RUN]
    try:
        return replicas.apply(replica, playbook, limit="", tags=tags, environment={"ANSIBLE_SKIP_TAGS": LEFT_OUT})
    except StepFailed as error:
        if installs:
            error.todo = _("{}. A task that downloads something needs a rebuild: run `lab up`").format(error.todo)
        raise


def _list_changed_tasks(tasks: Sequence[AnsibleTaskResult]) -> list[str]:
    return [f"{task.host}: {task.name}" for task in tasks if task.status == "changed"]
