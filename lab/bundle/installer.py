"""Install the lab from this bundle, without a network; or check the bundle, or list its contents."""

# This file is the bundle's __main__.py. It imports only the standard library, and Python 3.6 must be able
# to read it, so that an old system gets a clear message.
import argparse
import fcntl
import hashlib
import json
import os
import platform
import shutil
import subprocess
import sys
import zipfile
import zlib
from pathlib import Path
from typing import IO, Any

MANIFEST, IMAGES, PYTHON = "manifest.json", "images.tar.gz", "python.tar.gz"
INTERPRETER = "bin/python3"  # in PYTHON
OLDEST_PYTHON = (3, 10)  # for this file; the lab runs on the bundle's own
COMMAND = Path("/usr/local/bin/lab")
OLDEST_GLIBC = (2, 28)
REQUIRED_PROGRAMS = ("docker", "ip", "nsenter")
# Program or file -> the Debian packages that are installed if it is missing. Debian 12 has no docker-cli.
DEBIAN_PACKAGES = {
    "dockerd": ("docker.io", "apparmor"),
    "docker": ("docker-cli",),
    "git": ("git",),
    "ip": ("iproute2",),
    "nsenter": ("util-linux",),
    "ssh": ("openssh-client",),
    "/usr/share/fonts/truetype/wqy/wqy-microhei.ttc": ("fonts-wqy-microhei",),
}


class BundleError(Exception):
    """A problem with the bundle or with this machine, described in one line."""


def compute_checksum(file: IO[bytes]) -> str:
    """Return the SHA-256 checksum of an open file."""
    checksum = hashlib.sha256()
    for block in iter(lambda: file.read(1 << 20), b""):
        checksum.update(block)
    return checksum.hexdigest()


def read_checked_manifest(bundle: Path) -> Any:
    """Return the bundle's manifest. Raises BundleError if a file in the bundle is changed, missing or added."""
    try:
        with zipfile.ZipFile(bundle) as archive:
            manifest = json.loads(archive.read(MANIFEST))
            expected = manifest["checksums"]
            for name in sorted({*archive.namelist(), *expected} - {MANIFEST}):
                with archive.open(name) as file:
                    if compute_checksum(file) != expected.get(name):
                        raise ValueError(f"wrong checksum of {name}")
    except (OSError, EOFError, KeyError, TypeError, ValueError, RuntimeError, zipfile.BadZipFile, zlib.error) as error:
        raise BundleError(f"{bundle} is damaged or is not a bundle ({error}). Copy it again") from error
    return manifest


def format_contents(manifest: Any) -> str:
    """Return one line for each package and image: where it is in the bundle, its name and its version."""
    return "\n".join("{part:32} {name:40} {version}".format(**entry) for entry in manifest["contents"])


def require_matching_machine(manifest: Any) -> None:
    """Raise BundleError if the bundle cannot be installed on this machine. Nothing is changed."""
    machine = f"{platform.system()} {platform.machine()}"
    if machine != manifest["machine"]:
        raise BundleError(f"The bundle is for {manifest['machine']}, not {machine}. Create one on such a machine")
    if sys.version_info < OLDEST_PYTHON:
        raise BundleError("This Python is too old for the installer. Run it with {}.{} or newer".format(*OLDEST_PYTHON))
    library, version = platform.libc_ver()
    if library != "glibc" or tuple(map(int, version.split(".")[:2])) < OLDEST_GLIBC:
        raise BundleError("The bundle needs glibc {}.{} or newer. Use the virtual machine".format(*OLDEST_GLIBC))
    if not _list_debian_packages(manifest):
        missing = ", ".join(name for name in REQUIRED_PROGRAMS if not shutil.which(name))
        if missing:
            raise BundleError(f"The bundle has no packages for this system. Install these programs first: {missing}")
        _run("Start the Docker engine", "docker", "version")
    if os.geteuid() != 0:
        raise BundleError("The installation needs root. Run it with sudo")
    if COMMAND.exists() and not COMMAND.is_symlink():
        raise BundleError(f"{COMMAND} belongs to another installation. Remove it first")


def install(bundle: Path, manifest: Any, prefix: Path, extra: str) -> None:
    """Install the lab in a folder of its own below `prefix`. The command `lab` is switched to it last."""
    identity = hashlib.sha256(json.dumps([manifest, extra]).encode()).hexdigest()[:12]
    environment, unpacked = prefix / f"{manifest['version']}-{identity}", prefix / ".unpacked-bundle"
    os.umask(0o022)  # the files' modes are part of the images' hashes
    prefix.mkdir(parents=True, exist_ok=True)
    with (prefix / ".lock").open("w") as lock, zipfile.ZipFile(bundle) as archive:
        fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.rmtree(unpacked, ignore_errors=True)
        try:
            archive.extractall(unpacked)
            _install_debian_packages(manifest, unpacked / _debian_folder_name())
            if not (environment / ".finished").exists():
                _install_wheels(unpacked, environment, extra)
            print("loading the images", flush=True)
            load = (environment / "bin/python", "-I", "-m", "lab.bundle.loader", unpacked / IMAGES)
            _run("Check the Docker engine and its disk space", *load, *manifest["images"])
        finally:
            shutil.rmtree(unpacked, ignore_errors=True)
        COMMAND.parent.mkdir(parents=True, exist_ok=True)
        link_documentation(environment, prefix / "documentation")
        _replace_link(COMMAND, environment / "bin/lab")
    print(f"The lab is installed in {environment}. In a folder of your own, run `sudo {COMMAND} rehearse`")


