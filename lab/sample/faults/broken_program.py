"""An application program (CE00, CE01) that runs but misbehaves: it answers with errors, is slow, or leaks memory."""

import zlib
from dataclasses import dataclass
from pathlib import Path

from lab.core.shell import ShellScript
from lab.core.text import Text, _
from lab.replica.faults.application_programs import (
    PROGRAMS,
    ApplicationInstanceFault,
    get_systemd_unit_name,
    list_application_pids,
    read_process_environment,
)
from lab.replica.faults.processes import file_exists_on_server
from lab.replica.handle import Replica

PATCHES = Path(__file__).parent / "patches"
HOTFIX_DIR = "/opt/his-hotfix"  # as an administrator in a hurry would do it; nothing on a server names a fault
SCRIPT = ShellScript(__file__, "broken_program.sh")


@dataclass(frozen=True, kw_only=True)
class FaultyApplicationPatch(ApplicationInstanceFault):
    """A fault that patches an application program so that it returns errors, is slow or leaks memory.

    `patch` names a file in `patches/`. `ends` is True if the patched program later exits or is killed.
    """

    patch: str
    ends: bool
    sample_only: bool = True
    needs_work: bool = True
    survives_reboot: bool = True

    def inject(self, replica: Replica, host: str) -> None:
        """Install the faulty patch in one application program, then restart both programs (CE00 and CE01)."""
        text = (PATCHES / f"{self.patch}.py").read_text(encoding="utf-8")
        (other,) = set(PROGRAMS) - {self.instance}
        arguments = [self.unit, self._patch_dir, text, get_systemd_unit_name(other)]
        replica.exec(host, SCRIPT.argv("inject", *arguments), timeout=60)

    def heal(self, replica: Replica, host: str) -> None:
        """Remove the patch and restart the program."""
        drop_in = f"/etc/systemd/system/{self.unit}.d/hotfix.conf"  # a trainee may have removed only the patch
        if self._is_patch_installed(replica, host) or file_exists_on_server(replica, host, drop_in):
            memory = f"/run/his-{self.instance[2:]}/ends"
            replica.exec(host, SCRIPT.argv("heal", self.unit, self._patch_dir, memory), timeout=60)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the application program is running with the faulty patch. Otherwise return ""."""
        pids = (
            list_application_pids(replica, host, self.instance)
            if file_exists_on_server(replica, host, f"{self._patch_dir}/now")
            else []
        )
        patched = any(
            entry.startswith(f"PYTHONPATH={self._patch_dir}:")
            for pid in pids
            for entry in read_process_environment(pid)
        )
        return _("{} runs with the patch in {}").format(self.instance, self._patch_dir) if patched else ""

    def describe_effect(self, replica: Replica, host: str) -> str:
        """Return a message that shows that the faulty patch took effect, or "" if it did not.

        If the patch should crash the program, it counts only after systemd has restarted the program.
        """
        if not self.ends:
            return self.describe_if_present(replica, host)
        command = ["systemctl", "show", "-p", "NRestarts", "--value", self.unit]
        result = replica.exec(host, command, timeout=10, check=False)
        restarts = int(result.stdout.strip() or 0)
        return (
            _("the patched {} has ended, restarts by systemd: {}").format(self.instance, restarts) if restarts else ""
        )

    def leftovers(self, replica: Replica) -> list[str]:
        """List the hosts that still have the patch, even if the program is not running."""
        return [host for host in self.applicable_hosts(replica.topology) if self._is_patch_installed(replica, host)]

    @property
    def _patch_dir(self) -> str:
        return f"{HOTFIX_DIR}/{self.instance}-{zlib.crc32(self.patch.encode()) % 1000}"

    def _is_patch_installed(self, replica: Replica, host: str) -> bool:
        return file_exists_on_server(replica, host, self._patch_dir)


FAULTS = [
    FaultyApplicationPatch(
        name=f"{kind}-{ce.lower()}",
        description=Text("{} {}", "{} {}").format(ce, description),
        symptom=f"unit-crashed:{get_systemd_unit_name(ce)}" if ends else f"slow:{ce}",
        instance=ce,
        patch=patch,
        ends=ends,
    )
    for kind, description, patch, ends in (
        ("error", _("answers with errors only"), "errors", True),
        ("slow", _("takes half a second longer for each answer"), "slow", False),
        ("leak", _("leaks memory until it is killed"), "leak", True),
    )
    for ce in PROGRAMS
]
