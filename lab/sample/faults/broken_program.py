"""An application program (CE00, CE01) that runs but misbehaves: it answers with errors, is slow, or leaks memory."""

from __future__ import annotations

import zlib
from dataclasses import dataclass
from pathlib import Path

from lab.core.text import Text
from lab.replica.faults.application_programs import PROGRAMS, ProgramFault, environment, program_processes, unit_of
from lab.replica.faults.fault import Replica
from lab.replica.faults.processes import exists

PATCHES = Path(__file__).parent / "patches"
PLACE = "/run/his-hotfix"  # as an administrator in a hurry would do it; nothing on a server names a fault
# A desk stays with the program that served it last, which is then the other one. So that one is restarted too, as in
# any maintenance, before the patch takes effect.
START = r"""
set -e
unit=$1 place=$2
path=$(systemctl show -p Environment "$unit" | tr ' ' '\n' | sed -n 's/^\(Environment=\)\?PYTHONPATH=//p')
mkdir -p "$place" "/run/systemd/system/$unit.d"
printf %s "$3" > "$place/sitecustomize.py"
chmod -R a+rX "${place%/*}"
printf '[Service]\nEnvironment=PYTHONPATH=%s:%s\n' "$place" "$path" > "/run/systemd/system/$unit.d/hotfix.conf"
systemctl daemon-reload
/opt/his/release restart "$unit" "$4"
touch "$place/now"
"""
STOP = r"""
set -e
unit=$1 place=$2
rm -rf "$place" "/run/systemd/system/$unit.d/hotfix.conf"
rm -f "$3"
systemctl daemon-reload
/opt/his/release restart "$unit"
"""


@dataclass(frozen=True, kw_only=True)
class BreakProgram(ProgramFault):
    """Restarts the program with patched code. patch: a file of `patches/`. ends: whether the program ends after some
    work, by itself or because it is killed."""

    patch: str
    ends: bool
    sample_only: bool = True
    needs_work: bool = True

    def inject(self, lab: Replica, host: str) -> None:
        text = (PATCHES / f"{self.patch}.py").read_text(encoding="utf-8")
        (other,) = set(PROGRAMS) - {self.instance}
        words = [self.unit, self._place, text, unit_of(other)]
        lab.exec(host, ["bash", "-c", START, "break", *words], timeout=60)

    def heal(self, lab: Replica, host: str) -> None:
        if self._is_broken(lab, host):
            memory = f"/run/his-{self.instance[2:]}/ends"
            lab.exec(host, ["bash", "-c", STOP, "mend", self.unit, self._place, memory], timeout=60)

    def shows(self, lab: Replica, host: str) -> str:
        pids = program_processes(lab, host, self.instance) if exists(lab, host, f"{self._place}/now") else []
        patched = any(one.startswith(f"PYTHONPATH={self._place}:") for pid in pids for one in environment(pid))
        return (
            Text("{} runs with the patch in {}", "{} 正带着 {} 中的补丁运行").format(self.instance, self._place)
            if patched
            else ""
        )

    def effect(self, lab: Replica, host: str) -> str:
        if not self.ends:
            return self.shows(lab, host)
        done = lab.exec(host, ["systemctl", "show", "-p", "NRestarts", "--value", self.unit], timeout=10, check=False)
        restarts = int(done.stdout.strip() or 0)
        return (
            Text(
                "the patched {} has ended, restarts by systemd: {}", "打了补丁的 {} 已退出，systemd 重启次数：{}"
            ).format(self.instance, restarts)
            if restarts
            else ""
        )

    def left(self, lab: Replica) -> list[str]:
        """Also while the program is between two starts."""
        return [host for host in self.hosts(lab.topology) if self._is_broken(lab, host)]

    @property
    def _place(self) -> str:
        return f"{PLACE}/{self.instance}-{zlib.crc32(self.patch.encode()) % 1000}"

    def _is_broken(self, lab: Replica, host: str) -> bool:
        return exists(lab, host, self._place)


FAULTS = [
    BreakProgram(
        name=f"{kind}-{ce.lower()}",
        en=f"{ce} {en}",
        zh=f"{ce} {zh}",
        symptom=f"unit-crashed:{unit_of(ce)}" if ends else f"slow:{ce}",
        instance=ce,
        patch=patch,
        ends=ends,
    )
    for kind, en, zh, patch, ends in (
        ("error", "answers with errors only", "对所有请求都报错", "errors", True),
        ("slow", "takes half a second longer for each answer", "每次应答慢半秒", "slow", False),
        ("leak", "leaks memory until it is killed", "内存泄漏，直至被终止", "leak", True),
    )
    for ce in PROGRAMS
]
