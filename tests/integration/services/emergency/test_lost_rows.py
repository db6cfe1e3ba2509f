"""A table that has lost many rows is reported, and the last copy from before is kept until a person confirms."""

# ruff: noqa: F811 - the fixtures are imported
import json
from dataclasses import replace

import pytest
from click.testing import CliRunner

from lab.core.errors import BadInput
from lab.services.emergency.__main__ import print_emergency_server_status, run_nightly_database_copy
from lab.services.emergency.copies import read_database_copy_catalog
from lab.services.emergency.declaration import declare_emergency_and_select_copy
from lab.services.emergency.nightly import NightlyCopyJob
from tests.integration.services.emergency.test_nightly import MAIN, run, settings, unchanged_copies, world  # noqa: F401


@pytest.fixture
def night(settings, world):
    """Provide a function that copies a main database with these row counts, and returns the copy's schema."""

    def copy(**rows: int) -> str:
        world.main = world.copy = replace(MAIN, rows=rows)
        return run(settings).schema

    return copy


def read_status(settings) -> dict:
    return json.loads(CliRunner().invoke(print_emergency_server_status, obj=settings).stdout)


def confirm(settings, table: str) -> None:
    result = CliRunner().invoke(
        run_nightly_database_copy, ["--confirm-deletion", table], obj=settings, catch_exceptions=False
    )
    assert result.exit_code == 0


@pytest.mark.parametrize(("before", "after"), [(3498, {"T": 0}), (3498, {"T": 3000}), (4, {"T": 0}), (3498, {})])
def test_the_warning_names_the_table_and_both_counts(settings, night, before: int, after: dict) -> None:
    night(T=before)
    night(**after)
    status = read_status(settings)
    (warning,) = status["concerns"]
    assert f"T went from {before} to {after.get('T', 0)} rows" in warning
    assert warning in status["notice"]
    assert warning in declare_emergency_and_select_copy(settings, "Zhao", main_is_up=True).overridden
    assert ' "alarm": null,' in (settings.state / "copies.json").read_text().splitlines()[-3:]  # for `lab ready`


def test_ordinary_changes_and_tables_that_are_left_out_give_no_warning(settings, night, world) -> None:
    night(LARGE=3498, SMALL=5, EMPTY=0, SCRATCH=1, OPERATIONS=500)
    night(LARGE=3400, SMALL=3, EMPTY=0, OPERATIONS=500)
    world.copy = replace(MAIN, rows=world.main.rows | {"OPERATIONS": 0})
    run(replace(settings, scope="base-data"))
    assert read_status(settings)["concerns"] == []


def test_each_copy_from_before_is_kept_until_its_loss_is_confirmed(settings, night, world) -> None:
    first = night(A=100, B=100)
    second = night(A=50, B=100)
    world.dropped.clear()
    for rows in (0, 0, 60, 100):  # new rows need not be the lost ones
        night(A=rows, B=0)
    assert not {first, second} & set(world.dropped)
    assert "A went from 100 to 0 rows" in read_status(settings)["concerns"][0]
    with pytest.raises(BadInput):
        confirm(settings, "C")
    confirm(settings, "a")
    night(A=100, B=0)
    assert first in world.dropped
    assert second not in world.dropped
    confirm(settings, "B")
    assert not read_status(settings)["concerns"]
    assert not read_status(settings)["notice"]
    night(A=100, B=0)
    assert second in world.dropped
    assert len(read_database_copy_catalog(settings.state).verified_copies) == 2


def test_a_previous_copy_without_counts_is_named(settings, world) -> None:
    lines: list[str] = []
    NightlyCopyJob(settings, lines.append).run()
    assert any("not checked" in line and "COPY1" in line for line in lines)
