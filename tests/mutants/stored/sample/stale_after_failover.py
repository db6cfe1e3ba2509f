"""After the failover, answers come from a cache that is never refreshed."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import last, with_answers


def plant(run: Evidence) -> Evidence:
    paths = {read.key: read.request["path"] for read in run.reads if read.request}
    cache = {paths.get(read.key): read.response for read in reversed(run.reads) if read.response}
    return with_answers(
        run, None, lambda read: replace(read, response=cache[paths[read.key]]), last(run.marks("fault")).end
    )


MUTANT = Mutant("right-answers", plant)
