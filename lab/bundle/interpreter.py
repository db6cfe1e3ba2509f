"""The Python that a bundle carries, because Debian 12 and 13 have none that is new enough. It is the running one."""

import os
import re
import sys
import sysconfig
import tarfile
from pathlib import Path

from lab.bundle.installer import INTERPRETER
from lab.bundle.packages import run_program
from lab.core.errors import MachineNotReady
from lab.core.text import _

GLIBC = re.compile(r"ld-linux.*|lib(c|dl|m|pthread|resolv|rt|util)\.so\.\d+")
LEFT_OUT = re.compile(r"site-packages|sitecustomize\.py|__pycache__|test|config-.*|_tkinter\..*")


def list_files(prefix: Path = Path(sys.base_prefix)) -> dict[str, Path]:
    """Return the program, the standard library and their shared libraries, by their names in the bundle.

    Raises:
        MachineNotReady: This Python needs libraries of its system, which the target may lack.
    """
    prefix, name = prefix.resolve(), f"python{sysconfig.get_config_var('LDVERSION')}"
    files = {INTERPRETER: prefix / "bin" / name}
    for path in sorted((prefix / "lib" / name).rglob("*")):
        relative = path.relative_to(prefix)
        if path.is_file() and not any(map(LEFT_OUT.fullmatch, relative.parts)):
            files[str(relative)] = path
    linked = run_program("ldd", files[INTERPRETER], *(path for path in files.values() if path.suffix == ".so"))
    for library, found in re.findall(r"(?m)^\s*(\S+) => (.+?)(?: \(0x\w+\))?$", linked):
        if Path(os.path.normpath(found)).parent == prefix / "lib":
            files[f"lib/{Path(found).name}"] = Path(found)
        elif not GLIBC.fullmatch(Path(library).name):
            raise MachineNotReady(
                _("This Python cannot go into a bundle, because it needs {} of this system").format(library),
                where=str(prefix),
                todo=_("Set the lab up with a Python from uv: see docs/how-to/install.md"),
            )
    return files


def write_tarball(target: Path, files: dict[str, Path]) -> None:
    """Pack the result of `list_files`."""
    with tarfile.open(target, "w:gz", compresslevel=1, dereference=True) as archive:
        for name, path in files.items():
            archive.add(path, name)
