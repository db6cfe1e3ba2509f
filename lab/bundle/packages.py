"""The Python and Debian packages that go into a bundle."""

import os
import re
import shutil
import subprocess
import sys
import zipfile
from email import message_from_string
from importlib.metadata import distribution
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from lab.bundle.installer import DEBIAN_PACKAGES, compute_checksum
from lab.core.errors import StepFailed
from lab.core.settings import DISTRIBUTION, IS_INSTALLED, PROJECT, RESOURCES
from lab.core.text import _
from lab.replica.docker.programs import DEBIAN_KEYRING
from lab.replica.images.apt import SUITE, AptConfig
from lab.replica.images.installer import PIP, make_pip_environment
from lab.replica.images.payload import PIP_PLATFORMS, PROCESSOR

DEBIAN_SUITES = ("bookworm", "trixie")
DEFAULT_SOURCES = f"deb [signed-by={DEBIAN_KEYRING}] http://deb.debian.org/debian {SUITE} main\n"
WRITTEN_BY_PIP = ("INSTALLER", "RECORD", "REQUESTED", "direct_url.json", "uv_cache.json")


def run_program(*command: object, **options: Any) -> str:
    """Run a program, and return its output. Raises StepFailed."""
    arguments = list(map(str, command))
    result = subprocess.run(arguments, stdin=subprocess.DEVNULL, capture_output=True, text=True, **options)
    if result.returncode:
        cause = re.sub(r"://[^/\s]*@", "://", " ".join(result.stderr.split()))[-300:]
        raise StepFailed(
            _("The bundle cannot be written"),
            where=f"{Path(arguments[0]).name}: {cause}",
            todo=_("Check the disk space, the mirrors and the proxy"),
        )
    return str(result.stdout)


def download_wheels(folder: Path) -> None:
    """Download the locked dependencies for this Python. pip checks them against the lock's hashes."""
    options = ["--quiet", "--no-deps", "--require-hashes", "--only-binary=:all:", f"--dest={folder}"]
    options += [f"--platform={name}_{PROCESSOR}" for name in PIP_PLATFORMS]
    run_program(*PIP, "download", *options, "-r", RESOURCES / "requirements.lock", env=make_pip_environment())


def write_own_wheel(folder: Path, scratch: Path) -> None:
    """Write the lab's wheel. Of a checkout, only the files that Git tracks are used."""
    if IS_INSTALLED:
        repack_installed_wheel(DISTRIBUTION, folder)
        return
    source = scratch / "source"
    for name in run_program("git", "-c", f"safe.directory={PROJECT}", "ls-files", "-z", cwd=PROJECT).split("\0"):
        if (PROJECT / name).is_file():
            (source / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(PROJECT / name, source / name)
    options = ["--quiet", "--wheel", "--no-create-gitignore", f"--python={sys.executable}"]
    options += ["--no-build-isolation"] if find_spec("hatchling") else []
    environment = make_pip_environment() | {"LAB_WHEEL_HTML": str(build_documentation(source, scratch))}
    run_program(sys.executable, "-m", "uv", "build", *options, "-o", folder, cwd=source, env=environment)


def build_documentation(source: Path, scratch: Path) -> Path:
    """Build the documentation site of the checkout `source`, and return its folder. Raises StepFailed.

    If Sphinx is missing, it is installed below `scratch`, so that the lab's own environment does not change.
    """
    tools, html, environment = scratch / "sphinx", scratch / "html", make_pip_environment()
    if not all(map(find_spec, ("sphinx", "myst_parser", "furo"))):
        lock = source / "docs/requirements.lock"
        install = (*PIP, "install", "--quiet", "--no-compile", "--require-hashes")
        run_program(*install, "--target", tools, "-r", lock, env=environment)
        environment["PYTHONPATH"] = str(tools)
    options = ("--quiet", "--conf-dir", source / "docs", "--doctree-dir", scratch / "doctrees")
    run_program(sys.executable, "-B", "-m", "sphinx", *options, source, html, env=environment)
    return html


def repack_installed_wheel(name: str, folder: Path) -> None:
    """Pack the files of an installed pure-Python distribution into a wheel in `folder`."""
    installed = distribution(name)
    stem, record = f"{name.replace('-', '_')}-{installed.version}", ""
    with zipfile.ZipFile(folder / f"{stem}-py3-none-any.whl", "w", zipfile.ZIP_DEFLATED) as wheel:
        for file in installed.files or ():
            if file.hash and file.parts[0] != ".." and file.name not in WRITTEN_BY_PIP:
                wheel.write(file.locate(), str(file))
                record += f'"{file}",{file.hash.mode}={file.hash.value},{file.size}\n'
        wheel.writestr(f"{stem}.dist-info/RECORD", f"{record}{stem}.dist-info/RECORD,,\n")


def download_debian_packages(suite: str, apt: AptConfig, folder: Path, scratch: Path) -> dict[str, str]:
    """Make `folder` an apt repository with Docker, the lab's other programs and all their dependencies.

    Returns:
        The version of each package, by name.
    """
    state = scratch / suite
    for path in (state / "lists/partial", state / "archives/partial", state / "empty", folder):
        path.mkdir(parents=True)
    (state / "status").touch()  # no package counts as installed
    sources = apt.options.with_name(f"{suite}.list")  # it may hold a password
    sources.write_text((apt.sources.read_text() if apt.sources else DEFAULT_SOURCES).replace(f" {SUITE}", f" {suite}"))
    config = state / "apt.conf"  # read first, so that this machine's hooks and pins are not read at all
    config.write_text(f'Dir::Etc::Parts "{state}/empty"; Dir::Etc::PreferencesParts "{state}/empty";\n')
    command = ["apt-get", "-qq", f"-c{apt.options}", "-oAcquire::Languages=none"]
    command += [f"-oDir::Etc::SourceList={sources}", f"-oDir::Etc::SourceParts={state}/empty"]
    command += [f"-oDir::State={state}", f"-oDir::Cache={state}", f"-oDir::State::status={state}/status"]
    names = {name for names in DEBIAN_PACKAGES.values() for name in names}
    names -= {"docker-cli"} if suite == "bookworm" else set()
    environment = os.environ | {"APT_CONFIG": str(config)}
    run_program(*command, "update", "--error-on=any", env=environment)
    run_program(*command, "install", "--download-only", "--no-install-recommends", *names, env=environment)
    versions, index = {}, []
    for download in sorted(state.glob("archives/*.deb")):
        path = download.rename(folder / download.name.replace("%3a", "_"))
        control = run_program("dpkg-deb", "--field", path)
        fields = message_from_string(control)
        versions[fields["Package"]] = fields["Version"]
        with path.open("rb") as file:
            checksum = compute_checksum(file)
        index.append(f"{control}Filename: ./{path.name}\nSize: {path.stat().st_size}\nSHA256: {checksum}\n")
    (folder / "Packages").write_text("\n".join(index))
    return versions
