-- More of Oracle's rules, in a script of their own so that older databases get them too.
SET search_path TO sys, pg_catalog;

-- tables, views, sequences, programs and private synonyms of a schema share their names (programs: sys.make_room)
CREATE FUNCTION refuse_namesake() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF EXISTS (SELECT 1 FROM pg_event_trigger_ddl_commands() d JOIN pg_class c ON d.classid = 'pg_class'::regclass AND c.oid = d.objid AND c.relkind IN ('r', 'v', 'm', 'S') JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE n.nspname <> 'sys' AND NOT starts_with(n.nspname, 'pg_')
        AND (EXISTS (SELECT 1 FROM pg_proc p WHERE p.pronamespace = n.oid AND p.proname = c.relname) OR EXISTS (SELECT 1 FROM sys.synonym$ s WHERE s.owner = n.nspname AND s.name = c.relname))) THEN
    PERFORM sys.fail('O0955', 'name is already used by an existing object');
  END IF;
END $$;
CREATE EVENT TRIGGER one_namespace ON ddl_command_end WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'CREATE VIEW', 'CREATE MATERIALIZED VIEW', 'CREATE SEQUENCE') EXECUTE FUNCTION refuse_namesake();
