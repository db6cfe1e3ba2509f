"""This machine's apt mirror, proxy, credentials and certificate authorities, for apt inside an image build."""

import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

from lab.replica.docker.programs import DEBIAN_KEYRING

SUITE = "bookworm"
AUTHORITIES = Path("/etc/ssl/certs/ca-certificates.crt")
FORGET_CONFIG = 'ENV APT_CONFIG=""'
PROBE_TIMEOUT_S = 15
HOOKS = ("Pre-Invoke", "Post-Invoke", "Post-Invoke-Success")  # of `apt-get update`; a probe must not run them


@dataclass(frozen=True)
class AptConfig:
    """Temporary files that configure apt. They may hold passwords, so they are mounted, never copied into an image.

    Attributes:
        options: An apt.conf that names the other files in its folder.
        sources: A sources.list; None if no mirror is known, and Debian's default applies.
    """

    options: Path
    sources: Path | None

    @property
    def bind_mounts(self) -> tuple[str, ...]:
        """The read-only Docker bind mount that makes the apt configuration files visible in a container."""
        return (f"{self.options.parent}:{self.options.parent}:ro",)

    @property
    def environment(self) -> dict[str, str]:
        """The environment variable APT_CONFIG, which makes apt in a container use this configuration.

        Clear the variable (with FORGET_CONFIG) when the container is saved as an image.
        """
        return {"APT_CONFIG": str(self.options)}


@contextmanager
def temporary_apt_config() -> Iterator[AptConfig]:
    """Yield a temporary apt configuration with this machine's mirror, proxy and credentials. Needs root."""
    with tempfile.TemporaryDirectory(prefix="lab-apt-", dir="/run") as name:
        folder = Path(name)
        options = ['APT::Sandbox::User "root";', 'Acquire::Retries "3";', *make_apt_proxy_config_lines()]
        credentials = [Path("/etc/apt/auth.conf"), *Path("/etc/apt/auth.conf.d").glob("*.conf")]
        for option, filename, content in (
            ("Acquire::https::CaInfo", "ca.crt", _concatenate_existing_files(AUTHORITIES)),
            ("Dir::Etc::netrc", "auth.conf", _concatenate_existing_files(*credentials)),
            ("Dir::Etc::SourceList", "sources.list", sources := make_debian_sources_list()),
        ):
            if content:
                (folder / filename).write_text(content)
                options.append(f'{option} "{folder / filename}";')
        options += ['Dir::Etc::SourceParts "/dev/null";'] if sources else []
        (folder / "apt.conf").write_text("\n".join(options) + "\n")
        yield AptConfig(folder / "apt.conf", folder / "sources.list" if sources else None)


def make_apt_proxy_config_lines() -> list[str]:
    """Return this machine's proxy settings as apt.conf lines.

    Proxies in apt's own configuration override proxies in environment variables.
    """
    options = []
    for scheme in ("http", "https"):
        if proxy := _get_environment_variable(f"{scheme}_proxy"):
            options.append(f'Acquire::{scheme}::Proxy "{proxy}";')
            exempt = tuple(filter(None, re.split(r"[,\s*]+", _get_environment_variable("no_proxy"))))
            hosts = {
                urlsplit(uri).hostname or ""
                for uri in [*_list_repository_urls(), _get_environment_variable("LAB_APT_MIRROR")]
            }
            options += [f'Acquire::{scheme}::Proxy::{host} "DIRECT";' for host in hosts if host.endswith(exempt)]
    return options + re.findall(
        r'(?im)^Acquire::https?::Proxy(?:::\S+)? ".+";$', _read_command_output("apt-config", "dump")
    )


def make_debian_sources_list() -> str:
    """Return the text of a sources.list for Debian 12, or "" if no mirror is found.

    Use $LAB_APT_MIRROR if it is set, or else a mirror from this machine's apt sources. For an Ubuntu
    mirror, try the folders `debian` and `debian-security` on the same server.
    """
    named = _get_environment_variable("LAB_APT_MIRROR").rstrip("/")
    candidates = [named] if named else [re.sub(r"/ubuntu(-ports)?$", "/debian", uri) for uri in _list_repository_urls()]
    candidates = sorted(dict.fromkeys(candidates), key=lambda uri: not uri.endswith("/debian"))
    mirror = named or next((uri for uri in candidates if _is_debian_mirror(uri, SUITE)), "")
    if not mirror:
        return ""
    candidates = [*(uri for uri in candidates if "security" in uri), f"{mirror}-security"]
    security = next((uri for uri in candidates if _is_debian_mirror(uri, f"{SUITE}-security")), "")
    suites = {SUITE: mirror, f"{SUITE}-security": security}
    return "".join(f"deb [signed-by={DEBIAN_KEYRING}] {uri} {suite} main\n" for suite, uri in suites.items() if uri)


def _list_repository_urls() -> Iterator[str]:
    """Yield the URLs of the apt repositories that are configured on this machine."""
    query = ("indextargets", "--no-release-info", "--format", "$(REPO_URI)", "Created-By: Packages", "Component: main")
    for uri in dict.fromkeys(_read_command_output("apt-get", *query).split()):
        addresses = (
            _concatenate_existing_files(Path(uri.removeprefix("mirror+file:")))
            if uri.startswith("mirror+file:")
            else uri
        )
        yield from (address.rstrip("/") for address in re.findall(r"(?m)^https?://\S+", addresses))


def _is_debian_mirror(uri: str, suite: str) -> bool:
    """Tell whether the repository at `uri` offers the suite with `Origin: Debian` in its Release file.

    The suite name alone is not enough, because other vendors also use names such as `bookworm`.
    """
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "sources.list").write_text(f"deb [trusted=yes target=none] {uri} {suite} main\n")
        options = {
            "Dir::Etc::SourceList": folder / "sources.list",
            "Dir::Etc::SourceParts": os.devnull,
            "Dir::State::Lists": folder,
            "Dir::Cache": folder,
            "Acquire::Retries": 0,
        }
        (folder / "apt.conf").write_text("".join(f"#clear APT::Update::{hook};\n" for hook in HOOKS))
        _read_command_output(
            "apt-get", "update", f"-c{folder}/apt.conf", *(f"-o{key}={value}" for key, value in options.items())
        )
        return "Origin: Debian\n" in _concatenate_existing_files(*folder.glob("*Release"))


def _get_environment_variable(name: str) -> str:
    return os.environ.get(name) or os.environ.get(name.upper(), "")


def _concatenate_existing_files(*paths: Path) -> str:
    return "\n".join(path.read_text(errors="replace") for path in paths if path.is_file())


def _read_command_output(*command: str) -> str:
    """Run a command and return its standard output, or "" if the program is missing or times out."""
    proxies = {
        name: _get_environment_variable(name)
        for name in ("http_proxy", "https_proxy", "no_proxy")
        if _get_environment_variable(name)
    }
    with suppress(FileNotFoundError, subprocess.TimeoutExpired):
        return subprocess.run(
            command, env=os.environ | proxies, capture_output=True, text=True, timeout=PROBE_TIMEOUT_S
        ).stdout
    return ""
