"""Defects in a stored run for the checkers under "validity of the run"."""

from dataclasses import replace

from lab.results.run_data import RunData
from lab.results.timeline import Kind
from lab.results.verdict import Outcome
from tests.mutants.mutant import NothingToBreak, mutant
from tests.mutants.mutations import acknowledged_row, changed_mark, last, with_records, with_rows, with_state


@mutant("own-evidence")
def data_of_another_run(run: RunData) -> RunData:
    """The data at the end are those of another run."""
    return with_state(run, ("run",), "0badcafe")


@mutant("missing-calls", says=Outcome.UNKNOWN)
def handler_hides_a_missing_call(run: RunData) -> RunData:
    """A program called a built-in that the stand-in lacks, and WHEN OTHERS hid the error."""
    return with_state(run, ("servers", "after", "instance", "missing calls"), "12 UTL_FILE.FOPEN")


@mutant("faults-proved", says=Outcome.UNKNOWN)
def fault_without_proof(run: RunData) -> RunData:
    """The fault's command returned, but nothing was observed on the server."""
    return changed_mark(run, last(run.timeline_entries(Kind.FAULT)), proof={})


@mutant("faults-hit-work", says=Outcome.UNKNOWN)
def fault_on_an_idle_part(run: RunData) -> RunData:
    """No client used the part that the fault broke."""
    return changed_mark(run, last(mark for mark in run.faults if mark.detail.used_by), used_by=[])


@mutant("workload-ran")
def idle_desks(run: RunData) -> RunData:
    """The clients sent no request."""
    return with_records(run, ())


@mutant("whole-ledger")
def ledger_cut_off(run: RunData) -> RunData:
    """The last 40 % of the ledger are missing, and it looks whole."""
    return with_records(run, run.history[: len(run.history) * 6 // 10])


@mutant("whole-ledger")
def ledger_forgot_an_operation(run: RunData) -> RunData:
    """One operation of this run is in the database and not in the ledger."""
    forgotten = acknowledged_row(run, "triages")["op_key"]
    return with_records(run, (record for record in run.history if record.key != forgotten))


@mutant("whole-ledger", says=Outcome.UNKNOWN)
def ledger_without_end(run: RunData) -> RunData:
    """The ledger lacks its last record, which the clients say they wrote."""
    if run.written is None:
        raise NothingToBreak
    return replace(run, history=run.history[:-1], written=len(run.history))


@mutant("workload-ran")
def nobody_examined(run: RunData) -> RunData:
    """The laboratory never reported a result, and no doctor missed it."""
    gone = {record.key for record in run.history if record.operation == "report_exam"}
    for table in ("exam_results", "operations"):
        run = with_rows(run, table, (row for row in run.final_rows(table) if row["op_key"] not in gone))
    return with_records(run, (record for record in run.history if record.key not in gone))
