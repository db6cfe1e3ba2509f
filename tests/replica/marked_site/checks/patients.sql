SELECT * FROM patients WHERE debt < 0 ORDER BY id;
