"""Splitting SQL scripts as SQL*Plus does."""

import pytest

from lab.sample.his.schema.versions import SchemaSetupError, read_schema_files
from lab.services.dbclient.script import remove_comments_and_strings, split_statements
from lab.services.emergency.merge_script import replace_links_with_staging_tables
from lab.site.operation import list_bind_names


@pytest.mark.parametrize(
    ("script", "statements"),
    [
        ("", []),
        ("-- only a comment; here\n", []),
        ("SELECT 1 FROM dual;", ["SELECT 1 FROM dual"]),
        ("A;\nB;", ["A", "B"]),
        ("INSERT INTO t VALUES ('a;b''c;');B;", ["INSERT INTO t VALUES ('a;b''c;')", "B"]),
        ("A -- x; y\n, C; B", ["A -- x; y\n, C", "B"]),
        ("A /* ; */ B;", ["A /* ; */ B"]),
        ("BEGIN a; b; END;\n/\nC;", ["BEGIN a; b; END;", "C"]),
        ("CREATE OR REPLACE FUNCTION f RETURN NUMBER IS\nBEGIN RETURN 4 / 2; END;\n/\n", None),
        ("\ufeffSET DEFINE OFF;\r\nREM it's old\r\nPROMPT Creating T...\r\nA;\r\nSHOW ERRORS\r\n", ["A"]),
        (
            "set feedback off\nSET TRANSACTION READ ONLY;\nUPDATE t\nSET a = 1;",
            ["SET TRANSACTION READ ONLY", "UPDATE t\nSET a = 1"],
        ),
        ("A\n/\nB;\n  /\nC;\nEXIT;\nD;", ["A", "B", "C"]),
        ("BEGIN a; END;\r\n/\r\nexec p('x');\r\nB", ["BEGIN a; END;", "BEGIN p('x'); END;", "B"]),
        ("A q'[it's; so]', q'!a';!';B", ["A q'[it's; so]', q'!a';!'", "B"]),
        ("@@tables.sql\nA;", ["@@tables.sql", "A"]),
        ("A / B;\nC;", ["A / B", "C"]),
        ("A;\nB /* b;\nC /* c;", ["A", "B /* b;\nC /* c;"]),  # one search to the end, not one for each
        ("A;\n/* b;\n/* c;", ["A", "/* b;\n/* c;"]),
        ("A q'[a';\nB q'[b';", ["A q'[a';\nB q'[b';"]),
    ],
)
def test_a_script_splits_at_its_terminators(script: str, statements: list[str] | None) -> None:
    parts = list(split_statements(script))
    if statements is None:
        assert len(parts) == 1
        assert parts[0].endswith("END;")
    else:
        assert parts == statements


@pytest.mark.parametrize("text", ["'--'", "q'[it's :x]'", "NQ'!it's\na@b!'", "'it''s'", '"it\'s"', "/* it's */"])
def test_a_string_or_comment_hides_nothing_that_follows(text: str) -> None:
    sql = f"SELECT {text}, :id FROM bills@emergency; UPDATE t SET s = 'x'"
    assert list_bind_names(sql) == ("id",)
    assert "UPDATE t" in remove_comments_and_strings(sql)
    assert list(replace_links_with_staging_tables([sql])[1]) == ['"BILLS"']


def test_every_schema_file_splits_into_statements_that_oracle_knows() -> None:
    for version in read_schema_files():
        for statement in split_statements(version.text):
            assert statement.split()[0] in ("CREATE", "ALTER", "COMMENT"), f"{version.name}: {statement[:60]}"


def test_two_files_of_one_number_are_refused(tmp_path) -> None:
    (tmp_path / "010_a.sql").write_text("A;")
    (tmp_path / "010_b.sql").write_text("B;")
    with pytest.raises(SchemaSetupError, match="same number"):
        read_schema_files(tmp_path)


def test_every_transaction_table_has_its_key_and_its_source() -> None:
    (text,) = [version.text for version in read_schema_files() if version.name == "060_transactions"]
    tables = [s for s in split_statements(text) if s.startswith("CREATE TABLE") and "queue_numbers" not in s]
    assert len(tables) == 8
    for table in tables:
        assert "op_key " in table, table[:60]
        assert "_op_key_uk UNIQUE (op_key" in table, table[:60]
        assert "DEFAULT 'MAIN'" in table, table[:60]
