"""Apply the rules to a playbook without running it. What depends on variables is left to `runtime`."""

import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from ansible._internal._datatag._tags import Origin
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.helpers import load_list_of_blocks
from ansible.plugins.loader import init_plugin_loader
from ansible.utils.collection_loader import AnsibleCollectionConfig
from ansible.vars.manager import VariableManager

from lab.core.settings import ANSIBLE
from lab.replica.guard import MISSING_ROLE, rules

LOOKUP = re.compile(r"""(?<![\w.>])(?:lookup|query|q)\s*\(\s*\\?["']([\w.]+)\\?["']\s*[,)]""")
EXPRESSION = re.compile(r"{#.*?#}|({[{%].*?[%}]})", re.DOTALL)  # outside comments


def describe_error(error: AnsibleError) -> str:
    """Return Ansible's message with its file and line. For a file's encoding, Ansible names only a symptom."""
    if isinstance(error.__cause__, UnicodeError):
        return f"The encoding of {error.obj.path} is not UTF-8, which Ansible needs. Save it as UTF-8"
    origin = Origin.get_tag(error.obj) or (error.obj if isinstance(error.obj, Origin) else None)
    return f"{error} ({origin.path}:{origin.line_num})" if origin and origin.path and origin.line_num else str(error)


class PlaybookSafetyChecker:
    """A static check that a playbook, its roles and its includes cannot act outside the replica."""

    def __init__(self, path: Path, inventory: Path = ANSIBLE / "inventory" / "lab" / "hosts.yml") -> None:
        init_plugin_loader()
        self._path, self._loader, self._included = path.absolute(), DataLoader(), set[str]()
        self._inventory_folder = inventory.parent
        self._inventory = InventoryManager(self._loader, [str(inventory)])
        self._context = {"variable_manager": VariableManager(self._loader, self._inventory), "loader": self._loader}

    def check(self) -> None:
        """Raise AnsibleError if the playbook has a syntax error or could act outside the replica."""
        self._validate_plugins_and_load_vars(self._path.parent)
        self._validate_plugins_and_load_vars(self._inventory_folder)
        for collection in _list_configured_collections():
            rules.require_collection_without_plugins(collection)
        AnsibleCollectionConfig.playbook_paths = [str(self._path.parent)]  # only now that its collections are checked
        for play in self._load_plays():
            for name in play.get_vars_files():
                if file := self._find_file_in_folders(name, Path(self._loader.get_basedir())):
                    self._load_file(file)
            for task in self._flatten_tasks(play, [*play.compile(), *play.compile_roles_handlers(), *play.handlers]):
                try:
                    self._require_task_stays_inside_lab(play, task)
                except AnsibleError as error:
                    error.obj = error.obj or task.get_ds()
                    raise
            _require_safe_ansible_lookups(str(play.get_ds()))
        _require_safe_ansible_lookups(str(self._loader._FILE_CACHE))

    def _load_plays(self) -> Iterator[Any]:
        """Yield each play. Meanwhile, roles and files are found from that play's folder, as when it runs."""
        for play in Playbook.load(str(self._path), **self._context).get_plays():
            self._loader.set_basedir(play._included_path or str(self._path.parent))
            yield play

    def _load_file(self, file: Path) -> Any:
        """Load YAML as Ansible does. The loader caches it, and never evaluates a template that was not trusted."""
        return self._loader.load_from_file(str(file), trusted_as_template=True)

    def _require_task_stays_inside_lab(self, play: Any, task: Any) -> None:
        delegate, action = task.delegate_to, rules.strip_collection_prefix(task.action)
        hosts = [delegate] if delegate else re.split(r"[,:\s]+", ",".join(play.hosts))
        connection = {**play.vars, **task.get_vars()}.get("ansible_connection", task.connection)
        local = any(host in rules.LOCALHOST for host in hosts) or (
            not delegate and rules.strip_collection_prefix(connection) == "local"
        )
        if delegate and not local and "{" not in delegate and delegate not in self._inventory.hosts:
            raise rules.make_forbidden_action_error(f"{delegate} is not a container of this lab")
        if "{" not in action:
            rules.require_allowed_action(task, local=local and action not in rules.LOCAL_CHECKS)
        if task.loop_with:
            rules.require_allowed_lookup(task.loop_with)
        if task._role:
            self._validate_plugins_and_load_vars(Path(task._role.get_role_path()))
        _require_safe_ansible_lookups(str(task.get_ds()))
        if action == "template" and (template := self._find_file_used_by_task(task, "src")):
            # Decoded as Ansible does, so that no byte order mark can hide a lookup.
            _require_safe_ansible_lookups("".join(EXPRESSION.findall(template.read_text(errors="replace"))))

    def _validate_plugins_and_load_vars(self, folder: Path) -> None:
        for collection in folder.glob("collections/ansible_collections/*/*"):
            rules.require_collection_without_plugins(collection)
        for plugin in folder.glob("*_plugins/*.py"):
            if plugin.parent.name != "inventory_plugins":  # the lab brings its own inventory
                rules.require_trusted_plugin(plugin)
        for file in folder.glob("*_vars/**/*.y*ml"):
            owner = Path(file.relative_to(folder).parts[1]).stem
            if owner in (*self._inventory.groups, *self._inventory.hosts):
                self._load_file(file)

    def _flatten_tasks(self, play: Any, entries: Iterable[Any]) -> Iterator[Any]:
        for entry in entries:
            if isinstance(entry, Block):
                yield from self._flatten_tasks(play, [*entry.block, *entry.rescue, *entry.always])
            else:
                yield entry
                yield from self._flatten_tasks(play, self._load_included_tasks(play, entry))

    def _load_included_tasks(self, play: Any, task: Any) -> list[Any]:
        """Load the tasks that an `include_role` or `include_tasks` task refers to.

        Return an empty list if the included name depends on a variable. Each include is loaded only once,
        because a file may include itself.
        """
        action, place = rules.strip_collection_prefix(task.action), f"{task.get_path()} {task.args}"
        if place in self._included:
            return []
        self._included.add(place)
        if action == "include_role" and "{{" not in str(task.args):
            return self._load_included_role(play, task)
        if action == "include_tasks" and (file := self._find_file_used_by_task(task, "file")):
            entries = self._load_file(file)
            return list(load_list_of_blocks(entries, play, task.build_parent_block(), task._role, **self._context))
        return []

    def _load_included_role(self, play: Any, task: Any) -> list[Any]:
        """Return a role's blocks and handlers. A role may be missing if it is included only under a condition."""
        try:
            blocks, handlers = task.get_block_list(play, **self._context)
        except AnsibleError as error:
            if MISSING_ROLE.match(str(error)) and _is_conditional(task):
                return []
            raise
        return [*blocks, *handlers]

    def _find_file_used_by_task(self, task: Any, argument: str) -> Path | None:
        name = task.args.get(argument) or task.args.get("_raw_params")
        return self._find_file_in_folders(name, *map(Path, task.get_search_path()), self._path.parent)

    def _find_file_in_folders(self, name: object, *folders: Path) -> Path | None:
        places = (folder / below / str(name) for folder in folders for below in ("", "tasks", "templates", "vars"))
        return next(filter(Path.is_file, places), None)


def _list_configured_collections() -> Iterable[Path]:
    """List the collections on the configured path that Ansible would use: of each name, the first."""
    collections: dict[tuple[str, ...], Path] = {}
    for folder in filter(None, os.environ.get("ANSIBLE_COLLECTIONS_PATH", "").split(":")):
        for collection in Path(folder.removesuffix("/ansible_collections")).glob("ansible_collections/*/*"):
            collections.setdefault(collection.parts[-2:], collection)
    return collections.values()


def _is_conditional(task: Any) -> bool:
    """Tell whether a task, or a block or include around it, has a `when`."""
    return task is not None and (bool(task.when) or _is_conditional(task._parent))


def _require_safe_ansible_lookups(text: str) -> None:
    for name in LOOKUP.findall(text):
        rules.require_allowed_lookup(name)
