"""A site's script that sets the counters in its tables after a failover (step dr-failover-E)."""

from dataclasses import dataclass
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _
from lab.core.yamlfile import StrictYamlModel, validate_as_type
from lab.core.yamlvalues import parse_yaml
from lab.schema.scripts.sql_text import find_header, read_sql_text
from lab.site.operation import QUERY, read_sql_statements

COUNTERS_SCRIPT = "standby/counters.sql"


class _Header(StrictYamlModel):
    numbers: str = ""


@dataclass(frozen=True)
class CounterScript:
    """The `statements` that set the counters, and the query for the `numbers` that were handed out."""

    statements: tuple[str, ...]
    numbers: str


def read_counter_script(path: Path) -> CounterScript:
    """Read the script and the YAML in its first comment. Raises BadInput."""
    header = parse_yaml(find_header(read_sql_text(path, has_header=True)), _Header)
    numbers = validate_as_type(_Header, header if isinstance(header, dict) else {}).numbers.strip().removesuffix(";")
    if not QUERY.match(numbers):
        example = "/* numbers: SELECT receipt_no FROM receipts */"
        raise BadInput(_("`numbers` must be a SELECT"), todo=_("Begin the file with {}").format(example))
    return CounterScript(tuple(read_sql_statements(path, has_header=True)), numbers)
