"""Those settings of Pacemaker's resources that say where something is. The others may be passwords."""

from collections import defaultdict

from lab.health.server import HealthCheckTarget

STICKINESS = "resource-stickiness"
NAMES = ("ip", "ipaddr", "ipport", "systems_uri", "plug", "port", "pcmk_host_map", "nic", STICKINESS)
DEFAULTS = ""  # the owner of what `rsc_defaults` sets
# docs/how-to/real-servers.md allows exactly this command in sudoers. Each setting follows its owner in the answer.
NAMED = 'contains("{}",@name)'.format("/".join(NAMES))
READ_PARAMETERS = f"cibadmin --query --no-children --xpath '//group|//primitive|//rsc_defaults|//nvpair[{NAMED}]'"


def read_parameters(server: HealthCheckTarget) -> dict[str, dict[str, str]]:
    """Return the settings in `NAMES` by resource id. What follows a group's members counts as its last member's."""
    parameters: dict[str, dict[str, str]] = defaultdict(dict)
    owned: dict[str, str] = {}
    for element in server.ask_for_xml(READ_PARAMETERS).iter():
        if element.tag != "nvpair":
            owned = parameters[DEFAULTS if element.tag == "rsc_defaults" else element.get("id", element.tag)]
        elif element.get("name") in NAMES:
            owned[element.attrib["name"]] = element.get("value", "")
    return parameters
