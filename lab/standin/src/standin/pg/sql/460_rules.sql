-- Oracle's rules of definitions that PostgreSQL has not, and the messages of what a dynamic definition fails with.
SET search_path TO sys, pg_catalog;
INSERT INTO message$ VALUES (904, 'invalid identifier'), (955, 'name is already used by an existing object'), (957, 'duplicate column name'), (1418, 'specified index does not exist'), (1430, 'column being added already exists in table'), (2260, 'table can have only one primary key'),
  (2264, 'name already used by an existing constraint'), (2289, 'sequence does not exist'), (4043, 'object does not exist'), (6503, 'PL/SQL: Function returned without value') ON CONFLICT DO NOTHING;

CREATE FUNCTION any_value$(target text, name text, condition text DEFAULT 'true') RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE there boolean;
BEGIN
  EXECUTE format('SELECT EXISTS (SELECT 1 FROM %s WHERE %I IS NOT NULL AND %s)', target, name, condition) INTO there;
  RETURN there;
END $$;
-- MODIFY to another type: with rows only where no value can suffer. first, second: precision and scale, or length; NULL for none
CREATE FUNCTION require_modifiable(target text, name text, kind text, first int, second int) RETURNS void LANGUAGE plpgsql AS $$
DECLARE old record; is_text boolean; digits int; scale int;
BEGIN
  SELECT a.atttypid, a.atttypmod - 4 AS modifier INTO old FROM pg_attribute a WHERE a.attrelid = target::regclass AND a.attname = name AND NOT a.attisdropped;
  IF old IS NULL OR old.atttypid = 'sys.oradate'::regtype AND kind IN ('timestamp', 'sys.timestamp9', 'sys.timestampltz') THEN RETURN; END IF;
  is_text := old.atttypid IN (1043, 1042) AND kind::regtype IN (1043, 1042);
  IF old.atttypid <> kind::regtype AND NOT is_text THEN
    IF sys.any_value$(target, name) THEN PERFORM sys.fail('O1439', 'column to be modified must be empty to change datatype'); END IF;
  ELSIF is_text AND old.modifier > first AND sys.any_value$(target, name, format('char_length(%I) > %s', name, first)) THEN
    PERFORM sys.fail('O1441', 'cannot decrease column length because some value is too big');
  ELSIF old.atttypid = 1700 AND first IS NOT NULL THEN
    digits := CASE WHEN old.modifier < 0 THEN 1000 ELSE old.modifier >> 16 END;
    scale := CASE WHEN old.modifier < 0 THEN 1000 ELSE ((old.modifier & 2047) # 1024) - 1024 END;
    IF (first < digits OR second < scale OR first - second < digits - scale) AND sys.any_value$(target, name) THEN
      PERFORM sys.fail('O1440', 'column to be modified must be empty to decrease precision or scale');
    END IF;
  END IF;
END $$;
CREATE FUNCTION require_other_state(target text, name text, required boolean) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
  IF EXISTS (SELECT 1 FROM pg_attribute WHERE attrelid = target::regclass AND attname = name AND attnotnull = required) THEN
    PERFORM CASE WHEN required THEN sys.fail('O1442', 'column to be modified to NOT NULL is already NOT NULL') ELSE sys.fail('O1451', 'column to be modified to NULL cannot be modified to NULL') END;
  END IF;
END $$;
-- after CREATE INDEX: no other one has the same columns in the same order
CREATE FUNCTION refuse_twin(target text, name text) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
  IF EXISTS (SELECT 1 FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid AND c.relname = name JOIN sys.index$ o ON o.indrelid = i.indrelid AND o.indexrelid <> i.indexrelid WHERE i.indrelid = target::regclass
      AND o.indkey::text = i.indkey::text AND o.indoption::text = i.indoption::text AND coalesce(pg_get_expr(o.indexprs, o.indrelid), '') = coalesce(pg_get_expr(i.indexprs, i.indrelid), '')) THEN
    PERFORM sys.fail('O1408', 'such column list already indexed');
  END IF;
END $$;
-- PRIMARY KEY or UNIQUE added to a table: by the unique index on the same columns where there is one
CREATE FUNCTION add_key(target text, name text, rule text, columns text[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE ready name; free text[] := ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = target::regclass AND attname = ANY (columns) AND NOT attnotnull);
BEGIN
  PERFORM sys.fail('O2260', 'table can have only one primary key') FROM pg_constraint WHERE conrelid = target::regclass AND contype = 'p' AND rule = 'PRIMARY KEY';
  IF EXISTS (SELECT 1 FROM pg_constraint WHERE conrelid = target::regclass AND contype IN ('p', 'u') AND columns = (SELECT array_agg(a.attname::text ORDER BY k.n) FROM unnest(conkey) WITH ORDINALITY AS k(place, n) JOIN pg_attribute a ON a.attrelid = conrelid AND a.attnum = k.place)) THEN
    PERFORM sys.fail('O2261', 'such unique or primary key already exists in the table');
  END IF;
  IF EXISTS (SELECT 1 FROM pg_constraint k JOIN pg_class c ON c.oid = target::regclass AND k.connamespace = c.relnamespace WHERE k.conname = name) THEN
    PERFORM sys.fail('O2264', 'name already used by an existing constraint');
  END IF;
  SELECT c.relname INTO ready FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = target::regclass AND i.indisunique AND i.indpred IS NULL AND i.indexprs IS NULL AND i.indoption::text !~ '[1-9]'
    AND NOT EXISTS (SELECT 1 FROM pg_constraint k WHERE k.conindid = i.indexrelid AND k.contype IN ('p', 'u')) AND columns = (SELECT array_agg(a.attname::text ORDER BY k.n) FROM unnest(i.indkey::int2[]) WITH ORDINALITY AS k(place, n) JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.place);
  IF ready IS NULL THEN
    EXECUTE format('ALTER TABLE %s ADD CONSTRAINT %I %s (%s)', target, name, rule, (SELECT string_agg(quote_ident(c), ', ') FROM unnest(columns) AS c));
  ELSE
    EXECUTE format('ALTER TABLE %s ADD CONSTRAINT %I %s USING INDEX %I', target, name, rule, ready);
  END IF;
  PERFORM sys.note_key_columns(target::regclass, free) WHERE rule = 'PRIMARY KEY';
EXCEPTION
  WHEN unique_violation THEN PERFORM sys.duplicate_keys(target::regclass, name, rule = 'PRIMARY KEY');
  WHEN not_null_violation THEN PERFORM sys.fail('O1449', 'column contains NULL values; cannot alter to NOT NULL');
END $$;

-- A unique key of several columns: rows whose keys are partly NULL are equal where the rest is, rows without any key are not. PostgreSQL
-- finds them all different, so an index of their own, which nobody sees, keeps those that are partly NULL apart.
CREATE FUNCTION tell_partial_nulls() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE item record;
BEGIN
  FOR item IN SELECT DISTINCT x.indexrelid, left('nulls$' || i.relname, 63) AS name, n.nspname, t.relname, x.indnkeyatts,
      (SELECT string_agg(quote_ident(a.attname), ', ' ORDER BY k.n) FROM unnest(x.indkey::int2[]) WITH ORDINALITY AS k(place, n) JOIN pg_attribute a ON a.attrelid = x.indrelid AND a.attnum = k.place) AS columns
    FROM pg_event_trigger_ddl_commands() c JOIN pg_index x ON c.objid IN (x.indrelid, x.indexrelid) JOIN pg_class i ON i.oid = x.indexrelid JOIN pg_class t ON t.oid = x.indrelid JOIN pg_namespace n ON n.oid = t.relnamespace
    WHERE x.indisunique AND x.indnkeyatts > 1 AND x.indexprs IS NULL AND x.indpred IS NULL AND NOT x.indnullsnotdistinct AND n.nspname <> 'sys' AND NOT starts_with(n.nspname, 'pg_')
      AND EXISTS (SELECT 1 FROM pg_attribute a WHERE a.attrelid = x.indrelid AND a.attnum = ANY (x.indkey::int2[]) AND NOT a.attnotnull)
      AND NOT EXISTS (SELECT 1 FROM pg_depend d JOIN pg_class h ON h.oid = d.objid AND starts_with(h.relname, 'nulls$') WHERE d.refobjid = x.indexrelid) LOOP
    EXECUTE format('CREATE UNIQUE INDEX %I ON %I.%I (%s) NULLS NOT DISTINCT WHERE num_nulls(%s) BETWEEN 1 AND %s', item.name, item.nspname, item.relname, item.columns, item.columns, item.indnkeyatts - 1);
    INSERT INTO pg_depend VALUES ('pg_class'::regclass, to_regclass(format('%I.%I', item.nspname, item.name)), 0, 'pg_class'::regclass, item.indexrelid, 0, 'a');
  END LOOP;
END $$;
CREATE EVENT TRIGGER partial_nulls ON ddl_command_end WHEN TAG IN ('CREATE TABLE', 'ALTER TABLE', 'CREATE INDEX') EXECUTE FUNCTION tell_partial_nulls();
CREATE VIEW index$ AS SELECT x.* FROM pg_index x JOIN pg_class i ON i.oid = x.indexrelid WHERE NOT starts_with(i.relname, 'nulls$');
GRANT SELECT ON index$ TO PUBLIC;
DO $$
DECLARE item record;
BEGIN
  FOR item IN SELECT c.relname AS viewname, pg_get_viewdef(c.oid) AS definition FROM pg_class c JOIN pg_rewrite r ON r.ev_class = c.oid
      WHERE c.relnamespace = 'sys'::regnamespace AND c.relkind = 'v' AND c.relname <> 'index$' AND r.ev_action::text ~ format(':relid %s ', 'pg_index'::regclass::oid) LOOP
    EXECUTE format('CREATE OR REPLACE VIEW sys.%I AS %s', item.viewname, pg_catalog.regexp_replace(item.definition, '\mpg_index\M', 'sys.index$', 'g'));
  END LOOP;
END $$;
