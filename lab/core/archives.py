"""The text of an application's files, inside its archives too."""

from __future__ import annotations

import io
import tarfile
import zipfile
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from lab.core.textfile import decode_for_search


def read_text_of_files_and_archives(files: Mapping[str, Path], suffixes: tuple[str, ...] = ("",)) -> dict[str, str]:
    """Read an application's files, including files inside archives, and map each file name to its text.

    The name of a file inside an archive omits the archive's name, which changes with each release.
    A file whose name ends with none of the `suffixes` gets an empty text.
    """
    return dict(
        entry for name, path in files.items() for entry in _read_file_or_archive(name, path.read_bytes(), suffixes)
    )


def _read_file_or_archive(name: str, content: bytes, suffixes: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    with suppress(zipfile.BadZipFile, tarfile.TarError):
        if name.lower().endswith((".jar", ".war", ".zip")):
            with zipfile.ZipFile(io.BytesIO(content)) as jar:
                for member in jar.namelist():
                    yield member, decode_for_search(jar.read(member)) if member.lower().endswith(suffixes) else ""
        elif name.lower().endswith(".tgz") or ".tar" in Path(name.lower()).suffixes:
            with tarfile.open(fileobj=io.BytesIO(content)) as tar:
                for entry in tar:
                    if entry.isfile() and (file := tar.extractfile(entry)):
                        yield from _read_file_or_archive(entry.name, file.read(), suffixes)
        else:
            yield name, decode_for_search(content) if name.lower().endswith(suffixes) else ""
