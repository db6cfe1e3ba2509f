"""Two commits of this project or of a site, each with a replica that is built and rehearsed from its own files."""

import json
import os
import re
import signal
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput, StepFailed
from lab.core.ownership import read_file, without_links
from lab.core.settings import PROJECT, LabSettings, state_root_folder
from lab.core.text import COLON, Say, Text, _
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import RunResult
from lab.rehearsal.suites.marks import Rehearsal
from lab.replica.docker.lock import lab_lock
from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import load_run_data
from lab.verify.against.git import resolve_commit, run_git, temporary_checkout

PERFORMER = "lab/verify/against/performer.py"  # each checkout's own
REMOVAL_TIMEOUT_S = 300  # s for the replica's removal
OLDEST_RELEASE = (2, 5, 0)


@contextmanager
def temporary_lab_at_commit(settings: LabSettings, commit: str) -> Iterator[Path]:
    """Yield a checkout of the lab at a commit. Raise BadInput for one whose code this checkout cannot drive."""
    version = "0"
    revision = resolve_commit(PROJECT, commit)
    with suppress(BadInput, LookupError):
        version = tomllib.loads(run_git(PROJECT, "show", f"{revision}:./pyproject.toml"))["project"]["version"]
    if tuple(map(int, re.findall(r"\d+", version))) < OLDEST_RELEASE:
        what = _("{} is older than release {}").format(commit, ".".join(map(str, OLDEST_RELEASE)))
        raise BadInput(what, todo=_("Compare with that release or a later commit"))
    with (
        lab_lock(settings.settings_for_second_lab("verify")),
        temporary_checkout(PROJECT, commit, state_root_folder() / f"{settings.name}-commit") as folder,
    ):
        yield folder


@dataclass
class ComparedGitCheckout:
    """One of two compared Git checkouts, with a subprocess that runs rehearsals using the checkout's code.

    The parent process evaluates the runs, so that the same checks apply to both checkouts.
    """

    name: str
    folder: Path
    say: Say
    log: Path
    runs: Path
    site: str = ""  # the folder of this version of the site
    is_told_timing: bool = False  # if not, its own files choose the timing profile
    load_share: float = 1.0
    _process: subprocess.Popen[str] = field(init=False)

    def __post_init__(self) -> None:
        sources = f"{self.folder}:{self.folder}/lab/standin/src"
        places = {"PYTHONPATH": sources, "LAB_STATE": str(state_root_folder()), "LAB_RUNS": str(self.runs)}
        with open(self.log, "a", opener=without_links) as log:
            self._process = subprocess.Popen(
                [sys.executable, "-P", PERFORMER],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
                cwd=self.folder,
                env={**os.environ, **places, "LAB_SITE": self.site},
                start_new_session=True,  # it is interrupted once, by `running_replica`, however the command is ended
            )

    @contextmanager
    def running_replica(self, settings: LabSettings, *, keep: bool) -> Iterator[None]:
        """Start this checkout's replica, and remove it afterwards unless `keep` is true. Raise StepFailed."""
        options = {
            "engine": settings.engine,
            "size": settings.size,
            "variables": settings.variables,
            "keep": keep,
            "standby": settings.keep_standby,
            "settings": asdict(settings) if self.site else None,
        }
        try:
            self._ask({"name": settings.name, **options})
            yield
        except KeyboardInterrupt:
            with suppress(ProcessLookupError):
                os.killpg(self._process.pid, signal.SIGINT)
            raise
        finally:
            self._remove_replica()

    def rehearse(self, rehearsal: Rehearsal, active_node: str = "") -> RunResult:
        """Run this checkout's version of the rehearsal, and evaluate the run with the current code.

        Raise StepFailed if the checkout's subprocess reports an error or exits.
        """
        request: dict[str, Any] = {
            "procedure": rehearsal.procedure,
            "trigger": rehearsal.trigger,
            "target": rehearsal.target,
        }
        request |= {"active_node": active_node, "runbook": not rehearsal.skip_runbook}
        return self._run_and_evaluate(
            {**request, "timing": rehearsal.timing} if self.is_told_timing else request, rehearsal
        )

    def serve_without_fault(self, scenario: Scenario) -> RunResult:
        """Serve the scenario's clients long enough to measure response times. Raise StepFailed on failure."""
        return self._run_and_evaluate({"rate": scenario.pace.visits_per_second}, scenario)

    def _run_and_evaluate(self, request: dict[str, Any], scenario: Scenario) -> RunResult:
        request = {**request, "seed": scenario.seed, "load_share": self.load_share}
        path = Path(self._ask(request)["run"])
        return RunResult(path, compute_run_verdict(load_run_data(path)), path / "report.html")

    def _remove_replica(self) -> None:
        """Tell the subprocess to remove its replica and exit. Kill the subprocess if that takes too long."""
        assert self._process.stdin is not None
        self._process.stdin.close()
        try:
            self._process.wait(REMOVAL_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()

    def _ask(self, request: dict[str, Any]) -> dict[str, Any]:
        assert self._process.stdout is not None
        self._send(request)
        for line in self._process.stdout:
            answer: dict[str, Any] = json.loads(line)
            if "say" in answer:
                self.say(Text(answer["say"], answer["zh"]))
            elif "error" in answer:
                raise StepFailed(COLON.join((self.name, Text(answer["error"], answer["zh"]))))
            else:
                return answer
        last = (read_file(self.log).decode(errors="replace").strip().splitlines() or [""])[-1]
        what, todo = _("The rehearsals were aborted: {}"), _("See {}")
        raise StepFailed(what.format(self.name), where=last, todo=todo.format(self.log))

    def _send(self, request: dict[str, Any]) -> None:
        with suppress(BrokenPipeError):  # the reason follows
            print(json.dumps(request), file=self._process.stdin, flush=True)
