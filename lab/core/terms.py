"""Chinese translations of the fixed values that are stored in English: states, verdicts, phases."""

from __future__ import annotations

from lab.core.text import Text

VERDICTS = {
    Text("pass", "通过"),
    Text("fail", "未通过"),
    Text("unknown", "无法评判"),
    Text("finished", "已完成"),
    Text("unfinished", "未完成"),
}
STEPS = {Text("ok", "成功"), Text("failed", "已失败"), Text("skipped", "已跳过"), Text("unreachable", "无法连接")}
SERVERS = {
    Text("running", "运行中"),
    Text("paused", "已冻结"),
    Text("exited", "已关机"),
    Text("created", "未开机"),
    Text("missing", "不存在"),
}
NODES = {
    Text("standby", "备用"),
    Text("maintenance", "维护中"),
    Text("unclean", "状态不明"),
    Text("pending", "正在加入"),
}
ARRAY = {
    Text("owner", "主控"),
    Text("silent", "无应答"),
    Text("in sync", "已同步"),
    Text("rebuilding", "正在重建"),
    Text("active", "使用中"),
}
HEALTH = {Text("healthy", "正常"), Text("degraded", "降级"), Text("slow", "慢"), Text("fast", "快")}
READINESS = {
    Text("ready", "就绪"),
    Text("not ready", "无法执行"),
    Text("warning", "注意"),
    Text("not checked", "未检查"),
}
TIMES = {Text("before", "之前"), Text("during", "期间"), Text("after", "之后")}
FAILOVER = {Text("required", "必须"), Text("forbidden", "不得"), Text("allowed", "可以")}
PHASES = {
    Text("detect", "发现"),
    Text("decide", "决策"),
    Text("declare", "宣布"),
    Text("switch", "切换"),
    Text("verify", "验证"),
    Text("announce", "通告"),
    Text("return", "回切"),
}
BUSINESS = {
    Text("outpatient", "门诊"),
    Text("inpatient", "住院"),
    Text("printed", "打印"),
    Text("handwritten", "手写"),
    Text("served", "正常服务"),
    Text("fallback", "应急方式服务"),
    Text("planned stop", "计划停机"),
    Text("outage", "中断"),
}
DOCKER = {Text("containers", "个容器"), Text("networks", "个网络"), Text("volumes", "个卷"), Text("images", "个镜像")}
TERMS = VERDICTS | STEPS | SERVERS | NODES | ARRAY | HEALTH | READINESS | TIMES | FAILOVER | PHASES | BUSINESS | DOCKER
BY_ENGLISH = {text.en: text for text in TERMS}


def term(value: object) -> Text:
    """Return a fixed value with its Chinese translation. An unknown value is the same in both languages."""
    return BY_ENGLISH.get(str(value)) or Text(str(value), str(value))
