"""What a playbook may do. Each `require_…` function raises AnsibleError, naming what it refuses."""

from pathlib import Path
from typing import Any

import ansible.release
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import action_loader, module_loader

from lab.core.settings import ANSIBLE
from lab.replica.guard import REFUSAL_SUFFIX

CORE = Path(ansible.release.__file__).resolve().parent
LOCALHOST = ("localhost", "127.0.0.1", "::1")
# The only actions for the control machine, which is on the hospital's network.
LOCAL_ACTIONS = {
    *("add_host", "assert", "debug", "fail", "group_by", "meta", "pause", "set_fact", "set_stats"),
    *("import_role", "import_tasks", "include_role", "include_tasks", "include_vars", "validate_argument_spec"),
}
LOCAL_CHECKS = ("uri", "wait_for")  # `adaptation` moves these into a container
# Lookups always run on the control machine. These only compute, or read its files.
LOOKUPS = {
    *("config", "csvfile", "dict", "env", "file", "fileglob", "first_found", "indexed_items", "ini"),
    *("inventory_hostnames", "items", "list", "nested", "random_choice", "sequence", "subelements", "template"),
    *("together", "unvault", "varnames", "vars"),
    *("cartesian", "filetree", "flattened"),  # Ansible redirects these to community.general
    *(f"community.general.{name}" for name in ("binary_file", "cartesian", "dependent", "filetree", "flattened")),
    *(f"community.general.{name}" for name in ("merge_variables", "random_string")),
    *(f"ansible.utils.{name}" for name in ("get_path", "index_of", "to_paths")),
}
# So do filters and tests. Those of other collections may start programs, as community.sops.decrypt does.
FILTERS = ("ansible/plugins", "ansible/utils/plugins", "community/general/plugins")
HUMAN_STEP, SERVER_POWER = "human_step", "server_power"  # the lab's roles that work on the control machine


def make_forbidden_action_error(what: str) -> AnsibleError:
    """Return the error for a playbook action that is forbidden because it could affect a real server.

    `what` describes the action, and becomes the first part of the error message.
    """
    return AnsibleError(f"{what}, and {REFUSAL_SUFFIX}")


def strip_collection_prefix(plugin: object) -> str:
    """Remove the prefix `ansible.builtin.` or `ansible.legacy.` from a plugin name."""
    return str(plugin).removeprefix("ansible.builtin.").removeprefix("ansible.legacy.")


def find_ansible_role_defining_task(task: Any) -> str:
    """Return the name of the lab's Ansible role that defines the task, or "" if it is defined elsewhere."""
    source, roles = Path(task.get_path()).resolve(), ANSIBLE / "roles"
    return source.relative_to(roles).parts[0] if source.is_relative_to(roles) else ""


def require_allowed_action(task: Any, *, local: bool) -> None:
    """Raise an error if an Ansible task could run untrusted code on the control machine.

    Action plugins always run on the control machine, so a task for a server may use only Ansible's built-in ones.

    Args:
        task: The Ansible task.
        local: True if the task targets the control machine, False if it targets a server of the replica.
    """
    action = strip_collection_prefix(task.action)
    if local:
        allowed = action in LOCAL_ACTIONS or find_ansible_role_defining_task(task) in (HUMAN_STEP, SERVER_POWER)
    else:
        module = module_loader.find_plugin_with_context(task.action, collection_list=task.collections)
        plugin = action_loader.find_plugin(module.action_plugin or task.action, collection_list=task.collections)
        allowed = action != "fetch" and (not plugin or Path(plugin).resolve().is_relative_to(CORE))
    if not allowed:
        raise make_forbidden_action_error(
            f"`{action}` in the task {task.get_name()!r} would run on the control machine"
        )


def require_allowed_lookup(name: str) -> None:
    """Raise AnsibleError unless this Ansible lookup plugin is on the list of safe lookups."""
    if strip_collection_prefix(name) not in LOOKUPS:
        raise make_forbidden_action_error(f"the lookup `{name}` would run on the control machine")


def require_trusted_plugin(plugin: Path) -> None:
    """Raise AnsibleError unless this Ansible plugin file was installed with the lab.

    Filter and test plugins must also come from an approved collection, because others may start programs.
    """
    other_filter = plugin.parent.name in ("filter", "test") and not any(map(plugin.parents[1].match, FILTERS))
    if other_filter or not _is_installed_with_lab(plugin):
        advice = "" if other_filter else f" (remove the folder {plugin.parent} if no task needs it)"
        raise make_forbidden_action_error(f"the plugin {plugin.name}{advice} would run on the control machine")


def require_trusted_import(source: str | None) -> None:
    """Raise AnsibleError if Ansible would import a Python file of a collection that was not installed with the lab.

    It imports every folder on the way to a role or a plugin. `source` is None for a folder without `__init__.py`.
    """
    if source and not _is_installed_with_lab(Path(source)):
        raise make_forbidden_action_error(f"{source} would run on the control machine")


def require_collection_without_plugins(folder: Path) -> None:
    """Raise AnsibleError if a playbook's own collection has plugins, or gives other plugins new names.

    The rules know actions and lookups by their names, so a new name would bypass them.
    """
    if _is_installed_with_lab(folder):
        return
    for plugin in (*folder.glob("plugins/*.py"), *folder.glob("plugins/*/[!.]*")):
        raise make_forbidden_action_error(f"the plugin {plugin} could run on the control machine")
    runtime = folder / "meta" / "runtime.yml"
    settings = (runtime.exists() and DataLoader().load_from_file(str(runtime))) or {}
    if not isinstance(settings, dict) or settings.get("plugin_routing") or settings.get("import_redirection"):
        raise make_forbidden_action_error(f"{runtime} redirects plugins that could run on the control machine")


def _is_installed_with_lab(path: Path) -> bool:
    return any(path.resolve().is_relative_to(folder) for folder in (CORE.parent, ANSIBLE))
