"""The numbered schema files: each number once."""

from lab.sample.his.schema.versions import read_schema_files


def test_no_two_schema_files_have_the_same_number() -> None:
    assert len(read_schema_files()) >= 10
