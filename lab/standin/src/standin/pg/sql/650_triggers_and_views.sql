-- Triggers and views: on temporary tables, and in the texts of errors.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION rows_of_copy(pattern anyelement, copy text) RETURNS SETOF anyelement LANGUAGE plpgsql STABLE AS $$BEGIN RETURN QUERY EXECUTE format('TABLE %s', copy); END $$;
-- A session's copy of a temporary table has the pattern's triggers, whether it has rows or not.
ALTER FUNCTION copy_temporary RENAME TO copy_table;
CREATE FUNCTION copy_temporary(pattern regclass, copy_name text, kept boolean) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE copy text := format('pg_temp.%I', copy_name); item text;
BEGIN
  PERFORM sys.copy_table(pattern, copy_name, kept);
  IF pattern IS NULL OR current_setting('transaction_read_only')::boolean THEN RETURN; END IF;
  PERFORM sys.lift_triggers(copy::regclass, NULL) WHERE EXISTS (SELECT FROM pg_trigger WHERE tgrelid = copy::regclass);
  FOR item IN SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = pattern AND NOT tgisinternal AND tgenabled <> 'D' AND tgname <> 'quota$' AND tgconstraint = 0 LOOP
    EXECUTE pg_catalog.replace(item, format(' ON %s ', pattern), format(' ON %s ', copy));
  END LOOP;
END $$;

-- The table's column that a view's shows; any other column itself.
CREATE FUNCTION stored_place(INOUT relation oid, INOUT place int) LANGUAGE plpgsql STABLE AS $$
DECLARE shown text[] := (SELECT m FROM pg_rewrite, regexp_matches(ev_action::text, ':resno (\d+) :resname \S+ :ressortgroupref \d+ :resorigtbl (\d+) :resorigcol (\d+)', 'g') WITH ORDINALITY AS f(m, n)
  WHERE ev_class = relation AND m[1]::int = place ORDER BY n DESC LIMIT 1);
BEGIN
  IF shown[2] <> '0' THEN SELECT * INTO relation, place FROM sys.stored_place(shown[2]::oid, shown[3]::int); END IF;
END $$;
-- the same as errors name it
CREATE FUNCTION stored_column(target regclass, name name) RETURNS text LANGUAGE sql STABLE AS $$
SELECT format('"%s"."%s"."%s"', sys.ora_name(nspname), sys.ora_name(relname), sys.ora_name(b.attname)) FROM pg_attribute a, sys.stored_place(a.attrelid, a.attnum)
  JOIN pg_attribute b ON (b.attrelid, b.attnum) = (relation, place) JOIN pg_class c ON c.oid = relation JOIN pg_namespace s ON s.oid = relnamespace WHERE a.attrelid = target AND a.attname = name$$;
CREATE OR REPLACE FUNCTION columns_of(in_schema text, names text[]) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN jsonb_object_agg(c.relname, ARRAY(SELECT jsonb_build_array(attname, CASE WHEN atttypid IN (1042, 1043) AND atttypmod > 4 THEN atttypmod - 4 END,
      atttypid IN (1042, 1043) AND EXISTS (SELECT FROM sys.stored_place(c.oid, attnum) JOIN pg_constraint ON conrelid = relation AND conkey = ARRAY[place::int2] AND starts_with(conname, 'bytes$')))
    FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attstattarget <> 101 ORDER BY attnum))
    FROM pg_class c WHERE c.relname = ANY (names::name[]) AND c.relnamespace = to_regnamespace(quote_ident(in_schema));
END $$;
CREATE OR REPLACE FUNCTION fitted(value varchar, most int, in_bytes boolean, target text, name text) RETURNS varchar LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE actual int := CASE WHEN in_bytes THEN sys.bytes$(value) ELSE char_length(value) END;
BEGIN
  IF actual > most THEN
    PERFORM sys.raise_ora(12899, format('value too large for column %s (actual: %s, maximum: %s)', sys.stored_column(attrelid, attname), actual, atttypmod - 4))
      FROM pg_attribute WHERE attrelid = to_regclass(target) AND attname = name AND atttypmod - 4 BETWEEN 1 AND actual - 1;
  END IF;
  RETURN value;
END $$;

