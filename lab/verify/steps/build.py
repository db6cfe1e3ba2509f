"""The new replica. Only one works at a time, because two overload a machine with two cores."""

from collections.abc import Iterator

from lab.core.text import COMMA, Say, _
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker.cleanup import OTHER_LAB, list_running_labs
from lab.replica.docker.engine import connect
from lab.replica.docker.lock import lab_lock
from lab.results.checkers.judge import LEFT_OUT
from lab.schema.scripts.left_out import SchemaLoad, list_titles
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.checks.schema_versions import find_unmet_need
from lab.verify.findings import Finding
from lab.verify.replica.trial_replica import temporary_replica
from lab.verify.steps.trial import Step, Trial

DURATION_NOTE = _("this usually takes {} minutes on two cores, and some more if the images have to be built")


def build_replica(trial: Trial) -> Iterator[Finding]:
    """Build the replica, and check that its schema has what the change needs."""
    report, settings = trial.report, trial.report.settings
    trial.cleanups.enter_context(lab_lock(settings.settings_for_second_lab("verify")))
    prepare_machine(report, trial.say)
    own = settings.settings_for_second_lab("after")
    replica = temporary_replica(own, report.folder / "before", trial.say, keep=trial.keep)
    trial.replica = trial.cleanups.enter_context(replica)
    yield from find_schema_gaps(trial.replica.database.read_schema_load())
    if need := find_unmet_need(report.change, trial.replica.database):
        yield Finding.refusal(need)


def prepare_machine(report: ChangeVerificationReport, say: Say) -> None:
    """Remove the replicas of an earlier comparison, warn of other labs, and say how long this one takes."""
    others = list_running_labs(connect(say))
    for kept in map(report.settings.settings_for_second_lab, ("before", "after")):
        if kept.name in others:
            say(_("removing {}, which an earlier comparison left").format(kept.name))
            others.remove(kept.name)
            replicas.down(SiteReplica(kept))
    for name in sorted(others):
        say(_("warning: {}").format(OTHER_LAB.format(name)))
    say(DURATION_NOTE.format(report.programme.estimate_minutes()))


def find_schema_gaps(load: SchemaLoad) -> Iterator[Finding]:
    """Yield what the replica's schema lacks."""
    if titles := list_titles(load.left_out):
        yield Finding.limit(LEFT_OUT.format(COMMA.join(titles)))
    yield from map(Finding.limit, load.describe())


STEP = Step(_("building the replica"), build_replica)
