ALTER TABLE invoices DROP CONSTRAINT invoices_known_source;
