-- Oracle lets a foreign key refer to a deferrable key. PostgreSQL checks such a foreign key rightly, but refuses to create it.
-- So these keys count as immediate while a table is defined, which no other session sees. An import needs that too.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION lend_deferrable_keys() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  UPDATE pg_index SET indimmediate = (TG_EVENT = 'ddl_command_start') FROM pg_constraint
    WHERE conindid = indexrelid AND contype IN ('p', 'u') AND condeferrable AND indimmediate <> (TG_EVENT = 'ddl_command_start');
END $$;
CREATE EVENT TRIGGER deferrable_keys_before ON ddl_command_start WHEN TAG IN ('CREATE TABLE', 'ALTER TABLE') EXECUTE FUNCTION lend_deferrable_keys();
CREATE EVENT TRIGGER deferrable_keys_after ON ddl_command_end WHEN TAG IN ('CREATE TABLE', 'ALTER TABLE') EXECUTE FUNCTION lend_deferrable_keys();
