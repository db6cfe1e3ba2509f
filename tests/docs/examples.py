"""Extraction of the examples in a document."""

import re
from pathlib import Path

from lab.core.settings import PROJECT


def blocks(document: str, language: str = r"\w*") -> list[str]:
    """Return a document's fenced code blocks in this language."""
    fenced = re.findall(r"^```(\w*)\n(.*?)^```", (PROJECT / document).read_text(), re.DOTALL | re.MULTILINE)
    return [text for kind, text in fenced if re.fullmatch(language, kind)]


def save_examples(document: str, folder: Path) -> list[Path]:
    """Write each YAML and SQL block under the name in its first line."""
    files = {folder / text.split()[1]: text for text in blocks(document, "yaml|sql")}
    for path, text in files.items():
        path.write_text(text)
    return list(files)
