-- what the front end must know of LOB columns: SQL compares them with nothing (ORA-00932)
SET search_path TO sys, pg_catalog;
CREATE FUNCTION catalog_lobs() RETURNS jsonb LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
SELECT coalesce(jsonb_agg(jsonb_build_array(s.nspname, s.relname, s.columns)), '[]') FROM (SELECT n.nspname, c.relname, jsonb_agg(a.attname) AS columns FROM pg_attribute a
  JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE a.atttypid IN ('sys.clob'::regtype, 'sys.nclob'::regtype, 'sys.blob'::regtype) AND a.attnum > 0 AND NOT a.attisdropped AND n.nspname <> 'sys' AND c.relkind IN ('r', 'p', 'v', 'm') GROUP BY 1, 2) AS s$$;
ALTER FUNCTION catalog() RENAME TO catalog_with_invisible;
CREATE FUNCTION catalog() RETURNS jsonb LANGUAGE sql STABLE AS $$SELECT sys.catalog_with_invisible() || jsonb_build_object('lobs', sys.catalog_lobs())$$;
