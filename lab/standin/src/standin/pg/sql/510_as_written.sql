-- What clients compare with what they wrote themselves.
SET search_path TO sys, pg_catalog;
-- a column's default, with the text that gave it for DATA_DEFAULT; PostgreSQL leaves the call out of its plans
CREATE FUNCTION as_written(text, anyelement) RETURNS anyelement LANGUAGE sql IMMUTABLE PARALLEL SAFE AS 'SELECT $2';
DO $$BEGIN EXECUTE pg_catalog.replace(pg_get_functiondef('sys.ora_expression(text)'::regprocedure), 'ora_expression(', 'rewritten_expression('); END$$;
CREATE OR REPLACE FUNCTION ora_expression(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$
SELECT CASE WHEN $1 ~ '^(sys\.)?as_written\(' THEN pg_catalog.replace(substring($1 FROM '\(''((?:[^'']|'''')*)'''), '''''', '''') ELSE sys.rewritten_expression($1) END$$;
