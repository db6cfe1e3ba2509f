-- What the rows that are there forbid: a new rule that they break, and a look at them while they change.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION duplicate_keys(of_table oid, name text, is_primary boolean) RETURNS void LANGUAGE sql AS $$
SELECT sys.fail(CASE WHEN $3 THEN 'O2437' ELSE 'O2299' END, 'cannot validate (' || sys.full_name($1, $2) || ') - ' || CASE WHEN $3 THEN 'primary key violated' ELSE 'duplicate keys found' END)$$;
CREATE FUNCTION require_empty(target text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('SELECT sys.fail(%L, %L) FROM %s LIMIT 1', 'O1758', 'table must be empty to add mandatory (NOT NULL) column', target);
END $$;
-- Round a trigger for each row: neither it nor what it calls may see its table, unless the row is about to be inserted (ora.changing, 501_calls_in_statements.sql).
CREATE FUNCTION before_row(mutating oid, event text, moment text) RETURNS text LANGUAGE sql AS $$
SELECT set_config('ora.changing', pg_catalog.concat(current_setting('ora.changing', true), ' ', CASE WHEN $2 <> 'INSERT' OR $3 <> 'BEFORE' THEN $1 END), true)$$;
CREATE FUNCTION after_row() RETURNS text LANGUAGE sql AS $$SELECT set_config('ora.changing', pg_catalog.regexp_replace(current_setting('ora.changing'), ' \d*$', ''), true)$$;
