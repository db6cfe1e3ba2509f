-- Whose rights apply in views, cursors and grants.
SET search_path TO sys, pg_catalog;
-- A view or an invoker's program calls a routine by its owner's right, where PostgreSQL would ask for the user's. So it calls a stand-in of the owner's, whose name
-- begins with $, one for each overload. as_owner: a routine with its invoker's rights gets the owner's too.
CREATE FUNCTION lend_routine(owner text, name text, routine text, as_owner boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE path text[] := parse_ident(routine); item record; head text;
BEGIN
  PERFORM sys.drop_routine(l.oid) FROM pg_proc l WHERE l.pronamespace = to_regnamespace(quote_ident(owner)) AND l.proname = name::name AND NOT EXISTS (SELECT FROM pg_proc p
    WHERE p.pronamespace = to_regnamespace(quote_ident(path[1])) AND p.proname = path[2]::name AND (pg_get_function_arguments(p.oid), p.prorettype, p.prokind) = (pg_get_function_arguments(l.oid), l.prorettype, l.prokind));
  FOR item IN SELECT oid, prokind = 'f' AS gives, prosecdef OR as_owner AS owned, prorettype::regtype AS result, (SELECT string_agg(format('$%s', n), ', ') FROM generate_series(1, coalesce(cardinality(proallargtypes), pronargs)) AS n) AS given
      FROM pg_proc WHERE pronamespace = to_regnamespace(quote_ident(path[1])) AND proname = path[2]::name LOOP
    IF NOT has_function_privilege(owner, item.oid, 'EXECUTE') THEN RAISE undefined_function USING MESSAGE = format('function %s() does not exist', routine); END IF;
    EXECUTE format('CREATE OR REPLACE %s %I.%I(%s) %s LANGUAGE plpgsql %s AS %L', CASE WHEN item.gives THEN 'FUNCTION' ELSE 'PROCEDURE' END, owner, name, pg_get_function_arguments(item.oid),
      CASE WHEN item.gives THEN format('RETURNS %s', item.result) END, CASE WHEN item.owned THEN format('SECURITY DEFINER SET search_path = %1$I, sys, pg_catalog, pg_temp SET ora.definer = %1$L', owner) END,
      format('BEGIN %s %s(%s); END', CASE WHEN item.gives THEN 'RETURN' ELSE 'CALL' END, routine, item.given));
    head := format('%I.%I(%s)', owner, name, pg_get_function_identity_arguments(item.oid));
    EXECUTE format('ALTER ROUTINE %1$s OWNER TO %2$I; GRANT EXECUTE ON ROUTINE %1$s TO PUBLIC', head, owner);
  END LOOP;
END $$;
DO $$
BEGIN
  EXECUTE format('CREATE OR REPLACE VIEW sys.routines$ AS SELECT * FROM (%s) AS r WHERE NOT starts_with(proname, ''$'')', pg_catalog.rtrim(pg_get_viewdef('sys.routines$'), ';'));
END $$;
-- REVOKE REFERENCES takes the grantee's foreign keys with it, if it says so.
CREATE FUNCTION revoke_keys(in_schema text, object text, whom text, cascading boolean) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE item record;
BEGIN
  FOR item IN SELECT conname, conrelid::regclass AS child FROM pg_constraint JOIN pg_class c ON c.oid = conrelid WHERE confrelid = to_regclass(format('%I.%I', in_schema, object))
      AND pg_get_userbyid(c.relowner) = sys.ora_name(whom) AND NOT has_any_column_privilege(c.relowner, confrelid, 'REFERENCES') LOOP
    PERFORM sys.raise_ora(1981, 'CASCADE CONSTRAINTS must be specified to perform this revoke') WHERE NOT cascading;
    EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', item.child, item.conname);
  END LOOP;
END $$;
-- As in Oracle, a definer passes on nothing that it has through a role.
ALTER FUNCTION require_grantable RENAME TO require_admin_option;
CREATE FUNCTION require_grantable(what text) RETURNS void LANGUAGE sql STABLE SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
SELECT sys.require_admin_option(what);
SELECT sys.fail('O1031', 'insufficient privileges') WHERE sys.definer() IS NOT NULL AND NOT EXISTS (SELECT FROM sys.sysauth$ WHERE grantee = sys.ora_user() AND privilege = what AND admin)
  AND NOT sys.holds_directly(sys.ora_user(), CASE WHEN EXISTS (SELECT FROM sys.role$ WHERE name = what) THEN 'GRANT ANY ROLE' ELSE 'GRANT ANY PRIVILEGE' END)$$;

-- A cursor's query runs when its rows are read, perhaps by another user than the definer who opened it. An invoker's function must not get that user's rights.
-- Its mark in ora.asking (501_calls_in_statements.sql) then has a tilde before it.
CREATE FUNCTION before_call(opener text) RETURNS boolean LANGUAGE sql AS $$
SELECT set_config('ora.asking', pg_catalog.concat(current_setting('ora.asking', true), CASE WHEN $1 <> current_user::text THEN '~' END, '?'), true) <> ''$$;
CREATE FUNCTION require_opener() RETURNS void LANGUAGE sql STABLE AS $$
SELECT sys.fail('O3001', 'unimplemented feature: a function with AUTHID CURRENT_USER in a definer''s cursor that another user reads') WHERE current_setting('ora.asking') LIKE '%~q'$$;
-- What a program calls of others must have been granted to its owner itself.
CREATE FUNCTION require_executable(owner text, routines text[]) RETURNS void LANGUAGE sql STABLE AS $$
SELECT sys.fail('O6550', format('PLS-00201: identifier ''%s'' must be declared', sys.ora_name(format('%s.%s', path[1], split_part(path[2], '.', 1)))))
  FROM unnest(routines) AS routine, parse_ident(routine) AS path JOIN pg_proc p ON p.pronamespace = to_regnamespace(quote_ident(path[1])) AND p.proname = path[2]::name
  WHERE path[1] NOT IN (owner, 'sys') AND NOT sys.holds_directly(sys.ora_name(owner), 'EXECUTE ANY PROCEDURE')
    AND NOT EXISTS (SELECT FROM aclexplode(coalesce(proacl, acldefault('f', proowner))) WHERE grantee IN (0, to_regrole(quote_ident(owner))))$$;
