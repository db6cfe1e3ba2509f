"""The catalogue translates exactly the messages of the source, and the lab reads it as Babel does."""

import io
import shutil
import tarfile
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.core.text import CATALOGUE, _, read_po
from lab.replica.images.payload import PACKAGES, _hash_package_and_its_imports, _pack_package_with_imports
from tests.docs.messages import extract, load, problems, update

HEADER = 'msgid ""\nmsgstr "Content-Type: text/plain; charset=utf-8\\n"\n\n'
ENTRY = '#: lab/a.py\nmsgid "{} took {:g} s"\nmsgstr "{} 用时 {:g} 秒"\n'


@pytest.fixture
def po(tmp_path: Path) -> Path:
    (tmp_path / "lab").mkdir()
    (tmp_path / "lab/a.py").write_text('_("{} took {:g} s")')
    (tmp_path / "zh.po").write_text(HEADER + ENTRY)
    return tmp_path / "zh.po"


@pytest.mark.style
def test_every_message_is_translated() -> None:
    assert not list(problems(load(), extract())), f"run `make generate`, then edit {CATALOGUE.name}"


def test_the_lab_reads_the_catalogue_as_babel_does() -> None:
    assert read_po(CATALOGUE) == {(entry.context or "", entry.id): entry.string for entry in load() if entry.id}


def test_an_unknown_message_stays_english() -> None:
    assert _("not in the catalogue").zh == "not in the catalogue"


def test_contexts_escapes_wrapped_lines_and_windows_line_ends_are_read(po: Path) -> None:
    po.write_text(HEADER + 'msgctxt "c"\nmsgid ""\n"a \\"b\\""\n"\\n"\nmsgstr "甲\\\\"\n', newline="\r\n")
    assert read_po(po) == {("c", 'a "b"\n'): "甲\\"}


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("{} 用时 {:g} 秒", "{1:g} 秒：{0}", []),
        ("{} 用时 {:g} 秒", "", ["missing"]),
        ("took", "takes", ["obsolete", "missing"]),
        ("msgid", "#, fuzzy\nmsgid", ["fuzzy"]),
        ("{:g} 秒", "秒", ["placeholders differ"]),
        ("{:g} 秒", "{:d} 秒", ["placeholders differ"]),
        ("{:g} 秒", "{1:g} 秒", ["placeholders differ"]),
        ("{:g} 秒", "{:g｝ 秒", ["placeholders differ"]),
        ("秒", "|秒", ["cells differ"]),
        ("a.py", "b.py", ["moved"]),
    ],
)
def test_a_wrong_entry_is_reported(po: Path, old: str, new: str, expected: list[str]) -> None:
    po.write_text(HEADER + ENTRY.replace(old, new))
    assert [line.split(":")[0] for line in problems(load(po), extract(po.parent))] == expected


def test_a_reworded_message_keeps_its_translation_as_an_unused_draft(po: Path) -> None:
    (po.parent / "lab/a.py").write_text('_("{} takes {:g} s")')
    assert update(po.parent, po) == update(po.parent, po) == ["fuzzy: '{} takes {:g} s'"]
    assert "用时" in po.read_text()
    assert read_po(po) == {}


@pytest.mark.parametrize(("name", "source"), [("b.py", '_(f"no {host}")'), ("b.j2", "{{ _(title) }}")])
def test_a_computed_message_is_refused(po: Path, name: str, source: str) -> None:
    (po.parent / "lab" / name).write_text(source)
    with pytest.raises(ValueError, match="literals only"):
        extract(po.parent)


@pytest.mark.parametrize("package", sorted(set(PACKAGES.values())))
def test_a_payload_has_its_own_translations(package: str, tmp_path: Path) -> None:
    with tarfile.open(fileobj=io.BytesIO(_pack_package_with_imports(package, PROJECT))) as archive:
        archive.extractall(tmp_path)
    shipped = tmp_path / CATALOGUE.relative_to(PROJECT)
    keys = [(entry.context or "", entry.id) for entry in extract(tmp_path) if entry.id]
    assert (read_po(shipped) if keys else {}).items() >= {key: read_po(CATALOGUE)[key] for key in keys}.items()


def test_only_a_shipped_message_changes_a_payload(tmp_path: Path) -> None:
    catalogue = tmp_path / CATALOGUE.relative_to(PROJECT)
    catalogue.parent.mkdir(parents=True)
    shipped = shutil.copy(CATALOGUE.with_name("text.py"), catalogue.with_name("text.py")).relative_to(tmp_path)

    def digest(entry: str) -> str:
        catalogue.write_text(HEADER + entry)
        return _hash_package_and_its_imports(PACKAGES["emergency_server"], tmp_path)

    assert digest("") == digest(ENTRY) != digest(ENTRY.replace("lab/a.py", str(shipped)))
