"""The outage's arithmetic, compared with models that write one sign for each moment."""

import re
from itertools import groupby

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from lab.plan.limits import Limits
from lab.results.analysis.availability import AvailabilityState, compute_availability
from lab.results.checkers.outage import check_outage_within_limits
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.metadata import parse_metadata
from lab.results.outages import Outage, intersect_outages, join_outages
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.stored_values import make_entry

QUICK = settings(max_examples=40, derandomize=True, deadline=None, database=None)
SERVER = "appserver-1"
# A sign for each tenth of a second: the request is answered (+) or fails (-), or the client sends none (.).
# The lengths avoid the rules' own edges: service counts from 1 s, and silence without a probe from 2 s.
DOWN = st.one_of(st.integers(1, 60).map("-".__mul__), st.integers(22, 60).map(".".__mul__))
UP = st.one_of(st.integers(1, 9), st.integers(12, 30)).map("+".__mul__)
PAUSED = st.integers(1, 18).map(lambda tenths: "+" * 12 + "." * tenths + "+" * 12)
RUNS = st.lists(st.tuples(DOWN, UP | PAUSED).map("".join), max_size=4).map(
    lambda parts: "+" * 20 + "".join(parts) + "+" * 20
)


def make_run(signs, start=0.0, rto_s=10):
    records = []
    for tenth, sign in enumerate(signs):
        outcome = {"+": ClientRequestState.OK, "-": ClientRequestState.FAIL}.get(sign)
        for delay, phase in ((0.01, ClientRequestState.INVOKE), (0.02, outcome)) if outcome else ():
            records.append(LedgerRecord(start + tenth / 10 + delay, phase, "desk", "register", str(tenth), 1, SERVER))
    timeline = (make_entry(start, "workload", until=start + len(signs) / 10), make_entry(start + 1.9, "fault"))
    metadata = parse_metadata({"parameters": {"groups": {SERVER: "outpatient"}}})
    return RunData(metadata, Limits(rto_s=rto_s, servers=(SERVER,)), tuple(records), timeline)


def list_outages_in_tenths(signs):
    """Apply docs/verdicts.md to the signs."""
    signs = re.sub(r"\.{20,}", lambda silence: "-" * len(silence[0]), signs).replace(".", "+")
    return [outage.span() for outage in re.finditer(r"-(\+{0,9}-)*", signs)]


@QUICK
@given(RUNS, st.sampled_from([0.0, 7.3, 86_400.0]))
def test_each_outage_is_where_the_model_has_it_whenever_the_run_starts(signs, start):
    [group] = compute_availability(make_run(signs, start))
    edges = [(edge - start) * 10 for outage in group.periods[AvailabilityState.OUTAGE] for edge in outage]
    assert edges == pytest.approx([edge for outage in list_outages_in_tenths(signs) for edge in outage], abs=0.21)
    periods = sorted(period for periods in group.periods.values() for period in periods)
    assert [start, *(period.end for period in periods)] == [*(p.start for p in periods), start + len(signs) / 10]


@QUICK
@given(RUNS, st.integers(1, 80))
def test_a_run_passes_only_if_its_longest_outage_is_within_the_limit(signs, limit_in_tenths):
    longest = max((end - start for start, end in list_outages_in_tenths(signs)), default=0)
    finding = check_outage_within_limits(make_run(signs, rto_s=(limit_in_tenths + 0.5) / 10))
    assert finding.figures["outage_s"] == pytest.approx(longest / 10, abs=0.021)
    assert finding.verdict is (Outcome.PASS if longest <= limit_in_tenths else Outcome.FAIL)


@QUICK
@given(RUNS, st.integers(21, 50), st.sampled_from("-."))
def test_a_run_that_ends_without_service_fails_without_a_figure(signs, tenths, sign):
    finding = check_outage_within_limits(make_run(signs + sign * tenths, rto_s=600))
    assert (finding.verdict, finding.figures["outage_s"]) == (Outcome.FAIL, None)


def list_measured_outages(target, is_down):
    outages, second = [], 0
    for down, seconds in groupby(is_down):
        start, second = second, second + len([*seconds])
        outages += [Outage(target, "session", start, second, ended=second < len(is_down))] * down
    return outages


@QUICK
@given(st.lists(st.tuples(st.booleans(), st.booleans()), min_size=10, max_size=40))
def test_two_targets_share_the_seconds_in_which_both_are_down(seconds):
    first, second = (list_measured_outages(f"#{place}", [pair[place] for pair in seconds]) for place in (0, 1))
    expected = list_measured_outages("", [all(pair) for pair in seconds])
    for shared in (intersect_outages(first, second), intersect_outages(second, first)):
        assert sorted((o.start, o.end, o.ended) for o in shared) == [(o.start, o.end, o.ended) for o in expected]


@QUICK
@given(st.text("+-", min_size=10, max_size=60), st.integers(1, 6), st.randoms())
def test_outages_are_joined_over_short_service_in_any_order(signs, stable_s, random):
    outages = list_measured_outages("#1", [sign == "-" for sign in signs])
    joined = join_outages(random.sample(outages, len(outages)), stable_s)
    expected = re.finditer(rf"-(\+{{0,{stable_s - 1}}}-)*", signs)
    assert [(o.start, o.end, sum(end - start for start, end in o.returns)) for o in joined] == [
        (*outage.span(), outage[0].count("+")) for outage in expected
    ]
