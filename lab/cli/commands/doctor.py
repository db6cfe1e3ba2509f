"""`lab doctor`."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from functools import partial
from typing import Any

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, lab_options
from lab.cli.progress import progress
from lab.core.errors import BadInput, LabError
from lab.core.text import NEWLINE, Say, Text
from lab.replica.docker import cleanup, preflight
from lab.replica.docker.bug_report import write_bug_report
from lab.replica.docker.containers import RUNNING
from lab.replica.docker.engine import connect
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.networks import check_subnet, used_subnets
from lab.replica.images.engines.oracle import digest_of, unavailable_error, why_unavailable
from lab.replica.images.engines.registry import engine
from lab.replica.images.host_probe import missing_abilities
from lab.replica.images.trial import EngineTrial
from lab.replica.provision import Lab, engine_errors
from lab.results.store import private_runs, write_atomically
from lab.services.emergency.datapump import errors

REPORT, ALERT_LOG = "doctor.json", "logs/doctor-alert.log"
GROUPS = ("dbservers", "emergency")  # whose servers have a database


@click.command(
    help=Text(
        "Tell whether the lab can run on this machine, and what to do if it cannot.\n\n"
        "A throwaway server is booted, entered and reached at its address, and mounts a loop device over FUSE. "
        "The first time, this builds the base image, which takes a minute or two.\n\n"
        "With an Oracle engine, another server then rehearses the engine: start, status, probe, the nightly "
        "copy's export and import, crash, recovery, shutdown. All problems go into one report, and time-outs are "
        "set to what this machine needs. That takes minutes; `lab up` uses what is built for it.\n\n"
        "Exit status: 0 yes, 1 no.",
        "检查本机能否运行演练环境，不能时给出解决办法。\n\n"
        "会启动一台临时服务器，尝试登录、访问其地址，并挂载基于 FUSE 的回环设备。首次运行需要一两分钟构建基础镜像。\n\n"
        "使用 Oracle 引擎时，还会在一台临时服务器上试运行：启动、探测、导出导入、崩溃恢复和关闭。"
        "所有问题汇总成一份报告，超时时间按本机的实测值设定。这需要几分钟；构建的内容 `lab up` 会继续使用。\n\n"
        "退出码：0 可以运行，1 不能运行。",
    ),
    epilog="Example: lab doctor --engine oracle-xe",
)
@option("--quick", is_flag=True, help=Text("Check this machine only.", "只检查本机。"))
@option(
    "--bug-report",
    is_flag=True,
    help=Text("Check nothing; pack the lab's logs, without secrets.", "不做检查，只把日志打包（不含密码和密钥）。"),
)
@lab_options("new", "json")
def command(options: Options, quick: bool, bug_report: bool) -> int:
    """Check this machine and the database engine, or write a bug report."""
    lab = Lab(options.new_settings())
    wanted = engine(lab.settings.engine)
    if bug_report:
        path = private_runs() / f"bug-report-{datetime.now():%Y%m%d-%H%M%S}.zip"
        write_bug_report(path, lab.topology, wanted.verbs["log"])
        line = Text("The logs are in {}. Read them before you send them", "日志已打包到 {}，发送前请先过目")
        options.show({"path": str(path)}, line.format(path))
        return 0
    with progress(quiet=options.json) as say:
        problems = [error.line() for error in list(_problems(lab, say)) or _abilities(lab, say)]
        report: dict[str, Any] = {"engine": wanted.name, "problems": problems, "warnings": lab.topology.warnings}
        if wanted.references and not quick and not problems:
            _test_engine(lab, say, report)
    report["ready"] = not report["problems"]
    lines = list(_lines(report))
    with suppress(PermissionError):  # the report already says that root is needed
        lab.settings.state.mkdir(parents=True, exist_ok=True, mode=0o700)
        write_atomically(lab.settings.state / REPORT, json.dumps(report, indent=1) + "\n")
    if "image" in report:
        lines.append(
            Text(
                "We know little of how Oracle's own images behave: please send us {}",
                "我们对 Oracle 原厂镜像的实际表现了解有限，欢迎把 {} 发给我们",
            ).format(lab.settings.state / REPORT)
        )
    options.show(report, NEWLINE.join(lines))
    return 0 if report["ready"] else 1


def _lines(report: dict[str, Any]) -> Iterator[str]:
    if report.get("seconds"):
        yield Text("passed: ", "已通过：") + ", ".join(
            f"{name} {seconds:g} s" for name, seconds in report["seconds"].items()
        )
    yield from (Text("warning: {}", "警告：{}").format(warning) for warning in report["warnings"])
    yield from report["problems"]
    if report.get("skipped"):
        yield Text("not tried, since an earlier step failed: {}", "因前面的步骤失败而未尝试：{}").format(
            ", ".join(report["skipped"])
        )
    if report["ready"]:
        yield Text("yes: `lab up --engine {}` can begin", "可以运行 `lab up --engine {}`").format(report["engine"])
    else:
        yield from (
            Text("engine's log: {}", "数据库日志：{}").format(line)
            for line in errors(NEWLINE.join(report.get("log", ())))[-5:]
        )
        yield Text("no: {} to fix", "暂不能运行：有 {} 个问题需要解决").format(len(report["problems"]))


def _test_engine(lab: Lab, say: Say, report: dict[str, Any]) -> None:
    """Test the engine on a temporary server, and add results and errors to the report."""
    if cleanup.containers_of(lab.client, lab.settings, "server"):
        raise BadInput(
            Text(
                f"Lab {lab.settings.name!r} exists, and a trial would change its settings",
                f"环境 {lab.settings.name!r} 已存在，试运行会改动其设置",
            ),
            todo=Text(
                "Name another one with --lab, or look at the machine alone with --quick",
                "请用 --lab 另选名称，或用 --quick 只检查本机",
            ),
        )
    with lab_lock(lab.settings):
        try:
            with engine_errors():
                golden = lab.images(say).configured()
                with golden.volume() as volume, golden.server(volume) as server:
                    trial = EngineTrial(golden, server)
                    trial.run()
                    _store_trial(lab, trial, report)
        except LabError as error:
            report["problems"].append(error.line())
        report["image"] = digest_of(engine(lab.settings.engine), lab.client)


def _store_trial(lab: Lab, trial: EngineTrial, report: dict[str, Any]) -> None:
    """Store an engine test's results in the report, its log in a file, and its time-outs in the settings."""
    timeouts, variables = trial.timeouts(), lab.settings.variables
    report["problems"] += trial.problems
    report["warnings"] += trial.warnings
    report.update(seconds=trial.seconds, skipped=trial.skipped, timeouts=timeouts, log=trial.log.splitlines()[-300:])
    log = lab.settings.state / ALERT_LOG
    log.parent.mkdir(exist_ok=True)
    write_atomically(log, trial.log)
    if timeouts:
        lab.reconfigure({**variables, **{group: {**variables.get(group, {}), **timeouts} for group in GROUPS}})


def _abilities(lab: Lab, say: Say) -> Iterator[LabError]:
    try:
        with engine_errors():
            yield from missing_abilities(lab.client, lab, say)
    except LabError as error:
        yield error


def _problems(lab: Lab, say: Say) -> Iterator[LabError]:
    """Yield every problem that would stop `lab up`."""
    try:
        client = connect(say)
        preflight.prepare(say)
    except LabError as error:
        yield error
        return
    running = sum(server.status == RUNNING for server in cleanup.containers_of(client, lab.settings, "server"))
    missing = len(lab.topology.started_hosts) - running
    if missing:
        yield from preflight.shortages(preflight.measure_machine(client), lab.settings, missing)
    for check in (
        partial(preflight.check_name_unused, client, lab.settings),
        partial(check_subnet, lab.settings, used_subnets(client, lab.settings)),
    ):
        try:
            check()
        except LabError as error:
            yield error
    wanted = engine(lab.settings.engine)
    if wanted.references and (why := why_unavailable(wanted, client)):
        yield unavailable_error(wanted, why)
