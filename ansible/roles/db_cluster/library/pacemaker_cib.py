"""Manage Pacemaker's configuration, the CIB. This Ansible module runs on a cluster node."""

from __future__ import annotations

import os
import shutil
import time
import xml.etree.ElementTree as ET
from copy import deepcopy
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: pacemaker_cib
short_description: Manage Pacemaker's configuration
description:
  - Replaces each section that O(content) contains, and keeps the others.
  - In C(crm_config), it replaces only the given property sets, because Pacemaker stores its own there too.
  - Supports check mode and diff mode.
options:
  content:
    description: A C(<configuration>) element as XML text. It is logged, so it must not contain secrets.
    type: str
    required: true
  state:
    description:
      - V(applied) updates the running cluster.
      - V(initialized) creates the CIB file if there is none. It needs no running cluster.
    type: str
    choices: [applied, initialized]
    default: applied
  timeout:
    description: Seconds to wait for a starting cluster to elect its designated controller (DC).
    type: int
    default: 60
"""
EXAMPLES = """
- name: Apply the cluster configuration
  pacemaker_cib:
    content: "{{ lookup('ansible.builtin.template', 'configuration.xml.j2') }}"
  run_once: true
"""

CIB_FILE = Path("/var/lib/pacemaker/cib/cib.xml")
NEW_CIB = """<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.5" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>"""
UNORDERED = ("configuration", "crm_config", "cluster_property_set", "instance_attributes", "meta_attributes")


def merge(current: ET.Element, desired: ET.Element) -> ET.Element:
    """Return a copy of the current <configuration> with the desired sections."""
    result = deepcopy(current)
    for section in desired:
        existing = result.find(section.tag)
        if existing is None:
            result.append(section)
        elif section.tag == "crm_config":
            managed = {child.get("id") for child in section}
            existing[:] = [*(child for child in existing if child.get("id") not in managed), *section]
        else:
            existing[:] = list(section)
    return result


def normalize(configuration: ET.Element) -> str:
    """Format a configuration so that equivalent ones give the same text."""
    result = deepcopy(configuration)
    for element in result.iter():
        element.text = element.tail = None
        element.attrib = dict(sorted(element.items()))
        if element.tag in UNORDERED:
            element[:] = sorted(element, key=lambda child: (child.tag, child.get("id", "")))
    ET.indent(result)
    return ET.tostring(result, encoding="unicode") + "\n"


def query(module: AnsibleModule) -> ET.Element:
    """Wait until the cluster has a DC, and return its <configuration>."""
    deadline = time.monotonic() + module.params["timeout"]
    while True:
        status, output, error = module.run_command(["cibadmin", "--query"])
        if status == 0 and (cib := ET.fromstring(output)).get("dc-uuid"):
            return next(cib.iterfind("configuration"))
        if time.monotonic() >= deadline:
            module.fail_json(msg=f"The cluster does not answer: {error.strip() or 'no DC was elected'}")
        time.sleep(0.2)


def apply(module: AnsibleModule, desired: ET.Element) -> tuple[str, str]:
    """Update the running cluster. Return its configuration before and after."""
    current = query(module)
    target = merge(current, desired)
    before, after = normalize(current), normalize(target)
    if before != after and not module.check_mode:
        command = ["cibadmin", "--replace", "--scope", "configuration", "--xml-pipe", "--sync-call"]
        status, _, error = module.run_command(command, data=ET.tostring(target, encoding="unicode"))
        if status:
            module.fail_json(msg=f"The cluster refused the configuration: {error.strip()}")
    return before, after


def initialize(module: AnsibleModule, desired: ET.Element) -> tuple[str, str]:
    """Create the CIB file. Return the configuration before and after; both are empty if the file exists."""
    if CIB_FILE.exists():
        return "", ""
    cib = ET.fromstring(NEW_CIB)
    cib[0] = merge(cib[0], desired)
    if not module.check_mode:
        temporary = CIB_FILE.with_suffix(".new")
        temporary.touch(0o600)
        temporary.write_bytes(ET.tostring(cib))
        shutil.chown(temporary, "hacluster", "haclient")
        os.replace(temporary, CIB_FILE)
    return "", normalize(cib[0])


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            "content": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["applied", "initialized"], "default": "applied"},
            "timeout": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    try:
        desired = ET.fromstring(module.params["content"])
    except ET.ParseError as error:
        module.fail_json(msg=f"content is not valid XML: {error}")
    if desired.tag != "configuration":
        module.fail_json(msg=f"content must be a <configuration>, not <{desired.tag}>")
    action = apply if module.params["state"] == "applied" else initialize
    before, after = action(module, desired)
    module.exit_json(changed=before != after, diff={"before": before, "after": after} if module._diff else {})


if __name__ == "__main__":
    main()
