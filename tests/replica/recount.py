"""Recompute a sample hospital's outage figures from the ledger and the timeline alone, with none of the lab's code.

`python -m tests.replica.recount runs/*/2*` prints them beside the stored ones, and exits with 1 if they differ.
"""

import json
import sys
from itertools import pairwise
from pathlib import Path

TOLERANCE_S = 0.3


def recount(run: Path) -> tuple[float, float]:
    """Return the longest unplanned outage and the planned time of the main system, in seconds.

    If outpatients were served by a fallback, only the wards' outage is counted: they have none.
    """
    ledger = [line for line in map(json.loads, (run / "history.jsonl").read_text().splitlines()) if "key" in line]
    ledger = [line for line in ledger if line["operation"] != "(read)"]  # no proof of service
    marks = json.loads((run / "timeline.json").read_text())
    ((begin, end),) = [(mark["time"], mark["until"]) for mark in marks if mark["kind"] == "workload"]
    stops = [(mark["time"], mark["until"]) for mark in marks if mark["kind"] == "planned_stop"]
    stops = [(a, b) for a, b in stops if not any(a < mark["time"] < b for mark in marks if mark["kind"] == "loss")]
    faults = [mark for mark in marks if mark["kind"] in ("fault", "loss") and mark["detail"]["host"]]
    good = [line for line in ledger if line["phase"] == "ok" or (line["error"] or "").startswith("4")]
    answered = {(line["key"], line["attempt"]): line["time"] for line in good}
    probe_interval = json.loads((run / "run.json").read_text())["parameters"]["pace"].get("probe_interval", 0.08)
    outages, planned = [0.0], []
    has_fallback = any(line["server"].startswith(("PC", "paper", "emergency")) for line in good)
    for group in ("appserver-1", "appserver-2"):
        outages = [0.0] if has_fallback else outages  # the wards come last
        times, failures, failing = [], [], False
        for line in (line for line in ledger if line["desk"].startswith(group)):
            answer, probe = answered.get((line["key"], line["attempt"]), 1e9), line["operation"] == "(probe)"
            if line["phase"] == "invoke":
                failing |= not probe and answer > line["time"] + 1
                failures += [line["time"]] if not probe and answer == 1e9 else []
            elif answer == line["time"] and not (failing := failing and probe) and begin < answer < end:
                times.append(answer)
        failures += [(a + b) / 2 for a, b in pairwise([begin, *times, end]) if b - a > 1.08]  # hangs
        for a, b in pairwise(sorted(failures)):  # less than a second of answers between two failures is not service
            between = [time for time in times if a < time < b]
            # The last answer counts until the next one is due, or until it comes if that is sooner.
            following = next((time for time in times if time >= b), end)
            if between and min(between[-1] + 0.08, following) - between[0] < 1:
                times = [time for time in times if time not in between]
        planned.append(0.0)
        for a, b in pairwise([begin, *times, end]):
            at_fault = any(fault["time"] < b and a + 0.08 < fault["until"] + 1 for fault in faults)
            if b - a > (0.2 + probe_interval if at_fault else 1.08) or (
                b - a > 0.08 and any(a <= time < b for time in failures)
            ):
                own = stops if any(since - 1 < a + 0.08 < until for since, until in stops) else []
                for x, y in pairwise([a + 0.08, *(edge for stop in own for edge in stop if a + 0.08 < edge < b), b]):
                    inside = any(since <= x < until for since, until in own)
                    planned[-1] += (y - x) * inside
                    outages.append((y - x) * (not inside))
    return max(outages), max(planned)


def agrees_with_verdict(run: Path) -> bool:
    """Print the stored and the recounted figures, and return whether they agree."""
    figures = json.loads((run / "verdict.json").read_text())["figures"]
    stored, counted = (figures["outage_s"], figures["planned_s"]), recount(run)
    print(run, *stored, "recounted: {:.3f} {:.3f}".format(*counted))
    return all(a is not None and abs(a - b) <= TOLERANCE_S for a, b in zip(stored, counted, strict=True))


if __name__ == "__main__":
    finished = [run for run in map(Path, sys.argv[1:]) if (run / "verdict.json").exists()]
    sys.exit(not finished or not all([*map(agrees_with_verdict, finished)]))
