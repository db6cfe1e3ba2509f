/*
every: 0.3
binds:
  name: SELECT name FROM patients
  ward: [1, 2, 3, 9]
*/
INSERT INTO visits (name, id_number, phone, ward, file_no)
SELECT name, id_number, phone, :ward, :lab_key FROM patients WHERE name = :name;
