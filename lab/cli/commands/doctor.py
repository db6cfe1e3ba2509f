"""`lab doctor`."""

import json
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from functools import partial
from typing import Any

import click

from lab.cli.bilingual import echo, option
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput, LabError
from lab.core.ownership import replace_file
from lab.core.settings import make_state_folder
from lab.core.text import NEWLINE, Say, _
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker import cleanup, preflight
from lab.replica.docker.bug_report import write_bug_report
from lab.replica.docker.containers import RUNNING
from lab.replica.docker.engine import connect
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.networks import list_subnets_used_outside_lab, require_subnet_unused
from lab.replica.docker.pressure import CpuWaitTimeMeter
from lab.replica.handle import convert_docker_errors
from lab.replica.images.backup_trial import take_and_prove_backup
from lab.replica.images.engines.oracle import find_or_pull_image, read_image_digest
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.host_probe import find_machine_problems
from lab.replica.images.standby_trial import StandbySmokeTest
from lab.replica.images.trial import REPORT, EngineSmokeTest
from lab.results.store import ensure_private_runs_folder
from lab.services.emergency.datapump import find_error_lines

PARTLY_READY = 3  # exit status, after which `make rehearse-oracle` goes on
ALERT_LOG = "logs/doctor-alert.log"
NO_CPU_PRESSURE = _(
    "the kernel hides CPU pressure, so an overloaded machine can fail a rehearsal: add `psi=1` to its command line"
)
GROUPS = ("dbservers", "emergency")  # whose servers have a database


@click.command(
    help=_(
        "Tell whether the lab can run on this machine, and what to do if it cannot.\n\n"
        "A throwaway server is booted, entered and reached at its address, and mounts a loop device over FUSE. "
        "The first time, this builds the base image, which takes a minute or two.\n\n"
        "With an Oracle engine, another server then rehearses the engine: start, status, probe, the nightly "
        "copy's export and import, a procedure's backup and its proof, crash, recovery, shutdown, "
        "and a standby with switchover and failover. "
        "All problems go into one report, and time-outs are "
        "set to what this machine needs. That takes minutes; `lab up` uses what is built for it.\n\n"
        "Exit status: 0 yes, 1 no, 3 the database opens but another step failed."
    ),
    epilog="Example: lab doctor --engine oracle-xe",
)
@option("--quick", is_flag=True, help=_("Check this machine, and get the image; do not try the engine."))
@option("--bug-report", is_flag=True, help=_("Check nothing; pack the lab's logs, without secrets or patients' data."))
@add_common_options("new", "json")
def command(options: Options, quick: bool, bug_report: bool) -> int:
    """Check this machine and the database engine, or write a bug report."""
    replica = SiteReplica(options.settings_for_new_lab())
    wanted = get_engine(replica.settings.engine)
    if bug_report:
        path = ensure_private_runs_folder() / f"bug-report-{datetime.now():%Y%m%d-%H%M%S}.zip"
        write_bug_report(path, replica.topology, wanted.command_by_database_action["log"])
        line = _("The logs are in {}")
        options.print_json_or_text({"path": str(path)}, line.format(path))
        return 0
    if wanted.references and not options.json:
        echo(preflight.describe_total_needs(wanted.name))
    with progress(quiet=options.json) as say:
        problems = [
            error.format_one_line()
            for error in list(_find_startup_problems(replica, say)) or _find_missing_machine_features(replica, say)
        ]
        report: dict[str, Any] = {"engine": wanted.name, "problems": problems, "warnings": replica.topology.warnings}
        if CpuWaitTimeMeter().cpu_wait_fraction is None:
            report["warnings"] = [*report["warnings"], NO_CPU_PRESSURE]
        if wanted.references and not quick and not problems:
            _smoke_test_database_engine(replica, say, report)
    report["ready"] = not report["problems"]
    if wanted.references and report["ready"]:
        report["memory_shortage"] = _describe_memory_shortage(replica)
    lines = list(_format_report_lines(report))
    with suppress(PermissionError):  # the report already says that root is needed
        make_state_folder(replica.settings.state)
        replace_file(replica.settings.state / REPORT, json.dumps(report, indent=1) + "\n")
    if "image" in report:
        lines.append(
            _("We know little of how Oracle's own images behave: please send us {}").format(
                replica.settings.state / REPORT
            )
        )
    options.print_json_or_text(report, NEWLINE.join(lines))
    return 0 if report["ready"] else PARTLY_READY if _has_opened_database(report) else 1


def _describe_memory_shortage(replica: SiteReplica) -> str:
    """Say how much memory a whole replica needs, if this machine has less. Otherwise return ""."""
    needed = preflight.estimate_remaining_needs(replica.client, replica.settings).memory
    available = preflight.measure_free_resources(replica.client).memory
    if available >= needed:
        return ""
    text = _("`lab up` needs {:g} GiB of memory, and {:.1f} GiB are available. Rehearse on a larger machine")
    return text.format(needed / preflight.GIB, available / preflight.GIB)


def _has_opened_database(report: dict[str, Any]) -> bool:
    return "create" in report.get("seconds", ())


