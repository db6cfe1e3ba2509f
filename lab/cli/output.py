"""A command's output: the file that `--out` names, and text that fits the terminal."""

import re
import shutil
import sys
import textwrap
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from lab.cli.bilingual import option
from lab.core.errors import BadInput
from lab.core.text import Language, Text, _, local, reader_language

CLOSING_ROWS = 5  # for a last line with a long path, and the shell's prompt
FORCE = option("--force", is_flag=True, help=_("Replace the file if it exists."))


def write_new_file(path: Path, content: bytes, *, force: bool = False) -> Text:
    """Write a file, and return a message that tells the user its path.

    Raises:
        BadInput: The file cannot be written, or it already exists and `force` is False.
    """
    existed = path.exists()
    if existed and not force:
        todo = _("Choose another name, or add --force")
        raise BadInput(_("The file exists"), where=str(path), todo=todo)
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    except OSError as error:
        todo = _("Choose another place with --out")
        raise BadInput(_("The file cannot be written"), where=str(error), todo=todo) from None
    return (_("replaced {}") if existed else _("wrote {}", context="cli")).format(path)


def wrap_to_terminal(text: str) -> str:
    """Translate a text, and continue each line that is wider than the terminal on indented lines."""
    import rich.console  # slow to import
    import rich.text

    console = rich.console.Console()
    lines = (rich.text.Text(line).wrap(console, console.width - 2) for line in local(text).split("\n"))
    return "\n".join("\n  ".join(part.plain.rstrip() for part in parts) for parts in lines)


def repeat_first_line_if_scrolled_away(lines: list[str]) -> list[str]:
    """Return the lines to print after these, so that a terminal still shows the first one, or its beginning."""
    import rich.text  # slow to import

    columns, rows = shutil.get_terminal_size()
    needed = wrap_to_terminal("\n".join(lines)).count("\n") + 1
    if not sys.stdout.isatty() or needed + CLOSING_ROWS <= rows:
        return []
    first = rich.text.Text(lines[0])
    first.truncate(columns * rows // 2, overflow="ellipsis")
    return ["", first.plain]


def wrap_prose(text: str) -> str:
    """Translate a text. On a terminal, break its lines between words, but never inside a `command`."""
    if not sys.stdout.isatty() or reader_language() is Language.ZH:  # Chinese may break anywhere
        return local(text)
    wrapper = textwrap.TextWrapper(shutil.get_terminal_size().columns, break_long_words=False, break_on_hyphens=False)
    lines = []
    for line in local(text).split("\n"):
        wrapper.subsequent_indent = line.removesuffix(line.lstrip())
        protected = re.sub("`[^`]*`", lambda command: command[0].replace(" ", "\N{NO-BREAK SPACE}"), line)
        lines.append(wrapper.fill(protected).replace("\N{NO-BREAK SPACE}", " "))
    return "\n".join(lines)


@contextmanager
def convert_os_errors_to_bad_input() -> Iterator[None]:
    """Convert an OSError in the block to BadInput."""
    try:
        yield
    except OSError as error:
        todo = _("Check the path, its permissions and the free space")
        raise BadInput(_("A file cannot be read or written"), where=str(error), todo=todo) from None
