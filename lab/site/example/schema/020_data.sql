INSERT INTO departments (id, name)
SELECT LEVEL, 'Department ' || LEVEL FROM dual CONNECT BY LEVEL <= 8;

INSERT INTO employees (id, name, department_id)
SELECT LEVEL, 'Employee ' || LEVEL, MOD(LEVEL, 8) + 1 FROM dual CONNECT BY LEVEL <= 200;

INSERT INTO postings (id, employee_id, department_id, file_no)
SELECT id, id, department_id, 'initial' FROM employees;
