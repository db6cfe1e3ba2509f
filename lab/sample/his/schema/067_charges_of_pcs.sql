-- A cashier's PC knows only a patient's name, and may put several examinations on one invoice.

ALTER TABLE patients ADD CONSTRAINT patients_sex_code_ck CHECK (sex IN ('M', 'F', 'U'));
ALTER TABLE patients DROP CONSTRAINT patients_sex_ck;
COMMENT ON COLUMN patients.sex IS 'U is unknown: the patient paid at a cashier''s PC without a card';

ALTER TABLE exam_charges DROP CONSTRAINT exam_charges_invoice_uk;
CREATE INDEX exam_charges_invoice_ix ON exam_charges (invoice_id);
