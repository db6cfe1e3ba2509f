"""The limit that `lab measure` takes from a site."""

from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.site.outage_limit import read_site_rto


@pytest.mark.parametrize(
    ("text", "seconds"),
    [
        ("", None),
        ("limits:", None),
        ("limits: {rpo_s: 5}", None),
        ("timing: rac", None),
        ("procedure_limits: {dr-failover: {rto_s: 600}}", None),
        ("limits: {rto_s: 30, rac_rto_s: 50}", 30),
        ("limits: {rto_s: 30, rac_rto_s: 50}\ntiming: rac", 50),
        ("limits: {rto_s: 30}\ntiming: rac", 30),
        ("limits: {rto_s: 30}\nprocedure_limits: {3.1-one-node: {rto_s: 20}}", 20),
    ],
)
def test_only_a_limit_that_the_site_wrote_for_a_failover_counts(tmp_path: Path, text: str, seconds: int | None) -> None:
    (tmp_path / "site.yml").write_text(
        f"name: clinic\ntitle: 诊所\nowner: STAFF\n{text}\n", "utf-8-sig", newline="\r\n"
    )
    assert read_site_rto(tmp_path) == seconds


@pytest.mark.parametrize("text", ["limits: {rto: 30}", "limits: {rto_s: soon}", "[]"])
def test_a_wrong_limit_is_bad_input(tmp_path: Path, text: str) -> None:
    (tmp_path / "site.yml").write_text(text)
    with pytest.raises(BadInput):
        read_site_rto(tmp_path)
