"""For `lab bench commands`: the time and the CPU time of an import. The file $BENCH_SALES has the number of sales."""

import os
import time
from pathlib import Path


def test_import(day) -> None:
    count = int(Path(os.environ["BENCH_SALES"]).read_text())
    for number in range(count):
        day.entered(f"B{number}", 1 + number % 3)
        day.sell(f"B{number}", 1 + number % 3)
    collected = day.collected()
    begin, used = time.monotonic(), time.process_time()
    result = day.imported(collected)
    print(f"\n{[time.monotonic() - begin, time.process_time() - used]}")
    assert (result.new, result.conflicts) == (count, ())