-- A mutating table may not be seen through a view either. Before an inserted row it is mutating if the rows come from a query: it has a minus sign in ora.changing,
-- and the statement has a comment.
CREATE OR REPLACE FUNCTION before_row(mutating oid, event text, moment text) RETURNS text LANGUAGE sql AS $$
SELECT set_config('ora.changing', pg_catalog.concat(current_setting('ora.changing', true), ' ', CASE WHEN $2 = 'INSERT' AND $3 = 'BEFORE' THEN '-' END, $1, CASE WHEN $2 <> 'INSERT' AND pg_trigger_depth() > 1 THEN sys.cascading_from($1) END), true)$$;
CREATE OR REPLACE FUNCTION after_row() RETURNS text LANGUAGE sql AS $$SELECT set_config('ora.changing', pg_catalog.regexp_replace(current_setting('ora.changing'), ' [-\d,]*$', ''), true)$$;
CREATE OR REPLACE FUNCTION refuse_changing(target text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE changing text[] := regexp_split_to_array(current_setting('ora.changing'), '[ ,]'); item record; context text;
BEGIN
  FOR item IN WITH RECURSIVE used(oid) AS (SELECT to_regclass(target)::oid UNION SELECT d.refobjid FROM used JOIN pg_rewrite r ON r.ev_class = used.oid JOIN pg_depend d ON (d.classid, d.objid, d.refclassid) = (r.tableoid, r.oid, 'pg_class'::regclass))
      SELECT c.oid::text = ANY (changing) AS surely, relname, relnamespace::regnamespace::name AS owner FROM used JOIN pg_class c USING (oid) WHERE ARRAY[c.oid::text, format('-%s', c.oid)] && changing LOOP
    GET DIAGNOSTICS context = PG_CONTEXT;
    IF item.surely OR strpos(pg_catalog.concat(context, current_query()), format('/*rows for %s*/', encode(convert_to(item.relname, 'UTF8'), 'hex'))) > 0 THEN
      PERFORM sys.fail('O4091', format('table %s.%s is mutating, trigger/function may not see it', sys.ora_name(pg_catalog.replace(item.owner, '"', '')), sys.ora_name(item.relname)));
    END IF;
  END LOOP;
END $$;
-- The stack of an error that a handler has caught names the triggers that it came through.
CREATE OR REPLACE FUNCTION failure_text(f failure) RETURNS varchar LANGUAGE sql STABLE AS $$
SELECT (sys.text_of($1) OPERATOR(pg_catalog.||) CASE WHEN strpos(($1).context, 'trg$') > 0 THEN coalesce((SELECT string_agg(format(E'\n%s\nORA-04088: error during execution of trigger %L', line, split_part(line, '"', 2)), '')
  FROM string_to_table(sys.backtrace(($1).context), E'\n') AS line WHERE strpos(line, '"') > 0 AND strpos(($1).context, pg_catalog.concat('trg$', sys.ora_name(split_part(split_part(line, '"', 2), '.', 2)))) > 0
    AND ($1).state !~ '^EU' AND pg_trigger_depth() = 0), '') ELSE '' END)::varchar$$;
CREATE OR REPLACE FUNCTION dbms_utility.format_error_stack() RETURNS varchar LANGUAGE sql AS $$SELECT sys.failure_text(nullif(current_setting('ora.failure', true), '')::sys.failure)$$;
-- CREATE OR REPLACE TRIGGER cannot move it.
CREATE FUNCTION require_same_table(in_schema text, object text, target regclass) RETURNS void LANGUAGE sql AS $$
SELECT sys.raise_ora(4095, format('trigger ''%s'' already exists on another table, cannot replace it', sys.ora_name(object))) FROM pg_trigger
  WHERE tgname = object AND tgrelid <> target AND tgrelid NOT IN (SELECT oid FROM pg_class WHERE relpersistence = 't') AND tgfoid IN (SELECT sys.routines_of(in_schema, object, 'TRIGGER'))$$;
-- SQL takes no longer VARCHAR2 from a function than from anywhere else.
CREATE OR REPLACE FUNCTION after_call(result anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('ora.asking', pg_catalog.rtrim(pg_catalog.left(current_setting('ora.asking'), -1), '~'), true);
  IF pg_typeof(result) = 'varchar'::regtype AND octet_length(result::text) > 4000 AND sys.bytes$(result::text) > 4000 THEN
    PERFORM sys.raise_ora(6502, 'PL/SQL: numeric or value error: character string buffer too small');
  END IF;
  RETURN result;
END $$;
