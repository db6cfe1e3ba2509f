/*
every: 0.4
paper: registration
binds:
  name: SELECT name FROM patients
  id_number: SELECT id_number FROM patients
  phone: SELECT phone FROM patients
*/
INSERT INTO visits (name, id_number, phone, ward, file_no) VALUES (:name, :id_number, :phone, 1, :lab_key);
