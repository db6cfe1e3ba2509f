"""Configuration drift: a file differs between two servers of a pair, and the next start fails."""

from __future__ import annotations

from zlib import crc32

from lab.replica.faults.shell import MARKER_DIRECTORY, ShellFault

AGENTS = "/usr/lib/ocf/resource.d/lab"


def _file_fault(
    name: str, path: str, edit: str, en: str, zh: str, fits: str = "dbserver", symptom: str = ""
) -> ShellFault:
    """Make a fault that runs the command `edit` on `path`, keeping a backup for healing."""
    backup = f"{MARKER_DIRECTORY}/.{crc32(name.encode()):08x}.orig"
    state = 'state() { stat -c %a%N $1 | sed "s|$1||"; md5sum <$1; } 2>&1'
    return ShellFault(
        name=name,
        en=en,
        zh=zh,
        fits=(fits,),
        symptom=symptom or f"servers-differ:{path}",
        inject=f"[ -e {backup} ] || cp -a {path} {backup}; {edit} {path}",
        heal=f"[ ! -e {backup} ] || mv {backup} {path}",
        shows=f'{state}; [ -e {backup} ] && [ "$(state {path})" != "$(state {backup})" ] && echo {path} was changed',
    )


FAULTS = (
    _file_fault(
        "cluster-key-differs",
        "/etc/corosync/authkey",
        "shred --exact --iterations 1",
        "the cluster's key was renewed on this node alone: it could not join again",
        "只有这个节点更换了集群密钥，重启后将无法加入集群",
    ),
    _file_fault(
        "cluster-name-differs",
        "/etc/corosync/corosync.conf",
        "sed -i 's/cluster_name: .*/&-test/'",
        "the node has the configuration of a test cluster: it could not join again",
        "节点上是测试集群的配置，重启后将无法加入集群",
    ),
    _file_fault(
        "agent-missing",
        f"{AGENTS}/database",
        "rm",
        "an update has removed the cluster's agent for the database",
        "一次升级删除了集群的数据库资源代理",
        symptom=f"agent-missing:{AGENTS}/database",
    ),
    _file_fault(
        "agent-not-executable",
        f"{AGENTS}/storage",
        "chmod a-x",
        "the cluster's agent for the storage is no longer executable",
        "集群的存储资源代理失去了执行权限",
    ),
    _file_fault(
        "fence-agent-missing",
        "/usr/sbin/fence_redfish",
        "rm",
        "an update has removed the fence agent",
        "一次升级删除了隔离代理",
    ),
    _file_fault(
        "bmc-password-stale",
        "$(ls /etc/pacemaker/bmc-password-* | grep -v $node)",
        "sed -i 's/^/old-/'",
        "the node knows only an old password of its partner's BMC",
        "节点保存的是对方 BMC 的旧密码",
        symptom="cannot-fence",
    ),
    _file_fault(
        "bmc-not-trusted",
        "/etc/pacemaker/bmc-authority.pem",
        "truncate --size 0",
        "the node no longer trusts the BMCs' certificates",
        "节点不再信任 BMC 的证书",
        symptom="cannot-fence",
    ),
    _file_fault(
        "oracle-home-moved",
        "/etc/lab-engine.env",
        "sed -i 's|^ENGINE_START=|&/old|'",
        "the node would start the database from a home that no longer exists",
        "节点配置的数据库启动程序所在目录已不存在",
        symptom="engine-missing",
    ),
    _file_fault(
        "mount-type-wrong",
        "/etc/lab-storage.json",
        "sed -i s/ext4/xfs/",
        "the node would mount the shared disk with the wrong type of file system",
        "节点挂载共享磁盘时会使用错误的文件系统类型",
    ),
    *(
        _file_fault(
            f"{kind}-in-utc",
            "/etc/localtime",
            "ln -sf /usr/share/zoneinfo/UTC",
            f"the {en}'s time zone is UTC, unlike its peer's",
            f"{zh}的时区是 UTC，与另一台不同",
            kind,
        )
        for kind, en, zh in (("dbserver", "database server", "数据库服务器"), ("appserver", "server", "应用服务器"))
    ),
    _file_fault(
        "connect-string-stale",
        "/etc/his/ce.env",
        "sed -i s/PORT=1521/PORT=1522/",
        "the application's connect string names the wrong port: it fails at the next restart",
        "应用程序连接串中的端口有误，下次重启后将无法连接",
        "appserver",
    ),
    _file_fault(
        "password-file-stale",
        "/etc/his/password",
        "sed -i 's/^/old-/'",
        "the application server has an old database password: it fails at the next restart",
        "应用服务器保存的是数据库的旧密码，下次重启后将无法登录",
        "appserver",
    ),
    _file_fault(
        "httpserver-misconfigured",
        "/etc/haproxy/haproxy.cfg",
        "sed -i 's/^backend/back_end/'",
        "the HttpServer's configuration has a typing error: it fails at the next restart",
        "HttpServer 的配置中有笔误，下次重启时将无法启动",
        "appserver",
        "http-configuration",
    ),
)
