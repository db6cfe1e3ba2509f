-- What compiling a program needs of the database: looking its names up, the types of its anchors, and UPDATING('column').
SET search_path TO sys, pg_catalog;
-- Runs a block of standin/sql/writing/programs/probes.py. What is raised has a hint: sql or plsql, and the offset in the source.
CREATE FUNCTION probe(block text, place text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE hint text; context text;
BEGIN
  EXECUTE format('DO %L', block);
EXCEPTION WHEN OTHERS THEN
  GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT, context = PG_EXCEPTION_CONTEXT;
  IF hint ~ '^(pl)?sql \d+$' OR SQLSTATE IN ('55P03', '40P01') THEN
    RAISE;
  ELSIF starts_with(context, 'invalid type name') OR SQLSTATE IN ('42704', '42P01', '3F000') THEN
    RAISE undefined_column USING MESSAGE = format('column "%s" does not exist', pg_catalog.replace(coalesce(substring(context FROM '^invalid type name ([^%\n]*)'), substring(SQLERRM FROM '".*"')), '"', '')), HINT = place;
  END IF;
END $$;
-- Only what Oracle would not compile either is an error; what the stand-in alone cannot do fails when it runs.
CREATE FUNCTION probe_failed(state text, message text, place text) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE called text[] := regexp_match(message, '^function (?:([^.(]+)\.)?([^(]+)\((.*)\) does not exist'); fits boolean;
  named text[] := ARRAY(SELECT m[1] FROM regexp_matches(called[3], '(?:^|, )([^,]+) => ', 'g') AS m);
BEGIN
  IF state = '42883' AND called IS NOT NULL AND coalesce(called[1], '') !~ '^(sys$|pg_|dbms_|utl_)' THEN
    SELECT bool_or(n.nspname IN ('sys', 'pg_catalog') OR proargnames[1] IS NOT DISTINCT FROM 'return$' OR cardinality(string_to_array(called[3], ',')) BETWEEN most - pronargdefaults AND most AND named <@ coalesce(proargnames, '{}')) INTO fits
      FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace, coalesce(cardinality(proallargtypes), pronargs) AS most WHERE proname = called[2]::name AND n.nspname = coalesce(called[1], n.nspname);
    IF NOT fits THEN
      RAISE SQLSTATE 'O6550' USING MESSAGE = format('PLS-00306: wrong number or types of arguments in call to ''%s''', sys.ora_name(split_part(called[2], '.', -1))), HINT = place;
    ELSIF fits IS NULL THEN
      RAISE undefined_function USING MESSAGE = message, HINT = place;
    END IF;
  ELSIF state IN ('O6550', '42703', '42P01', '42702', '42701', '55P03', '40P01') OR state = '3F000' AND message !~ '"(dbms|utl)_' OR message LIKE 'INSERT has more%' THEN
    RAISE USING ERRCODE = state, MESSAGE = message, HINT = place;
  END IF;
END $$;
CREATE FUNCTION count_failed(state text, message text, place text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF message LIKE 'subquery has too % columns' AND place LIKE 'plsql%' THEN RAISE SQLSTATE 'O6550' USING MESSAGE = 'PLS-00394: wrong number of values in the INTO list of a FETCH statement', HINT = place; END IF;
  IF message = 'subquery has too many columns' THEN RAISE SQLSTATE 'O0947' USING MESSAGE = 'not enough values', HINT = place; END IF;
  IF message = 'subquery has too few columns' THEN RAISE SQLSTATE 'O0913' USING MESSAGE = 'too many values', HINT = place; END IF;
END $$;

-- TABLE.COLUMN%TYPE as a domain
CREATE OR REPLACE FUNCTION make_anchor(full_name text, anchor text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE path text[] := parse_ident(anchor, false); kind text;
BEGIN
  SELECT format_type(atttypid, atttypmod) INTO kind FROM pg_attribute WHERE attrelid = to_regclass(pg_catalog.regexp_replace(anchor, '\.[^.]*$', '')) AND attname = path[cardinality(path)];
  IF kind IS NULL THEN
    PERFORM sys.fail('O6550', format('PLS-00201: identifier ''%s'' must be declared', sys.ora_name(array_to_string(path, '.'))));
  END IF;
  PERFORM sys.drop_program_type(oid) FROM pg_type WHERE oid = to_regtype(full_name) AND format_type(typbasetype, typtypmod) <> kind;
  PERFORM sys.make_subtype(full_name, kind, '', '');
END $$;
-- CURSOR%ROWTYPE. block: makes the table row$ of the cursor's query. early: a function that the query calls may still be missing
CREATE FUNCTION make_row(full_name text, block text, early boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE fields text[];
BEGIN
  IF NOT early AND to_regtype(full_name) IS NOT NULL THEN RETURN; END IF;
  EXECUTE format('DO %L', block);
  fields := ARRAY(SELECT (SELECT string_agg(format('%I %s', attname, format_type(atttypid, atttypmod)), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = to_regclass(r) AND attnum > 0) FROM unnest(ARRAY['pg_temp.row$', full_name]) AS r);
  DROP TABLE pg_temp.row$;
  IF fields[1] IS DISTINCT FROM fields[2] THEN
    PERFORM sys.drop_program_type(to_regtype(full_name));
    EXECUTE format('CREATE TYPE %s AS (%s)', full_name, fields[1]);
  END IF;
EXCEPTION WHEN undefined_function THEN
  IF NOT early THEN RAISE; END IF;
END $$;

-- UPDATING('column'): triggers of ours note which columns the statement sets. They fire in the order of their names, so the one without a column is first.
CREATE FUNCTION updating_key(oid) RETURNS text LANGUAGE sql STABLE AS $$SELECT pg_catalog.format('ora.updating_%s_%s', $1, pg_trigger_depth())$$;
CREATE FUNCTION note_updating() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config(sys.updating_key(TG_RELID), CASE TG_ARGV[0] WHEN '' THEN '{}' ELSE (current_setting(sys.updating_key(TG_RELID))::text[] || pg_catalog.lower(TG_ARGV[0]))::text END, true);
  RETURN NULL;
END $$;
CREATE FUNCTION updating(relation oid, event text, name text) RETURNS boolean LANGUAGE sql AS $$
SELECT CASE $2 WHEN 'UPDATE' THEN pg_catalog.lower($3) = ANY (current_setting(sys.updating_key($1))::text[]) ELSE false END$$;
-- names: NULL for all columns
CREATE FUNCTION watch_columns(relation regclass, names text[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE item text;
BEGIN
  FOR item IN SELECT '' UNION ALL SELECT attname FROM pg_attribute WHERE attrelid = relation AND attnum > 0 AND NOT attisdropped AND (names IS NULL OR pg_catalog.lower(attname) = ANY (names)) LOOP
    CONTINUE WHEN EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND tgname = ('$updating$' || item)::name);
    EXECUTE format('CREATE TRIGGER %I BEFORE UPDATE %s ON %s EXECUTE FUNCTION sys.note_updating(%L)', '$updating$' || item, 'OF ' || quote_ident(nullif(item, '')), relation, item);
  END LOOP;
END $$;

ALTER FUNCTION catalog() RENAME TO catalog_with_lobs;
CREATE FUNCTION catalog() RETURNS jsonb LANGUAGE sql STABLE AS $$
SELECT sys.catalog_with_lobs() || jsonb_build_object(
  'invalid', ARRAY(SELECT jsonb_build_array(owner, name) FROM sys.error$ WHERE type NOT IN ('PACKAGE BODY', 'TRIGGER')),
  'signatures', ARRAY(SELECT jsonb_build_array(owner, key, value) FROM sys.source$, jsonb_each(facts -> 'signatures')),
  'functions_of_sys', ARRAY(SELECT name FROM sys.source$ WHERE owner = 'sys' AND type = 'FUNCTION'))$$;
-- by table, its visible columns: name, length of a CHAR or VARCHAR2, and whether that counts bytes
CREATE FUNCTION columns_of(in_schema text, names text[]) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN jsonb_object_agg(c.relname, ARRAY(SELECT jsonb_build_array(attname, CASE WHEN atttypid IN (1042, 1043) AND atttypmod > 4 THEN atttypmod - 4 END, EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND conname = ('bytes$' || attname)::name))
    FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attstattarget <> 101 ORDER BY attnum))
    FROM pg_class c WHERE c.relname = ANY (names::name[]) AND c.relnamespace = to_regnamespace(quote_ident(in_schema));
END $$;
