ALTER TABLE invoices ADD CONSTRAINT invoices_known_source CHECK (source IN ('MAIN', 'EMERGENCY'));
