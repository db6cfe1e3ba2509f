"""Which files of a role go into which image.

A file counts for every phase, unless it is known to belong to later ones. It is known if `tasks/main.yml` imports it
with only later tags, or if only such files name it. So `haproxy.cfg.j2`, which only `configure.yml` names, is no input
of `bake`; `defaults/main.yml`, and a template that nothing names, are inputs of all.
"""

import hashlib
import re
from collections.abc import Collection
from pathlib import Path

import yaml

from lab.core.errors import BadInput
from lab.core.settings import ANSIBLE
from lab.core.text import _
from lab.core.yamlsyntax import LOADER
from lab.replica.images.content import hash_values, list_files_except_caches_tests

BAKE, CONFIGURE, RUN = PHASES = ("bake", "configure", "run")  # the roles' tags, in their order
ALWAYS = "always"
NAMED_FOLDERS = ("files", "tasks", "templates")  # Ansible finds the files of the others by itself
EXPRESSION, WORD = re.compile(r"\{\{.*?\}\}"), re.compile(r"[\w@.*-]+")
COMMENT = re.compile(r"^ *#.*", re.MULTILINE)
TAGS = re.compile(r"\btags:[^\n]*(?:\n\s*- [\w\"']+(?=\s))*")


def hash_role(name: str, last_phase: str = RUN) -> str:
    """Hash the names, modes and contents of the files that a role uses up to this phase. Raises BadInput."""
    role = ANSIBLE / "roles" / name
    return hash_values(
        [
            (path.relative_to(role), path.stat().st_mode & 0o111, hashlib.sha256(path.read_bytes()).hexdigest())
            for path in list_role_inputs(role, last_phase)
        ]
    )


def list_role_inputs(role: Path, last_phase: str) -> list[Path]:
    """List the files that a role uses up to this phase. Raises BadInput if its `tasks/main.yml` is no YAML."""
    files = list_files_except_caches_tests(role)
    phases = {ALWAYS, *PHASES[: PHASES.index(last_phase) + 1]}
    main = role / "tasks" / "main.yml"
    later_imports = {path for path in _list_later_imports(main, phases) if path in files and not _has_tag(path, phases)}
    named = {path for path in files if path.relative_to(role).parts[0] in NAMED_FOLDERS and path != main}
    later = _follow_names(later_imports, named)
    later = {path for path in later if path in later_imports or not _has_tag(path, phases)}
    earlier = _follow_names(set(files) - later - {main}, later)
    earlier |= _follow_names({main}.intersection(files), later - later_imports)  # it names all its imports
    return sorted(earlier | set(files) - later)


def _list_later_imports(main: Path, phases: Collection[str]) -> set[Path]:
    """Return the task files that `main` names once, with tags of which none is among `phases`."""
    text = main.read_bytes() if main.is_file() else b""
    try:
        tasks = yaml.load(text, LOADER)
    except yaml.YAMLError as error:
        raise BadInput(_("The role's tasks cannot be read"), where=f"{main}: {' '.join(str(error).split())}") from None
    imports = set()
    for task in (task for task in tasks if isinstance(task, dict)) if isinstance(tasks, list) else ():
        file, tags = str(task.get("ansible.builtin.import_tasks")), task.get("tags")
        is_later = isinstance(tags, list) and tags and not set(map(str, tags)) & set(phases)
        if is_later and text.count(file.encode()) == 1:
            imports.add(main.parent / file)
    return imports


def _has_tag(path: Path, phases: Collection[str]) -> bool:
    return any(set(WORD.findall(tags)) & set(phases) for tags in TAGS.findall(_read(path)))


def _follow_names(start: Collection[Path], candidates: Collection[Path]) -> set[Path]:
    """Return `start`, the candidates that its files name, those that these name, and so on."""
    found, words = set(start), set[str]()
    new = set(start)
    while new:
        for path in new:
            text = _read(path)
            words.update(WORD.findall(text), WORD.findall(EXPRESSION.sub("*", text)))
        new = {path for path in candidates if path not in found and _is_named(path.name, words)}
        found |= new
    return found


def _is_named(name: str, words: Collection[str]) -> bool:
    """Tell whether a file's name is among the words, or is made of two of them, as with `{{ item }}.j2` in a loop."""
    for before, star, after in (word.partition("*") for word in words):
        fits = star and name.startswith(before) and name.endswith(after)
        if fits and name.removeprefix(before).removesuffix(after) in words:
            return True
    return name in words


def _read(path: Path) -> str:
    """Return the text of a file that can name others, without YAML's comments. Programs and copied files cannot."""
    if path.suffix not in (".yml", ".yaml") and "templates" not in path.parts:
        return ""
    text = path.read_bytes().decode(errors="replace")
    return COMMENT.sub("", text) if path.suffix == ".yml" else text
