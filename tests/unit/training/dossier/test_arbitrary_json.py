"""Whatever a participant sends is in the ledger for good, so no reader of the ledger may crash on it."""

import json
from contextlib import suppress
from dataclasses import replace

import pytest
from hypothesis import HealthCheck, example, given, settings
from hypothesis import strategies as st

from lab.core.errors import RunDataIncomplete
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import (
    ClientRequestState,
    IncrementalLedgerReader,
    LedgerFileWriter,
    LedgerRecord,
    find_hash_chain_break,
    load_write_request_records,
    read_declared_record_count,
)
from lab.sample.his.audit import diff_snapshots_with_related_rows
from lab.training.dossier.pseudonyms import PersonalDataPseudonymiser
from tests.unit.results.checkers.sound_run import sound_run

pytestmark = pytest.mark.slow
STORY = sound_run()
KNOWN = {"born_on", "answer", "end", "chain", "phase", *(name for record in STORY.history for name in record.request)}
NAMES = st.sampled_from(sorted(KNOWN)) | st.text()
VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False, allow_infinity=False) | st.text(),
    lambda parts: st.lists(parts, max_size=3) | st.dictionaries(NAMES, parts, max_size=3),
    max_leaves=6,
)
REQUESTS = st.dictionaries(NAMES, VALUES, max_size=5)
PATIENT = settings(deadline=None, suppress_health_check=list(HealthCheck))


@PATIENT
@given(body=REQUESTS)
@example(body={"born_on": 1, "answer": "{", "name": "\u2028", "patient_id": [1]})
def test_any_request_is_read_back_and_pseudonymised(tmp_path, body: dict) -> None:
    (path := tmp_path / "history.jsonl").unlink(missing_ok=True)
    writer, record = LedgerFileWriter(path), replace(STORY.history[0], request=body)
    writer.append(record)
    writer.close()
    assert load_write_request_records(path) == IncrementalLedgerReader(path).records == [record]
    assert not find_hash_chain_break(path.read_bytes())
    assert PersonalDataPseudonymiser().pseudonymise_fields(body).keys() == body.keys()
    assert diff_snapshots_with_related_rows({}, {}, [body]) == {}


@settings(PATIENT, max_examples=15)
@given(body=REQUESTS, operation=st.sampled_from(sorted({record.operation for record in STORY.history})))
def test_a_run_with_any_refused_request_is_judged(body: dict, operation: str) -> None:
    last = STORY.history[-1]
    sent = LedgerRecord(last.time, ClientRequestState.INVOKE, "odd", operation, "odd", 1, last.server, body, None, None)
    refused = replace(sent, phase=ClientRequestState.FAIL, error="422 invalid")
    assert compute_run_verdict(replace(STORY, history=[*STORY.history, sent, refused])).findings


@PATIENT
@given(lines=st.lists(VALUES.map(lambda value: json.dumps(value).encode()) | st.binary(), max_size=3))
def test_any_line_is_read_or_named_as_damage(tmp_path, lines: list[bytes]) -> None:
    (path := tmp_path / "history.jsonl").write_bytes(b"\n".join(lines))
    find_hash_chain_break(path.read_bytes())
    read_declared_record_count(path)
    with suppress(RunDataIncomplete):
        load_write_request_records(path)
