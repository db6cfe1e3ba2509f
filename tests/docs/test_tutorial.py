"""No block of the tutorial escapes tests/replica/test_tutorial.py, and that test notices a wrong page."""

import os
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from tests.docs.tutorial import PAGES, read_steps, run_steps

EXAMPLE = """
```bash
verdict=pass
```
<!-- exit status 1 -->
```bash
echo "$verdict *3.5 0 in 2 min"
false
```
```text
pass   *10.13   0   in ...
```
"""


def test_both_languages_have_the_same_tested_steps() -> None:
    english, chinese = (
        [
            (step.commands, step.exit_status, len(step.shown_lines))
            for step in read_steps((PROJECT / page).read_text().replace(f"LAB_LANG={language}", "LAB_LANG="))
        ]
        for language, page in PAGES.items()
    )
    assert english
    assert english == chinese


@pytest.mark.parametrize("block", ["```\nls\n```", "```sh\nls\n```", "  ```bash\n  ls\n  ```", "    ls"])
def test_an_untested_block_is_refused(block: str) -> None:
    with pytest.raises(AssertionError, match="not tested"):
        read_steps(f"{EXAMPLE}\n{block}\n")


def test_a_correct_page_passes(tmp_path: Path) -> None:
    run_steps(read_steps(EXAMPLE), tmp_path, tmp_path, dict(os.environ))


@pytest.mark.parametrize(
    ("right", "wrong"), [("=pass", "=fail"), ("5 0", "5 1"), ("false", "true"), ("echo", "false\necho")]
)
def test_a_wrong_output_or_exit_status_fails(tmp_path: Path, right: str, wrong: str) -> None:
    with pytest.raises(AssertionError, match="did not print|exit status"):
        run_steps(read_steps(EXAMPLE.replace(right, wrong)), tmp_path, tmp_path, dict(os.environ))
