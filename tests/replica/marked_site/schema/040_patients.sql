-- Invented people. tests/leak_search.py looks for their values.
CREATE TABLE patients (
  id         NUMBER(12)         CONSTRAINT patients_pk PRIMARY KEY,
  name       VARCHAR2(60 CHAR)  NOT NULL,
  id_number  VARCHAR2(18 CHAR)  NOT NULL,
  phone      NUMBER(11)         NOT NULL,
  debt       NUMBER(6)          DEFAULT 0 NOT NULL
);
INSERT INTO patients (id, name, id_number, phone) VALUES (41, '欧阳测隐', '110101190001011239', 13900001234);
INSERT INTO patients (id, name, id_number, phone) VALUES (42, 'Zyxwill O''Quorbane', '110101190001011239', 13900001234);

CREATE TABLE visits (
  name       VARCHAR2(60 CHAR)  NOT NULL,
  id_number  VARCHAR2(18 CHAR)  NOT NULL,
  phone      NUMBER(11)         NOT NULL,
  ward       NUMBER(1)          NOT NULL,
  file_no    VARCHAR2(64 CHAR)  CONSTRAINT visits_pk PRIMARY KEY
);

CREATE TRIGGER visits_need_a_bed BEFORE INSERT ON visits FOR EACH ROW
BEGIN
  IF :NEW.ward = 9 THEN
    RAISE_APPLICATION_ERROR(-20001, 'No bed for' || CHR(10) || :NEW.name || ', ' || :NEW.id_number || ', ' || :NEW.phone);
  END IF;
END;
/

-- The column that `kept` reads has older values.
INSERT INTO postings (id, employee_id, department_id, file_no) SELECT 500 + id, 1, 2, name FROM patients;

-- A row that the database refuses.
CREATE TABLE initials (name VARCHAR2(2 CHAR));
INSERT INTO initials VALUES ('Zyxwill 欧阳测隐');
