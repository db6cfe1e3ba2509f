"""What a verdict on each database engine proves about the hospital's Oracle, and what it does not."""

from __future__ import annotations

from lab.core.text import Text

SIMULATED = Text(
    "includes steps for people, which were simulated and took no real time; real staff need longer",
    "含人工步骤；这些步骤由程序模拟，未计入真人所需的时间",
)
NO_RAC = Text(
    "It has no RAC: the pair was an active/passive cluster over shared storage. It is limited to 2 CPU threads, 2 GB "
    "of memory and 12 GB of data, so its times are not those of the hospital's server, and the limits on outages are "
    "35 seconds longer than the plan's.",
    "它没有 RAC：两个节点是共享存储上的主备集群；且限用 2 个 CPU 线程、2 GB 内存和 12 GB 数据，"
    "所以时间不等于医院服务器的时间，中断时限也比预案放宽 35 秒。",
)
NOTES = {
    "standin": Text(
        "The database was the lab's stand-in: PostgreSQL behind a server that speaks Oracle's network protocol. "
        "Oracle's own driver, the connect descriptors, the SQL, the cluster, the storage, the application and the "
        "people's steps were really exercised. Oracle's own crash recovery, its speed and its Data Pump were not.",
        "这里用的是替身数据库，不是 Oracle：它基于 PostgreSQL，兼容 Oracle 的网络协议。Oracle 原厂驱动、"
        "连接描述符、SQL、集群、存储、应用程序和人员的步骤都真正执行过；"
        "Oracle 自身的崩溃恢复、速度和 Data Pump 则没有。",
    ),
    "oracle-xe": Text(
        f"The database was Oracle Database XE 21c. {NO_RAC.en}", f"数据库是 Oracle Database XE 21c。{NO_RAC.zh}"
    ),
    "oracle-free": Text(
        f"The database was Oracle Database Free 23. {NO_RAC.en}", f"数据库是 Oracle Database Free 23。{NO_RAC.zh}"
    ),
}
UNKNOWN = Text(
    "The run names no known database engine, so nothing can be said of what it proves about Oracle.",
    "演练记录未注明已知的数据库引擎，无法判断其结论对 Oracle 是否适用。",
)


def engine_note(engine: str) -> str:
    """Return the note on what a run with this engine proves about a real Oracle database."""
    return NOTES.get(engine, UNKNOWN)