def _format_report_lines(report: dict[str, Any]) -> Iterator[str]:
    if report.get("seconds"):
        yield _("passed: ") + ", ".join(f"{name} {seconds:g} s" for name, seconds in report["seconds"].items())
    yield from (_("warning: {}").format(warning) for warning in report["warnings"])
    yield from report["problems"]
    if report.get("skipped"):
        yield _("not tried, since an earlier step failed: {}").format(", ".join(report["skipped"]))
    if shortage := report.get("memory_shortage"):
        yield _("yes: the checks passed, but {}").format(shortage)
    elif report["ready"]:
        yield _("yes: `lab up --engine {}` can begin").format(report["engine"])
    else:
        yield from (
            _("engine's log: {}").format(line) for line in find_error_lines(NEWLINE.join(report.get("log", ())))[-5:]
        )
        yield _("no: {} to fix").format(len(report["problems"]))
        if _has_opened_database(report):
            yield _("The database opens, so `lab rehearse` can try whatever does not depend on the failed steps")


def _smoke_test_database_engine(replica: SiteReplica, say: Say, report: dict[str, Any]) -> None:
    """Run a smoke test of the database engine on a temporary server, and add the results to `report`.

    The time-outs that the test suggests are saved in the lab's settings. Raises BadInput if the lab
    already has servers.
    """
    if cleanup.list_lab_containers(replica.client, replica.settings, "server"):
        raise BadInput(
            _("Lab {!r} exists, and a trial would change its settings").format(replica.settings.name),
            todo=_("Name another one with --lab, or look at the machine alone with --quick"),
        )
    with lab_lock(replica.settings):
        try:
            with convert_docker_errors():
                store = replicas.prepare_image_store(replica, say)
                golden = store.make_db_builder_from_host_image("dbservers")
                emergency = store.make_db_builder_from_host_image("emergency")
                with golden.temporary_volume() as volume, golden.temporary_server(volume) as server:
                    trial = EngineSmokeTest(golden, server)
                    trial.run(partial(take_and_prove_backup, emergency))
                    try:
                        can_restart = trial.seconds.keys() >= {"recover", "stop"}
                        report["standby"] = can_restart and _smoke_test_standby(replica, trial)
                    finally:
                        _store_engine_test_results(replica, trial, report)
        except LabError as error:
            report["problems"].append(error.format_one_line())
        report["image"] = read_image_digest(get_engine(replica.settings.engine), replica.client)


def _smoke_test_standby(replica: SiteReplica, smoke_test: EngineSmokeTest) -> bool:
    """Test whether the database engine can run a standby database, and return True if it can.

    The results are added to `smoke_test`. If the lab has no standby, a failure is only a warning.
    """
    standby = StandbySmokeTest(smoke_test.builder)
    standby.run(smoke_test.server)
    smoke_test.seconds.update(standby.seconds)
    if standby.problem:
        smoke_test.failed[standby.failed_step] = standby.problem
        smoke_test.log += standby.log
        (smoke_test.problems if replica.settings.standby else smoke_test.warnings).append(standby.problem)
    return not standby.problem


def _store_engine_test_results(replica: SiteReplica, smoke_test: EngineSmokeTest, report: dict[str, Any]) -> None:
    """Add the results of the database engine's smoke test to `report`.

    Also write the engine's log to a file, and save the suggested time-outs in the lab's settings.
    """
    timeouts, variables = smoke_test.suggest_timeouts(), replica.settings.variables
    report["problems"] += smoke_test.problems
    report["warnings"] += smoke_test.warnings
    report.update(
        seconds=smoke_test.seconds,
        failed=smoke_test.failed,
        skipped=smoke_test.skipped,
        timeouts=timeouts,
        log=smoke_test.log.splitlines()[-300:],
    )
    log = replica.settings.state / ALERT_LOG
    log.parent.mkdir(exist_ok=True)
    replace_file(log, smoke_test.log)
    if timeouts:
        changed = {group: {**variables.get(group, {}), **timeouts} for group in GROUPS}
        replica.change_settings(variables={**variables, **changed})


def _find_missing_machine_features(replica: SiteReplica, say: Say) -> Iterator[LabError]:
    try:
        with convert_docker_errors():
            if (engine := get_engine(replica.settings.engine)).references:
                find_or_pull_image(engine, replica.client, say)
            yield from find_machine_problems(replica.client, replica.settings, say)
    except LabError as error:
        yield error


def _find_startup_problems(replica: SiteReplica, say: Say) -> Iterator[LabError]:
    """Yield what would stop `lab up` before it builds. With an Oracle engine, ask only for the trial's memory."""
    wanted = get_engine(replica.settings.engine)
    try:
        client = connect(say)
        preflight.install_tools_and_raise_inotify_limit(say)
    except LabError as error:
        yield error
        return
    servers = cleanup.list_lab_containers(client, replica.settings, "server")
    running = sum(server.status == RUNNING for server in servers)
    missing = len(replica.topology.hosts_without_cold_spares) - running
    if missing:
        needs = preflight.estimate_remaining_needs(client, replica.settings, before_trial=True)
        if wanted.references:
            needs = needs._replace(memory=min(needs.memory, preflight.estimate_trial_memory(wanted.name)))
        yield from preflight.find_resource_shortages(
            preflight.measure_free_resources(client), replica.settings, missing, needs
        )
    for check in (
        partial(preflight.require_lab_name_unused, client, replica.settings),
        partial(require_subnet_unused, replica.settings, list_subnets_used_outside_lab(client, replica.settings)),
    ):
        try:
            check()
        except LabError as error:
            yield error
