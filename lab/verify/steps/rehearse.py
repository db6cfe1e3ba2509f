"""The runs with the change."""

from collections.abc import Iterator

from lab.core.text import _
from lab.verify.findings import Finding
from lab.verify.snapshots.leftovers import ROWS, SchemaItem, diff_schemas, read_schema
from lab.verify.steps.series import measure_with_change
from lab.verify.steps.trial import Step, Trial

NOT_COMPARED = _("{} were not compared after the rollback, because a rehearsal writes them")


def repeat_baseline(trial: Trial) -> Iterator[Finding]:
    """Measure the response times and the first rehearsal, as before the change."""
    runs = trial.report.runs
    return measure_with_change(trial, [runs.latency, *runs.compared[:1]], trial.usage)


def rehearse_further(trial: Trial) -> Iterator[Finding]:
    """Run the other rehearsals. No run without the change has shown which tables they write."""
    if not (further := trial.report.runs.compared[1:]):
        return
    first = read_schema(trial.replica)
    yield from measure_with_change(trial, further, trial.usage)
    if any(step.ends_trial for step in further):  # a control may have replaced the replica
        return
    for item in diff_schemas(first, read_schema(trial.replica)):
        if isinstance(item, SchemaItem) and item.kind == ROWS and item not in trial.original.written_by_workload:
            trial.original.written_by_workload.add(item)
            yield Finding.limit(NOT_COMPARED.format(item.display_name))


FIRST_STEP = Step(_("measuring with the change"), repeat_baseline)
FURTHER_STEP = Step(_("the further rehearsals"), rehearse_further)
