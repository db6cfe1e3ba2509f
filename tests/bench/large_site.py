"""A generated site of a hospital's size: python -m tests.bench.large_site FOLDER [TABLES [GIGABYTES]]"""

import sys
from pathlib import Path

from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site

ROW_BYTES = 280  # on the stand-in, with the primary key
EMPTY_TABLE_BYTES = 45_000
LARGE_TABLES = 0.02  # this share of the tables has LARGE_SHARE of the rows
LARGE_SHARE = 0.8
START = """CREATE TABLE old_scans (id NUMBER(9), picture BFILE);
CREATE PROCEDURE purge_scans IS BEGIN DELETE FROM old_scans; END;
/
CREATE TABLE pattern (id NUMBER(12) PRIMARY KEY, patient_id NUMBER(12), item VARCHAR2(60), amount NUMBER(12,2),
  charged_at DATE, note VARCHAR2(200));
INSERT INTO pattern SELECT n, MOD(n * 7919, 99991), 'item ' || MOD(n, 997), MOD(n * 31, 10007) / 100,
  DATE '2020-01-01' + n / 1440, RPAD('note ', 180, TO_CHAR(n * 104729))
  FROM (SELECT LEVEL n FROM dual CONNECT BY LEVEL <= {rows});
"""
TABLE = """CREATE TABLE t{number} (id NUMBER(12) NOT NULL, patient_id NUMBER(12), item VARCHAR2(60),
  amount NUMBER(12,2), charged_at DATE, note VARCHAR2(200));
INSERT INTO t{number} SELECT id, patient_id + {number}, item, amount, charged_at, note FROM pattern WHERE id <= {rows};
ALTER TABLE t{number} ADD CONSTRAINT t{number}_pk PRIMARY KEY (id);
"""
SEQUENCE_AND_VIEW = """CREATE SEQUENCE s{number} START WITH 100000000;
CREATE VIEW v{number} AS SELECT patient_id, SUM(amount) AS total FROM t{number} GROUP BY patient_id;
"""
OPERATION = """/* every: 0.5 */
INSERT INTO t0 (id, patient_id, item, amount, charged_at, note) VALUES (s0.NEXTVAL, 1, 'visit', 8, SYSDATE, :lab_key);
"""


def write_large_site(folder: Path, tables: float = 2000, gigabytes: float = 2) -> None:
    """Write the example site with further tables. An operation writes to a large one, and one table cannot load."""
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    rows = (gigabytes * 1e9 - tables * EMPTY_TABLE_BYTES) / ROW_BYTES
    large_tables = max(1, round(tables * LARGE_TABLES))
    many = round(rows * LARGE_SHARE / large_tables)
    few = round(rows * (1 - LARGE_SHARE) / (tables - large_tables))
    script = [START.format(rows=many)]
    for number in range(int(tables)):
        script.append(TABLE.format(number=number, rows=many if number < large_tables else few))
        if number % 10 == 0:
            script.append(SEQUENCE_AND_VIEW.format(number=number))
    (folder / "schema/030_large.sql").write_text("".join(script))
    (folder / "operations/charge.sql").write_text(OPERATION)


if __name__ == "__main__":
    write_large_site(Path(sys.argv[1]), *map(float, sys.argv[2:]))
