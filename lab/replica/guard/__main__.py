"""`python -m lab.replica.guard ARGUMENTS` is ansible-playbook with the guard on from its start, whatever its
configuration.

`python -m lab.replica.guard --review PLAYBOOK` runs nothing; it prints the first objection and exits with 1 if there is
one.
"""

import sys
from pathlib import Path

from ansible.cli.playbook import main
from ansible.errors import AnsibleError

from lab.replica.guard.review import PlaybookReview
from lab.replica.guard.runtime import install

install()
if sys.argv[1] == "--review":
    try:
        PlaybookReview(Path(sys.argv[2])).check()
    except AnsibleError as error:
        print(error)
        sys.exit(1)
else:
    main(["ansible-playbook", *sys.argv[1:]])
