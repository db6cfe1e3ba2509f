"""A search of files for an invented patient's data, also inside archives and in encoded forms."""

import base64
import gzip
import html
import io
import lzma
import re
import tarfile
import zipfile
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote

import pypdfium2

MARKS = ("欧阳测隐", "Zyxwill", "Quorbane", "110101190001011239", "13900001234")


def find_marks(folder: Path) -> list[str]:
    """List each file below the folder, or in an archive there, with the marked values that it has."""
    leaks = []
    for path in sorted(path for path in folder.rglob("*") if path.is_file()):
        for name, content in unpack(str(path.relative_to(folder)), path.read_bytes()):
            text = decode(name.encode() + b"\n" + content)
            if marks := [mark for mark in MARKS if mark.lower() in text or any(map(content.count, encode(mark)))]:
                leaks.append(f"{name}: {' '.join(marks)}")
    return leaks


def unpack(name: str, content: bytes) -> Iterator[tuple[str, bytes]]:
    yield name, content
    if content.startswith(b"PK\x03\x04"):  # also Word's files
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            for member in archive.namelist():
                yield from unpack(f"{name}/{member}", archive.read(member))
    elif content.startswith(b"\x1f\x8b"):
        yield from unpack(f"{name}/gzip", gzip.decompress(content))
    elif content.startswith(b"\xfd7zXZ"):
        yield from unpack(f"{name}/xz", lzma.decompress(content))
    elif content[257:262] == b"ustar":
        with tarfile.open(fileobj=io.BytesIO(content)) as files:
            for entry in filter(tarfile.TarInfo.isfile, files):
                yield from unpack(f"{name}/{entry.name}", files.extractfile(entry).read())
    elif content.startswith(b"%PDF"):
        pages = [page.get_textpage().get_text_range() for page in pypdfium2.PdfDocument(content)]
        yield f"{name}/text", "".join("".join(pages).split()).encode()


def decode(content: bytes) -> str:
    """Return the text in lower case, without the escapes of Python, JSON, HTML and URLs."""
    content = re.sub(rb"\\+x([0-9a-f]{2})", lambda match: bytes.fromhex(match[1].decode()), content)
    text = re.sub(r"\\+u([0-9a-fA-F]{4})", lambda match: chr(int(match[1], 16)), content.decode(errors="replace"))
    return unquote(html.unescape(text)).lower()


def encode(mark: str) -> Iterator[bytes]:
    """Yield the value in other character sets, in hexadecimal, and at each position of Base64."""
    plain = mark.encode()
    yield from (mark.encode("gbk"), mark.encode("utf-16-le"), plain.hex().encode(), plain.hex().upper().encode())
    for start in range(3):
        rest = plain[start:]
        yield base64.b64encode(rest)[: len(rest) * 8 // 6]
