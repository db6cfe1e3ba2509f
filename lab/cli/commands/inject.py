"""`lab faults inject`."""

from __future__ import annotations

import click

from lab.cli.options import Options, lab_options
from lab.core.errors import BadInput
from lab.core.settings import DEFAULT_NAME
from lab.core.text import Text
from lab.rehearsal.targets import Target, resolve_target
from lab.replica.docker.lock import lab_lock
from lab.replica.faults import registry
from lab.replica.provision import Lab


@click.command(
    help=Text(
        "Inject a fault, and confirm that it took effect.\n\nHOST is a server's name or one of the targets below.",
        "向副本注入故障，并显示故障生效的证据。\n\nHOST 是服务器名或下列目标之一。",
    ),
    epilog="\b\n" + Target.help_text() + "\n\nExample: lab faults inject freeze active",
)
@click.argument("fault")
@click.argument("host")
@lab_options("json")
def command(options: Options, fault: str, host: str) -> None:
    """Inject a fault, and print the command that heals it."""
    lab = Lab(options.stored_settings())
    registry.fault_named(fault, lab.settings.site)
    with lab_lock(lab.settings):
        hosts = _target_hosts(lab, Target(host)) if host in set(Target) else [host]
        for name in hosts:
            lab.container(name)
        proof = {name: registry.inject(lab, fault, name) for name in hosts}
    lab_option = "" if lab.settings.name == DEFAULT_NAME else f" --lab {lab.settings.name}"
    heal_command = " && ".join(f"lab faults heal {fault} {name}{lab_option}" for name in hosts)
    confirmation = Text("", "").join(
        Text("{} on {}: {}\n", "{1} 上的 {0}：{2}\n").format(fault, name, text) for name, text in proof.items()
    )
    options.show(
        {"fault": fault, "hosts": hosts, "proof": proof},
        Text("{}to heal it: {}", "{}清除方法：{}").format(confirmation, heal_command),
    )


def _target_hosts(lab: Lab, target: Target) -> list[str]:
    active = lab.active()
    if active is None and target in (Target.ACTIVE, Target.PASSIVE):
        raise BadInput(
            Text("No node is {}", "没有处于 {} 状态的节点").format(target),
            where=Text("neither has the service address", "两个节点都没有服务地址"),
            todo=Text("See `lab status`", "请查看 `lab status`"),
        )
    return resolve_target(lab.topology, target, active or "")
