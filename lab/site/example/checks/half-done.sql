-- Each employee's last posting is to their present department: half an operation would break that.
SELECT p.file_no, e.id AS employee_id, e.department_id, p.department_id AS posted_to_id
FROM employees e
JOIN postings p ON p.employee_id = e.id
WHERE p.department_id <> e.department_id
AND p.id = (SELECT MAX(l.id) FROM postings l WHERE l.employee_id = e.id);

-- Every employee has at least one posting.
SELECT e.id AS employee_id FROM employees e WHERE NOT EXISTS (SELECT 1 FROM postings p WHERE p.employee_id = e.id);
