-- A stored function that SQL calls: NO_DATA_FOUND ends it with NULL, in a query it may change nothing, in a change it may not see the changed table.
-- The call is written as after_call(CASE WHEN before_call() THEN f(…) END). While it runs, ora.asking has a mark for it and for each call round it:
-- ? for a query and ! for a change, which become q and c when the function is entered. An error takes the marks back with everything else.
SET search_path TO sys, pg_catalog;
CREATE OR REPLACE FUNCTION before_call() RETURNS boolean LANGUAGE sql AS $$SELECT set_config('ora.asking', pg_catalog.concat(current_setting('ora.asking', true), '?'), true) <> ''$$;
CREATE OR REPLACE FUNCTION after_call(result anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('ora.asking', pg_catalog.left(current_setting('ora.asking'), -1), true);
  RETURN result;
END $$;

-- the same in a change; ora.changing lists the mutating tables
CREATE FUNCTION before_change(mutating regclass) RETURNS boolean LANGUAGE sql AS $$
SELECT set_config('ora.asking', pg_catalog.concat(current_setting('ora.asking', true), '!'), true) <> set_config('ora.changing', pg_catalog.concat(current_setting('ora.changing', true), ' ', $1::oid), true)$$;
CREATE FUNCTION after_change(result anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('ora.changing', pg_catalog.regexp_replace(current_setting('ora.changing'), ' \d*$', ''), true);
  RETURN sys.after_call(result);
END $$;
-- a function asks this first: is its caller a statement of SQL, and not another program?
CREATE FUNCTION called_by_sql() RETURNS boolean LANGUAGE sql AS $$
SELECT CASE WHEN pg_catalog.right(current_setting('ora.asking', true), 1) IN ('?', '!')
  THEN set_config('ora.asking', pg_catalog.left(current_setting('ora.asking'), -1) || pg_catalog.translate(pg_catalog.right(current_setting('ora.asking'), 1), '?!', 'qc'), true) <> '' ELSE false END$$;
-- before a program first changes rows
CREATE OR REPLACE FUNCTION refuse_in_query() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('ora.asking', true) ~ '[?q]' THEN
    PERFORM sys.raise_ora(14551, 'cannot perform a DML operation inside a query');
  END IF;
  RETURN false;
END $$;
CREATE FUNCTION refuse_changing(target text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF to_regclass(target)::oid::text = ANY (string_to_array(current_setting('ora.changing'), ' ')) THEN
    PERFORM sys.fail('O4091', format('table %s is mutating, trigger/function may not see it', sys.ora_name(pg_catalog.replace(relnamespace::regnamespace::text, '"', '') || '.' || relname))) FROM pg_class WHERE oid = target::regclass;
  END IF;
END $$;
