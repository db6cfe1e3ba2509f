"""The debriefing after a drill: score, explanation, quiz and next drill."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from lab.core.errors import BadInput
from lab.core.text import COLON, COMMA, SEMICOLON, Text
from lab.plan.catalogue import read_catalogue
from lab.training.drills.course import next_drill
from lab.training.drills.drill import Act, Drill
from lab.training.drills.lesson import Lesson, Question, principles
from lab.training.drills.score import PASS_SCORE
from lab.training.drills.state import Event
from lab.training.drills.steps import expand_aliases, resolve
from lab.training.drills.words import LINES, duration, heading, timeline_line

VERDICTS = {True: Text("passed", "合格"), False: Text("not passed", "不合格")}
SCORE_LINE = Text(
    "Score: {points}/100, {verdict} ({least} to pass) · operations lost: {lost} · engine: {engine}",
    "得分：{points}/100，{verdict}（{least} 分合格）· 丢失业务 {lost} 笔 · 数据库引擎：{engine}",
)
SCORE_BREAKDOWN = Text(
    "  Patients {waiting}/50: desks down for {down} ({allowed} allowed); {waited_minutes} person-minutes waited, "
    "ordinary service included\n"
    "  Handling {handling}/50: {deductions}",
    "  患者等待 {waiting}/50：窗口停办 {down}（允许 {allowed}），累计等待 {waited_minutes} 人·分钟（含正常办理时间）\n"
    "  处置过程 {handling}/50：{deductions}",
)
PENALTY_LABELS = {
    "hint": Text("hints", "提示"),
    "step": Text("steps", "步骤"),
    "wasted": Text("needless visits", "工程师白跑"),
    "rescued": Text("solved by the instructor", "教员代为排除"),
    "late": Text("over time", "超时"),
}
UNSOLVED = Text(
    "It was not solved: the drill was stopped, or ran out, before `lab drill done` confirmed the repair.",
    "故障没有解决：`lab drill done` 确认全部恢复之前，演练就被中止或超时了。",
)
STEPS = {
    "missed": Text("  Left out: {} {}", "  漏做：{} {}"),
    "early": Text("  Out of order: {} {}", "  顺序不对：{} {}"),
}


def debriefing(drill: Drill, entry: Mapping[str, Any]) -> Text:
    """Build the debriefing text from a drill's register entry."""
    timeline = [timeline_line(entry["began"], Event(*event)) for event in entry["events"]]
    sections: list[Sequence[str]] = [
        [heading(drill), *_score_lines(drill, entry)],
        [Text("What happened:", "经过："), *timeline],
        list(_explanation(drill.lesson)) if drill.lesson else [],
        [Text("Model answer:", "参考处置："), *("  " + line for line in model_answer(drill, entry["names"]))],
        list(_quiz(questions(drill))),
    ]
    return (LINES + LINES).join(LINES.join(lines) for lines in sections if lines)


def _score_lines(drill: Drill, entry: Mapping[str, Any]) -> Iterator[Text]:
    lost = "?" if entry["lost"] is None else entry["lost"]
    yield SCORE_LINE.format(**{**entry, "lost": lost}, verdict=VERDICTS[entry["passed"]], least=PASS_SCORE)
    if not entry["solved"]:
        yield "  " + (SEMICOLON.join(entry["harm"]) or UNSOLVED)
        return
    took = Text("took {} ({} allowed)", "用时 {}（允许 {}）").format(
        duration(entry["seconds"]), duration(60 * drill.par)
    )
    deductions = COMMA.join([took, *(PENALTY_LABELS[name] + f" -{cost}" for name, cost in entry["costs"].items())])
    yield SCORE_BREAKDOWN.format(
        **entry, down=duration(entry["standstill_s"]), allowed=duration(drill.allowed_outage_s), deductions=deductions
    )
    for kind, template in STEPS.items():
        yield from (template.format(name, read_catalogue().clause(name).text) for name in entry[kind])


