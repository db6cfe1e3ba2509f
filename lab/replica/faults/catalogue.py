"""Finds the faults: a file here or in a site's `faults/` defines one as FAULT, or several as FAULTS."""

import re
import sys
import traceback
from collections.abc import Mapping
from functools import cache
from importlib import import_module
from pathlib import Path
from types import ModuleType

import lab.replica.faults
from lab.core.errors import BadInput
from lab.core.plugins import DEFAULT_SITE
from lab.core.settings import selected_site_folder
from lab.core.text import Language, _, labelled, local
from lab.replica.docker.servers import SERVER_REQUIREMENTS
from lab.replica.faults.any_unit import make_fault_of_unit
from lab.replica.faults.fault import Fault, RepairerRole


def load_fault_definitions(site: Path | str | None = None) -> Mapping[str, Fault]:
    """Return the definitions of all built-in faults and of a hospital's own faults, sorted by name.

    `site` is the hospital's configuration folder. The default is the folder chosen with `lab --site`.
    Raises BadInput if a fault definition is invalid.
    """
    return _load_all_faults(Path(site) if site else selected_site_folder())


def find_fault(name: str, site: Path | str | None = None) -> Fault | None:
    """Return the fault with this name, also one such as `stop:keepalived`. See `load_fault_definitions`."""
    return load_fault_definitions(site).get(name) or make_fault_of_unit(name)


def chinese_fault_titles_by_name() -> dict[str, str]:
    """Return each fault's Chinese title, by its name."""
    return {name: local(fault.description, Language.ZH) for name, fault in load_fault_definitions().items()}


def fault_title(name: str) -> str:
    """Return a fault's translatable title, or the name itself if it is unknown."""
    fault = find_fault(name)
    return fault.description if fault else name


@cache
def _load_all_faults(site: Path | None) -> Mapping[str, Fault]:
    # Every replica has the default site's application, and so its faults.
    files = _load_package_faults(lab.replica.faults) | _load_package_faults(import_module(f"{DEFAULT_SITE}.faults"))
    for path in _list_python_files(site / "faults") if site else ():
        if path not in files:
            files[path] = _load_site_faults(path)
    by_name: dict[str, Fault] = {}
    for path, faults in files.items():
        for fault in faults:
            if mistake := _find_fault_definition_error(fault, by_name):
                raise BadInput(f"{path.parent.name}/{path.name}: {mistake}")
            by_name[fault.name] = fault
    return dict(sorted(by_name.items()))


def _list_python_files(folder: Path) -> list[Path]:
    return sorted(folder.glob("[!_.]*.py"))


def list_module_faults(module: ModuleType) -> list[Fault]:
    """Return the faults that a module defines as FAULT or FAULTS."""
    return [module.FAULT] if hasattr(module, "FAULT") else list(getattr(module, "FAULTS", ()))


def _load_package_faults(package: ModuleType) -> dict[Path, list[Fault]]:
    files = _list_python_files(Path(package.__path__[0]).resolve())
    return {path: list_module_faults(import_module(f"{package.__name__}.{path.stem}")) for path in files}


def _load_site_faults(path: Path) -> list[Fault]:
    module = ModuleType(f"site_fault_{path.stem}")
    module.__file__, sys.modules[module.__name__] = str(path), module  # dataclasses look their module up
    try:
        exec(compile(path.read_bytes(), path, "exec"), vars(module))
        faults = list_module_faults(module)
    except Exception as error:
        lines = [
            f":{frame.lineno}" for frame in traceback.extract_tb(error.__traceback__) if frame.filename == str(path)
        ]
        raise BadInput(f"faults/{path.name}{''.join(lines[-1:])}: {type(error).__name__}: {error}") from None
    if not faults:
        raise BadInput(_("faults/{}: it defines no fault").format(path.name), todo=_("Write `FAULT = ShellFault(...)`"))
    return faults


def _find_fault_definition_error(fault: object, existing: Mapping[str, Fault]) -> str:
    if not isinstance(fault, Fault):
        return _("{!r} is not a fault. Write `FAULT = ShellFault(...)`").format(fault)
    rules = {
        _("the name is taken. Choose another one"): fault.name not in existing,
        _("use only a-z, 0-9 and '-' in the name"): re.fullmatch(r"[a-z][a-z0-9-]*", str(fault.name)),
        _("`fits` must be a tuple of {}").format(", ".join(SERVER_REQUIREMENTS)): set(fault.fits)
        <= set(SERVER_REQUIREMENTS),
        _("`mended_by` must be one of {}").format(", ".join(RepairerRole)): fault.mended_by in set(RepairerRole),
        _("`clauses` must be a tuple"): not isinstance(fault.clauses, str),
    }
    return next((labelled(fault.name, rule) for rule, satisfied in rules.items() if not satisfied), "")
