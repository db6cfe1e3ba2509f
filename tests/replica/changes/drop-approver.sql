ALTER TABLE merged_operations DROP COLUMN approved_by;
