"""ADBC's driver in Go, without any code of Oracle's: Arrow tables in, by array inserts, and out again."""

import datetime
import sys

import adbc_driver_oracle.dbapi
import pyarrow as pa

wards = pa.table(
    {
        "ID": pa.array([1, 2, 3], pa.int64()),
        "NAME": ["内科", "surgery", None],
        "OPENED": pa.array([datetime.datetime(2026, 1, 2, 3, 4, 5, 678900)] * 3, pa.timestamp("us")),
    }
)
with adbc_driver_oracle.dbapi.connect(f"oracle://his:secret@{sys.argv[1]}") as connection:
    with connection.cursor() as cursor:
        assert cursor.adbc_ingest("AD_WARD", wards, mode="create") == 3
        assert cursor.adbc_ingest("AD_WARD", wards.slice(1), mode="append") == 2
    with connection.cursor() as cursor:  # the one that has ingested takes parameters for more rows
        cursor.execute("SELECT * FROM ad_ward WHERE id < ? ORDER BY id", (3,))
        fetched = cursor.fetch_arrow_table()
        assert fetched.column("NAME").to_pylist() == ["内科", "surgery", "surgery"], fetched
        assert fetched.column("OPENED").to_pylist()[0] == wards.column("OPENED").to_pylist()[0], fetched
        cursor.execute("SELECT SUM(id) / 8, COUNT(*) FROM ad_ward")
        assert [float(value) for value in cursor.fetchone()] == [1.375, 5]
        cursor.execute("DROP TABLE ad_ward")
    connection.commit()
    tables = connection.adbc_get_objects(depth="tables", db_schema_filter="HIS").read_all().to_pylist()
    assert tables
    assert "AD_WARD" not in str(tables)
