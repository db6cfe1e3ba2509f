"""The keys of the services' configuration files. A snapshot has only one hash for a whole file.

A key can be the first word of any line, so it may be secret: show or store only those that match READABLE_KEY.
"""

import re
from collections import defaultdict
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor

from lab.replica.docker.changes import hash_with_salt, without_comments
from lab.replica.handle import Replica
from lab.verify.snapshots.leftovers import Setting

ConfigKeys = Mapping[Setting, Mapping[str, str]]  # for each file, each key's values or their hash
FILES = r"/etc/(haproxy/haproxy\.cfg|corosync/corosync\.conf|lab-engine\.env|his/ce\.env|systemd/system[./].*)"
# The access times stay as they are, because they show which files the servers' programs have read.
PRINT_FILES = [
    *("find", "/etc", "-regextype", "posix-extended", "-regex", FILES, "-type", "f", "-printf", r"\0%p\n"),
    *("-exec", "dd", "iflag=noatime", "status=none", "if={}", ";"),
]
KEY = re.compile(r"(no )?((timeout|option|acl) )?[\w.-]*")  # HAProxy has keys of several words
# These keys hold times and sizes.
READABLE_KEY = re.compile(
    r"check|timeout [a-z-]+|maxconn|retries|token|consensus|[A-Z_]+_(TIMEOUT|SIZE|EVERY|LOOKS)|[A-Za-z]+Sec"
)
HAPROXY_CHECK = re.compile(r" (?:check\b|(?:inter|fastinter|downinter|fall|rise) \S+)")


def read_config_keys(replica: Replica) -> ConfigKeys:
    """Read the keys of the configuration files and unit files on all running servers. Raise StepFailed."""
    hosts = [host.name for host in replica.topology.hosts_without_cold_spares]
    with ThreadPoolExecutor(4) as pool:
        outputs = pool.map(lambda host: replica.exec(host, PRINT_FILES).stdout, hosts)
    files = {}
    for host, output in zip(hosts, outputs, strict=True):
        for file in output.split("\0")[1:]:
            path, _newline, text = file.partition("\n")
            files[Setting(host, path)] = parse_config_keys(text)
    return files


def parse_config_keys(text: str) -> dict[str, str]:
    """Return the values of each readable key, with tabs between them, and a hash of the lines of each other key.

    The options for HAProxy's checks of a server have the key `check`.
    """
    lines: dict[str, list[str]] = defaultdict(list)
    for words in map(str.split, without_comments(text.encode()).decode().splitlines()):
        line = " ".join(words)
        if line.startswith(("server ", "default-server ")):
            lines["check"] += HAPROXY_CHECK.findall(line)
            line = HAPROXY_CHECK.sub("", line)
        if not line.startswith("["):  # the heading of a unit's section
            lines[match[0] if (match := KEY.match(line)) else ""].append(line)
    keys = {key: hash_with_salt(repr(values).encode()) for key, values in lines.items()}
    for key in filter(READABLE_KEY.fullmatch, lines):
        keys[key] = "\t".join(line.removeprefix(key).strip(" :=") for line in lines[key])
    return keys


def diff_config_keys(before: ConfigKeys, after: ConfigKeys) -> dict[Setting, list[str]]:
    """Return the keys that differ, for each file that was read."""
    differences = {}
    for file in {*before, *after}:
        old, new = before.get(file, {}), after.get(file, {})
        differences[file] = sorted(key for key in {*old, *new} if old.get(key) != new.get(key))
    return differences
