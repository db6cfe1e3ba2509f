"""Faults of the nightly copy to the emergency server: at its source, during the transfer, and at the import.

No fault tells the nightly copy to fail. Each spoils something that the copy relies on; Data Pump, the network or the
clock does the rest. So their proof is that the trap is set; the checker `nightly-copy` judges what it does to a night.
"""

import json
import subprocess
from contextlib import suppress
from typing import Any

from lab.core.errors import MachineNotReady
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.docker.execution import PATH
from lab.replica.docker.servers import COPIES, EMERGENCY_SETTINGS
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import PROC, get_container_init_pid
from lab.replica.faults.shell import ShellFault
from lab.replica.handle import Replica

SCRIPT = ShellScript(__file__, "nightly_copy.sh")
EXPORT, TRANSFER, IMPORT = ("3.2.1-A",), ("3.2.1-B",), ("3.2.1-C",)
SECONDS_LEFT = 15
AGE = r"""
import datetime, json, pathlib, sys
verb, state = sys.argv[1], pathlib.Path(sys.argv[2])
copies, moment = state / "copies.json", state / "copies.moment"
record = json.loads(copies.read_text())
current, earlier = record["current"], lambda text: datetime.datetime.fromisoformat(text) - datetime.timedelta(days=3)
if verb == "age" and not moment.exists():
    moment.write_text(current["moment"])
    current["moment"] = earlier(moment.read_text()).isoformat()
aged = moment.exists() and datetime.datetime.fromisoformat(current["moment"]) == earlier(moment.read_text())
if verb == "aged":
    print("the copy in use is of", current["moment"])
    sys.exit(not aged)
if verb == "restore" and moment.exists():
    if aged:
        current["moment"] = moment.read_text()
    moment.unlink()
copies.write_text(json.dumps(record, indent=1, ensure_ascii=False) + "\n")
"""
AGED = f"python3 -c '{AGE}'"
TIMER, NIGHT = "emergency-nightly.timer", "emergency-nightly.service"


