-- Families of dictionary views. A script that defines one may run again under a new name: users' views on it stay.
SET search_path TO sys, pg_catalog;
-- DBA_x, ALL_x (what the session may use: the query's column seen$) and USER_x (without the owner; with it where owner_column is empty)
CREATE OR REPLACE FUNCTION define_family(item text, owner_column text, columns text, query text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE names text; own text; has_seen boolean := query LIKE '%seen$%'; filter text := coalesce(nullif(owner_column, ''), 'owner');
BEGIN
  SELECT string_agg(quote_ident(name), ', '), string_agg(quote_ident(name), ', ') FILTER (WHERE name <> owner_column) INTO names, own FROM sys.column_list(columns);
  EXECUTE format('CREATE OR REPLACE VIEW sys.%I AS SELECT %s%s FROM (%s) AS q', 'all$' || item, (SELECT string_agg(expression, ', ') FROM sys.column_list(columns)), CASE WHEN has_seen THEN ', q.seen$' ELSE '' END, query);
  EXECUTE format('CREATE OR REPLACE VIEW sys.%I AS SELECT %s FROM sys.%I', 'dba_' || item, names, 'all$' || item);
  EXECUTE format('CREATE OR REPLACE VIEW sys.%I AS SELECT %s FROM sys.%I AS q %s', 'all_' || item, names, 'all$' || item, CASE WHEN has_seen THEN format('WHERE %I = sys.ora_user() OR seen$', filter) ELSE '' END);
  EXECUTE format('CREATE OR REPLACE VIEW sys.%I AS SELECT %s FROM sys.%I WHERE %I = sys.ora_user()', 'user_' || item, own, 'all$' || item, filter);
  EXECUTE format('GRANT SELECT ON sys.%I TO select_catalog_role', 'dba_' || item);
  EXECUTE format('GRANT SELECT ON sys.%I, sys.%I TO PUBLIC', 'all_' || item, 'user_' || item);
END $$;
REVOKE EXECUTE ON FUNCTION define_family(text, text, text, text) FROM PUBLIC;
