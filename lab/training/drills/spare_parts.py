"""The spare parts that the vendor's engineer can bring."""

from __future__ import annotations

from typing import NamedTuple

from lab.core.text import Text


class Part(NamedTuple):
    """A spare part's name, and the status light that shows its failure."""

    name: Text
    lamp: Text


PARTS = {
    "power-supply": Part(Text("power supply", "电源"), Text("no light at all", "指示灯全灭")),
    "mainboard": Part(Text("mainboard", "主板"), Text("red fault lamp", "故障灯亮红")),
    "cable": Part(Text("cable", "线缆"), Text("a port's lamp is dark", "有网口灯不亮")),
    "disk": Part(Text("disk", "硬盘"), Text("red disk lamp", "硬盘灯亮红")),
    "controller": Part(Text("controller", "控制器"), Text("red controller lamp", "控制器灯亮红")),
}


def part_for(fault: str, server_class: str) -> str:
    """Return the part that repairs a hardware fault on this class of server."""
    if fault.startswith("cut-"):
        return "cable"
    if server_class in PARTS:
        return server_class
    return {"power": "power-supply", "storage": "disk"}.get(fault.partition("-")[0], "mainboard")