class DumpDirectoryFull(Fault):
    """A fault that leaves no room for a dump, by mounting a 4 MiB file system over the dump directory."""

    def inject(self, replica: Replica, host: str) -> None:
        """Mount a small tmpfs over the dump directory."""
        if not self.describe_if_present(replica, host):
            self._run_in_server_mount_namespace(
                replica, host, "mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", self._dump_directory(replica, host)
            )

    def heal(self, replica: Replica, host: str) -> None:
        """Unmount the small file system (tmpfs) that this fault mounted over the dump directory."""
        if self.describe_if_present(replica, host):
            self._run_in_server_mount_namespace(replica, host, "umount", self._dump_directory(replica, host))

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if a file system is mounted over the dump directory, or an empty string otherwise."""
        with suppress(OSError):
            place = self._dump_directory(replica, host)
            for line in (PROC / str(get_container_init_pid(replica, host)) / "mounts").read_text().splitlines():
                if line.split()[1] == place:
                    return _("mounted: {}").format(line)
        return ""

    def _dump_directory(self, replica: Replica, host: str) -> str:
        settings = PROC / str(get_container_init_pid(replica, host)) / "root" / EMERGENCY_SETTINGS.lstrip("/")
        return str(json.loads(settings.read_text())["dumps"])

    def _run_in_server_mount_namespace(self, replica: Replica, host: str, *arguments: str) -> None:
        command = ["nsenter", "-t", str(get_container_init_pid(replica, host)), "-m", *arguments]
        result = subprocess.run(command, capture_output=True, text=True, timeout=10)
        if result.returncode:
            raise MachineNotReady(
                _("The servers' disks cannot be reached"), where=result.stderr.strip(), todo=_("Run the lab as root")
            )


def _make_damaged_dump_fault(function: str, **fields: Any) -> ShellFault:
    """Define a fault that sends the nightly dump through a function of nightly_copy.sh, which damages it."""
    return ShellFault(
        fits=("dbserver",),
        clauses=TRANSFER,
        inject=SCRIPT.command("damage_dumps", function),
        heal=SCRIPT.command("repair_dumps"),
        shows=SCRIPT.command("are_dumps_damaged", function),
        **fields,
    )


def _make_replaced_program_fault(
    program: str, function: str, *, on_inject: str = "", on_heal: str = "", **fields: Any
) -> ShellFault:
    """Define a fault that replaces a program on the emergency server with a function of nightly_copy.sh.

    `on_inject` and `on_heal` are further shell commands.
    """
    return ShellFault(
        fits=("emergency",),
        inject=f"{SCRIPT.command('replace_program', program, function)}\n{on_inject}",
        heal=f"{SCRIPT.command('restore_program', program)}\n{on_heal}",
        shows=SCRIPT.command("is_replaced", program, PATH),
        **fields,
    )


FAULTS = (
    ShellFault(
        name="export-fails",
        description=_("the main database cannot write its export"),
        symptom="nightly-copy:export",
        fits=("dbserver",),
        clauses=EXPORT,
        inject=SCRIPT.command("export_folder", "close"),
        heal=SCRIPT.command("export_folder", "open"),
        shows=SCRIPT.command("export_folder", "is-closed"),
    ),
    _make_damaged_dump_fault(
        "lose_end",
        name="dump-truncated",
        description=_("the dump is cut off a kilobyte before its end"),
        symptom="nightly-copy:copy",
    ),
    _make_damaged_dump_fault(
        "change_byte",
        name="dump-damaged",
        description=_("one byte in the middle of the dump is changed"),
        symptom="nightly-copy:copy",
    ),
    _make_replaced_program_fault(
        "ssh",
        "cut_links",
        on_heal=SCRIPT.command("restore_links"),
        name="cut-in-copy",
        description=_("the emergency server's cable is pulled while the dump is being copied"),
        symptom="nightly-copy:copy",
        mended_by=RepairerRole.ENGINEER,
        clauses=TRANSFER,
    ),
    _make_replaced_program_fault(
        "impdp",
        "crash_database",
        on_heal="systemctl restart emergency-database.service",
        name="import-fails",
        description=_("the emergency server's database crashes when the import begins"),
        symptom="nightly-copy:import",
        clauses=IMPORT,
    ),
    _make_replaced_program_fault(
        "impdp",
        "hang",
        on_inject=SCRIPT.command("shorten_night", EMERGENCY_SETTINGS, f"{COPIES}/copies.json", SECONDS_LEFT),
        on_heal=SCRIPT.command("put_back", EMERGENCY_SETTINGS),
        name="import-hangs",
        description=_("the import hangs, and the copy must be ready in {} s").format(SECONDS_LEFT),
        symptom="nightly-copy:import",
        clauses=IMPORT,
    ),
    DumpDirectoryFull(
        name="dumps-full",
        description=_("the emergency server's disk has no room for a dump"),
        symptom="nightly-copy",
        fits=("emergency",),
        clauses=TRANSFER,
    ),
    ShellFault(
        name="timer-off",
        description=_("the timer of the nightly copy is disabled"),
        symptom=f"unit-disabled:{TIMER}",
        fits=("emergency",),
        clauses=("3.2.1-D",),
        inject=f"systemctl disable --now {TIMER}",
        heal=f"systemctl enable --now {TIMER}",
        shows=f"! state=$(systemctl is-enabled {TIMER}) && echo {TIMER} is $state",
    ),
    ShellFault(
        name="stale-copy",
        description=_("no nightly copy has run for three days"),
        symptom="nightly-copy:stored",
        fits=("emergency",),
        clauses=("3.2.1-D",),
        inject=f"[ -e {COPIES}/copies.json ] || systemctl start {NIGHT}; {AGED} age {COPIES}",  # a new replica has none
        heal=f"[ ! -e {COPIES}/copies.moment ] || {AGED} restore {COPIES}",
        shows=f"{AGED} aged {COPIES}",
        timeout_s=900,  # for that first copy
    ),
)
