"""Another machine on the hospital's network gets the database's service address and announces it.

As after a laptop with a typed-in address, or a server restored from a backup: RFC 5227 describes what follows.
"""

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.faults.shell import ShellFault

# Adds the address to the LAN interface, and sends a gratuitous ARP.
TAKE = """
import socket, struct, subprocess, sys
address, own = sys.argv[1:]
addresses = subprocess.run(["ip", "-o", "-4", "addr"], capture_output=True, text=True, check=True).stdout
device = next(line.split()[1] for line in addresses.splitlines() if f" {own}/" in line)
subprocess.run(["ip", "addr", "add", f"{address}/24", "dev", device], check=True)
with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as raw:
    raw.bind((device, 0x0806))
    mac, ip = raw.getsockname()[4], socket.inet_aton(address)
    arp = struct.pack("!HHBBH6s4s6s4s", 1, 0x0800, 6, 4, 1, mac, ip, b"\\0" * 6, ip)
    raw.send(b"\\xff" * 6 + mac + struct.pack("!H", 0x0806) + arp)
"""
SCRIPT = ShellScript(__file__, "address_conflict.sh")
FAULT = ShellFault(
    name="address-conflict",
    description=_("another server takes the database's service address, and announces it"),
    symptom="address-conflict",
    fits=("appserver", "emergency"),
    inject=SCRIPT.command("inject", TAKE),
    heal=SCRIPT.command("heal"),
    shows=SCRIPT.command("shows"),
)
