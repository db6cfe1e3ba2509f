"""The outline of a run that its seal keeps. Digests of files say that something changed; the outline says what.

It holds no personal data, so a pseudonymised copy has the same outline as its original.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from lab.core.text import Text
from lab.results.history import END

Outline = Mapping[str, Any]
ENVELOPE = ("phase", "desk", "operation", "key", "attempt", "server")
VALUES = {
    "engine": Text("the engine's name", "数据库引擎名称"),
    "started": Text("the date of the run", "演练日期"),
    "procedure": Text("the procedure", "处置流程"),
    "trigger": Text("the fault", "故障"),
    "plan_hash": Text("the plan's hash", "预案摘要值"),
    "verdict": Text("the verdict", "演练结论"),
    "outage_s": Text("the verdict's outage", "结论中的中断时长"),
    "lost": Text("the verdict's count of lost operations", "结论中的丢失笔数"),
}
CHANGED = Text("{} was changed from {} to {}", "{}由 {} 改成了 {}")
ADDED = Text(
    "records were added to the ledger, or two runs merged: {} instead of {}",
    "台账中加入了记录，或合并了两次演练：现有 {} 条，应为 {} 条",
)
REMOVED = Text("records were removed from the ledger: {} instead of {}", "台账中有记录被删除：现有 {} 条，应为 {} 条")
CUT = Text("the ledger was cut short: {} records instead of {}", "台账被截断：现有 {} 条，应为 {} 条")


def outline(files: Mapping[str, bytes]) -> Outline:
    """Summarise a run's files (name -> content), even damaged ones, for its seal."""
    run, verdict = parse_json_object(files.get("run.json", b"")), parse_json_object(files.get("verdict.json", b""))
    values = {**_mapping(verdict.get("figures")), **run, "verdict": verdict.get("verdict")}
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
        "limits": _mapping(run.get("limits")),
        "ledger": {"records": len(records), **{name: _digest(lines) for name, lines in digests.items()}},
    }


def differences(sealed: Outline, now: Outline) -> Iterator[Text]:
    """Yield a line for each difference between a run's sealed outline and its current one."""
    yield from _ledger(sealed["ledger"], now["ledger"])
    yield from (CHANGED.format(VALUES[name], sealed[name], now[name]) for name in VALUES if sealed[name] != now[name])
    for name, value in sealed["limits"].items():
        if now["limits"] and now["limits"].get(name) != value:
            yield CHANGED.format(Text(f"the limit {name}", f"限值 {name} "), value, now["limits"].get(name))


def parse_json_object(content: bytes) -> dict[str, Any]:
    """Parse a JSON object; return an empty dict for anything else."""
    with suppress(ValueError):
        return _mapping(json.loads(content.decode()))
    return {}


def _ledger(sealed: Outline, now: Outline) -> Iterator[Text]:
    if now["records"] != sealed["records"]:
        fewer = REMOVED if now["last"] == sealed["last"] else CUT
        yield (ADDED if now["records"] > sealed["records"] else fewer).format(now["records"], sealed["records"])
    elif now["events"] != sealed["events"]:
        yield Text("records of the ledger were replaced", "台账中有记录被替换")
    elif now["times"] != sealed["times"]:
        yield Text("the ledger's time stamps were changed", "台账的时间戳被改动")
    elif now["order"] != sealed["order"]:
        yield Text("the order of the ledger's records was changed", "台账记录的顺序被改动")


def _mapping(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _digest(lines: Iterable[str]) -> str:
    return hashlib.sha256("\n".join(lines).encode(errors="replace")).hexdigest()
