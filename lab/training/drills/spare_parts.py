"""The spare parts that the vendor's engineer can bring."""

from typing import NamedTuple

from lab.core.text import Text, _


class SparePart(NamedTuple):
    """A replaceable hardware part: its name, and what the server's status light shows if the part fails."""

    name: Text
    lamp: Text


PARTS = {
    "power-supply": SparePart(_("power supply"), _("no light at all")),
    "mainboard": SparePart(_("mainboard"), _("red fault lamp")),
    "cable": SparePart(_("cable"), _("a port's lamp is dark")),
    "disk": SparePart(_("disk"), _("red disk lamp")),
    "controller": SparePart(_("controller"), _("red controller lamp")),
}


def spare_part_for_fault(fault: str, server_class: str) -> str:
    """Return the part that repairs a hardware fault on this class of server."""
    if fault.startswith("cut-"):
        return "cable"
    if server_class in PARTS:
        return server_class
    return {"power": "power-supply", "storage": "disk"}.get(fault.partition("-")[0], "mainboard")
