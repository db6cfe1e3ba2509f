"""What a verdict on each database engine proves about the hospital's Oracle, and what it does not."""

from lab.core.text import _
from lab.core.timing import TimingProfile

SIMULATED = _("includes steps for people, which were simulated and took no real time; real staff need longer")
NO_RAC = _(
    "The replica's pair is not RAC: one instance is open at a time, as in RAC One Node. It offers clients SCAN, VIPs "
    "and services as RAC does, so real connect strings can be tried. There is no Cache Fusion, FAN, TAF or Application "
    "Continuity, sequences are ordered, and no session survives on the other node."
)
TIMING_NOTES = {
    TimingProfile.DEFAULT: _(
        "Timing profile default: the cluster had its own time-outs. RAC waits 30 seconds for a silent node, and "
        "its clients may wait much longer."
    ),
    TimingProfile.RAC: _(
        "Timing profile rac: the cluster was set to wait 30 seconds for a silent node, as RAC does (misscount), and "
        "the limit for that profile applied. The times are still not those of a real RAC."
    ),
}
EDITION_LIMITS = _(
    "It is limited to 2 CPU threads, 2 GB of memory and 12 GB of data, so its times are not those of the hospital's "
    "server, and the limits on outages are 35 seconds longer than the plan's."
)
NOTES = {
    "standin": _(
        "The database was the lab's stand-in: PostgreSQL behind a server that speaks Oracle's network protocol. "
        "The connect descriptors, the SQL, the cluster, the storage, the application and the "
        "playbook's steps were really exercised. Oracle's own crash recovery, its speed and its Data Pump were not."
    ),
    "oracle-xe": _("The database was Oracle Database XE 21c. {}").format(EDITION_LIMITS),
    "oracle-free": _("The database was Oracle Database Free 23. {}").format(EDITION_LIMITS),
}
LAB_CLIENT = _(
    "The lab's own database client ran: a patched python-oracledb, with the lab's pool and reconnection. "
    "It does not show how an unchanged driver recovers; python-oracledb's own pool can stay down after a node freezes."
)
SITE_CLIENT = _("The site's application ran with its own database driver and pool.")
UNKNOWN_CLIENT = _("The run did not record which database client ran.")
TIMEOUTS = _(" Its time-outs, in seconds: ")
TIMEOUT_NAMES = {
    "call_timeout": _("database call"),
    "connect_timeout": _("logon attempt"),
    "request_timeout": _("whole request"),
    "transport_connect_timeout": _("TCP connection"),
}
NO_TIMEOUTS = _(" Its time-outs are not known.")
FOUND_SETTINGS = _(" Found in its files and logs, and perhaps not all in use: ")
CLIENT_PHRASES = (
    LAB_CLIENT,
    SITE_CLIENT,
    UNKNOWN_CLIENT,
    TIMEOUTS,
    NO_TIMEOUTS,
    FOUND_SETTINGS,
    *TIMEOUT_NAMES.values(),
)
NO_DATA_GUARD = _(
    "The standby is not Data Guard. It is PostgreSQL's streaming replication on the stand-in, and shipped archived "
    "logs on XE and Free, so its lag and its times are not those of the hospital. The hospital's plan has no steps for "
    "the disaster-recovery centre; the steps are the lab's own."
)
UNKNOWN = _("The run names no known database engine, so nothing can be said of what it proves about Oracle.")


def describe_engine_limitations(engine: str) -> str:
    """Return a text that explains how this test database engine differs from the production Oracle."""
    return NOTES.get(engine, UNKNOWN)
