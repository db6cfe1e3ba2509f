"""Kill -9 at any moment under load: every acknowledged commit is there (at length: `python -m
standin.tests.wire.killing`)."""

from __future__ import annotations

import pytest

from .killing.ledger import Fate, Ledger, judge
from .killing.processes import Both, machine
from .killing.rounds import run


@pytest.mark.parametrize(
    ("fate", "rows", "fault"),
    [
        (Fate.KEPT, [(1, 1), (1, 2)], None),
        (Fate.KEPT, [], "lost"),
        (Fate.KEPT, [(1, 1)], "lost"),
        (Fate.UNKNOWN, [], None),
        (Fate.UNKNOWN, [(1, 1), (1, 2)], None),
        (Fate.UNKNOWN, [(1, 2)], "torn"),
        (Fate.UNDONE, [(1, 1), (1, 2)], "risen"),
        (Fate.KEPT, [(1, 1), (1, 2), (1, 2)], "foreign"),
        (Fate.KEPT, [(1, 1), (1, 2), (7, 1), (7, 2)], "foreign"),
    ],
)
def test_the_judge_names_what_speaks_against_the_database(
    fate: Fate, rows: list[tuple[int, int]], fault: str | None
) -> None:
    ledger = Ledger()
    ledger.settle(ledger.begin(), fate)
    judgement = judge(ledger, rows)
    assert judgement.good == (fault is None)
    assert fault is None or getattr(judgement, fault)


@pytest.mark.thorough
def test_processes_killed_under_load_lose_no_acknowledged_commit() -> None:
    with machine() as here:
        figures = run(
            here.connect, [here.server, here.postgres, Both(here.postgres, here.server)], rounds=3, longest_load=0.5
        )
    assert figures.bad == []
    assert figures.acknowledged > 0


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("options", "module"),
    [("-c synchronous_commit=off -c wal_writer_delay=10s", "standin"), ("", "standin.tests.wire.killing.liar")],
    ids=["database that acknowledges before it writes", "server that acknowledges before it commits"],
)
def test_a_commit_that_is_acknowledged_too_early_is_found(options: str, module: str) -> None:
    with machine(options, module) as here:
        figures = run(here.connect, [here.postgres], rounds=2, longest_load=0.3)
    assert figures.bad, figures.as_json()
