"""`lab rehearse`."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import click

from lab.cli.bilingual import echo, option
from lab.cli.options import Options, lab_options
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.settings import runs_root
from lab.core.text import NEWLINE, Text, local
from lab.plan.catalogue import read_catalogue
from lab.rehearsal.suites.day import Suite
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.reporter import Reporter
from lab.rehearsal.suites.session import run_pytest
from lab.rehearsal.targets import Target
from lab.replica.docker.lock import lab_lock
from lab.replica.provision import Lab
from lab.replica.workload.config import Pace
from lab.results.verdict import EXIT_STATUS


def _parse_shard(context: click.Context, parameter: click.Parameter, value: str | None) -> tuple[int, int]:
    number, _, of = (value or "1/1").partition("/")
    if not (number.isdecimal() and of.isdecimal() and 0 < int(number) <= int(of)):
        raise click.BadParameter(
            local(Text(f"{value!r} is not a shard. Write e.g. 2/4", f"{value!r} 不是有效的分片，应写成 2/4 的形式"))
        )
    return int(number), int(of)


@click.command(
    help=Text(
        "Rehearse the emergency plan on the replica, and start the replica if it is not up.\n\n"
        "PROCEDURE is an id from `lab plan list`. Without one, the default suite is rehearsed, which performs and "
        "checks every clause once. The rehearsals are the tests in tests/rehearsals and in your site's rehearsals/, "
        "run by pytest. When several are run, one that is too slow or unfinished is repeated on a reset replica; "
        "any other failure is final.\n\n"
        "Exit status: 0 all passed, 1 one failed, 2 one could not be judged or was not rehearsed, or bad input.",
        "在副本上演练应急预案；副本未启动时先启动。\n\n"
        "PROCEDURE 是 `lab plan list` 中的流程编号。不指定时运行标准演练日，每项条款执行并检查一次。演练就是 "
        "tests/rehearsals 和贵院 rehearsals/ 中的 pytest 测试。多项演练中，仅因超时或未完成而没通过的，"
        "会在重置副本后重做；其他失败不再重做。\n\n"
        "退出码：0 全部通过，1 有未通过的，2 有无法评判或未演练的，或输入有误。",
    ),
    epilog="\b\n" + Target.help_text() + "\n\nExample: lab rehearse 3.1-one-node --trigger power-loss",
)
@click.argument("procedures", nargs=-1, metavar="[PROCEDURE]...")
@option(
    "--all",
    "everything",
    is_flag=True,
    help=Text("Run every rehearsal, not only those of the default suite.", "运行全部演练，而不只是标准演练日的。"),
)
@option(
    "--trigger",
    metavar="FAULT",
    help=Text("Only rehearsals with this trigger, as --list shows it.", "只运行由此故障触发的演练，名称见 --list。"),
)
@option(
    "--target",
    type=click.Choice([str(target) for target in Target]),
    metavar="TARGET",
    help=Text(
        "Only rehearsals whose first fault affects this target; see below.",
        "只运行首个故障发生在此目标上的演练，见下文。",
    ),
)
@option(
    "-k",
    "keywords",
    metavar="EXPRESSION",
    help=Text(
        'Only rehearsals that match, as in pytest: "freeze and active".',
        '只运行匹配的演练，写法同 pytest："freeze and active"。',
    ),
)
@option(
    "--lf",
    "last_failed",
    is_flag=True,
    help=Text("Only rehearsals that did not pass last time.", "只运行上次未通过的演练。"),
)
@option(
    "--shard",
    metavar="K/N",
    callback=_parse_shard,
    help=Text("Only the K-th of N parts, for N machines; e.g. 2/4.", "分给 N 台机器时只运行第 K 份，例如 2/4。"),
)
@option(
    "--checks",
    type=click.Path(exists=True, path_type=Path),
    help=Text(
        "Your own testinfra files: they must pass before and after every rehearsal.",
        "贵院的 testinfra 文件：每次演练前后都必须通过。",
    ),
)
@option(
    "--list", "listing", is_flag=True, help=Text("List the rehearsals without running them.", "只列出演练，不运行。")
)
@option(
    "--seed",
    default=1,
    show_default=True,
    help=Text("Random seed: the same one gives the same patients.", "随机种子；种子相同，患者就相同。"),
)
@option(
    "--rate",
    type=click.FloatRange(0.1, 50),
    default=Pace().visits_per_second,
    show_default=True,
    help=Text("New patients per second at each application server.", "每台应用服务器每秒新到的患者数。"),
)
@lab_options("new", "json")
def command(
    options: Options,
    procedures: tuple[str, ...],
    everything: bool,
    trigger: str | None,
    target: str | None,
    shard: tuple[int, int],
    checks: Path | None,
    keywords: str | None,
    last_failed: bool,
    listing: bool,
    seed: int,
    rate: float,
) -> int:
    """Run or list the selected rehearsals."""
    from_all_suites = everything or procedures or trigger or target or keywords or last_failed

    def choose(rehearsal: Rehearsal) -> Rehearsal | None:
        if (from_all_suites or rehearsal.daily) and rehearsal.matches(procedures, trigger, target):
            return replace(rehearsal, seed=seed, pace=Pace(visits_per_second=rate), checks=checks)
        return None

    pytest_args = [f"--group={shard[0]}", f"--splits={shard[1]}", "--splitting-algorithm=least_duration"]
    pytest_args += ["-k", keywords or "", *["--lf"] * last_failed]
    session = Suite(Lab(options.new_settings()), choose=choose)
    run_pytest(session, "--collect-only", *pytest_args)
    for name in sorted(set(procedures) - {rehearsal.procedure for rehearsal in session.rehearsals.values()}):
        read_catalogue().procedure(name)
    if not session.planned:
        raise BadInput(
            Text("No rehearsal matches", "没有符合条件的演练"),
            where=" ".join(procedures),
            todo=Text("`lab rehearse --list --all` names them", "可用 `lab rehearse --list --all` 列出全部"),
        )
    if listing:
        return _list(session.planned, options.json)
    return _rehearse(Suite(session.lab, choose=choose), pytest_args, options.json)


def _rehearse(day: Suite, pytest_args: list[str], as_json: bool) -> int:
    """Run the rehearsals, printing each verdict, and a summary even after an interruption."""
    with progress(quiet=as_json) as day.say, lab_lock(day.lab.settings):
        reporter, junit = Reporter(day, quiet=as_json), f"--junitxml={runs_root() / 'junit.xml'}"
        try:
            output = run_pytest(day, *pytest_args, junit, "--tb=short", plugins=[reporter])
            (runs_root() / "pytest.log").write_text(output, encoding="utf-8")
        finally:
            if day.runs or not day.error:
                echo(NEWLINE.join(reporter.summary()), err=as_json)
    if as_json:
        rows = [{"run": str(run.path), "report": str(run.report), **run.verdict.as_dict()} for run in reporter.done]
        echo(json.dumps(rows, ensure_ascii=False, indent=1, default=str))
    return EXIT_STATUS[reporter.outcome]


def _list(rehearsals: list[Rehearsal], as_json: bool) -> int:
    rows = [{name: getattr(case, name) for name in ("procedure", "trigger", "target", "test")} for case in rehearsals]
    echo(json.dumps(rows, indent=1) if as_json else NEWLINE.join(case.name for case in rehearsals))
    return 0
