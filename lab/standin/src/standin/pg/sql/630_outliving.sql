-- What a failure does not undo in Oracle, and would in PostgreSQL: the variables and cursors of packages, the lines of DBMS_OUTPUT, and the changes of a
-- program whose caller handles its error.
SET search_path TO sys, pg_catalog;
-- A setting is copied into a prepared statement of its name, which no rollback touches. Output beyond 100 kB is not: each line would take longer than the last.
CREATE FUNCTION keep(name text, value text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config(name, value, false);
  BEGIN
    EXECUTE format('DEALLOCATE %I', name);
  EXCEPTION WHEN invalid_sql_statement_name THEN NULL;
  END;
  EXECUTE format('PREPARE %I AS SELECT %L::text', name, CASE WHEN name <> 'ora.output' OR octet_length(value) <= 100000 THEN coalesce(value, '') END);
END $$;
-- after a failure
CREATE FUNCTION recall() RETURNS void LANGUAGE plpgsql AS $$
DECLARE name text; value text;
BEGIN
  FOREACH name IN ARRAY '{ora.state,ora.output}'::text[] LOOP
    BEGIN
      EXECUTE format('EXECUTE %I', name) INTO value;
      PERFORM set_config(name, value, false) WHERE value IS NOT NULL;
    EXCEPTION WHEN invalid_sql_statement_name THEN NULL;
    END;
  END LOOP;
END $$;
-- after an attempt that is to be made again
CREATE FUNCTION forget_attempt() RETURNS void LANGUAGE sql AS $$SELECT count(sys.keep(name, current_setting(name, true))) FROM unnest('{ora.state,ora.output}'::text[]) AS name$$;
CREATE OR REPLACE FUNCTION take_settings(settings jsonb) RETURNS void LANGUAGE sql AS $$SELECT count(set_config(key, coalesce(value, ''), false)) FROM jsonb_each_text($1); SELECT sys.forget_attempt()$$;
CREATE OR REPLACE FUNCTION state_set(key text, value text) RETURNS void LANGUAGE sql AS $$
SELECT sys.keep('ora.state', (coalesce(nullif(current_setting('ora.state', true), '')::jsonb, '{}') || jsonb_build_object($1, $2))::text)$$;
CREATE OR REPLACE FUNCTION dbms_session.reset_package() RETURNS void LANGUAGE sql AS $$SELECT sys.keep('ora.state', '')$$;
ALTER FUNCTION clear_package RENAME TO clear_program;
CREATE FUNCTION clear_package(in_schema text, package text, kept text[]) RETURNS void LANGUAGE sql AS $$SELECT sys.clear_program($1, $2, $3); SELECT sys.forget_attempt()$$;
CREATE OR REPLACE FUNCTION dbms_output.put(text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('ora.output_enabled', true) = 'on' THEN
    PERFORM sys.keep('ora.output', pg_catalog.concat(current_setting('ora.output', true), $1));
  END IF;
END $$;
CREATE FUNCTION dbms_output.put(numeric) RETURNS void LANGUAGE sql AS $$SELECT dbms_output.put(sys.number_text($1))$$;
CREATE OR REPLACE FUNCTION dbms_output.put_line(text) RETURNS void LANGUAGE sql AS $$SELECT dbms_output.put(pg_catalog.concat($1, chr(10)))$$;
CREATE OR REPLACE FUNCTION dbms_output.disable() RETURNS void LANGUAGE sql AS $$SELECT set_config('ora.output_enabled', 'off', false); SELECT sys.keep('ora.output', '')$$;
CREATE OR REPLACE PROCEDURE dbms_output.get_line(INOUT line varchar, INOUT status numeric) LANGUAGE plpgsql AS $$
DECLARE waiting text := coalesce(current_setting('ora.output', true), ''); at int := strpos(waiting, chr(10));
BEGIN
  line := nullif(left(waiting, greatest(at - 1, 0)), '');
  status := CASE WHEN at = 0 THEN 1 ELSE 0 END;
  PERFORM sys.keep('ora.output', pg_catalog.substr(waiting, at + 1)) WHERE at > 0;
END $$;
ALTER FUNCTION caught RENAME TO completed;
CREATE FUNCTION caught(f failure) RETURNS failure LANGUAGE plpgsql AS $$
BEGIN
  IF f.state = '23502' AND f.message LIKE '%contains null values' THEN
    f := ROW('O2296', NULL, format('cannot enable (%s.) - null values found', sys.ora_name(f.schema_name)), f.context, '', '', '', '', '');
  ELSIF f.state IN ('23503', '23514') AND f.context ~ '^SQL statement "ALTER TABLE' THEN
    f.message := format('cannot validate (%s.%s) - %s', sys.ora_name(f.schema_name), sys.ora_name(f.constraint_name), CASE f.state WHEN '23503' THEN 'parent keys not found' ELSE 'check constraint violated' END);
    f.state := CASE f.state WHEN '23503' THEN 'O2298' ELSE 'O2293' END;
  ELSIF f.message ~ '^permission denied for function' AND NOT sys.in_statement(f.context) THEN
    f.message := pg_catalog.replace(f.message, 'function', 'procedure');
  ELSIF f.state = '42883' AND starts_with(f.message, 'procedure ') THEN
    f := ROW('O6550', NULL, 'PLS-00306: wrong number or types of arguments in call', f.context, '', '', '', '', '');
  ELSIF f.state = '55000' AND EXISTS (SELECT FROM pg_class WHERE relname = substring(f.message FROM '^cannot .* view "(.*)"$') AND strpos(pg_get_viewdef(oid), '"read only$"') > 0) THEN
    f := ROW(sys.state_of(42399), NULL, 'cannot perform a DML operation on a read-only view', f.context, '', '', '', '', '');
  ELSIF f.state = '55000' AND EXISTS (SELECT FROM pg_class, pg_get_viewdef(oid) AS query WHERE relname = substring(f.message FROM '^cannot .* view "(.*)"$') AND query ~ 'JOIN|rows_of_copy' AND query !~ 'GROUP BY|DISTINCT|UNION') THEN
    f := ROW('O3001', NULL, 'unimplemented feature: a change through a view of a join or a temporary table', f.context, '', '', '', '', '');
  ELSIF f.state = '54001' AND strpos(f.context, 'trg$') > 0 THEN
    f := ROW('O0036', NULL, 'maximum number of recursive SQL levels (50) exceeded', f.context, '', '', '', '', '');
  END IF;
  f := sys.completed(f);
  PERFORM sys.recall();
  RETURN f;
END $$;
-- SQLCODE and SQLERRM outside a handler are those of the handler that has called the program, if one has.
CREATE FUNCTION handling() RETURNS failure LANGUAGE sql STABLE AS $$SELECT nullif(current_setting('ora.handling', true), '')::sys.failure$$;

-- A program counts its changes of rows, by the depth of triggers; a session's CURRVAL outlives a failure. A handler that finds the count higher than before the
-- failed statement knows that changes were undone which Oracle keeps, and has the call run again step by step.
CREATE UNLOGGED SEQUENCE changes$0 CACHE 1000000;
CREATE UNLOGGED SEQUENCE changes$1 CACHE 1000000;
CREATE UNLOGGED SEQUENCE changes$2 CACHE 1000000;
GRANT USAGE ON changes$0, changes$1, changes$2 TO PUBLIC;
CREATE FUNCTION change_counter() RETURNS regclass LANGUAGE sql STABLE AS $$
SELECT CASE WHEN current_setting('transaction_read_only') = 'off' THEN ('{sys.changes$0,sys.changes$1,sys.changes$2}'::regclass[])[pg_trigger_depth() + 1] END$$;
CREATE FUNCTION changed() RETURNS bigint LANGUAGE sql AS $$SELECT nextval(sys.change_counter())$$;
CREATE FUNCTION changes() RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('ora.counting', true) IS DISTINCT FROM 'on' AND sys.change_counter() IS NOT NULL THEN
    PERFORM nextval('sys.changes$0'), nextval('sys.changes$1'), nextval('sys.changes$2'), set_config('ora.counting', 'on', false);
  END IF;
  RETURN currval(sys.change_counter());
END $$;
CREATE FUNCTION require_kept(before bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF sys.changes() <> before THEN
    RAISE SQLSTATE 'OD002' USING MESSAGE = 'CHANGES';
  END IF;
END $$;

-- Steps (standin/pg/stepping). ora.may_step: the server can run the call in steps. ora.answers: it does so already, and tries this statement again; a
-- list has the results of the functions that it has stepped through, in the order of their calls.
GRANT SET ON PARAMETER ora.may_step TO PUBLIC;
CREATE FUNCTION outside_sql() RETURNS boolean LANGUAGE sql STABLE AS $$SELECT pg_trigger_depth() = 0 AND coalesce(current_setting('ora.asking', true), '') = ''$$;
CREATE OR REPLACE FUNCTION step_needed(what text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM sys.raise_ora(4092, format('cannot %s in a trigger', what)) WHERE pg_trigger_depth() > 0 AND what <> 'GOTO';
  PERFORM sys.require_commit_allowed() WHERE what <> 'GOTO';
  RAISE SQLSTATE 'OD002' USING MESSAGE = what;
END $$;
CREATE FUNCTION may_step() RETURNS boolean LANGUAGE sql STABLE AS $$
SELECT coalesce(current_setting('ora.may_step', true), '') = 'on' AND coalesce(current_setting('ora.answers', true), '') = '' AND sys.outside_sql()$$;
CREATE OR REPLACE FUNCTION ask(statement text, question jsonb) RETURNS jsonb LANGUAGE sql AS $$SELECT sys.ask_server($1, $2 || jsonb_build_object('definer', sys.definer(), 'may_step', sys.may_step()))$$;
-- What cannot be undone must not be followed by a second attempt: a FETCH from a cursor of an earlier statement, and an autonomous call that may be given a
-- sequence's number, where the second attempt would have another.
CREATE FUNCTION before_fetch(portal refcursor) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM sys.step_needed('FETCH') FROM pg_cursors WHERE sys.may_step() AND name = portal::text AND creation_time < statement_timestamp();
END $$;
CREATE FUNCTION before_autonomous() RETURNS void LANGUAGE sql AS $$
SELECT sys.step_needed('COMMIT') FROM pg_locks JOIN pg_class c ON c.oid = relation WHERE sys.may_step() AND pid = pg_backend_pid() AND relkind = 'S' AND relnamespace <> 'sys'::regnamespace$$;
-- the result of a function that has been stepped through; NULL where it is to run by itself
CREATE FUNCTION answered(question jsonb) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE answers jsonb := current_setting('ora.answers');
BEGIN
  IF answers = 'null' OR NOT sys.outside_sql() THEN
    RETURN NULL;
  ELSIF answers = '[]' THEN
    RAISE SQLSTATE 'OD002' USING MESSAGE = 'FUNCTION', DETAIL = (question || jsonb_build_object('definer', sys.definer()))::text;
  END IF;
  PERFORM set_config('ora.answers', (answers - 0)::text, true);
  PERFORM set_config('ora.state', answers -> 0 ->> 'state', false);
  RETURN answers -> 0;
END $$;
-- NEXTVAL in a step's expression: the server draws it once for all attempts
CREATE FUNCTION drawn(sequence text) RETURNS numeric LANGUAGE sql AS $$
SELECT coalesce(CASE WHEN current_setting('ora.answers', true) <> '' THEN (sys.answered(jsonb_build_object('sequence', $1)) ->> 'result')::numeric END, nextval($1))$$;

-- Before a package's cursor is opened. A FOR loop that was left early has not closed it; after an OPEN the server must keep it beyond the transaction.
CREATE FUNCTION opening(portal refcursor, looping boolean) RETURNS void LANGUAGE plpgsql SET client_min_messages = notice AS $$
BEGIN
  IF sys.is_open(portal) THEN
    PERFORM sys.must_be_closed(portal) WHERE sys.state_get(portal::text OPERATOR(pg_catalog.||) '$count') IS NOT NULL;
    CLOSE portal;
  END IF;
  PERFORM sys.note_fetched(portal::text, CASE WHEN NOT looping THEN 0 END, NULL);
  IF NOT looping THEN
    PERFORM sys.changed();
    RAISE NOTICE SQLSTATE 'OD003';
  END IF;
END $$;
CREATE FUNCTION note_fetched(portal text, count numeric, found boolean) RETURNS void LANGUAGE sql AS $$
SELECT sys.keep('ora.state', (coalesce(nullif(current_setting('ora.state', true), '')::jsonb, '{}') || jsonb_build_object(pg_catalog.concat($1, '$count'), $2, pg_catalog.concat($1, '$found'), $3))::text)$$;
UPDATE sys.source$ SET stale = true WHERE NOT stale AND type <> 'MATERIALIZED VIEW';
