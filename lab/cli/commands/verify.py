"""`lab verify`."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, lab_options
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.settings import make_settings, merge_variables, override_settings, selected_site
from lab.core.text import Text, local
from lab.replica.site.loader import read_site
from lab.replica.site.production import like_production, production_variables
from lab.results.store import write_atomically
from lab.verify.change import Change, read_change
from lab.verify.comparison import MIN_PAIRS
from lab.verify.decision import GO, NO_GO
from lab.verify.impact import other_procedure_rehearsals, scenarios_for
from lab.verify.pairs import ComparisonPlan
from lab.verify.text_report import report_lines, write_page
from lab.verify.verification import verify, verify_commit

HELP = Text(
    """Tell whether a change is safe, and whether it slows failover.

    CHANGE is a file that says what changes (docs/verify.md). Two replicas, one with the change and one without, get the
    same patients and the same faults at the same moment. The change is applied and rolled back under load.

    Exit status: 0 go, 1 no-go, 2 cannot tell or bad input.""",
    """判定一项变更是否安全、是否拖慢故障切换。

    CHANGE 是描述变更的文件（docs/verify.md）。两个副本一个变更、一个不变，同时接待相同的患者、遭遇相同的故障。
    实施和回退都在业务运行中进行。

    退出状态：0 可以实施，1 不可实施，2 无法判定或输入有误。""",
)


@click.command(help=HELP, epilog="Example: lab verify changes/token-6s.yml --rehearse 3.1-one-node")
@click.argument("change", type=click.Path(path_type=Path), required=False)
@option("--against", metavar="COMMIT", help=Text("Compare this checkout with a commit.", "将当前代码与某次提交比较。"))
@option(
    "--rehearse",
    "procedures",
    multiple=True,
    metavar="PROCEDURE",
    help=Text("Only this procedure; may be repeated.", "只演练此流程，可重复指定。"),
)
@option("--trigger", metavar="FAULT", help=Text("Only rehearsals with this fault.", "只演练此故障。"))
@option(
    "--all",
    "everything",
    is_flag=True,
    help=Text("Also try every other procedure of the plan once.", "预案的其余流程也各演练一次。"),
)
@option(
    "--runs",
    type=click.IntRange(1, 100),
    default=2 * MIN_PAIRS,
    show_default=True,
    help=Text("Maximum number of paired runs per rehearsal.", "每项演练最多进行几对。"),
)
@option(
    "--quick-timeouts",
    is_flag=True,
    help=Text("Use the lab's cluster time-outs, not production's.", "集群使用实验室的超时值，而非生产环境的。"),
)
@option(
    "--keep",
    is_flag=True,
    help=Text(
        "Leave both replicas up until the next comparison or `lab down`.", "保留两个副本，直到下次比较或 `lab down`。"
    ),
)
@option(
    "--undecided",
    type=click.IntRange(0, 125),
    default=2,
    metavar="STATUS",
    help=Text(
        "Exit status for CANNOT TELL, so that CI can warn; a change that cannot be made is always 2.",
        "“无法判定”时的退出状态，便于 CI 只作警告；变更无法执行时始终为 2。",
    ),
)
@lab_options("kind", "inventory", "json")
def command(
    options: Options,
    change: Path | None,
    against: str | None,
    procedures: tuple[str, ...],
    trigger: str | None,
    everything: bool,
    runs: int,
    quick_timeouts: bool,
    keep: bool,
    undecided: int,
) -> int:
    """Compare replicas with and without a change, and print the decision."""
    see = Text("See `lab verify --help`", "详见 `lab verify --help`")
    if (change is None) == (against is None):
        raise BadInput(
            Text("Give either a change's file or --against COMMIT", "变更文件和 --against 须二选一"), todo=see
        )
    if everything and (procedures or trigger):
        raise BadInput(
            Text("--all excludes --rehearse and --trigger", "--all 不能与 --rehearse、--trigger 同用"), todo=see
        )
    if selected_site() and against:
        todo = Text("Leave out --site, and unset LAB_SITE", "请去掉 --site 并取消 LAB_SITE")
        raise BadInput(
            Text("--against compares commits of the lab itself", "--against 比较的是实验室自身的提交"), todo=todo
        )
    site = read_site(selected_site())
    wanted = read_change(change, site) if change else Change()
    scenarios = scenarios_for(wanted, procedures, trigger)
    programme = ComparisonPlan(scenarios, runs, other_procedure_rehearsals(scenarios) if everything else [])
    settings = site.settings(make_settings(options.stored_settings().name, engine=options.engine, size=options.size))
    times = {} if quick_timeouts else production_variables(options.inventory)
    described = override_settings(like_production(settings, options.inventory), engine=options.engine)
    settings = replace(described, variables=merge_variables(settings.variables, times))
    with progress(quiet=options.json) as say:
        if against:
            report = verify_commit(against, programme, settings, say, keep=keep)
        else:
            report = verify(wanted, programme, settings, say, keep=keep)
    figures, page = json.dumps(report.as_dict(), indent=1), write_page(report, site.title)
    write_atomically(page.with_suffix(".json"), figures + "\n")
    last = local(Text("{}  for the change board: {}", "{}  供变更审批：{}").format(report.decision, page))
    click.echo(figures if options.json else "\n".join([*report_lines(report), last]))
    return 0 if report.decision == GO else 1 if report.decision == NO_GO else 2 if report.refused else undecided
