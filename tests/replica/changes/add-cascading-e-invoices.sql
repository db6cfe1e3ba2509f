CREATE TABLE e_invoices (
  invoice_id NUMBER(12) PRIMARY KEY REFERENCES invoices ON DELETE CASCADE,
  sent       CHAR(1) DEFAULT 'N' NOT NULL
);
CREATE OR REPLACE TRIGGER invoices_to_queue
AFTER INSERT ON invoices FOR EACH ROW
BEGIN
  INSERT INTO e_invoices (invoice_id) VALUES (:NEW.id);
END;
/
