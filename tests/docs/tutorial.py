"""Reading the tutorial's commands and outputs from its page, and running them.

A `bash` block holds one command per line, or one here-document. `<!-- exit status N -->` above it gives the status of
its last command. A `text` block after it holds lines that it must print.
"""

import os
import re
import shlex
import signal
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

PAGES = {"en": "docs/tutorial.md", "zh": "docs/zh/tutorial.md"}
STEP = re.compile(r"^(?:<!-- exit status (\d) -->\n)?```bash\n([^`]+)^```$", re.MULTILINE)
OUTPUT = re.compile(r"^```text\n([^`]+)^```$", re.MULTILINE)


@dataclass
class Step:
    """A block of commands, the exit status of the last one, and the output that the page shows."""

    commands: list[str]
    exit_status: int
    shown_lines: list[str]


def read_steps(page: str) -> list[Step]:
    """Return the steps in a page's text. Fail if it has a code block that would be neither run nor compared."""
    introduction, *parts = STEP.split(page)
    prose = introduction + OUTPUT.sub("", "".join(parts[2::3]))
    assert not re.search(r"```|~~~|\n\n(    |\t)", prose), "a code block is not tested"
    return [
        Step(
            [block] if "<<" in block else block.splitlines(),
            int(status or 0),
            "".join(OUTPUT.findall(text)).splitlines(),
        )
        for status, block, text in zip(parts[::3], parts[1::3], parts[2::3], strict=True)
    ]


def matches_shown_line(shown: str, printed: str) -> bool:
    """Tell whether a printed line starts as shown. Spacing, `...` and figures of several digits may differ."""
    words = [re.sub(r"^(\\\*)?\d[\d\\.]+$", r"\1[0-9.]+", re.escape(word)) for word in shown.split()]
    return bool(re.match(r"\s+".join(words).replace(re.escape("..."), ".*") + r"(\s|$)", printed.strip()))


def run_steps(steps: list[Step], folder: Path, logs: Path, environment: dict[str, str]) -> None:
    """Run the steps in one shell in `folder`, and check each exit status and each shown line."""
    script, log_files = "", [logs / f"block-{number:02}.log" for number in range(len(steps))]
    for step, log in zip(steps, log_files, strict=True):
        script += f"exec >{shlex.quote(str(log))} 2>&1\n"
        for number, command in enumerate(step.commands, 1):
            expected = step.exit_status if number == len(step.commands) else 0
            script += f'{command}\nstatus=$?; [ $status = {expected} ] || {{ echo "exit status $status"; exit 1; }}\n'
    with subprocess.Popen(
        ["bash", "-c", script], cwd=folder, env=environment, stdin=subprocess.DEVNULL, start_new_session=True
    ) as shell:
        try:
            shell.wait()
        finally:
            with suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)
    outputs = [log.read_text() for log in log_files if log.exists()]
    assert shell.returncode == 0, f"{steps[len(outputs) - 1]}\n{outputs[-1]}"
    missing = [
        f"{step.commands} did not print {shown!r}:\n{output}"
        for step, output in zip(steps, outputs, strict=True)
        for shown in step.shown_lines
        if not any(matches_shown_line(shown, printed) for printed in output.splitlines())
    ]
    assert not missing, "\n".join(missing)
