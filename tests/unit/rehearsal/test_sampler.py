"""No full garbage collection interrupts the samplers."""

import gc
from functools import partial

import pytest

from lab.rehearsal.run.sampler import postpone_full_garbage_collections


def count_full_collections_while_the_heap_doubles() -> int:
    before = gc.get_stats()[2]["collections"]
    _kept = [[number] for number in range(len(gc.get_objects()))]
    return int(gc.get_stats()[2]["collections"] - before)


def test_full_collections_wait_for_the_end_of_the_sampling(request: pytest.FixtureRequest) -> None:
    if not gc.isenabled():  # the tests with a real driver leave it off
        gc.enable()
        request.addfinalizer(gc.disable)
    request.addfinalizer(partial(gc.set_threshold, *gc.get_threshold()))
    gc.set_threshold(100, 1, 1)
    gc.collect()
    with postpone_full_garbage_collections():
        assert count_full_collections_while_the_heap_doubles() == 0
    assert count_full_collections_while_the_heap_doubles() > 0
