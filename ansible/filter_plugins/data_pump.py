"""Ansible filters that judge Data Pump's output by the same rules as the lab's programs."""

from __future__ import annotations

from collections.abc import Callable

from lab.services.emergency.datapump import find_losses, summarise_errors


class FilterModule:
    """The class in which Ansible looks for filters."""

    def filters(self) -> dict[str, Callable[[str], object]]:
        """Return the filters by name. Each takes a job's output."""
        return {"data_pump_losses": find_losses, "data_pump_errors": summarise_errors}
