"""The cashier's program as a process of its own, as on a PC: started by one command, used through its page."""

import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Self

import httpx

from lab.core.errors import StepFailed
from lab.core.text import _


class CashierProgram:
    """A context manager that runs the cashier's offline charging program as a child process.

    The program listens on a free local port. It also stops when the thread that started it ends.
    """

    def __init__(self, directory: Path) -> None:
        self.directory = directory

    def __enter__(self) -> Self:
        self._errors = tempfile.TemporaryFile("w+")
        command = [
            "setpriv",
            "--pdeathsig",
            "TERM",
            sys.executable,
            "-m",
            "lab.sample.cashier",
            "serve",
            "--no-browser",
        ]
        options = ["--data", str(self.directory), "--port", "0"]
        self.process = subprocess.Popen([*command, *options], stdout=subprocess.PIPE, stderr=self._errors, text=True)
        assert self.process.stdout
        line = self.process.stdout.readline()
        if not line:
            self._errors.seek(0)
            raise StepFailed(_("A cashier's program does not start"), where=self._errors.read().strip()[-500:])
        self.page = httpx.Client(base_url=line.split()[1], timeout=60, trust_env=False)
        return self

    def kill(self) -> None:
        """Kill the cashier's program with SIGKILL, to simulate a power failure of the PC."""
        self.process.kill()
        self.process.wait()

    def __exit__(self, *_: object) -> None:
        self.page.close()
        self.process.terminate()
        self.process.wait(10)
        self._errors.close()
        if self.process.stdout:
            self.process.stdout.close()

    def post_to_api(self, path: str, body: dict[str, Any] | None = None) -> Any:
        """POST to the program's API and return the response body. Raises StepFailed if it is refused."""
        answer = self.page.post(f"/api/{path}", json=body) if body is not None else self.page.post(f"/api/{path}")
        if answer.is_error:
            raise StepFailed(_("The cashier's program refuses {}").format(path), where=answer.text[:300])
        return answer.json() if "json" in answer.headers.get("content-type", "") else answer.content
