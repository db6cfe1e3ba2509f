"""`lab serve` sends its tokens in clear only on loopback."""

import hashlib
import json
import ssl
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx
import pytest

from lab.core.wait import wait_until

pytestmark = pytest.mark.thorough


@pytest.fixture(autouse=True)
def state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setenv("LAB_NAME", "tls")


@contextmanager
def serve(host: str) -> Iterator[dict[str, str]]:
    command = [sys.executable, "-u", "-m", "lab.cli", "serve", "--json", "--port", "0", "--host", host]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            lines = []
            for line in server.stdout:
                lines.append(line)
                if line == "}\n":
                    break
            yield json.loads("".join(lines))
        finally:
            server.terminate()


def log_on(url: httpx.URL) -> httpx.Response:
    return wait_until(lambda: httpx.get(url, verify=False, trust_env=False), 60, "the console")


def test_loopback_needs_no_certificate() -> None:
    with serve("127.0.0.1") as printed:
        url = httpx.URL(printed["instructor"])
        assert (url.scheme, log_on(url).status_code) == ("http", 303)


@pytest.mark.parametrize(("host", "listen_address"), [("0.0.0.0", ""), ("localhost", "0.0.0.0")])
def test_other_addresses_answer_only_over_tls(host: str, listen_address: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("LAB_LISTEN_ADDRESS", listen_address)
    with serve(host) as printed:
        url = httpx.URL(printed["instructor"]).copy_with(host="127.0.0.1")
        assert url.scheme == "https"
        assert "; Secure" in log_on(url).headers["set-cookie"]
        certificate = ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate((url.host, url.port)))
        assert hashlib.sha256(certificate).digest().hex(" ", 4) == printed["fingerprint"]
        with pytest.raises(httpx.TransportError):
            httpx.get(url.copy_with(scheme="http"), trust_env=False)
    assert (tmp_path / "tls" / "secrets" / f"{host}.pem").stat().st_mode & 0o777 == 0o600
    with serve(host) as again:
        assert again["fingerprint"] == printed["fingerprint"]
