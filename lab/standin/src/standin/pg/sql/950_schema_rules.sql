-- Two mistakes of a migration that Oracle refuses even in an empty table.
SET search_path TO sys, pg_catalog;

-- MODIFY makes a CLOB only of a LONG, a BLOB only of a LONG RAW, and nothing else of a LOB
CREATE FUNCTION refuse_lob_change(target text, name text, kind text) RETURNS void LANGUAGE plpgsql STABLE AS $$
DECLARE old regtype := (SELECT atttypid FROM pg_attribute WHERE attrelid = target::regclass AND attname = name AND NOT attisdropped);
  lobs regtype[] := '{sys.clob, sys.nclob, sys.blob}';
BEGIN
  IF old = ANY (lobs) AND old <> kind::regtype THEN
    PERFORM sys.raise_ora(22859, 'invalid modification of columns');
  ELSIF kind::regtype = ANY (lobs) AND old NOT IN (kind::regtype, (CASE kind WHEN 'sys.blob' THEN 'sys.longraw' ELSE 'sys.long' END)::regtype) THEN
    PERFORM sys.raise_ora(22858, 'invalid alteration of datatype');
  END IF;
END $$;

-- A constraint's name is unique in its schema, not only in its table. The stand-in's own names may repeat.
CREATE FUNCTION refuse_constraint_namesake() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE tables oid[] := ARRAY(SELECT CASE WHEN classid = 'pg_constraint'::regclass THEN (SELECT conrelid FROM pg_constraint WHERE oid = objid) ELSE objid END FROM pg_event_trigger_ddl_commands());
BEGIN
  IF EXISTS (SELECT 1 FROM pg_constraint k JOIN pg_namespace n ON n.oid = k.connamespace
      WHERE k.conrelid = ANY (tables) AND k.contype IN ('c', 'f', 'p', 'u') AND k.conname::text !~ '^(bytes\$|SYS_C\d)' AND n.nspname <> 'sys' AND NOT starts_with(n.nspname, 'pg_')
        AND (EXISTS (SELECT 1 FROM pg_constraint o WHERE o.conname = k.conname AND o.connamespace = n.oid AND o.conrelid NOT IN (0, k.conrelid) AND o.contype <> 't')
          OR EXISTS (SELECT 1 FROM sys.disabled$ o JOIN pg_class c ON c.oid = o.tab WHERE o.name = k.conname::text AND c.relnamespace = n.oid AND o.tab <> k.conrelid))) THEN
    PERFORM sys.fail('O2264', 'name already used by an existing constraint');
  END IF;
END $$;
CREATE EVENT TRIGGER one_constraint_name ON ddl_command_end WHEN TAG IN ('CREATE TABLE', 'ALTER TABLE') EXECUTE FUNCTION refuse_constraint_namesake();
