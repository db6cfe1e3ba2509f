"""`lab faults heal`."""

from __future__ import annotations

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, lab_options
from lab.core.errors import BadInput, StepFailed
from lab.core.text import NEWLINE, SEMICOLON, Text
from lab.rehearsal.steady_state import SETTLING_SECONDS, clear_cluster_failures, wait_steady
from lab.replica.docker.lock import lab_lock
from lab.replica.faults import registry
from lab.replica.provision import Lab


@click.command(
    help=Text(
        "Heal one fault, or all of them.\n\n"
        "Servers that are off are switched on. With --all, also wait until the replica is steady again.",
        "清除一个或全部故障，并为已关机的服务器开机。\n\n使用 --all 时，还会等待副本恢复稳定。",
    ),
    epilog="Example: lab faults heal --all",
)
@click.argument("fault", required=False)
@click.argument("host", required=False)
@option(
    "--all",
    "everything",
    is_flag=True,
    help=Text(
        "Heal every fault, including any that a killed command left behind.", "清除全部故障，包括命令中断后残留的。"
    ),
)
@lab_options("json")
def command(options: Options, fault: str | None, host: str | None, everything: bool) -> None:
    """Heal one fault or all, and start the servers that are off."""
    lab = Lab(options.stored_settings())
    if everything == bool(fault) or bool(fault) != bool(host):
        raise BadInput(
            Text("Say what to heal", "未指明要清除的故障"),
            todo=Text("Give FAULT and HOST, or --all", "请给出 FAULT 和 HOST，或使用 --all"),
        )
    with lab_lock(lab.settings):
        healed = registry.heal_all(lab) if everything else _heal_fault(lab, str(fault), str(host))
        started = registry.switch_on(lab)
        clear_cluster_failures(lab)
        if everything:
            _settle(lab, hold=SETTLING_SECONDS if healed or started else 0.0)
    lines = [Text("healed {}", "已清除 {}").format(item) for item in healed] + [
        Text("switched on {}", "已开机：{}").format(name) for name in started
    ]
    options.show(
        {"healed": healed, "switched_on": started}, NEWLINE.join(lines) or Text("nothing to heal", "没有需要清除的故障")
    )


def _settle(lab: Lab, hold: float) -> None:
    reasons = wait_steady(lab, hold=hold, power=True)
    if reasons:
        raise StepFailed(
            Text("Healed, but the replica is not steady", "故障已清除，但副本尚未稳定"),
            where=SEMICOLON.join(reasons[:3]),
            todo=Text("See `lab status`, or run `lab reset`", "请查看 `lab status`，或运行 `lab reset`"),
        )


def _heal_fault(lab: Lab, fault: str, host: str) -> list[str]:
    registry.fault_named(fault, lab.settings.site)
    lab.container(host)
    registry.heal(lab, fault, host)
    return [Text("{} on {}", "{1} 上的 {0}").format(fault, host)]
