"""The answer as JSON: `lab verify --json`, and decision.json."""

import json

from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.wording import list_accepted, list_advice, list_changed, list_reasons, list_untested_parts
from lab.verify.comparison.trial_runs import APPLYING, ROLLING_BACK


def format_report_as_json(report: ChangeVerificationReport) -> str:
    """Return the decision, its reasons and the measurements."""
    runs = report.runs
    applied, rolled_back = map(runs.modifications.get, (APPLYING, ROLLING_BACK))
    values = {
        "change": report.change.title,
        "changed": list_changed(report),
        "engine": report.settings.engine,
        "decision": report.decision.answer,
        "reasons": list_reasons(report),
        "remarks": list_advice(report),
        "unexercised": list_untested_parts(report),
        "accepted": list_accepted(report),
        "variables": {group: dict(values) for group, values in report.settings.variables.items()},
        "compared": [
            {name: getattr(rehearsal, name) for name in ("procedure", "trigger", "target")} | step.as_dict()
            for rehearsal, step in zip(report.programme.rehearsals, runs.compared, strict=True)
            if step.after
        ],
        "fallbacks": {step.name: step.as_dict() for step in runs.fallbacks if step.after},
        "latency": {operation.name: operation.as_dict() for operation in runs.latency.operations},
        "not_tried": report.skipped_steps,
        "applied_s": applied and applied.run.outage_s,
        "taken_back_s": rolled_back and rolled_back.run.outage_s,
        "rebooted": applied.rebooted if applied else [],
        "without_redundancy_s": {name: item.seconds_without_redundancy for name, item in runs.modifications.items()},
        "left": report.leftovers,
        "folder": str(report.folder),
    }
    return json.dumps(values, indent=1)
