"""Shell programs are files."""

import ast
import re
import subprocess
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.core.shell import ShellScript, describe_command

CONTROL_FLOW = re.compile(r"[;\n]\s*(done|fi|esac)\s*($|[;|\n])|\w\(\) \{")


def test_a_script_gets_its_arguments_and_is_shown_by_name(tmp_path: Path) -> None:
    (tmp_path / "show.sh").write_text("#!/bin/sh\n# It's a test.\nprintf '<%s>' \"$@\"\n")
    script = ShellScript(str(tmp_path / "module.py"), "show.sh")
    assert subprocess.getoutput(script.command("$a 'b'", "", 3)) == "<$a 'b'><><3>"
    assert describe_command(script.command(3)) == describe_command(script.argv(3)) == "show.sh 3"


@pytest.mark.style
def test_no_python_string_hides_a_loop_or_a_branch_from_shellcheck() -> None:
    found = []
    for path in (PROJECT / "lab").rglob("*.py"):
        if "standin" in path.parts:
            continue
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Constant) and CONTROL_FLOW.search(str(node.value)):
                found.append(f"{path}:{node.lineno}")
    assert not found
