-- Whose rights apply. A program with its definer's rights sets ora.definer, and ora_user() is the definer while it runs: for privileges and for the
-- dictionary. USER stays who has logged on. As in Oracle, roles give a definer nothing.
SET search_path TO sys, pg_catalog;
GRANT SET ON PARAMETER ora.definer TO PUBLIC;
CREATE FUNCTION definer() RETURNS text LANGUAGE sql STABLE AS $$SELECT nullif(current_setting('ora.definer', true), '')$$;
CREATE FUNCTION logon_user() RETURNS varchar LANGUAGE sql STABLE AS $$SELECT pg_catalog.upper(current_setting('ora.user', true))::varchar$$;
CREATE OR REPLACE FUNCTION ora_user() RETURNS varchar LANGUAGE sql STABLE AS $$SELECT pg_catalog.upper(coalesce(sys.definer(), current_setting('ora.user', true)))::varchar$$;
-- What an earlier version made of USER now says logon_user(), and its programs are compiled again.
DO $$
DECLARE item record;
BEGIN
  FOR item IN SELECT adrelid::regclass AS target, attname, pg_get_expr(adbin, adrelid) AS value FROM pg_attrdef JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) LOOP
    CONTINUE WHEN strpos(item.value, 'ora_user()') = 0;
    EXECUTE format('ALTER TABLE %s ALTER %I SET DEFAULT %s', item.target, item.attname, pg_catalog.replace(item.value, 'ora_user()', 'logon_user()'));
  END LOOP;
  EXECUTE pg_catalog.regexp_replace(pg_get_functiondef('sys.sys_context(text, text)'::regprocedure), '(''SESSION_USER'' THEN |''''\), )sys\.ora_user', '\1sys.logon_user', 'g');
  UPDATE sys.source$ SET stale = true WHERE NOT stale AND type <> 'MATERIALIZED VIEW';
END $$;

CREATE FUNCTION holds_directly(whom text, what text) RETURNS boolean LANGUAGE sql STABLE SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
SELECT whom IN ('SYS', 'SYSTEM') OR EXISTS (SELECT FROM sys.sysauth$ WHERE grantee IN (whom, 'PUBLIC') AND privilege IN (what, 'ALL PRIVILEGES', pg_catalog.replace(what, 'CREATE ', 'CREATE ANY ')))$$;
CREATE OR REPLACE FUNCTION may(whom text, what text) RETURNS boolean LANGUAGE sql STABLE SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
SELECT CASE WHEN sys.definer() IS NULL THEN (SELECT rolsuper FROM pg_roles WHERE rolname = session_user) OR sys.holds(whom, what) ELSE sys.holds_directly(whom, what) END$$;
CREATE OR REPLACE FUNCTION owns(in_owner text) RETURNS boolean LANGUAGE sql STABLE AS $$SELECT rolname = in_owner OR rolsuper FROM pg_roles WHERE rolname = coalesce(sys.definer(), session_user)$$;
CREATE OR REPLACE FUNCTION require_schema(in_schema text) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
  PERFORM sys.fail('O1031', 'insufficient privileges') WHERE sys.owns(in_schema) IS NOT TRUE;
END $$;
-- A step of a program with transaction control is a function of the session (standin/pg/stepping), and must belong to the program's owner.
CREATE FUNCTION give_step(step regprocedure, owner text) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  EXECUTE format('ALTER FUNCTION %s OWNER TO %I', (SELECT format('pg_temp.%I(text[])', proname) FROM pg_proc WHERE oid = step AND pronamespace = pg_my_temp_schema()), owner);
END $$;
CREATE FUNCTION make_step(step text, definition text, owner text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF to_regprocedure(step || '(text[])') IS NULL THEN
    EXECUTE definition;
    PERFORM sys.give_step((step || '(text[])')::regprocedure, owner) WHERE owner NOT IN ('', current_user);
  END IF;
END $$;

-- A table on which one has no right at all does not exist.
CREATE FUNCTION is_hidden(whom name, relation oid) RETURNS boolean LANGUAGE sql STABLE STRICT AS $$
SELECT NOT (has_table_privilege(whom, relation, 'DELETE') OR has_any_column_privilege(whom, relation, 'SELECT, INSERT, UPDATE, REFERENCES'))$$;
-- Is a table of this name known to the one who was refused it? That is the innermost definer in the error's context, or else the session.
DROP FUNCTION sees;
CREATE FUNCTION sees(object text, context text) RETURNS boolean LANGUAGE sql STABLE AS $$
SELECT EXISTS (SELECT FROM pg_class WHERE relname = object AND relkind IN ('r', 'v', 'p', 'm') AND pg_get_userbyid(relowner) <> refused AND NOT sys.is_hidden(refused, oid))
  FROM coalesce((SELECT pg_get_userbyid(proowner) FROM regexp_matches(context, '^PL/pgSQL function ((?:"[^"]+"|[\w.$])+)\(', 'gn') WITH ORDINALITY AS f(m, n), parse_ident(m[1]) AS path, pg_proc p
    WHERE proname = path[cardinality(path)] AND proconfig::text LIKE '%ora.definer%' ORDER BY n, pg_get_userbyid(proowner) <> session_user, p.oid DESC LIMIT 1), session_user) AS refused$$;
-- What a view or program uses of others must have been granted to its owner itself. place: a probe's (570_compiling.sql)
CREATE FUNCTION require_direct(owner text, tables text[], place text) RETURNS void LANGUAGE plpgsql STABLE AS $$
DECLARE me oid := to_regrole(quote_ident(owner)); lacking oid;
BEGIN
  SELECT c.oid INTO lacking FROM unnest(tables) AS t JOIN pg_class c ON c.oid = to_regclass(t) WHERE relowner <> me
    AND NOT EXISTS (SELECT FROM (SELECT relacl UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid) AS l, aclexplode(l.relacl) AS a WHERE a.grantee IN (0, me))
    AND NOT EXISTS (SELECT FROM unnest(CASE WHEN relnamespace = 'sys'::regnamespace THEN '{SELECT ANY DICTIONARY}'::text[] ELSE '{SELECT ANY TABLE,READ ANY TABLE,INSERT ANY TABLE,UPDATE ANY TABLE,DELETE ANY TABLE}' END) AS p
      WHERE sys.holds_directly(sys.ora_name(owner), p));
  IF FOUND AND place = '' AND NOT sys.is_hidden(owner, lacking) THEN
    PERFORM sys.fail('O1031', 'insufficient privileges');
  ELSIF FOUND THEN
    RAISE undefined_table USING HINT = place, MESSAGE = format('no grant on "%s"', (SELECT relname FROM pg_class WHERE oid = lacking));
  END IF;
END $$;
-- A view passes on only what its owner may pass on.
CREATE FUNCTION require_passable(in_schema text, object text) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
  PERFORM sys.fail('O1720', format('grant option does not exist for ''%s.%s''', sys.ora_name(pg_get_userbyid(c.relowner)), sys.ora_name(c.relname)))
    FROM pg_class v, aclexplode(v.relacl) AS a, pg_class c
    WHERE v.oid = to_regclass(format('%I.%I', in_schema, object)) AND v.relkind = 'v' AND in_schema <> 'sys' AND a.grantee <> v.relowner AND pg_get_userbyid(a.grantee) NOT LIKE 'any$%'
      AND c.oid = ANY (ARRAY(WITH RECURSIVE used(oid) AS (SELECT v.oid UNION SELECT d.refobjid FROM used JOIN pg_class own ON own.oid = used.oid AND own.relowner = v.relowner AND own.relkind = 'v'
        JOIN pg_rewrite r ON r.ev_class = own.oid JOIN pg_depend d ON (d.classid, d.objid, d.refclassid) = (r.tableoid, r.oid, own.tableoid)) SELECT oid FROM used))
      AND NOT has_table_privilege(v.relowner, c.oid, a.privilege_type || ' WITH GRANT OPTION') AND NOT (c.relnamespace = 'sys'::regnamespace AND has_table_privilege('public', c.oid, 'SELECT'));
