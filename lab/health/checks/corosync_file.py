"""A check of Corosync's next start: would a rebooted node join the cluster again?"""

import re

from lab.core.problems import Code
from lab.health.check import ONE_NODE, PACEMAKER, PAIR, Check, Problems, run_part
from lab.health.needed import as_warning
from lab.health.server import HealthCheckTarget

FILE = "/etc/corosync/corosync.conf"
# docs/how-to/real-servers.md allows exactly these two commands in sudoers.
VALIDATE = "corosync -t"
READ_RUNNING = "corosync-cmapctl totem nodelist quorum"
# The validator logs that Corosync is "exiting normally". So it is spared what the running one has started with.
FIND_CHANGES = "find /etc/corosync /usr/sbin/corosync -maxdepth 1 -cnewer /run/corosync.pid"
# A node that differs in one of these cannot join.
NEEDED_TO_JOIN = re.compile(r"totem\.(cluster_name|transport|crypto_\w+|secauth)|nodelist\.node\..*")
# Corosync has these only from its file, so they are compared also where the file has lost them.
NEVER_DERIVED = re.compile(r"totem\.(token|consensus)|nodelist\.node\.\d+\.ring\d_addr|quorum\.device\.model")


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="corosync_file")
def check_corosync_would_start_again(server: HealthCheckTarget) -> Problems:
    """Check that corosync.conf passes `corosync -t`, and agrees with the running Corosync."""
    problems = list(run_part(_validate_changed_file(server)))
    yield from problems
    if not any(problem.code is Code.FILE_INVALID for problem in problems) and server.has_both_nodes_online:
        yield from _compare_with_running(server)


def _validate_changed_file(server: HealthCheckTarget) -> Problems:
    changes = server.run(FIND_CHANGES)
    if (changes.rc or changes.stdout) and (complaint := server.run_validator(VALIDATE)):
        yield Code.FILE_INVALID(FILE, "Corosync", complaint)


def _compare_with_running(server: HealthCheckTarget) -> Problems:
    answer = server.ask("corosync-cmapctl", READ_RUNNING, root=True)
    running = dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", answer, re.MULTILINE))
    saved = parse_corosync_file(server.ask("cat", "cat %s", FILE))
    for key in sorted({*saved, *filter(NEVER_DERIVED.fullmatch, running)}):
        is_compared = key.startswith(("totem.", "nodelist.", "quorum.")) and not key.startswith("totem.interface.")
        if is_compared and saved.get(key) != running.get(key):
            problem = Code.FILE_NOT_LOADED(FILE, key, saved.get(key, "-"), running.get(key, "-"))
            yield problem if NEEDED_TO_JOIN.fullmatch(key) else as_warning(problem)


def parse_corosync_file(text: str) -> dict[str, str]:
    """Return the settings of corosync.conf by the keys of `corosync-cmapctl`, such as `nodelist.node.0.name`."""
    settings = {}
    sections: list[str] = []
    nodes = 0
    for line in map(str.strip, text.splitlines()):
        if line.startswith("#"):
            continue
        if line.endswith("{"):
            sections.append(line.removesuffix("{").strip())
            if sections == ["nodelist", "node"]:
                sections[-1] = f"node.{nodes}"
                nodes += 1
        elif line == "}":
            del sections[-1:]
        elif ":" in line:
            key, value = map(str.strip, line.split(":", 1))
            settings[".".join([*sections, key])] = value
    return settings
