"""Faults of the nightly copy to the emergency server: at its source, during the transfer, and at the import.

No fault tells the nightly copy to fail. Each spoils something that the copy relies on; Data Pump, the network or the
clock does the rest. So their proof is that the trap is set; the checker `nightly-copy` judges what it does to a night.
"""

from __future__ import annotations

import json
import subprocess
from contextlib import suppress
from typing import Any

from lab.core.errors import MachineNotReady
from lab.core.text import _
from lab.replica.docker.execution import PATH
from lab.replica.docker.servers import COPIES, EMERGENCY_SETTINGS
from lab.replica.faults.fault import Fault, LabAccessForFaults, RepairerRole
from lab.replica.faults.processes import PROC, get_container_init_pid
from lab.replica.faults.shell import ShellFault

SHADOWS = "/usr/local/sbin"  # comes first in the PATH of systemd's units
SOURCE, SOURCE_SETTINGS = "/usr/local/bin/lab-dump-source", "/etc/lab-dump-source.env"
EXPORT, TRANSFER, IMPORT = ("3.2.1-A",), ("3.2.1-B",), ("3.2.1-C",)
PRELUDE = r"""
program() { printf '#!/bin/bash\n%s\n' "$2" >"$1.new"; chmod 755 "$1.new"; mv -f "$1.new" "$1"; }
put_back() { [ ! -e "$1.before" ] || mv -f "$1.before" "$1"; }
"""
FETCHED = """real={source}.before
case "${{SSH_ORIGINAL_COMMAND:-$*}}" in
  fetch\\ *) {spoil} ;;
  *) exec $real "$@" ;;
esac"""
# Cuts the links after SSH has connected, before any data are sent. The kernel forgets their default route.
CUT = r"""
for word; do [ "$word" != fetch ] || fetch=1; done
[ -n "${fetch:-}" ] || exec $real "$@"
ip route show default >>/run/routes-before-cut
exec $real -o PermitLocalCommand=yes -o "LocalCommand=for one in /sys/class/net/*; do
  [ \$one = /sys/class/net/lo ] || ip link set \${one##*/} down; done" "$@" """
LINKS_UP = """for device in /sys/class/net/*; do ip link set ${device##*/} up; done
[ ! -e /run/routes-before-cut ] || sed 's/^/route replace /' /run/routes-before-cut | ip -batch -
rm -f /run/routes-before-cut"""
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

    def inject(self, lab: LabAccessForFaults, host: str) -> None:
        """Mount a small tmpfs over the dump directory."""
        if not self.describe_if_present(lab, host):
            self._run_in_server_mount_namespace(
                lab, host, "mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", self._dump_directory(lab, host)
            )

    def heal(self, lab: LabAccessForFaults, host: str) -> None:
        """Unmount the small file system (tmpfs) that this fault mounted over the dump directory."""
        if self.describe_if_present(lab, host):
            self._run_in_server_mount_namespace(lab, host, "umount", self._dump_directory(lab, host))

    def describe_if_present(self, lab: LabAccessForFaults, host: str) -> str:
        """Return a message if a file system is mounted over the dump directory, or an empty string otherwise."""
        with suppress(OSError):
            place = self._dump_directory(lab, host)
            for line in (PROC / str(get_container_init_pid(lab, host)) / "mounts").read_text().splitlines():
                if line.split()[1] == place:
                    return _("mounted: {}").format(line)
        return ""

    def _dump_directory(self, lab: LabAccessForFaults, host: str) -> str:
        settings = PROC / str(get_container_init_pid(lab, host)) / "root" / EMERGENCY_SETTINGS.lstrip("/")
        return str(json.loads(settings.read_text())["dumps"])

    def _run_in_server_mount_namespace(self, lab: LabAccessForFaults, host: str, *arguments: str) -> None:
        command = ["nsenter", "-t", str(get_container_init_pid(lab, host)), "-m", *arguments]
        result = subprocess.run(command, capture_output=True, text=True, timeout=10)
        if result.returncode:
            raise MachineNotReady(
                _("The servers' disks cannot be reached"), where=result.stderr.strip(), todo=_("Run the lab as root")
            )


