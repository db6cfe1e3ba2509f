"""Search for secrets in a server's world-readable files."""

from lab.provision.hospital import SiteReplica

PLACES = "/etc /opt /usr/local /var/lib /var/log"


def readable_by_everybody(lab: SiteReplica, host: str, text: str, places: str = PLACES) -> str:
    """List the world-readable files under these paths that contain the text, one per line.

    The text goes by standard input and a file that only root reads: xargs takes standard input for itself.
    """
    find = f"find {places} -xdev -type f -perm -o=r -print0 | xargs -0 grep -lF -f $p"
    script = f"umask 077; p=$(mktemp); cat >$p; {find}; rm $p"
    return lab.exec(host, ["sh", "-c", script], stdin=text, check=False).stdout.strip()


def secret(lab: SiteReplica, name: str) -> str:
    """Return one of the lab's secrets; with a dot, one server's: `bmc_passwords.dbserver-a`."""
    name, _, server = name.partition(".")
    value: str = lab.secrets[name][server] if server else lab.secrets[name]
    return value
