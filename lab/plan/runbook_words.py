"""The fixed texts of a runbook, in both languages."""

from __future__ import annotations

from lab.plan.clause import Language, Text
from lab.plan.engine_note import NOTES, SIMULATED

HEADINGS = (
    Text("Trigger", "触发条件"),
    Text("Who", "由谁执行"),
    Text("Steps", "步骤"),
    Text("Check", "检查"),
    Text("Back-out", "回退方案"),
    Text("Measured times", "实测时间"),
)
HEAD = Text(
    "- Version: {version} · Date: {date} · Approved by: {approved_by}\n- Call: {call}",
    "- 版本：{version} · 日期：{date} · 批准人：{approved_by}\n- 联系电话：{call}",
)
STEP = Text("### {}: {} ({})", "### {}：{}（{}）")
NO_TRIGGER = Text(
    "The plan names no trigger for this procedure: earlier procedures escalate to it.",
    "预案没有为它单列触发条件：由前面的处置流程升级而来。",
)
UNATTENDED = Text("It runs unattended.", "无需人员：自动完成。")
RUN_PLAYBOOK_NOTE = Text(
    "To run the whole procedure, type this in the project's directory. It changes nothing until its checks pass, "
    "waits for `done` where a person must act, and says how to continue if it stops half-way.",
    "在项目目录中输入下面的命令，可执行整个流程。检查全部通过之前不做任何改动；轮到人操作时等待输入 `done`；"
    "中途停下时会说明如何继续。",
)
TARGET_NOTES = {
    "servers": Text(
        "Type the commands by hand; they are for the servers of `{inventory}`. "
        "To practise: `lab plan runbook PROCEDURE --on replica`.",
        "命令须手工执行，适用于 `{inventory}` 所列的服务器。练习请用 `lab plan runbook 流程 --on replica`。",
    ),
    "replica": Text(
        "The commands are for the replica. Its BMCs' passwords are `bmc_passwords` in `.lab/{lab}/secrets.yml`.",
        "以下命令用于副本。BMC 密码见 `.lab/{lab}/secrets.yml` 中的 `bmc_passwords`。",
    ),
    "drill": Text(
        "In a drill, only the steps that your ticket names count. Before you paste a command, see which server it "
        "names. Repairs: `lab drill call SERVER PART`. Departments: `lab drill tell SERVER OTHER`. "
        "The disk array: `lab drill power array off`, and `on`. Backups work on the server that has the database.",
        "演练中只有题目列出的步骤计分。粘贴命令前请看清它针对哪台服务器。"
        "报修用 `lab drill call 服务器 部件`，通知科室用 `lab drill tell 服务器 另一台`，"
        "关、开磁盘阵列用 `lab drill power array off` 和 `on`。备份须在运行数据库的那台上做。",
    ),
}
CALL = Text("lab drill call SERVER PART", "lab drill call 服务器 部件")
EXAMPLES = Text(
    "The commands assume that dbserver-a or appserver-1 has failed; swap the servers if it is the other one.",
    "命令以 dbserver-a 或 appserver-1 故障为例；坏的是另一台时请对调。",
)
BMC = Text(
    "Each BMC asks for its own password. If curl does not trust its certificate, name your hospital's authority with "
    "`--cacert`; never switch the check off, or an impostor could get the password.",
    "每台 BMC 会询问各自的密码。如果 curl 不信任其证书，请用 `--cacert` 指定本院的证书颁发机构；"
    "不要关闭校验，以免密码被冒充者窃取。",
)
EXPORT = Text(
    "On the real servers, the account's profile must select the database (`ORACLE_SID`, and `ORACLE_PDB_SID` for a "
    "pluggable one). The database administrator proves the dump by importing it into a spare schema on the emergency "
    "server, never into the database in use.",
    "在真实服务器上，该账号的环境变量须指向目标数据库（`ORACLE_SID`，可插拔数据库还需 `ORACLE_PDB_SID`）。"
    "备份由数据库管理员导入应急服务器的空闲模式来验证，切勿导入正在使用的数据库。",
)
OR_PLAYBOOK = Text("or, with Ansible", "或用 Ansible 执行")
WHERE = {
    "pc": Text("on the PC concerned", "在相应的收费电脑上"),
    "centre": Text("at the information centre, where the secret stays", "在信息中心（密钥不得带出）"),
    "main": Text("on a server that reaches the main database", "在能连接主数据库的服务器上"),
}
EXCLUDED_NOTE = Text("Not in this hospital's plan: {why}", "本院预案不含此条：{why}")
CONFIRM = Text(
    "Confirm that the departments can work and that their last entries are there. Note the time of each step.",
    "确认各科室能办理业务、最后几笔数据都在，并记下每一步的时间。",
)
NO_BACK_OUT = Text("The plan does not describe one yet.", "预案中尚未编写。")
NOT_MEASURED = Text(
    "Not measured yet: rehearse the procedure, then `lab plan runbook PROCEDURE --write --measured`.",
    "尚未实测：先演练该流程，再执行 `lab plan runbook PROCEDURE --write --measured`。",
)
NO_OWN_TIMES = Text(
    "Rehearsed as part of other procedures; their runbooks give the times.", "在其他流程中一并演练，时间见那些手册。"
)
# What lab/results/report/measurements.py writes; the longest first, since the shorter ones are parts of them.
MEASURED = (
    SIMULATED,
    *NOTES.values(),
    Text("operations lost | operations done | date", "已确认却丢失 | 操作数 | 演练日期"),
    Text("| outage, s |", "| 中断（秒） |"),
    Text("| planned stops, s |", "| 计划停机（秒） |"),
    Text("| both nodes down | fall back to paper |", "| 双机均故障 | 转入手工流程 |"),
    Text("| full escalation |", "| 故障逐级升级 |"),
    Text("median, s | longest, s | runs", "中位数（秒） | 最长（秒） | 次数"),
    Text("| trigger | target |", "| 故障 | 对象 |"),
    Text("| active |", "| 主机 |"),
    Text("| passive |", "| 备机 |"),
    Text("| pair |", "| 两台数据库服务器 |"),
    Text("| everything |", "| 整个主系统 |"),
    Text("| clause |", "| 条款 |"),
    Text("depends on people", "视人工操作而定"),
    Text(" then ", "，随后"),
)


def translate_measurements(measured: str, language: Language) -> str:
    """Translate a runbook's "Measured times" section, which is stored in English."""
    for phrase in MEASURED:
        measured = measured.replace(phrase.en, phrase.in_(language))
    return measured