def _make_damaged_dump_fault(damage_command: str, **fields: Any) -> ShellFault:
    """Define a fault that damages the nightly database dump while it is sent to the emergency server.

    `damage_command` is a shell command that runs on the database server and outputs the damaged dump.
    """
    script = FETCHED.format(source=SOURCE, spoil=damage_command)
    return ShellFault(
        fits=("dbserver",),
        clauses=TRANSFER,
        inject=f"{PRELUDE}[ -e {SOURCE}.before ] || cp -a {SOURCE} {SOURCE}.before; program {SOURCE} '{script}'",
        heal=f"{PRELUDE}put_back {SOURCE}",
        shows=f"grep -HoF '{damage_command}' {SOURCE}",
        **fields,
    )


def _make_replaced_program_fault(
    program: str, script: str, *, on_inject: str = "", on_heal: str = "", **fields: Any
) -> ShellFault:
    """Define a fault that replaces a program on the emergency server with a shell script.

    The script can call the original program as `$real`. `on_inject` is an extra shell command to run when the
    fault is injected. `on_heal` is an extra shell command to run when the fault is healed.
    """
    shadow, real = f"{SHADOWS}/{program}", f"real=$(type -aP {program} | grep -v ^{SHADOWS}/ | head -n 1)"
    return ShellFault(
        fits=("emergency",),
        inject=f"{PRELUDE}program {shadow} '{real}\n{script}'\n{on_inject}",
        heal=f"{PRELUDE}rm -f {shadow}\n{on_heal}",
        shows=f'[ "$(PATH={PATH} type -P {program})" = {shadow} ] && echo {program} is now the script {shadow}',
        **fields,
    )


FAULTS = (
    ShellFault(
        name="export-fails",
        description=_("the main database cannot write its export"),
        symptom="nightly-copy:export",
        fits=("dbserver",),
        clauses=EXPORT,
        inject=f". {SOURCE_SETTINGS}; [ -e $DIRECTORY.mode ] || stat -c %a $DIRECTORY >$DIRECTORY.mode\n"
        "chmod 0000 $DIRECTORY",
        heal=f". {SOURCE_SETTINGS}; [ ! -e $DIRECTORY.mode ] || chmod $(cat $DIRECTORY.mode) $DIRECTORY\n"
        "rm -f $DIRECTORY.mode",
        shows=f". {SOURCE_SETTINGS}; stat -c '%A %n' $DIRECTORY | grep ^d---",
    ),
    _make_damaged_dump_fault(
        '$real "$@" | head -c -1024',
        name="dump-truncated",
        description=_("the dump is cut off a kilobyte before its end"),
        symptom="nightly-copy:copy",
    ),
    _make_damaged_dump_fault(
        '{ head -c 20000; head -c 1 | tr "\\000-\\377" "\\001-\\377\\000"; cat; } < <($real "$@")',
        name="dump-damaged",
        description=_("one byte in the middle of the dump is changed"),
        symptom="nightly-copy:copy",
    ),
    _make_replaced_program_fault(
        "ssh",
        CUT,
        on_heal=LINKS_UP,
        name="cut-in-copy",
        description=_("the emergency server's cable is pulled while the dump is being copied"),
        symptom="nightly-copy:copy",
        mended_by=RepairerRole.ENGINEER,
        clauses=TRANSFER,
    ),
    _make_replaced_program_fault(
        "impdp",
        '/usr/local/sbin/lab-engine kill; exec $real "$@"',
        on_heal="systemctl restart emergency-database.service",
        name="import-fails",
        description=_("the emergency server's database crashes when the import begins"),
        symptom="nightly-copy:import",
        clauses=IMPORT,
    ),
    _make_replaced_program_fault(
        "impdp",
        "exec sleep 3600",
        on_inject=f"cp -an {EMERGENCY_SETTINGS} {EMERGENCY_SETTINGS}.before\n"
        f'sed -i \'s/"limit_hours": [0-9.]*/"limit_hours": {SECONDS_LEFT / 3600:.6f}/\' {EMERGENCY_SETTINGS}',
        on_heal=f"put_back {EMERGENCY_SETTINGS}",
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
    ),
)
