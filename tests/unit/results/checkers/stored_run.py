"""A hand-written run as a rehearsal stores it."""

from dataclasses import replace

from lab.results import store
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import LedgerFileWriter
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData
from tests.stored_values import store_metadata
from tests.unit.results.checkers.sound_run import sound_run


def write(run_data: RunData) -> store.RunFolderWriter:
    """Write an unjudged run under LAB_RUNS and return its folder."""
    run = run_data.run
    kept = {name: value for name, value in run_data.run.to_json().items() if name in KEPT}
    folder = store.create_run_folder(
        RunMetadata(procedure=run.procedure, package=run.plugin_package, real_data=bool(run.site))
    )
    store_metadata(folder, started=run_data.run.started, **kept)
    ledger = LedgerFileWriter(folder.ledger_path)
    for record in run_data.history:
        ledger.append(record)
    ledger.close()
    for mark in run_data.timeline:
        folder.add_to_timeline(mark)
    for sample in run_data.samples:
        folder.append_node_sample(sample)
    folder.write_final_rows(run_data.final or {})
    if run_data.state:
        folder.write_json("state.json", run_data.state.to_json())
    return folder


KEPT = (
    "schema",
    "procedure",
    "trigger",
    "target",
    "engine",
    "limits",
    "owed",
    "parameters",
    "site",
    "purpose",
    "exercise",
)


def rehearsed(started: str, outage: float, commit: str = "67ba61a4b0") -> store.RunFolderWriter:
    """Store a finished passing run with this start time and longest outage in seconds."""
    folder = write(sound_run())
    store_metadata(folder, started=started, git={"commit": commit, "changed": False}, machine="2 processors, 24 GiB")
    verdict = compute_run_verdict(sound_run())
    folder.save_verdict_and_sign(replace(verdict, figures={**verdict.figures, "outage_s": outage}))
    return folder
