"""Users' files are read in the encodings in which Windows saves them, or refused with the encoding as the cause."""

import codecs
import re
import zipfile
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from lab.core.archives import read_text_of_files_and_archives
from lab.core.errors import BadInput
from lab.core.settings import PROJECT
from lab.core.textfile import GBK, MAX_BYTES, UTF8, read_password_file, read_user_file
from lab.measure.logon import Account
from lab.plan.production import ProductionServerSettings
from lab.sample.cashier.keys import read_key_text

TEXT = "# 门诊收费\nname: 第一人民医院\n"


def read(folder: Path, content: bytes, declared: str = UTF8) -> str:
    (folder / "file").write_bytes(content)
    return read_user_file(folder / "file", lambda: declared)


@pytest.mark.parametrize("declared", [UTF8, GBK, ""])
@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize(
    ("mark", "encoding"),
    [
        (b"", "utf-8"),
        (codecs.BOM_UTF8, "utf-8"),
        (codecs.BOM_UTF16_LE, "utf-16-le"),
        (codecs.BOM_UTF16_BE, "utf-16-be"),
    ],
)
def test_unicode_is_read_without_its_mark(tmp_path, mark, encoding, line_end, declared):
    content = mark + TEXT.replace("\n", line_end).encode(encoding)
    assert read(tmp_path, content, declared) == TEXT


def test_gbk_is_read_where_it_is_declared(tmp_path):
    assert read(tmp_path, TEXT.encode("gbk"), GBK) == TEXT


@pytest.mark.parametrize(
    "content",
    [
        TEXT.encode("gbk"),
        "café\n".encode("cp1252"),
        "secret".encode("utf-16-le"),
        "secret".encode("utf-32"),
        "医a".encode("utf-16-le"),
    ],
)
def test_another_encoding_is_named_as_the_cause(tmp_path, content):
    with pytest.raises(BadInput, match="encoding is not UTF-8"):
        read(tmp_path, content)


@settings(derandomize=True, database=None, deadline=None, max_examples=100)
@given(st.text(st.characters(codec="utf-8", exclude_characters="\0\r\ufeff")), st.sampled_from(["utf-8", "utf-16"]))
def test_any_password_is_read_as_it_was_saved(tmp_path_factory, password, encoding):
    assert read(tmp_path_factory.getbasetemp(), password.encode(encoding)) == password


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_each_reader_of_a_secret_gets_the_secret_alone(tmp_path, encoding):
    (path := tmp_path / "secret").write_text("Xy#7$ü\r\n", encoding=encoding)
    path.chmod(0o600)
    server = ProductionServerSettings(name="db1", group="dbservers", ansible_host="db1")
    assert server.read_password("database", path) == Account("probe", path).password == read_key_text(path) == "Xy#7$ü"


@pytest.mark.parametrize("text", ["\n", "probe\nsecret\n"])
def test_a_password_file_must_have_one_line(tmp_path, text):
    (tmp_path / "secret").write_text(text)
    with pytest.raises(BadInput, match="only line"):
        read_password_file(tmp_path / "secret")


@pytest.mark.style
def test_the_packages_that_read_users_files_do_not_decode_them():
    """A constant's name in capitals stands for one of the lab's own files."""
    exceptions = {
        "site/locust_imports.py",  # the lab's own files, like the next four
        "site/scaffold.py",
        "provision/built.py",
        "provision/site_playbook.py",
        "provision/trial_load.py",
        "site/inventory_files.py",  # it looks for ASCII names in files of any kind
    }
    packages = (
        "measure",
        "plan",
        "site",
        "provision",
        "schema",
        "training/dossier",
        "training/exercises",
        "verify/change",
    )
    decoding = re.compile(r"(?<![A-Z])\.read_text\(|yaml\.(safe_load|compose)\(")
    paths = [path for package in packages for path in (PROJECT / "lab" / package).rglob("*.py")]
    assert {str(path.relative_to(PROJECT / "lab")) for path in paths if decoding.search(path.read_text())} <= exceptions


def test_a_file_past_the_limit_is_refused(tmp_path):
    with pytest.raises(BadInput, match="larger than 4 MB"):
        read(tmp_path, b"#" * (MAX_BYTES + 1))


def test_a_missing_file_is_named(tmp_path):
    with pytest.raises(BadInput, match=r"cannot be read \(.*tnsnames.ora: No such file"):
        read_user_file(tmp_path / "tnsnames.ora")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-be", "gbk"])
def test_settings_of_an_application_are_found_in_each_encoding(tmp_path: Path, encoding: str) -> None:
    content = "ReadTimeout=0\n# 门诊\n".encode(encoding)
    (tmp_path / "plain").write_bytes(content)
    with zipfile.ZipFile(tmp_path / "his.jar", "w") as jar:
        jar.writestr("packed", content)
    texts = read_text_of_files_and_archives({path.name: path for path in tmp_path.iterdir()})
    first_lines = {name: text.splitlines()[0] for name, text in texts.items()}
    assert first_lines == {"plain": "ReadTimeout=0", "packed": "ReadTimeout=0"}
