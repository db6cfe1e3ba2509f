-- Errors with their column, sizes, cause and place, as programs store them.
SET search_path TO sys, pg_catalog;
-- A text for a column that held `most` when the statement was translated.
CREATE FUNCTION fitted(value varchar, most int, in_bytes boolean, target text, name text) RETURNS varchar LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE actual int := CASE WHEN in_bytes THEN sys.bytes$(value) ELSE char_length(value) END;
BEGIN
  IF actual > most THEN
    PERFORM sys.raise_ora(12899, format('value too large for column "%s"."%s"."%s" (actual: %s, maximum: %s)', sys.ora_name(n.nspname), sys.ora_name(c.relname), sys.ora_name(name), actual, a.atttypmod - 4))
      FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = to_regclass(target) AND a.attname = name AND a.atttypmod - 4 BETWEEN 1 AND actual - 1;
  END IF;
  RETURN value;
END $$;
-- what an EXCEPTION clause gathered, completed; FORMAT_ERROR_STACK and FORMAT_ERROR_BACKTRACE read it too
CREATE OR REPLACE FUNCTION caught(f failure) RETURNS failure LANGUAGE plpgsql VOLATILE AS $$
DECLARE known jsonb;
BEGIN
  IF f.state = 'OD002' THEN
    RAISE EXCEPTION USING ERRCODE = f.state, MESSAGE = f.message;
  END IF;
  f.code := sys.code_of(f.state, f.message, f.context, f.type_name);
  f.constraint_name := pg_catalog.regexp_replace(f.constraint_name, '^nulls\$', '');
  IF f.code = -6502 AND f.state IN ('22001', '22003', '22P02') THEN
    f.message := 'PL/SQL: numeric or value error: ' || CASE f.state WHEN '22001' THEN 'character string buffer too small' WHEN '22003' THEN 'number precision too large' ELSE 'character to number conversion error' END;
    f.state := 'O6502';
  ELSIF f.state = '42703' AND f.message ~ '^column \S+ (of relation \S+ )?does not exist' THEN
    f.message := (SELECT string_agg('"' || sys.ora_name(part) || '"', '.') FROM string_to_table(pg_catalog.replace(split_part(f.message, ' ', 2), '"', ''), '.') AS part) || ': invalid identifier';
    f.state := 'O0904';
  ELSIF f.state = '42501' THEN
    f.code := CASE WHEN f.message ~ '^permission denied for sequence' THEN -2289 WHEN f.message ~ '^permission denied for procedure|\$(init|open)$' THEN -6550 WHEN f.message ~ '^permission denied for function' THEN -904
      WHEN f.message ~ '^permission denied for (table|view)' AND NOT sys.sees(split_part(f.message, ' ', 5), f.context) THEN -942 ELSE -1031 END;
    f.message := CASE f.code WHEN -2289 THEN 'sequence does not exist' WHEN -904 THEN ': invalid identifier'
      WHEN -6550 THEN format('PLS-00201: identifier ''%s'' must be declared', sys.ora_name(split_part(split_part(f.message, ' ', 5), '.', 1))) WHEN -942 THEN 'table or view does not exist' ELSE 'insufficient privileges' END;
    f.state := sys.state_of(- f.code::int);
  ELSIF (f.code IN (-3001, -6502) AND f.state ~ '^(0A|2[25B]|4|5)' OR f.message LIKE 'could not create%') AND current_setting('transaction_isolation') = 'read committed' THEN
    known := sys.ask(f.message, jsonb_build_object('state', f.state)); -- the rarer errors are in the server's table alone
    IF known ? 'number' THEN f.code := - (known ->> 'number')::int; f.message := known ->> 'text'; f.state := sys.state_of(- f.code::int); END IF;
  ELSIF f.code = -1400 AND starts_with(f.context, 'SQL statement "UPDATE') THEN
    f.message := format('cannot update ("%s"."%s"."%s") to NULL', sys.ora_name(f.schema_name), sys.ora_name(f.table_name), sys.ora_name(f.column_name));
    f.state := 'O1407';
    f.code := -1407;
  END IF;
  PERFORM set_config('ora.failure', f::text, false);
  RETURN f;
END $$;
-- The lines ORA-06512 of an error's context. PostgreSQL leaves a program's owner out: of namesakes the session's own is taken.
CREATE FUNCTION backtrace(context text) RETURNS varchar LANGUAGE sql STABLE SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
SELECT string_agg(format('ORA-06512: at %sline %s', '"' || k.shown || '", ', m[2]), E'\n' ORDER BY n)::varchar
  FROM regexp_matches(context, '^PL/pgSQL function ((?:"[^"]+"|[\w.$])+)\([^)]*\) line (\d+)', 'gn') WITH ORDINALITY AS f(m, n)
  CROSS JOIN LATERAL (SELECT pg_catalog.regexp_replace(split_part(path[cardinality(path)], '.', 1), '^trg\$', '') FROM parse_ident(m[1]) AS path) AS p(program)
  LEFT JOIN LATERAL (SELECT sys.ora_name(owner) || '.' || sys.ora_name(name) FROM sys.source$ WHERE name = program ORDER BY owner <> session_user LIMIT 1) AS k(shown) ON true
  WHERE k.shown IS NOT NULL OR starts_with(m[1], 'pg_temp')$$;
CREATE OR REPLACE FUNCTION dbms_utility.format_error_backtrace() RETURNS varchar LANGUAGE sql VOLATILE AS $$SELECT sys.backtrace((nullif(current_setting('ora.failure', true), '')::sys.failure).context)$$;
