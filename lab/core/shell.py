"""Shell programs that the lab sends to a server. Each is a file beside its module, so that shellcheck sees it."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

SHEBANG = "#!/bin/"


class ShellScript:
    """The script `name` beside the Python file `module`. Its first line is `#!/bin/sh` or `#!/bin/bash`."""

    def __init__(self, module: str, name: str) -> None:
        self.name = name
        self.text = Path(module).with_name(name).read_text(encoding="utf-8")

    def argv(self, *arguments: object) -> list[str]:
        """Return a command that runs the script on a server that does not have the file."""
        shell = self.text.splitlines()[0].removeprefix(SHEBANG)
        return [shell, "-c", self.text, self.name, *map(str, arguments)]

    def command(self, *arguments: object) -> str:
        """Return `argv`, quoted for a shell. Further arguments may be appended to it."""
        return shlex.join(self.argv(*arguments))


def describe_command(command: Sequence[str] | str) -> str:
    """Return a command for messages, with the name of a `ShellScript` in place of its text."""
    words = [command] if isinstance(command, str) else command
    if isinstance(command, str) and SHEBANG in command:
        with suppress(ValueError):
            words = shlex.split(command)
    is_script = len(words) > 3 and words[2].startswith(SHEBANG)
    return " ".join(words[3:] if is_script else words)
