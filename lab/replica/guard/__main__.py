"""A wrapper of ansible-playbook that always enables the guard.

With `--review PLAYBOOK [INVENTORY]` it runs nothing, but prints the first violation, if any, and exits with 1.
With `--tasks PLAYBOOK INVENTORY` it runs nothing either, but prints one line of JSON: that violation, the tasks,
and the host patterns that match nothing.
"""

import gc
import json
import sys
from contextlib import suppress
from pathlib import Path

from ansible.cli.playbook import main
from ansible.errors import AnsibleError

from lab.replica.guard.adaptation import adapt_playbooks_to_replica
from lab.replica.guard.review import PlaybookSafetyChecker, describe_error
from lab.replica.guard.runtime import restrict_ansible_to_lab_containers
from lab.replica.guard.task_list import PlaybookTaskLister

gc.set_threshold(50_000)  # Ansible forks for each task, and a collection in the child would copy all of its memory
restrict_ansible_to_lab_containers()
adapt_playbooks_to_replica()
if sys.argv[1] == "--review":
    try:
        PlaybookSafetyChecker(*map(Path, sys.argv[2:])).check()
    except AnsibleError as error:
        print(describe_error(error))
        sys.exit(1)
elif sys.argv[1] == "--tasks":
    lister, tasks, problem = PlaybookTaskLister(*map(Path, sys.argv[2:])), list[object](), ""
    try:
        lister.check()
    except AnsibleError as error:
        problem = describe_error(error)
    with suppress(AnsibleError):  # the rest of the playbook can only be read when it runs
        tasks += lister.list_tasks()
    answer = {"problem": problem, "tasks": tasks, "unmatched": lister.unmatched_patterns}
    print(json.dumps(answer, default=lambda _: "{{ unknown }}", skipkeys=True))
else:
    from ansible_mitogen import affinity

    affinity.policy = affinity.Policy()  # on two processors, Mitogen would pin the tasks of all playbooks to one
    main(["ansible-playbook", *sys.argv[1:]])