def _explanation(lesson: Lesson) -> Iterator[Text]:
    parts = {
        Text("Cause", "原因"): lesson.cause,
        Text("How it shows", "现象"): lesson.signs,
        Text("Principle", "原理"): principles()[lesson.principle].text,
        Text("Emergency plan, clause {}", "预案 {}").format(lesson.clause): read_catalogue().clause(lesson.clause).text,
        Text("What to tell the departments", "应告知科室"): lesson.notice,
    }
    return map(COLON.join, parts.items())


def model_answer(drill: Drill, names: Mapping[str, str]) -> list[str]:
    """Return the solution as the commands that a trainee would type. `names` is from `steps.aliases`."""
    commands = [line for act in drill.solution for line in _command_lines(act, names)]
    return [*commands, drill.lesson.answer] if drill.lesson and drill.lesson.answer else commands


def _command_lines(act: Act, names: Mapping[str, str]) -> Iterator[str]:
    for verb in ("call", "power", "tell"):
        if arguments := getattr(act, verb):
            yield f"`lab drill {verb} {' '.join(resolve(arguments, names))}`"
    if act.run and "$(" not in act.run:  # a script that reads answers for the selftest; the lesson has it in words
        yield f"`{expand_aliases(act.run, names)}`"
    command = expand_aliases(act.do or act.until, names)
    command = f"sh -c {shlex.quote(command)}" if re.search(r"[;|&]", command) else command
    for host in resolve(act.at, names):
        yield f"`lab shell {host} {command}`" + (Text(" (until it succeeds)", "（重复至成功）") if act.until else "")


def questions(drill: Drill) -> list[Question]:
    """Return the drill's quiz questions, at most three."""
    return principles()[drill.lesson.principle].questions if drill.lesson else []


def _quiz(asked: Sequence[Question]) -> Iterator[str]:
    if asked:
        intro = Text(
            "Test yourself (not scored). Give a letter for each question: {}", "自测（不计分）。每题答一个字母：{}"
        )
        yield intro.format(_answer_usage(asked))
    for number, question in enumerate(asked, 1):
        yield f"  {number}. " + question.ask
        yield from (f"     {letter}) " + choice for letter, choice in question.choices.items())


def _answer_usage(asked: Sequence[Question]) -> Text:
    return Text("`lab drill answer{}`", "`lab drill answer{}`").format(
        Text("", "").join([Text(" LETTER", " 字母")] * len(asked))
    )


def check_answers(asked: Sequence[Question], letters: str) -> Iterator[Text]:
    """Yield feedback on each quiz answer. Raise BadInput unless every question has a valid letter."""
    pairs = list(zip(asked, letters.lower(), strict=False))
    if len(letters) != len(asked) or any(letter not in question.choices for question, letter in pairs):
        raise BadInput(
            Text("Give one of its letters for each question", "每题须答一个选项字母"), todo=_answer_usage(asked)
        )
    for number, (question, letter) in enumerate(pairs, 1):
        right = question.choices[letter] == question.right
        feedback = Text("Right", "答对了") if right else Text("No, the answer is", "不对，应为")
        yield Text("{}. {}: {}. {}", "{}. {}：{}。{}").format(number, feedback, question.right, question.why)


def recommend_next(drills: Sequence[Drill], passed: Mapping[str, int], failed: Drill | None = None) -> Text:
    """Recommend the next drill, or a repeat of the one that was just `failed`."""
    if failed:
        return Text(
            "Next: try it again with `lab drill start {}`.", "下一步：用 `lab drill start {}` 再练一次。"
        ).format(failed.id)
    if drill := next_drill(drills, passed):
        return Text("Next: {}. `lab drill start` begins it.", "下一题：{}。用 `lab drill start` 开始。").format(
            heading(drill)
        )
    return Text(
        "All passed. Keep in practice: `lab drill start --unannounced`.",
        "已全部合格。可用 `lab drill start --unannounced` 保持熟练。",
    )
