"""The timing profiles, which set how long the cluster waits for a silent node during a rehearsal."""

from __future__ import annotations

from enum import StrEnum


class TimingProfile(StrEnum):
    """`default` keeps the replica's own time-outs. With `rac`, a silent node is given up after 30 seconds."""

    DEFAULT = "default"
    RAC = "rac"

    @property
    def misscount_s(self) -> int:
        """The seconds for which this profile makes the cluster wait for a silent node; 0 if it changes nothing."""
        return 30 if self is TimingProfile.RAC else 0
