"""The declarations in the first comment of merge.sql, and what `lab site check` says of a missing script."""

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.schema.merge.header import MergeHeader
from lab.site.loader import read_site
from lab.verify.against.site_versions import find_weaker_checks
from tests.unit.site.test_files import make_site

SCRIPT = "\nINSERT INTO postings SELECT * FROM postings@e;\n"


def read_header(folder, text, name="merge.sql", encoding="utf-8"):
    make_site(folder, {f"emergency/{name}": ""})
    (folder / "emergency" / name).write_text(text + SCRIPT, encoding=encoding)
    return read_site(folder).merge_header


@pytest.mark.parametrize(
    "text",
    [
        "/* may_differ: [log, charges.source] */",
        "-- Step P\n/*\r\nmay_differ:\r\n  - LOG\r\n  - Charges.Source\r\n*/",
        "/*\n# 审计表\nmay_differ: log, charges.source\nlatest_wins:\n*/",
        "/**\n * 回灌，作者：张三\n * By: me\n * MAY_DIFFER:[LOG,\n *   CHARGES.SOURCE] -- 来源不同\n */",
        "/*\nmay_differ：[log]\n# may_differ: [bills]\nmay_differ = [charges.source];\n*/",
        "/*\nmay_differ:\n  [log, charges.source]\n*/",
        "/*\nmay_differ:\n  log, charges.source\n*/",
        "/*\nmay_differ: # on purpose\n  # audit\n  - log\n\n  - charges.source\nWritten by the DBA\n*/",
        """/* may_differ: ["LOG", '"CHARGES"."SOURCE"'] */""",
    ],
)
def test_declarations_are_read_as_users_type_them(tmp_path, text):
    assert read_header(tmp_path, text).list_exceptions() == ["may_differ: [log, charges.source]"]


def test_foreign_keys_may_stand_one_on_each_line(tmp_path):
    header = read_header(tmp_path, "/*\nforeign_keys:\n  a.b: c.d\n  e.f: g.h\nlatest_wins: [beds]\n*/")
    assert (header.foreign_keys, header.latest_wins) == ({"a.b": "c.d", "e.f": "g.h"}, ["beds"])


def test_the_scripts_name_may_be_in_capitals_and_its_text_in_utf_16(tmp_path):
    header = read_header(tmp_path, "/* foreign_keys: {Items.Bill: bills.id} */", "MERGE.SQL", "utf-16")
    assert header.foreign_keys == {"items.bill": "bills.id"}


@pytest.mark.parametrize(
    "text",
    ["", "/* Author: the DBA\n Note: totals may differ: see [1 */", "/* 暂不需要 may_differ 声明\nPrimary key: id */"],
)
def test_prose_declares_nothing(tmp_path, text):
    assert read_header(tmp_path, text) == MergeHeader()


@pytest.mark.parametrize(
    "text, words",
    [
        ("-- may_differ: [log]", "`may_differ:` must begin a line of the first comment"),
        ("/* Step P */\n/* latest_wins: [beds.status] */", "`latest_wins:` must begin a line"),
        ("/* may-differ: [log] */", "may_differ"),
        ("/* primary_key: [stock.drug] */", "primary_keys"),
        ("/* may_differ: [his.charges.source] */", "leave the owner out"),
        ("/* greatest_wins: [counters] */", "TABLE.COLUMN"),
        ("/* may_differ: [log，bills] */", "full-width"),
        ("/* may_difer: [log] */", "may_differ"),
        ("/* max_wins: [counters.next_no] */", "unknown key"),
    ],
)
def test_a_mistyped_declaration_is_refused(tmp_path, text, words):
    with pytest.raises(BadInput) as error:
        read_header(tmp_path, text)
    assert "emergency/merge.sql" in error.value.what
    assert words in error.value.what


@pytest.mark.parametrize("has_scripts", [False, True])
def test_the_check_names_each_step_that_lacks_its_script(tmp_path, capsys, has_scripts):
    counters = "/* numbers: SELECT id FROM postings */\nUPDATE postings SET id = id;"
    make_site(tmp_path, {"emergency/merge.sql": SCRIPT, "standby/counters.sql": counters} if has_scripts else {})
    with (tmp_path / "site.yml").open("a") as file:
        file.write("standby: true\n")
    assert main(["site", "check", str(tmp_path)]) == 0
    output = capsys.readouterr().out
    assert ("step 3.2.1-P will not be rehearsed without emergency/merge.sql" in output) != has_scripts
    assert ("step dr-failover-E will not be rehearsed without standby/counters.sql" in output) != has_scripts


@pytest.mark.parametrize(
    "script, names, briefs",
    [
        ("/* may_differ: [log] */ -- edited" + SCRIPT, [], []),
        ("/* may_differ: [log, postings] */" + SCRIPT, [""], ["declared in merge.sql: may_differ: [log, postings]"]),
        ("", ["no emergency/merge.sql"], [""]),
    ],
)
def test_verify_names_a_commit_that_deletes_the_script_or_compares_less(tmp_path, script, names, briefs):
    old = read_site(make_site(tmp_path / "old", {"emergency/merge.sql": "/* may_differ: [log] */" + SCRIPT}))
    new = read_site(make_site(tmp_path / "new", {"emergency/merge.sql": script} if script else {}))
    assert [(item.name, item.brief) for item in find_weaker_checks(old, new)] == list(zip(names, briefs, strict=True))
