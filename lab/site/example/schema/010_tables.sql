-- Who works where: every employee's present department, and how it came to that.

CREATE TABLE departments (
  id    NUMBER(6)          CONSTRAINT departments_pk PRIMARY KEY,
  name  VARCHAR2(60 CHAR)  NOT NULL
);

CREATE TABLE employees (
  id             NUMBER(12)         CONSTRAINT employees_pk PRIMARY KEY,
  name           VARCHAR2(60 CHAR)  NOT NULL,
  department_id  NUMBER(6)          NOT NULL CONSTRAINT employees_department_fk REFERENCES departments
);

CREATE TABLE postings (
  id             NUMBER(12)         CONSTRAINT postings_pk PRIMARY KEY,
  employee_id    NUMBER(12)         NOT NULL CONSTRAINT postings_employee_fk REFERENCES employees,
  department_id  NUMBER(6)          NOT NULL CONSTRAINT postings_department_fk REFERENCES departments,
  file_no        VARCHAR2(64 CHAR)  NOT NULL
);
CREATE INDEX postings_of_employee ON postings (employee_id, id);

CREATE SEQUENCE employees_seq START WITH 1000;
CREATE SEQUENCE postings_seq START WITH 1000;
