"""A site's own servers in the replica: their places in the lab's inventory, and their addresses.

The application servers and the plain servers get the site's names. The lab's other servers keep theirs, and answer to
the site's as well. Each of production's addresses gets one on the replica's LAN. For example, with `app1` at
192.0.2.101, the replica has `app1` in place of `appserver-1`, and 192.0.2.101 becomes the address of `app1`.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from ipaddress import IPv4Address, IPv4Network
from typing import Any, TypedDict

APPSERVERS, SPARES = "appservers", "spares"
PLAIN_SERVERS, IMAGE_SERVERS = "plain_servers", "image_servers"  # from the lab's Debian, or from a site's image
OWN_GROUPS = (PLAIN_SERVERS, IMAGE_SERVERS)
PLAIN_CLASS = "plain"
# The lab's names for the application servers, by position. Its spare has the number 3.
APPSERVER_NAMES = tuple(f"appserver-{number}" for number in (1, 2, 4, 5, 6, 7))
SPARE_NAME, OTHER_SPARE_NAME = "appserver-3", "spare-appserver"
CLIENT_ADDRESS = "client-address"  # stands for a server in the ledger, and is the target that has this address
FIRST_OWN_NUMBER = 130
ADDRESS = re.compile(r"(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3})(?:/(\d\d?))?(?!\.?\d|\w)")


class SiteServer(TypedDict):
    """A host of a site's inventory.

    Attributes:
        groups: The lab's group that it belongs to, and then the site's groups.
        address: Its `ansible_host` in production: an IP address, a name, or nothing.
        image: The Docker image of a plain server, or nothing for the lab's Debian.
    """

    groups: list[str]
    address: str
    image: str


class SiteServers(TypedDict, total=False):
    """What the replica takes from a site's inventory. It is empty without one.

    Attributes:
        addresses: Production's other IP addresses. Each has the name of the replica's that replaces it, or nothing.
        client_address: The one of production's addresses that the clients use.
        unread: The inventory's files that the site goes without.
    """

    hosts: dict[str, SiteServer]
    addresses: dict[str, str]
    client_address: str
    client_port: int
    unread: list[str]


def add_site_servers(inventory: dict[str, Any], hosts: Mapping[str, SiteServer]) -> dict[str, str]:
    """Put a site's servers into the lab's parsed inventory. Return the server that each other name stands for."""
    groups = inventory["children"]
    members: dict[str, list[str]] = {}
    for name, host in hosts.items():
        members.setdefault(host["groups"][0], []).append(name)
    own = dict(zip(APPSERVER_NAMES, members.pop(APPSERVERS, APPSERVER_NAMES[:2]), strict=False))
    own[SPARE_NAME] = members.pop(SPARES, [OTHER_SPARE_NAME if SPARE_NAME in hosts else SPARE_NAME])[0]
    _replace_appservers(groups, own)
    aliases = {lab_name: name for lab_name, name in own.items() if lab_name != name}
    numbers = list_free_numbers(inventory)
    for group, names in members.items():
        if group not in OWN_GROUPS:
            aliases |= {name: lab for name, lab in zip(names, groups[group]["hosts"], strict=True) if name != lab}
            continue
        # They differ in name and address alone, so one image serves all.
        shared = {"server_class": PLAIN_CLASS, "lab_one_image": True, "common_name": "one of your own servers"}
        entries = {name: {"numbers": {"lan": next(numbers)}, "lab_image": hosts[name]["image"]} for name in names}
        groups[group] = {"vars": shared, "hosts": entries}
    if plain := [name for group in OWN_GROUPS for name in members.get(group, ())]:
        proxies = [f"{{{{ hostvars['{name}'].lab_addresses.lan }}}}" for name in plain]
        groups[APPSERVERS]["vars"] = {**groups[APPSERVERS]["vars"], "app_server_proxies": proxies}
    return aliases


def _replace_appservers(groups: dict[str, Any], own: Mapping[str, str]) -> None:
    """Replace the application servers, the spare and their BMCs. `own` has the site's name for each of the lab's."""
    originals = groups[APPSERVERS]["hosts"] | groups[SPARES]["hosts"]
    bmcs = groups["bmcs"]["hosts"]
    original_bmcs = {name: bmcs.pop(host["bmc"]) for name, host in originals.items()}
    groups[APPSERVERS]["hosts"], groups[SPARES]["hosts"] = {}, {}
    taken = {number for host in _list_hosts(groups, originals, original_bmcs) for number in host["numbers"].values()}
    free = (number for number in range(104, 250) if number not in taken)
    for position, (lab_name, name) in enumerate(own.items()):
        host = originals.get(lab_name) or {
            **originals[APPSERVER_NAMES[position % 2]],
            "numbers": dict.fromkeys(("lan", "management"), next(free)),
        }
        bmc = original_bmcs.get(lab_name) or {"numbers": {"management": next(free)}}
        groups[SPARES if lab_name == SPARE_NAME else APPSERVERS]["hosts"][name] = {**host, "bmc": f"bmc-{name}"}
        bmcs[f"bmc-{name}"] = {**bmc, "powers": name}


def _list_hosts(groups: Mapping[str, Any], *others: Mapping[str, Any]) -> Iterator[dict[str, Any]]:
    for hosts in (*(group["hosts"] for group in groups.values()), *others):
        yield from hosts.values()


def list_free_numbers(inventory: Mapping[str, Any]) -> Iterator[int]:
    """Yield the last numbers of the LAN's addresses that the parsed inventory leaves to a site."""
    taken = {host["numbers"].get("lan") for host in _list_hosts(inventory["children"])}
    taken |= {service["number"] for service in inventory["vars"]["lab_service_addresses"].values()}
    return (number for number in range(FIRST_OWN_NUMBER, 255) if number not in taken)


def parse_address(text: str) -> IPv4Address | None:
    """Return the IPv4 address that a text is, or None if it is none, or cannot be a server's on a network."""
    with suppress(ValueError):
        address = IPv4Address(text)
        return None if address.is_loopback or address.is_multicast or address.is_unspecified else address
    return None


def replace_addresses(text: str, addresses: Mapping[str, str], lan: str) -> str:
    """Replace production's addresses in a text by the replica's, and each network that holds one by `lan`."""

    def replace(match: re.Match[str]) -> str:
        with suppress(ValueError):  # such as 192.0.2.100/24, which is an address with its mask
            network = IPv4Network(match[0])
            if 0 < network.prefixlen < network.max_prefixlen and any(IPv4Address(own) in network for own in addresses):
                return lan
        return addresses.get(match[1], match[1]) + match[0].removeprefix(match[1])

    return ADDRESS.sub(replace, text)
