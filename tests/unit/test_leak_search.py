"""The search for marked values finds them in each form that it promises."""

import base64
import gzip
import json
import zipfile
from pathlib import Path
from urllib.parse import quote

import pytest

from tests.leak_search import MARKS, find_marks

FORMS = {
    "json": lambda text: json.dumps(json.dumps(text)).encode(),
    "html": lambda text: text.encode("ascii", "xmlcharrefreplace"),
    "url": lambda text: quote(text).encode(),
    "bytes": lambda text: repr(text.encode()).encode(),
    "gbk": lambda text: text.encode("gbk"),
    "base64": lambda text: base64.b64encode(f"a{text}z".encode()),
    "gzip": lambda text: gzip.compress(text.encode() * 20),
}


@pytest.mark.parametrize("form", FORMS)
def test_an_encoded_value_is_found_in_an_archive(form: str, tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "a.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("log", FORMS[form](" ".join(MARKS)))
    assert find_marks(tmp_path)[-1].endswith(" ".join(MARKS))
