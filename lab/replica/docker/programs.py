"""The programs that the lab calls on this machine, and their installation."""

import fcntl
import os
import shutil
import subprocess
from pathlib import Path

from lab.core.errors import MachineNotReady
from lab.core.text import SEMICOLON, Say, _

DEBIAN_KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
# Program or file -> its package. Where releases differ, the first package that apt knows is taken.
PACKAGES = {
    "apparmor_parser": ("apparmor",),
    "docker": ("docker-cli", "docker.io"),
    "dockerd": ("docker.io",),
    "git": ("git",),
    "ip": ("iproute2",),
    "mmdebstrap": ("mmdebstrap",),
    "nsenter": ("util-linux",),
    "ssh": ("openssh-client",),
    "unshare": ("util-linux",),
    DEBIAN_KEYRING: ("debian-archive-keyring",),
}
DNF_PACKAGES = {
    "docker": "docker-ce-cli",
    "dockerd": "docker-ce",
    "git": "git",
    "ip": "iproute",
    "nsenter": "util-linux",
    "ssh": "openssh-clients",
    "unshare": "util-linux",
}
FOR_EVERY_REPLICA = ("docker", "ip", "nsenter")
LOCK = Path("/run/lab-apt.lock")


def require_installed(*programs: str) -> None:
    """Raise MachineNotReady, naming the packages to install, if one of these programs is missing."""
    if missing := _find_missing_programs(programs):
        raise MachineNotReady(
            _("A required program is not installed"), where=", ".join(missing), todo=_advise_installation(missing)
        )


def _advise_installation(missing: list[str]) -> str:
    if shutil.which("apt-get"):
        return _("On Debian or Ubuntu, run `sudo apt install {}`").format(
            " ".join(_find_packages_for_programs(missing))
        )
    if not DNF_PACKAGES.keys() >= set(missing):
        return _("Without apt, give Docker a registry that has Debian's image, or install a bundle")
    advice = _("Run `sudo dnf install {}`").format(" ".join(sorted({DNF_PACKAGES[name] for name in missing})))
    if {"docker", "dockerd"}.isdisjoint(missing):
        return advice
    return SEMICOLON.join([advice, _("first add the repository of Docker CE, because podman does not work")])


def install_missing_programs(*programs: str, say: Say) -> None:
    """Install those of the programs that are missing.

    Raises:
        MachineNotReady: apt failed, or a program is missing and this process has no root rights or no apt.
    """
    if _find_missing_programs(programs) and os.geteuid() == 0 and shutil.which("apt-get"):
        with LOCK.open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # another lab may be installing the same
            if missing := _find_missing_programs(programs):
                say(_("installing {} with apt").format(", ".join(missing)))
                _apt_install(missing)
    require_installed(*programs)


def _apt_install(programs: list[str]) -> None:
    _run_apt("apt-get", "update")  # may fail because of an unrelated source; the installation decides
    packages = _find_packages_for_programs(programs)
    result = _run_apt("apt-get", "install", "-y", "--no-install-recommends", "--no-remove", *packages)
    if result.returncode:
        raise MachineNotReady(
            _("apt could not install {}").format(" ".join(packages)),
            where=(result.stderr or result.stdout).strip().rpartition("\n")[2],
            todo=_("Check apt's sources and proxy"),
        )


def _find_missing_programs(programs: tuple[str, ...]) -> list[str]:
    return [name for name in programs if not (Path(name).exists() if "/" in name else shutil.which(name))]


def _find_packages_for_programs(programs: list[str]) -> list[str]:
    choices = (PACKAGES[name] for name in programs)
    return sorted({next(filter(_is_apt_package_available, names[:-1]), names[-1]) for names in choices})


def _is_apt_package_available(package: str) -> bool:
    return bool(shutil.which("apt-cache")) and "Filename:" in _run_apt("apt-cache", "show", package).stdout


def _run_apt(program: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    command = [program, "-qq", "-o", "DPkg::Lock::Timeout=300", *arguments]  # unattended upgrades hold the lock
    environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
    return subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True)
