/*
every: 0.4
paper: registration
binds:
  name: [Chen Min, Liu Yang, Maria Lopez, Otto Klein]
  department: SELECT id FROM departments
*/
INSERT INTO employees (id, name, department_id) VALUES (employees_seq.NEXTVAL, :name, :department);

INSERT INTO postings (id, employee_id, department_id, file_no)
VALUES (postings_seq.NEXTVAL, employees_seq.CURRVAL, :department, :lab_key);
