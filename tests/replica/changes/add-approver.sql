ALTER TABLE merged_operations ADD (approved_by VARCHAR2(40) NOT NULL);
