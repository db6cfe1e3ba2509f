"""The Chinese of fixed values, which programs and stored runs spell in English: states, verdicts, phases."""

from __future__ import annotations

from lab.text import Text

VERDICTS = {"pass": "通过", "fail": "未通过", "unknown": "无法评判", "finished": "已完成", "unfinished": "未完成"}
STEPS = {"ok": "成功", "failed": "已失败", "skipped": "已跳过", "unreachable": "无法连接"}
SERVERS = {"running": "运行中", "paused": "已冻结", "exited": "已关机", "created": "未开机", "missing": "不存在"}
NODES = {"standby": "备用", "maintenance": "维护中", "unclean": "状态不明", "pending": "正在加入"}
ARRAY = {"owner": "主控", "silent": "无应答", "in sync": "已同步", "rebuilding": "正在重建", "active": "使用中"}
HEALTH = {"healthy": "正常", "degraded": "降级", "slow": "慢", "fast": "快"}
READINESS = {"ready": "就绪", "not ready": "无法执行", "warning": "注意", "not checked": "未检查"}
TIMES = {"before": "之前", "during": "期间", "after": "之后"}
TAKEOVER = {"required": "必须", "forbidden": "不得", "allowed": "可以"}
PHASES = {"detect": "发现", "decide": "决策", "declare": "宣布", "switch": "切换", "verify": "验证"}
PHASES |= {"announce": "通告", "return": "回切"}
BUSINESS = {"outpatient": "门诊", "inpatient": "住院", "printed": "打印", "handwritten": "手写"}
BUSINESS |= {"served": "正常服务", "fallback": "应急方式服务", "planned stop": "计划停机", "outage": "中断"}
DOCKER = {"containers": "个容器", "networks": "个网络", "volumes": "个卷", "images": "个镜像"}
TERMS = VERDICTS | STEPS | SERVERS | NODES | ARRAY | HEALTH | READINESS | TIMES | TAKEOVER | PHASES | BUSINESS | DOCKER


def term(value: object) -> Text:
    """A value with its Chinese; one that is not listed is the same in both languages."""
    return Text(str(value), TERMS.get(str(value), str(value)))
