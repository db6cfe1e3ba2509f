"""The stand-in's dumps in tests/stored/dumps, each written by the code of its time."""

from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from standin.datapump.dumpfile import END, TAIL, VERSION, DumpReader
from standin.datapump.messages import JobFailed
from standin.datapump.rowset import rows_of

DUMPS = sorted((PROJECT / "tests/stored/dumps").glob("*.dmp"))
PASSWORD = "sesame"
VERSION_AT = len("STANDIN-DUMP-")
every_dump = pytest.mark.parametrize("path", DUMPS, ids=lambda path: path.stem)


def test_each_version_has_a_sample() -> None:
    expected = {str(version) for version in range(1, VERSION + 1)}
    expected |= {f"{version}E" for version in range(2, VERSION + 1)}
    assert {path.read_bytes()[VERSION_AT:].partition(b"\n")[0].decode() for path in DUMPS} == expected


@every_dump
def test_a_stored_dump_is_read_whole(path: Path) -> None:
    dump = DumpReader(path, PASSWORD)
    rows = {table.name: list(rows_of(dump.stream(table))) for table in dump.manifest.tables}
    assert {name: len(table) for name, table in rows.items()} == {"wards": 2, "beds": 3}
    assert "靠窗".encode() in rows["beds"][0]


@every_dump
@pytest.mark.parametrize("place", [60, -len(END) - TAIL.size - 9, -1], ids=["rows", "manifest", "end"])
def test_an_edited_dump_is_refused(path: Path, tmp_path: Path, place: int) -> None:
    content = bytearray(path.read_bytes())
    content[place] ^= 1
    (tmp_path / "a.dmp").write_bytes(content)
    with pytest.raises(JobFailed, match="ORA-31619"):
        DumpReader(tmp_path / "a.dmp", PASSWORD)


@every_dump
def test_a_dump_under_another_number_is_refused(path: Path, tmp_path: Path) -> None:
    content = bytearray(path.read_bytes())
    for version in set(range(VERSION + 2)) - {DumpReader(path, PASSWORD).version}:
        content[VERSION_AT] = ord(str(version))
        (tmp_path / "a.dmp").write_bytes(content)
        with pytest.raises(JobFailed, match="ORA-31619" if 1 <= version <= VERSION else "ORA-39142"):
            DumpReader(tmp_path / "a.dmp", PASSWORD)