def link_documentation(environment: Path, link: Path) -> None:
    """Point `link` to the installed documentation, and print the path of its first page."""
    resources = next(environment.glob("lib/*/site-packages/lab/_resources"))
    page = resources / "html/index.html"
    if not page.exists():  # a wheel that `pip install .` has built has only the Markdown pages
        page = resources / "docs/index.md"
    _replace_link(link, page.parent)
    print(f"The documentation begins at {link / page.name}")


def _replace_link(link: Path, target: Path) -> None:
    new_link = link.with_name(f".{link.name}.new")
    new_link.unlink(missing_ok=True)
    new_link.symlink_to(target)
    new_link.replace(link)


def _debian_folder_name() -> str:
    return "debian/" + platform.freedesktop_os_release().get("VERSION_CODENAME", "unknown")


def _list_debian_packages(manifest: Any) -> "list[str]":
    """List the bundle's packages for this system. The list is empty on any system but Debian 12 and 13."""
    folder = _debian_folder_name() if shutil.which("apt-get") else None
    return [entry["name"] for entry in manifest["contents"] if entry["part"] == folder]


def _install_debian_packages(manifest: Any, repository: Path) -> None:
    """Install the missing programs, with `repository` as apt's only source. apt's own configuration stays."""
    available, todo = _list_debian_packages(manifest), "Repair this machine's packages, or install Docker yourself"
    unfinished = repository.parents[2] / ".unfinished-packages"  # an unpacked program exists, but does not work yet
    missing = [name for name in DEBIAN_PACKAGES if not (shutil.which(name) or Path("/", name).is_file())]
    packages = {package for name in missing for package in DEBIAN_PACKAGES[name] if package in available}
    if unfinished.exists():
        packages.update(unfinished.read_text().split())
        subprocess.run(["dpkg", "--configure", "--pending"], stdin=subprocess.DEVNULL, capture_output=True)
    if not packages:
        return
    print("installing", ", ".join(sorted(packages)), flush=True)
    (repository / "lists/partial").mkdir(parents=True)
    (repository / "sources.list").write_text(f"deb [trusted=yes] {repository.as_uri()} ./\n")
    apt = ["apt-get", "-qq", "-oDPkg::Lock::Timeout=300", "-oAPT::Sandbox::User=root", "-oDir::Cache::pkgcache="]
    apt += [f"-oDir::Etc::SourceList={repository}/sources.list", "-oDir::Etc::SourceParts=/dev/null"]
    apt += [f"-oDir::State::Lists={repository}/lists", "-oDir::Cache::srcpkgcache="]
    _run(todo, *apt, "update")
    apt += ["install", "--yes", "--no-install-recommends", "--no-remove"]
    if unfinished.exists():
        _run(todo, *apt, "--fix-broken")
    _run(todo, *apt, "--simulate", *packages)
    unfinished.write_text(" ".join(packages))
    _run(todo, *apt, *packages)
    unfinished.unlink()


def _install_wheels(unpacked: Path, environment: Path, extra: str) -> None:
    """Make the Python environment with the bundle's own Python and uv, because a stock Debian has neither."""
    print("installing the Python packages", flush=True)
    shutil.rmtree(environment, ignore_errors=True)
    with zipfile.ZipFile(next(unpacked.glob("wheels/uv-*.whl"))) as wheel:
        program = wheel.extract(next(name for name in wheel.namelist() if name.endswith("scripts/uv")), unpacked)
    os.chmod(program, 0o755)
    uv = (program, "--quiet", "--offline", "--no-config", "--cache-dir", unpacked / "cache")
    todo = f"Check the disk space in {environment.parent}"
    python = environment / "python"
    python.mkdir(parents=True)
    _run(todo, "tar", "-xzf", unpacked / PYTHON, "-C", python, "--no-same-owner", "--no-same-permissions")
    _run(todo, *uv, "venv", "--no-project", "--allow-existing", "--python", python / INTERPRETER, environment)
    wheels = ("--no-index", "--find-links", unpacked / "wheels", f"failover-lab[{extra}]")
    _run(todo, *uv, "pip", "install", "--python", environment / "bin/python", *wheels)
    (unpacked / "libraries").rename(environment / "lab-libraries")
    (environment / ".finished").touch()


def _run(advice_on_failure: str, *command: object) -> None:
    variables = {name: value for name, value in os.environ.items() if not name.startswith("UV_")}
    variables["DEBIAN_FRONTEND"] = "noninteractive"
    arguments = list(map(str, command))
    result = subprocess.run(arguments, env=variables, stdin=subprocess.DEVNULL, capture_output=True, errors="replace")
    if result.returncode:
        cause = " ".join((result.stderr or result.stdout).split())[-400:]
        raise BundleError(f"{Path(arguments[0]).name} failed ({cause}). {advice_on_failure}, and install again")


def main() -> int:
    """Run the bundle's command line, and return the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("action", choices=("install", "check", "list"))
    parser.add_argument("--prefix", type=Path, default="/opt/failover-lab", help="default: %(default)s")
    parser.add_argument("--collections", action="store_true", help="also install all of Ansible's collections")
    arguments, bundle = parser.parse_args(), Path(sys.argv[0])
    os.environ["PATH"] = os.environ.get("PATH", os.defpath) + ":/usr/sbin:/sbin"  # `su` leaves these out
    try:
        manifest = read_checked_manifest(bundle)
        print(format_contents(manifest) if arguments.action == "list" else "all checksums are right", flush=True)
        if arguments.action == "install":
            require_matching_machine(manifest)
            install(bundle, manifest, arguments.prefix.resolve(), "all" if arguments.collections else "papers")
    except (BundleError, OSError) as error:
        print(error, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
