"""List the tasks that a playbook may run on the replica, with their arguments, without running it."""

import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from fnmatch import fnmatchcase
from itertools import product
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.inventory.manager import split_host_pattern
from ansible.playbook.block import Block
from ansible.playbook.handler import Handler
from ansible.playbook.helpers import load_list_of_blocks
from ansible.template import Templar, trust_as_template

from lab.replica.guard import rules
from lab.replica.guard.review import PlaybookSafetyChecker

# What Ansible would find on every server.
FACTS = {
    "system": "Linux",
    "os_family": "Debian",
    "distribution": "Debian",
    "distribution_major_version": "12",
    "distribution_version": "12",
    "distribution_release": "bookworm",
    "pkg_mgr": "apt",
    "service_mgr": "systemd",
}
CHOICE = re.compile(r"""{{ *['"]([\w-]+)['"] if (?:(?! else ).)* else ['"]([\w-]+)['"] *}}""")
TEMPLATE = re.compile(r"{[{%].*[%}]}")
Variables = dict[str, Any]


class PlaybookTaskLister(PlaybookSafetyChecker):
    """A reader that follows a playbook's roles, includes, blocks, loops and handlers.

    Attributes:
        unmatched_patterns: After `list_tasks`, the parts of any play's `hosts` that name no server.
    """

    def __init__(self, path: Path, inventory: Path) -> None:
        super().__init__(path, inventory)
        self.unmatched_patterns: list[str] = []
        self._may_be_empty: list[str] = list(self._inventory.groups["all"].vars.get("lab_left_out", ()))
        self._filled_when_running: list[str] = []  # both lists have shell patterns for the names of groups
        self._notified: list[str] = []  # shell patterns too
        self._handlers: list[tuple[Any, Variables, tuple[str, ...]]] = []

    def list_tasks(self) -> Iterator[dict[str, Any]]:
        """Yield the module, arguments, place and target of each task, for each of its hosts and loop items.

        A task is left out only if its `when` is certainly false, and a handler if no listed task notifies it.
        A value that depends on a task's result keeps its `{{ }}`. Raises AnsibleError if the playbook cannot be read.
        """
        facts_by_host: dict[Any, Variables] = {}
        for play in self._load_plays():
            blocks = [*play.compile(), *play.compile_roles_handlers(), *play.handlers]
            for host in self._list_hosts(play):
                facts = {"ansible_facts": FACTS, **{f"ansible_{name}": value for name, value in FACTS.items()}}
                self._play, self._host, self._facts = play, host, facts_by_host.setdefault(host, facts)
                yield from self._follow(blocks, {}, ())
                yield from self._follow_notified_handlers()

    def _follow_notified_handlers(self) -> Iterator[Variables]:
        while due := [entry for entry in self._handlers if self._is_notified(entry[0])]:  # one may notify another
            self._handlers = [entry for entry in self._handlers if not self._is_notified(entry[0])]
            for entry in due:
                yield from self._follow_task(*entry)
        self._handlers.clear()
        self._notified.clear()

    def _is_notified(self, handler: Any) -> bool:
        names = [handler.name or "", handler.get_name(), *_as_list(handler.listen)]
        for name, notified in product(names, self._notified):
            if name == notified or fnmatchcase(name, notified) or fnmatchcase(notified, TEMPLATE.sub("*", name)):
                return True
        return False

    def _list_hosts(self, play: Any) -> list[Any]:
        """Return a play's hosts, with None for those that are known only when it runs."""
        patterns = self._fill_in(play.hosts, self._context["variable_manager"].get_vars(play))
        if "{{" in str(patterns):
            if "hostvars" not in str(patterns) and not self._filled_when_running:
                self.unmatched_patterns.append(patterns if isinstance(patterns, str) else ",".join(patterns))
            return [None]
        self._inventory.clear_caches()
        hosts = list(self._inventory.get_hosts(patterns))
        names = [name.lstrip("!&") for name in split_host_pattern(patterns)]
        empty = [name for name in names if not self._inventory.get_hosts(name)]
        for name in empty:
            if any(fnmatchcase(name.partition("[")[0], group) for group in self._filled_when_running):
                hosts.append(None)
            elif not any(fnmatchcase(name, group) for group in self._may_be_empty):
                self.unmatched_patterns.append(name)
        if not hosts and not empty:  # such as dbservers:&appservers
            self.unmatched_patterns.append(":".join(split_host_pattern(patterns)))
        return hosts

    def _remember_groups(self, module: str, arguments: Variables) -> None:
        """Put the host into the group of a `group_by`, and remember the names that it or an `add_host` could make."""
        for option in sorted(arguments.keys() & {"key", "parents", "groups", "group", "groupname", "name"}):
            values = arguments[option] if isinstance(arguments[option], list) else [arguments[option]]
            for name in map(str, values):
                if module == "add_host" or "{" in name or not self._host:
                    self._filled_when_running += _list_possible_names(name)
                else:
                    self._inventory.add_host(self._host.name, self._inventory.add_group(name.replace(" ", "-")))

    def _follow(self, tasks: Iterable[Any], outer_items: Variables, parents: tuple[str, ...]) -> Iterator[Variables]:
        """Yield these tasks and all that they include. `parents` has the places of the includes that led here."""
        for task in tasks:
            if isinstance(task, Block):
                yield from self._follow([*task.block, *task.rescue, *task.always], outer_items, parents)
            elif not task.implicit and "never" not in task.tags and task.get_path() not in parents:
                if isinstance(task, Handler):
                    self._handlers.append((task, outer_items, parents))
                else:
                    yield from self._follow_task(task, outer_items, parents)

    def _follow_task(self, task: Any, outer_items: Variables, parents: tuple[str, ...]) -> Iterator[Variables]:
        known = self._context["variable_manager"].get_vars(self._play, self._host, task)
        known |= {**self._facts, **outer_items, "ansible_search_path": task.get_search_path()}
        if rules.strip_collection_prefix(task.action) == "group_by":  # also if its `when` is false here
            self._may_be_empty += _list_possible_names(str(task.args.get("key")))
        for item in self._list_loop_items(task, known):
            if not any(self._is_false(condition, known | item) for condition in task.when):
                module = rules.strip_collection_prefix(self._fill_in(task.action, known | item))
                arguments = self._fill_in(task.args, known | item)
                place = f"{Path(task.get_path()).name}: {task.get_name()}"
                host = self._fill_in(task.delegate_to, known | item) or (self._host and self._host.name)
                yield {
                    "module": module,
                    "arguments": arguments,
                    "place": place,
                    "path": task.get_path(),
                    "host": str(host or ""),
                    "is_optional": _is_optional(task),
                    "registers": [*(task.register or ())],
                    "conditions": " ".join(map(str, task.when)),
                }
                for name in _as_list(self._fill_in(task.notify, known | item)):
                    self._notified += [TEMPLATE.sub("*", str(part)) for part in _as_list(name)]
                included = []
                with suppress(AnsibleError):  # it can only be read when it runs; later tasks still count
                    included = self._load_what_task_names(task, module, arguments)
                yield from self._follow(included, outer_items | item, (*parents, task.get_path()))

    def _list_loop_items(self, task: Any, variables: Variables) -> list[Variables]:
        """Return the loop variable of each iteration. Without a loop, or if it is unknown, there is one iteration."""
        items = self._fill_in(task.loop, variables)
        if task.loop_with:
            lookup = {"lab_lookup": task.loop_with, "lab_terms": items if isinstance(items, list) else [items]}
            if rules.strip_collection_prefix(task.action) == "include_vars":  # `with_first_found` then looks in vars/
                folders = task.get_search_path()
                lookup["ansible_search_path"] = [f"{folder}/vars" for folder in folders] + folders
            items = self._fill_in(trust_as_template("{{ query(lab_lookup, *lab_terms) }}"), variables | lookup)
        return [{task.loop_control.loop_var: item} for item in items] if isinstance(items, list) else [{}]

    def _load_what_task_names(self, task: Any, module: str, arguments: Variables) -> list[Any]:
        """Return the tasks that a task includes, and remember the variables and groups that it sets."""
        folders = (Path(task.get_path()).parent, *map(Path, task.get_search_path()), self._path.parent)
        if module == "set_fact":
            self._facts |= arguments
        elif module in ("group_by", "add_host"):
            self._remember_groups(module, arguments)
        elif module == "include_role" and "{{" not in str(arguments):
            include = task.copy()
            include._role_name = arguments.get("name") or arguments.get("role")
            include._from_files = {name: arguments[f"{name}_from"] for name in task._from_files}
            return self._load_included_role(self._play, include)
        elif module in ("include_tasks", "include_vars"):
            file = self._find_file_in_folders(arguments.get("file") or arguments.get("_raw_params"), *folders)
            content = file and self._load_file(file)
            if module == "include_tasks":
                parent = task.build_parent_block()
                return list(load_list_of_blocks(content, self._play, parent, task._role, **self._context))
            if isinstance(content, dict):
                self._facts |= {arguments["name"]: content} if "name" in arguments else content
        return []

    def _fill_in(self, value: Any, variables: Variables) -> Any:
        """Return the value with each template replaced by its result, where that is already known."""
        if isinstance(value, Mapping):
            return {str(name): self._fill_in(part, variables) for name, part in value.items()}
        if isinstance(value, list):
            return [self._fill_in(part, variables) for part in value]
        with suppress(AnsibleError):
            return Templar(self._loader, variables).template(value)
        return value

    def _is_false(self, condition: Any, variables: Variables) -> bool:
        with suppress(AnsibleError):
            return not Templar(self._loader, variables).evaluate_conditional(condition)
        return False


def _is_optional(task: Any) -> bool:
    parent = task._parent
    while parent is not None:
        if isinstance(parent, Block) and parent.rescue:
            return True
        parent = parent._parent
    return bool(task.when or task.ignore_errors or task.failed_when)


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value] if value else []


def _list_possible_names(template: str) -> list[str]:
    """Return shell patterns for the names that a template can give, such as `uses_*` for `uses_{{ manager }}`."""
    choices = (CHOICE.sub(choice, template) for choice in (r"\1", r"\2"))
    return [name.strip() for text in choices for name in TEMPLATE.sub("*", text).split(",")]
