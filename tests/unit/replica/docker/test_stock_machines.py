"""The lab does not rely on the programs, mirrors, fonts or kernel options of the machine on which it was written."""

import ast
import os
import subprocess
import sys
import threading
import zipfile
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace

import pytest
import reportlab

from lab.core import fonts, topology
from lab.core.errors import MachineNotReady
from lab.core.settings import PROJECT, LabSettings
from lab.replica.docker import bug_report, preflight, programs
from lab.replica.docker.execution import CompletedCommand
from lab.replica.docker.secrets import load_or_generate_secrets
from lab.replica.images import apt, installer

pytestmark = pytest.mark.slow


@pytest.fixture
def mirror(tmp_path: Path) -> Iterator[SimpleNamespace]:
    """Provide a web server for the temporary folder; `clients` are the user agents that asked it."""
    clients = []

    class Handler(SimpleHTTPRequestHandler):
        def log_request(self, *_: object) -> None:
            clients.append(self.headers["User-Agent"])

    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Handler, directory=tmp_path)) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield SimpleNamespace(url=f"http://127.0.0.1:{server.server_port}", clients=clients)
        server.shutdown()


@pytest.mark.parametrize(("known", "package"), [("Filename: x", "docker-cli"), ("", "docker.io")])
def test_a_missing_docker_command_is_installed_from_this_releases_package(
    tmp_path, monkeypatch, known, package
) -> None:
    scripts = {"apt-cache": f"echo {known}", "apt-get": f'echo "$@" >{tmp_path}/asked', "ip": "", "nsenter": ""}
    for name, script in scripts.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(programs, "LOCK", tmp_path / "lock")
    with pytest.raises(MachineNotReady, match=f"apt install {package}"):  # this apt installs nothing
        preflight.install_tools_and_raise_inotify_limit(print)
    assert (tmp_path / "asked").read_text().split()[-1] == package


def test_without_root_the_advice_is_sudo_or_the_virtual_machine(monkeypatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    with pytest.raises(MachineNotReady, match="sudo.*vagrant up"):
        preflight.install_tools_and_raise_inotify_limit(print)


def test_a_windows_checkout_has_unix_line_ends_and_needs_no_symbolic_links(tmp_path: Path) -> None:
    git = ["git", "-C", PROJECT, "-c", "core.autocrlf=true"]
    subprocess.run([*git, "checkout-index", f"--prefix={tmp_path}/", "setup.sh", "Makefile"], check=True)
    assert not any(b"\r" in path.read_bytes() for path in tmp_path.iterdir())
    assert "\n120000" not in subprocess.check_output([*git, "ls-files", "--stage"], text=True)


@pytest.mark.parametrize("place", ["PIP_INDEX_URL", "global", "install", "sudo"])
def test_uv_asks_pips_index_first(place: str, mirror, tmp_path: Path, monkeypatch) -> None:
    for name in ("PIP_INDEX_URL", "PIP_CONFIG_FILE", "XDG_CONFIG_HOME", "SUDO_USER", "UV_DEFAULT_INDEX"):
        monkeypatch.delenv(name, raising=False)
    (tmp_path / ".pip").mkdir()
    (tmp_path / ".pip/pip.conf").write_text(f"[{place.replace('sudo', 'global')}]\nindex-url = {mirror.url}\n")
    if place == "sudo":
        monkeypatch.setenv("SUDO_USER", "dba")
        monkeypatch.setattr(os.path, "expanduser", lambda _: str(tmp_path))
    else:
        monkeypatch.setenv(*((place, mirror.url) if place.isupper() else ("HOME", str(tmp_path))))
    installer.install_python_packages(["--target", str(tmp_path / "target"), "six==0"])
    assert mirror.clients[0].startswith("uv/")
    assert mirror.clients[-1].startswith("pip/")


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("a.list", "deb {url}/vendor/debian bookworm main\ndeb [arch=amd64] {url}/debian/ bookworm main contrib"),
        ("a.sources", "Types: deb\nURIs: {url}/debian\nSuites: trixie\nComponents: main"),
        ("ubuntu.sources", "Types: deb\nURIs: {url}/ubuntu/\nSuites: noble\nComponents: main universe"),
        ("cloud.sources", "Types: deb\nURIs: mirror+file://{folder}/mirrors\nSuites: stable\nComponents: main"),
    ],
)
def test_the_apt_mirror_is_found_in_every_form_of_sources(name, content, mirror, tmp_path: Path, monkeypatch) -> None:
    for folder, origin in (("debian", "Debian"), ("vendor/debian", "Vendor")):
        (tmp_path / folder / "dists/bookworm").mkdir(parents=True)
        (tmp_path / folder / "dists/bookworm/Release").write_text(f"Origin: {origin}\nCodename: bookworm\n")
    (tmp_path / "mirrors").write_text(f"{mirror.url}/debian\n")
    (tmp_path / name).write_text(content.format(url=mirror.url, folder=tmp_path) + "\n")
    (tmp_path / "apt.conf").write_text(
        f'Dir::Etc {{ SourceList "/dev/null"; SourceParts "{tmp_path}"; Parts "/dev/null"; }};'
    )
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))
    monkeypatch.delenv("LAB_APT_MIRROR", raising=False)
    assert apt.make_debian_sources_list().endswith(f"] {mirror.url}/debian bookworm main\n")