END $$;
-- after a grant or a revoke: what other users have built on the object is compiled again
CREATE FUNCTION outdate_users(in_schema text, object text) RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
UPDATE sys.source$ SET stale = true WHERE owner <> in_schema AND NOT stale AND names && ARRAY(SELECT object UNION SELECT pg_catalog.replace(object, 'v_$', 'v$') UNION SELECT name FROM sys.synonym$ WHERE (target_owner, target) = (in_schema, object))$$;
-- the server is told whose rights a text is to have
ALTER FUNCTION ask RENAME TO ask_server;
CREATE FUNCTION ask(statement text, question jsonb) RETURNS jsonb LANGUAGE sql AS $$SELECT sys.ask_server($1, $2 || jsonb_build_object('definer', sys.definer()))$$;
-- The functions of a program belong to its owner, whoever has created it.
CREATE FUNCTION give_routines(in_schema text, object text, kind text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE routine regprocedure;
BEGIN
  FOR routine IN SELECT oid FROM pg_proc WHERE oid IN (SELECT sys.routines_of(in_schema, object, kind) UNION ALL SELECT sys.routines_of(in_schema, object, 'PACKAGE')) AND proowner <> to_regrole(quote_ident(in_schema)) LOOP
    EXECUTE format('ALTER ROUTINE %s OWNER TO %I', routine, in_schema);
  END LOOP;
END $$;
SELECT count(sys.give_routines(owner, name, type)) FROM sys.source$ WHERE type NOT LIKE '%VIEW';
