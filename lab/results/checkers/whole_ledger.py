"""The ledger is complete: nothing was cut off, and it knows every operation of this run that is in the database."""

from __future__ import annotations

from collections.abc import Iterator

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.history import Phase, Record
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

WITH_END = 2  # run.json's `schema` since which a ledger has an end


def check(evidence: Evidence) -> Finding:
    """Fails where the database has an operation whose key begins with `parameters.run`, but the ledger has no request
    for it. Unknown without final reads or such a prefix, and where the ledger lacks records that were written,
    or contradicts itself."""
    run = str((evidence.run.get("parameters") or {}).get("run", ""))
    if not run:
        raise CannotJudge(Text("The run does not say what its keys begin with", "演练记录未注明业务编号的前缀"))
    asked = {record.key for record in evidence.history}
    stored = [str(row["op_key"]) for row in evidence.rows("operations") if str(row["op_key"]).startswith(f"{run}-")]
    strange = [key for key in stored if key not in asked]
    written, there = evidence.written, len(evidence.history) + len(evidence.probes) + len(evidence.reads)
    if not strange and evidence.run.get("schema", 0) >= WITH_END and written != there:
        raise CannotJudge(
            Text("The ledger has {} records, its writers wrote {}", "台账有 {} 条记录，写入方登记的是：{}").format(
                there, written or Text("no end", "没有结束标记")
            )
        )
    if not strange and (damaged := next(_contradictions(evidence), None)):
        raise CannotJudge(
            Text(
                "The ledger's record of {} at {:.3f} s does not fit those before it",
                "台账中 {} 在第 {:.3f} 秒的记录与之前的记录不衔接",
            ).format(damaged.key, damaged.time)
        )
    return Finding(
        "whole-ledger",
        Outcome.FAIL if strange else Outcome.PASS,
        Text(
            "{} operations of this run in the database, {} unknown to the ledger",
            "数据库中有本次演练的 {} 笔业务，其中 {} 笔台账中没有",
        ).format(len(stored), len(strange)),
        {"stored": len(stored), "unknown": len(strange)},
        tuple(
            Text(
                f"{key} is in the database, but the ledger has no such request", f"数据库中有 {key}，台账中却没有该请求"
            )
            for key in strange[:50]
        ),
    )


def _contradictions(evidence: Evidence) -> Iterator[Record]:
    """An outcome follows its own request, a retry repeats the request, and a desk's time goes forward. A late answer
    to the rehearsal before has no request in this ledger."""
    sent: dict[str, Record] = {}
    clocks: dict[str, float] = {}
    for record in evidence.history:
        last, invoke = sent.get(record.key), record.phase is Phase.INVOKE
        fits = record.time >= clocks.get(record.desk, 0.0) and (record.response is None or record.phase is Phase.OK)
        fits = (
            fits and (not record.error or record.phase in (Phase.FAIL, Phase.INFO)) and (invoke or not record.request)
        )
        clocks[record.desk] = record.time
        if last is None:
            fits = fits and (invoke or not record.key.startswith(evidence.run["parameters"]["run"]))
        elif invoke:
            fits = fits and record.time >= last.time and record.request == last.request
        else:
            same = all(
                getattr(record, name) == getattr(last, name) for name in ("desk", "operation", "attempt", "server")
            )
            fits = fits and record.time >= last.time and same
        if invoke:
            sent[record.key] = record
        if not fits:
            yield record


CHECKER = Checker(check, Text("Is the ledger complete?", "台账是否完整？"), drills=True)
