"""What the trainee reads while a drill runs."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from lab.core.text import COLON, COMMA, Text
from lab.plan.catalogue import read_catalogue
from lab.replica.faults.catalogue import fault_title
from lab.training.drills.drill import Drill
from lab.training.drills.score import NEEDLESS_VISIT_S, PENALTIES
from lab.training.drills.spare_parts import PARTS
from lab.training.drills.state import SECRET_EVENT_KINDS, Event

LINES = Text("\n", "\n")
DIFFICULTY = {1: Text("beginner", "入门"), 2: Text("intermediate", "进阶"), 3: Text("advanced", "高级")}
COMMAND_HELP = Text(
    """The clock is running. Half of your score is how long the patients wait.
  Look:   `lab status` shows the status lights; `lab shell SERVER` logs on; {runbook} says what to do.
  Act:    `lab drill power SERVER on` presses the power button; `lab drill call SERVER [PART]` rings the engineer;
          `lab drill tell SERVER OTHER` tells a server's departments to use another one.
  Stuck:  `lab drill hint` costs 10 points; `lab drill` shows this again; `lab drill stop` gives up and explains.
  Finish: `lab drill check` is free; `lab drill done` gives the score.""",
    """计时开始。得分的一半取决于患者等了多久。
  查看：`lab status` 看指示灯；`lab shell 服务器` 登录；{runbook} 查处置手册。
  处置：`lab drill power 服务器 on` 按电源键；`lab drill call 服务器 [部件]` 向硬件工程师报修；
        `lab drill tell 服务器 另一台` 通知科室改用另一台。
  求助：`lab drill hint` 给提示（扣 10 分）；`lab drill` 重看本页；`lab drill stop` 放弃并看讲解。
  结束：`lab drill check` 检查是否恢复（不扣分）；`lab drill done` 评分。""",
)
GUIDED = Text(
    "This drill is guided, and the hospital is a simulation: nothing real can break. Type the commands in turn.",
    "本题有引导。您面对的是医院系统的副本，不会影响真实系统。请依次输入下列命令。",
)
ON_DUTY = Text("You are on duty. This drill is unannounced.", "您正在值班。本次是不预告演练。")
LIMITS = Text(
    "For the full score: done within {par:g} minutes, and desks down for {down:g} at most.",
    "满分要求：{par:g} 分钟内完成，窗口停办不超过 {down:g} 分钟。",
)
STEPS = Text("Required steps of the runbook, in this order: {}.", "处置手册中的下列步骤计分，须按顺序完成：{}。")
NO_STEPS = Text(
    "No step of the runbook is required here: repair the fault. In a real incident, follow the whole runbook.",
    "本题不要求手册中的步骤，排除故障即可。真实故障时请按手册完整执行。",
)
LEAVES_OFF = Text("Today the engineer only repairs: you switch on.", "本题中工程师只负责维修，开机由您操作。")
WHICH_PART = LINES.join(
    [
        Text(
            "The engineer asks: what is broken on {host}, and which part shall I bring?",
            "工程师问：{host} 哪里坏了？要带什么备件？",
        ),
        *(f"  {key:14}" + Text("", part.name.zh + COLON.zh) + part.lamp for key, part in PARTS.items()),
        Text(
            "`lab status` shows the status lights. A needless visit costs {} points and {} minutes.",
            "用 `lab status` 看指示灯。让工程师白跑一趟扣 {} 分，用时加 {} 分钟。",
        ).format(PENALTIES["wasted"], NEEDLESS_VISIT_S // 60),
    ]
)
ENGINEER_COMING = Text(
    "The engineer is taking a {part} to {host}. Run `lab drill check` in {seconds:.0f} seconds.",
    "工程师正带着{part}赶往 {host}。请 {seconds:.0f} 秒后用 `lab drill check` 查看。",
)
NO_SPARE_PART = Text(
    "The engineer has no spare part for {host} before tomorrow. The patients cannot wait for that.",
    "工程师明天才能拿到 {host} 的备件，患者等不了那么久。",
)
MISSING = {
    "approval": Text(
        "{name}: charging is not approved (price list {version} on its screen)",
        "{name}：尚未批准启用（屏幕上的价表版本 {version}）",
    ),
    "newest": Text(
        "{name}: the approved price list {version} is not the newest", "{name}：批准的价表 {version} 不是最新版本"
    ),
    "pack": Text(
        "{name}: no pack in {folder} for {hours} hours with unused forms (used up to number {used})",
        "{name}：{folder} 中空白手工单不够用 {hours} 小时（{used} 号及之前的已用完）",
    ),
}
APPROVED = Text(
    "{name} may charge: the price list {version} is approved.", "{name} 可以收费了：价表 {version} 已批准启用。"
)
SCREEN = Text("{name} has the price list {version} on its screen.", "{name} 屏幕上的价表版本是 {version}。")
AREAS = {
    "outpatient": Text("Outpatients", "门诊"),
    "inpatient": Text("Wards", "住院"),
    "own": Text("Users", "本院用户"),
}
DOWN = Text("{}: the desks are down", "{}：窗口办不了业务")
WORKING = Text("Every desk is working now.", "目前各窗口都能办理。")
DIAGNOSE_ADVICE = Text("If it is still amber in a minute, run: {}", "一分钟后仍是黄灯的话，上去查一查：{}")
HARDWARE = Text("That is a hardware fault: `lab drill call {}`", "这是硬件故障，请报修：`lab drill call {}`")
CRM_MON = Text(
    "Both servers belong after `Online:`, and `database` should be `Started`. Both lights are amber while one rejoins.",
    "正常时 `Online:` 后有两台服务器，`database` 为 `Started`。一台重新加入集群期间，两台都亮黄灯。",
)
CAUSE = Text("The status lights are green, but the cause has not been removed.", "指示灯都正常，但故障原因还没有消除。")
EVENTS = {
    "idle": Text("{where} call: the desks are down", "{where}来电：窗口办不了业务了"),
    "served": Text("{where} call: the desks work again", "{where}来电：窗口恢复办理了"),
    "busy": Text(
        "(The training machine is overloaded, which can cause this.)", "（培训用机负载过高，可能是它造成的。）"
    ),
    "opened": Text("The database starts on {where}", "数据库在 {where} 上启动"),
    "fault": Text("Fault on {where}: {what}", "{where} 发生故障：{what}"),
    "healed": Text("The instructor healed {where}: {what}", "教员消除了 {where} 的故障：{what}"),
    "rescued": Text("The instructor solved it on {where}: {what}", "教员代为排除了 {where} 的故障：{what}"),
    "typed": Text("{where}# {what}", "{where}# {what}"),
    "engineer": Text("Engineer called to {where} with a {what}", "已报修 {where} 的{what}"),
    "repaired": Text("The engineer has replaced the {what} of {where}", "工程师已更换 {where} 的{what}"),
    "wasted": Text("The engineer says: {where} needs no {what}", "工程师回复：{where} 不需要换{what}"),
    "power-on": Text("Power-on button pressed: {where}", "按下 {where} 的开机键"),
    "power-off": Text("Switched off: {where}", "已关闭 {where}"),
    "told": Text("The desks of {where} were told to use {what}", "已通知 {where} 的科室改用 {what}"),
    "hint": Text("Hint (-10): {what}", "提示（扣 10 分）：{what}"),
    "looked": Text("The instructor's view of the cause was opened", "已在教员视图中查看故障原因"),
}


def server_time(at: float, zone: str) -> datetime:
    """Convert a Unix time to a zone such as `+0800`. An empty zone means local time."""
    return datetime.fromtimestamp(at, datetime.strptime(zone, "%z").tzinfo if zone else None)


def duration(seconds: float) -> str:
    """Format seconds as minutes and seconds, such as `3:07`."""
    return "{}:{:02d}".format(*divmod(int(max(0.0, seconds)), 60))


def ticket(drill: Drill, facts: Mapping[str, Any]) -> Text:
    """Build a drill's opening text: incident, scoring rules and commands. If unannounced, only the commands."""
    began = f"{server_time(facts['began'], facts['zone']):%H:%M}  "
    if not facts["announced"]:
        return LINES.join(
            [
                began + ON_DUTY,
                "",
                COMMAND_HELP.format(runbook=Text("`lab plan runbook PROCEDURE`", "`lab plan runbook 流程`")),
            ]
        )
    lines = [heading(drill), began + drill.ticket, *drill.without.values(), ""]
    if drill.guide:
        return LINES.join([*lines, GUIDED, *(f"  {number}. " + step for number, step in enumerate(drill.guide, 1))])
    lines += [STEPS.format(COMMA.join(step.clause for step in drill.owed)) if drill.owed else NO_STEPS]
    lines += [LEAVES_OFF] if drill.repair == "leaves-off" else []
    limits = LIMITS.format(par=drill.par, down=drill.allowed_outage_s / 60)
    return LINES.join([*lines, limits, COMMAND_HELP.format(runbook=f"`lab plan runbook {drill.procedure}`")])


