"""The guard: a playbook has no effect outside the replica.

`rules` says what is allowed. `review` applies the rules to a playbook's text, before anything is built.
`runtime` enforces them inside Ansible, where templates and dynamic includes are known too.
`adaptation` fits a playbook that was written for production to the replica.
"""

import re

MISSING_ROLE = re.compile(r"the role '.*' was not found", re.IGNORECASE)  # in Ansible's error
REFUSAL_SUFFIX = "the lab never changes a real server. See docs/verdicts.md"  # the end of every refusal
REFUSAL = re.compile(rf'(?<=")[^"]*{REFUSAL_SUFFIX}')  # in the JSON of a task's result
# The environment variables that `adaptation` reads.
ADDRESSES = "LAB_PRODUCTION_ADDRESSES"  # the arguments of `replace_addresses` after the text, as JSON
CONTROL_MACHINE = "LAB_CONTROL_MACHINE"  # the container that stands in for it
NOT_TRIED = "LAB_NOT_TRIED"  # the file that gets a line of JSON for each task that a container cannot perform