def test_no_request_to_the_replica_goes_through_the_users_proxy() -> None:
    sources = {path: text for path in (PROJECT / "lab").rglob("*.py") if "httpx." in (text := path.read_text())}
    senders = {f"httpx.{name}" for name in ("get", "post", "put", "request", "stream", "Client", "AsyncClient")}
    assert [
        f"{path}:{node.lineno}"
        for path, text in sources.items()
        for node in ast.walk(ast.parse(text))
        if isinstance(node, ast.Call) and ast.unparse(node.func) in senders
        if not {"trust_env", "transport"} & {keyword.arg for keyword in node.keywords}
    ] == []


def test_the_rehearsals_are_collected_without_the_developers_plugins() -> None:
    options = ["--disable-plugin-autoload", "-plab.rehearsal.pytest_plugin", "--strict-config"]
    command = [sys.executable, "-m", "pytest", *options, "--collect-only", "-qq", "tests/rehearsals"]
    result = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.parametrize(
    "font", ["", str(Path(reportlab.__file__).with_name("fonts") / "Vera.ttf")], ids=["none", "latin"]
)
def test_without_a_chinese_font_there_is_a_warning(font: str, caplog) -> None:
    assert fonts.register_chinese_pdf_font.__wrapped__(font, ()) == fonts.NOT_EMBEDDED
    assert fonts.NO_FONT in caplog.messages


def test_without_kernel_encryption_the_replica_is_unencrypted_and_says_so(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(topology, "EXT4_FEATURES", tmp_path)
    replica = topology.read_topology(LabSettings())
    assert not replica.host("emergency-server").encrypted_image_path
    assert replica.warnings == [topology.NO_ENCRYPTION]


def test_a_bug_report_has_the_logs_and_no_secret(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setenv("LAB_RUNS", str(tmp_path))
    secrets = load_or_generate_secrets(LabSettings(), {"dbserver-a": "10.0.0.1"})
    log = f"ORA-01017 {secrets} http://dba:hunter2@proxy/"
    monkeypatch.setattr(bug_report, "run_in_container", lambda *_, **__: CompletedCommand(0, log, ""))
    bug_report.keep_server_logs(topology.read_topology(LabSettings()), "true")
    log = log.replace("ORA-01017", "after the reset")
    (tmp_path / "procedure" / "2026").mkdir(parents=True)
    (tmp_path / "procedure" / "2026" / "run.json").write_text('{"schema": 9, "real_data": false}')
    (tmp_path / "procedure" / "2026" / "state.json").write_text('{"servers": "PARAMETER", "tables": "a patient"}')
    bug_report.write_bug_report(tmp_path / "a.zip", topology.read_topology(LabSettings()), "true")
    with zipfile.ZipFile(tmp_path / "a.zip") as archive:
        text = b"".join(map(archive.read, archive.namelist())).decode()
    hidden = (secrets["his_password"], secrets["bmc_tls"]["dbserver-a"]["key"].splitlines()[1], "hunter2")
    assert "PARAMETER" in text
    assert "a patient" not in text
    assert "ORA-01017" in text
    assert not any(secret in text for secret in hidden)
