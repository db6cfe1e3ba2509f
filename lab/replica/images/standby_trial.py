"""A smoke test of the engine's standby on two temporary servers, with the replica's brokers but no cluster."""

import json
import time
from dataclasses import dataclass, field

from lab.core.errors import LabError, StepFailed
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.docker.execution import run_in_container
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.golden import ON_A_VOLUME, GoldenImageBuilder
from lab.replica.images.trial import read_container_address, run_on_smoke_test_server
from lab.services.standby.state import DR, MAIN, PORT, WITNESS

SETTINGS = "/etc/lab-standby/settings.json"
TIMEOUT_S = 120.0
NO_WITNESS = "127.0.0.1:1"  # it refuses at once, and a silent witness stops nothing
CREATE_TABLE = "CREATE TABLE trial.standby_rows (id NUMBER);"


@dataclass
class StandbySmokeTest:
    """A test that creates a standby, switches over, fails over, and reinstates. It stops at the first failure.

    Attributes:
        seconds: The duration of each step that passed.
        failed_step: The name of the step that failed, or "".
        problem: Its error message.
        log: The last lines of both databases' logs, if a step failed.
    """

    builder: GoldenImageBuilder
    seconds: dict[str, float] = field(default_factory=dict)
    failed_step: str = ""
    problem: str = ""
    log: str = ""
    _servers: dict[str, str] = field(default_factory=dict)

    def run(self, primary: str) -> None:
        """Test creating a standby, switchover, failover and reinstating the old primary, in this order.

        `primary` is a container whose database `EngineSmokeTest` has recovered and stopped.
        """
        golden = self.builder
        steps = {
            "create": self._create_standby,
            "switchover": self._switch_over,
            "failover": self._fail_over,
            "reinstate": self._read_and_reinstate_old_primary,
        }
        with golden.temporary_volume("standby") as volume, golden.temporary_server(volume, "standby") as standby:
            self._servers = {MAIN: primary, DR: standby}
            try:
                for name, step in steps.items():
                    golden.say(_("trying the standby: {}").format(name))
                    began = time.monotonic()
                    step()
                    self.seconds[f"standby {name}"] = round(time.monotonic() - began, 1)
            except LabError as error:
                self.failed_step = f"standby {name}"
                self.problem = _("the standby does not work on this engine ({}): {}").format(
                    name, error.format_one_line()
                )
                command = [get_engine(golden.topology.settings.engine).command_by_database_action["log"]]
                self.log = "".join(
                    run_in_container(server, command, check=False).stdout for server in (primary, standby)
                )

    def _create_standby(self) -> None:
        addresses = {
            site: f"{read_container_address(self.builder, name)}:{PORT}" for site, name in self._servers.items()
        }
        settings = json.loads(self._run_command_on_site(MAIN, f"cat {SETTINGS}")) | {
            "addresses": addresses | {WITNESS: NO_WITNESS}
        }
        self._run_command_on_site(MAIN, "lab-engine start")
        self._run_command_on_site(DR, "lab-storage attach")
        for site in self._servers:
            self._run_command_on_site(site, f"tee {SETTINGS}", json.dumps(settings | {"site": site}))
            self._run_command_on_site(site, f"systemd-run {' '.join(ON_A_VOLUME)} lab-standby serve")
        wait_until(
            lambda: all(self._run_command_on_site(site, f"ss -Hltn sport = :{PORT}") for site in self._servers),
            TIMEOUT_S,
            _("both data centres to start"),
        )
        self._run_command_on_site(MAIN, "lab-standby create")

    def _switch_over(self) -> None:
        self._run_sql_as_sysdba(MAIN, CREATE_TABLE)
        self._commit_test_row(MAIN)
        self._run_command_on_site(MAIN, f"lab-standby switchover --to {DR}")
        self._require_row_count(DR, 1)

    def _fail_over(self) -> None:
        """Test that a failover keeps a row that reached the standby, and loses one committed with transport off."""
        self._commit_test_row(DR)
        committed = time.monotonic()

        def is_applied() -> bool:
            age_s = time.monotonic() - committed
            status = run_in_container(self._servers[MAIN], ["lab-standby", "status", "--json"], check=False)
            lag_s = json.loads(status.stdout)["sites"][MAIN].get("lag_s")
            return lag_s is not None and lag_s < age_s

        wait_until(is_applied, TIMEOUT_S, _("the standby to catch up"), interval=2)
        self._run_command_on_site(MAIN, "lab-standby edit --transport off")
        self._commit_test_row(DR)
        self._run_command_on_site(MAIN, f"lab-standby failover --to {MAIN}")
        self._run_command_on_site(MAIN, "lab-standby open")
        self._require_row_count(MAIN, 2)

    def _read_and_reinstate_old_primary(self) -> None:
        self._run_command_on_site(MAIN, "lab-standby edit --read-only on")
        self._require_row_count(DR, 3)
        self._run_command_on_site(MAIN, "lab-standby reinstate --discard")

    def _commit_test_row(self, site: str) -> None:
        self._run_sql_as_sysdba(site, "INSERT INTO trial.standby_rows VALUES (1);\nCOMMIT;")

    def _require_row_count(self, site: str, expected: int) -> None:
        if (count := self._run_sql_as_sysdba(site, "SELECT COUNT(*) FROM trial.standby_rows;")) != str(expected):
            raise StepFailed(_("Site {} has {} test rows instead of {}").format(site, count, expected))

    def _run_sql_as_sysdba(self, site: str, statements: str) -> str:
        script = f"WHENEVER SQLERROR EXIT FAILURE\nSET HEADING OFF FEEDBACK OFF\n{statements}\nEXIT\n"
        return self._run_command_on_site(site, "sqlplus -s / as sysdba", script)

    def _run_command_on_site(self, site: str, command: str, stdin: str = "") -> str:
        return run_on_smoke_test_server(self._servers[site], *command.split(), stdin=stdin).stdout.strip()
