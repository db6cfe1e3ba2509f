"""The outline of a run that its seal keeps. Digests of files say that something changed; the outline says what.

It holds no personal data, so a pseudonymised copy has the same outline as its original.
"""

import hashlib
import json
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from lab.core.text import Text, _
from lab.results.history import END

Outline = Mapping[str, Any]
ENVELOPE = ("phase", "desk", "operation", "key", "attempt", "server")
VALUES = {
    "engine": _("the engine's name"),
    "started": _("the date of the run"),
    "procedure": _("the procedure"),
    "trigger": _("the fault"),
    "plan_hash": _("the plan's hash"),
    "verdict": _("the verdict"),
    "outage_s": _("the verdict's outage"),
    "lost": _("the verdict's count of lost operations"),
}
CHANGED = _("{} was changed from {} to {}")
ADDED = _("records were added to the ledger, or two runs merged: {} instead of {}")
REMOVED = _("records were removed from the ledger: {} instead of {}")
CUT = _("the ledger was cut short: {} records instead of {}")


def summarise_run_files(files: Mapping[str, bytes]) -> Outline:
    """Return a summary of a run: its main results, its limits and hashes of its request log.

    The summary is signed with the run, so that later modifications can be described. `files` maps file
    names to their contents. Damaged files do not cause an error.
    """
    run, verdict = parse_json_object(files.get("run.json", b"")), parse_json_object(files.get("verdict.json", b""))
    values = {**_dict_or_empty(verdict.get("figures")), **run, "verdict": verdict.get("verdict")}
    records = [
        record
        for record in map(parse_json_object, files.get("history.jsonl", b"").splitlines())
        if record and END not in record
    ]
    events = [" ".join([str(record.get(name)) for name in ENVELOPE]) for record in records]
    timed = [f"{record.get('time')} {event}" for record, event in zip(records, events, strict=True)]
    digests = {"events": sorted(events), "times": sorted(timed), "order": timed, "last": events[-1:]}
    return {
        **{name: values.get(name) for name in VALUES},
        "limits": _dict_or_empty(run.get("limits")),
        "ledger": {"records": len(records), **{name: _hash_lines(lines) for name, lines in digests.items()}},
    }


def describe_changes_since_signing(signed_summary: Outline, current_summary: Outline) -> Iterator[Text]:
    """Yield a message for each difference between a run's signed summary and its current summary."""
    yield from _describe_ledger_changes(signed_summary["ledger"], current_summary["ledger"])
    yield from (
        CHANGED.format(VALUES[name], signed_summary[name], current_summary[name])
        for name in VALUES
        if signed_summary[name] != current_summary[name]
    )
    for name, value in signed_summary["limits"].items():
        if current_summary["limits"] and current_summary["limits"].get(name) != value:
            yield CHANGED.format(_("the limit {}").format(name), value, current_summary["limits"].get(name))


def parse_json_object(content: bytes) -> dict[str, Any]:
    """Parse a JSON object; return an empty dict for anything else."""
    with suppress(ValueError):
        return _dict_or_empty(json.loads(content.decode()))
    return {}


def _describe_ledger_changes(signed_summary: Outline, current_summary: Outline) -> Iterator[Text]:
    if current_summary["records"] != signed_summary["records"]:
        fewer = REMOVED if current_summary["last"] == signed_summary["last"] else CUT
        yield (ADDED if current_summary["records"] > signed_summary["records"] else fewer).format(
            current_summary["records"], signed_summary["records"]
        )
    elif current_summary["events"] != signed_summary["events"]:
        yield _("records of the ledger were replaced")
    elif current_summary["times"] != signed_summary["times"]:
        yield _("the ledger's time stamps were changed")
    elif current_summary["order"] != signed_summary["order"]:
        yield _("the order of the ledger's records was changed")


def _dict_or_empty(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _hash_lines(lines: Iterable[str]) -> str:
    return hashlib.sha256("\n".join(lines).encode(errors="replace")).hexdigest()
