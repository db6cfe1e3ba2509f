"""Operations that only read show nothing about writes."""

from unittest.mock import Mock

from lab.results.checkers.data.operations import check_operations_wrote
from lab.results.verdict import Outcome


def test_a_run_with_only_lookups_is_not_checked() -> None:
    run_data = Mock()
    run_data.final_rows.return_value = [{"operation": "find", "runs": 50, "wrote": None}]
    finding = check_operations_wrote(run_data)
    assert finding.verdict is Outcome.NOT_CHECKED
    assert finding.summary.endswith("only reads: find")
