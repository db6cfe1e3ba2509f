"""Writing the file that `--out` names."""

from __future__ import annotations

from pathlib import Path

from lab.cli.bilingual import option
from lab.core.errors import BadInput
from lab.core.text import Text

FORCE = option("--force", is_flag=True, help=Text("Replace the file if it exists.", "文件已存在时覆盖。"))


def write_new(path: Path, content: bytes, *, force: bool = False) -> Text:
    """Write a file and return a confirmation. Raise BadInput on failure, or if it exists without `force`."""
    existed = path.exists()
    if existed and not force:
        todo = Text("Choose another name, or add --force", "请换一个文件名，或加 --force")
        raise BadInput(Text("The file exists", "文件已存在"), where=str(path), todo=todo)
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    except OSError as error:
        todo = Text("Choose another place with --out", "请用 --out 另选位置")
        raise BadInput(Text("The file cannot be written", "无法写入文件"), where=str(error), todo=todo) from None
    return (Text("replaced {}", "已覆盖 {}") if existed else Text("wrote {}", "已生成 {}")).format(path)
