"""The guard: a playbook has no effect outside the replica.

`rules` says what is allowed. `review` applies the rules to a playbook's text, before anything is built.
`runtime` enforces them inside Ansible, where templates and dynamic includes are known too.
"""

import re

MISSING_ROLE = re.compile(r"the role '.*' was not found", re.IGNORECASE)  # in Ansible's error
REFUSAL_SUFFIX = "the lab never changes a real server. See docs/reference/guard.md"  # the end of every refusal
