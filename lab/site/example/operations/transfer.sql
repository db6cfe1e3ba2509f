/*
every: 0.3
binds:
  employee: SELECT id FROM employees
  department: SELECT id FROM departments
*/
UPDATE employees SET department_id = :department WHERE id = :employee;

INSERT INTO postings (id, employee_id, department_id, file_no)
VALUES (postings_seq.NEXTVAL, :employee, :department, :lab_key);