def heading(drill: Drill) -> Text:
    """Format a drill's title, id and difficulty."""
    return Text("{} ({}, {})", "{}（{}，{}）").format(drill.title, drill.id, DIFFICULTY[drill.difficulty])


def problem_lines(state: Mapping[str, Any]) -> list[str]:
    """Return a line for each remaining problem of an unsolved drill."""
    if state["solved"]:
        return []
    roles = read_catalogue().roles  # a department is one of them, a cashier's PC is not
    lines: list[str] = [
        MISSING[item["what"]].format(**{**item, "name": roles.get(item["name"], item["name"])})
        for item in state["missing"]
    ]
    lines += [DOWN.format(AREAS[area]) for area in state["desks"]]
    lines += [_lamp(light) for light in state["lamps"] if not light["well"] and not state.get("elsewhere")]
    lines += [
        Text("The engineer is still on the way to {}", "工程师还在赶往 {} 的路上").format(host)
        for host, _ in state.get("visits", ())
    ]
    return lines or [CAUSE]


def _lamp(lamp: Mapping[str, Any]) -> Text:
    line = COLON.join([Text("{role} ({host})", "{role}（{host}）").format(**lamp), lamp["lamp"]])
    commands = COMMA.join(f"`lab shell {lamp['host']} {command}`" for command in lamp["look"])
    advice = [DIAGNOSE_ADVICE.format(commands), *([CRM_MON] if "crm_mon" in commands else [])] if commands else []
    advice += [HARDWARE.format(lamp["host"])] if any(lamp["lamp"] == part.lamp for part in PARTS.values()) else []
    return LINES.join([line, *("    " + tip for tip in advice)])


def describe_event(event: Event) -> Text:
    """Describe an event in one line."""
    what = fault_title(event.what) if event.kind in SECRET_EVENT_KINDS else event.what
    part = event.kind != "typed" and PARTS.get(what)
    return EVENTS[event.kind].format(where=AREAS.get(event.where, event.where), what=part.name if part else what)


def timeline_line(began: float, event: Event) -> Text:
    """Describe an event with the time elapsed since `began` (Unix time)."""
    return f"  {duration(event.at - began)}  " + describe_event(event)
