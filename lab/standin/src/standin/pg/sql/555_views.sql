-- PostgreSQL ties a view to the objects that it uses. Before DDL on one of these the view is detached: it keeps its columns and grants, and loses its query.
-- In the same transaction it is attached again, to what has those names then; if that fails it stays empty and becomes INVALID (550_dependents.sql).
SET search_path TO sys, pg_catalog;
DROP FUNCTION IF EXISTS restore_grants, force_view;
CREATE TABLE detached$ (in_schema text, object text, definition text); -- has rows only inside a transaction
CREATE FUNCTION empty_view(in_schema text, object text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE target text := format('%I.%I', in_schema, object);
BEGIN
  EXECUTE format('CREATE OR REPLACE VIEW %s AS SELECT %s WHERE sys.has_errors(%L, %L, ''VIEW'')', target,
    (SELECT string_agg(format('NULL::%s %s AS %I', format_type(atttypid, atttypmod), 'COLLATE ' || nullif(attcollation, 0)::regcollation::text, attname), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = to_regclass(target) AND attnum > 0), in_schema, object);
END $$;
-- place: of a column, NULL for the whole object
CREATE FUNCTION detach_views(class regclass, used oid, place int DEFAULT NULL) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE item record;
BEGIN
  FOR item IN SELECT DISTINCT c.oid, n.nspname, c.relname, c.relkind, c.reloptions FROM pg_depend d JOIN pg_rewrite r ON d.classid = 'pg_rewrite'::regclass AND r.oid = d.objid JOIN pg_class c ON c.oid = r.ev_class JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE d.refclassid = class AND d.refobjid = used AND d.refobjsubid = coalesce(place, d.refobjsubid) AND c.oid <> used LOOP
    IF item.relkind = 'm' THEN
      PERFORM sys.fail('O3001', format('unimplemented feature: changing what materialized view %s of an earlier version uses; create it again first', sys.ora_name(item.relname)));
    END IF;
    INSERT INTO sys.detached$ VALUES (item.nspname, item.relname, format('%I.%I %s AS %s', item.nspname, item.relname, 'WITH (' || array_to_string(item.reloptions, ', ') || ')', pg_get_viewdef(item.oid)));
    PERFORM sys.empty_view(item.nspname, item.relname), sys.outdate_itself(item.nspname, item.relname, 'VIEW');
  END LOOP;
END $$;
CREATE FUNCTION attach_views() RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE item record;
BEGIN
  LOOP
    DELETE FROM sys.detached$ WHERE ctid = (SELECT min(ctid) FROM sys.detached$) RETURNING *, format('%I.%I', in_schema, object) AS target INTO item;
    EXIT WHEN NOT FOUND;
    BEGIN
      PERFORM sys.replace_view(item.target, item.definition) WHERE to_regclass(item.target) IS NOT NULL;
    EXCEPTION WHEN syntax_error_or_access_rule_violation OR data_exception OR invalid_schema_name OR feature_not_supported THEN
      IF NOT EXISTS (SELECT FROM sys.source$ WHERE owner = item.in_schema AND name = item.object AND type = 'VIEW') THEN
        PERFORM sys.fail('O3001', format('unimplemented feature: making view %s of an earlier version invalid; create it again first', sys.ora_name(item.object)));
      END IF;
    END;
  END LOOP;
END $$;
-- before a table or view is dropped or renamed
CREATE FUNCTION release_relation(target text) RETURNS void LANGUAGE sql AS $$
SELECT sys.detach_views('pg_class', oid), sys.release_type(reltype) FROM pg_class WHERE oid = to_regclass(target)$$;
-- before a column is dropped, renamed or modified
CREATE FUNCTION release_column(target text, name text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE place int := (SELECT attnum FROM pg_attribute WHERE attrelid = target::regclass AND attname = name);
BEGIN
  PERFORM sys.detach_views('pg_class', target::regclass, place) WHERE place IS NOT NULL;
  EXECUTE format('DROP TRIGGER IF EXISTS %I ON %s', '$updating$' || name, target);
END $$;
-- before a user is dropped: what other users have built on its objects
CREATE FUNCTION release_schema(in_schema text) RETURNS void LANGUAGE sql AS $$
SELECT sys.detach_views(refclassid, refobjid) FROM (SELECT DISTINCT d.refclassid, d.refobjid FROM sys.source$ s JOIN pg_rewrite r ON r.ev_class = to_regclass(format('%I.%I', s.owner, s.name)) JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
  WHERE s.type = 'VIEW' AND s.owner <> in_schema AND (pg_identify_object(d.refclassid, d.refobjid, 0)).schema = quote_ident(in_schema)) AS used;
UPDATE sys.source$ SET stale = true WHERE names && ARRAY(SELECT in_schema UNION SELECT name FROM sys.synonym$ WHERE target_owner = in_schema)$$;

-- the statements that give the grants of one relation to another
CREATE FUNCTION grants_of(relation oid, target text) RETURNS SETOF text LANGUAGE sql STABLE AS $$
SELECT format('GRANT %s %s ON %s TO %s %s', a.privilege_type, '(' || quote_ident(l.attname) || ')', target, CASE a.grantee WHEN 0 THEN 'PUBLIC' ELSE a.grantee::regrole::text END, CASE WHEN a.is_grantable THEN 'WITH GRANT OPTION' END)
  FROM (SELECT attname, attacl FROM pg_attribute WHERE attrelid = relation AND NOT attisdropped UNION ALL SELECT NULL, coalesce(relacl, acldefault('r', relowner)) FROM pg_class WHERE oid = relation) AS l, aclexplode(l.attacl) AS a$$;
-- These two drop something for a moment, unseen by event triggers, and give the statements for put_back.
CREATE FUNCTION lift_triggers(relation regclass, of_column text) RETURNS text[] LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp SET session_replication_role = replica AS $$
DECLARE item record; back text[] := '{}';
BEGIN
  FOR item IN SELECT g.oid, tgname, tgenabled FROM pg_trigger g WHERE tgrelid = relation AND NOT tgisinternal AND (of_column IS NULL OR EXISTS (
      SELECT FROM pg_depend d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.refobjid, d.refobjsubid) WHERE (d.classid, d.objid) = (g.tableoid, g.oid) AND a.attname = of_column)) LOOP
    back := back || pg_get_triggerdef(item.oid) || CASE item.tgenabled WHEN 'D' THEN ARRAY[format('ALTER TABLE %s DISABLE TRIGGER %I', relation, item.tgname)] END;
    EXECUTE format('DROP TRIGGER %I ON %s', item.tgname, relation);
  END LOOP;
  RETURN back;
END $$;
CREATE FUNCTION lift_view(relation regclass) RETURNS text[] LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp SET session_replication_role = replica AS $$
DECLARE back text[] := sys.lift_triggers(relation, NULL) || ARRAY(SELECT sys.grants_of(relation, relation::text) UNION ALL
  SELECT format('COMMENT ON %s %s%s IS %L', CASE objsubid WHEN 0 THEN 'VIEW' ELSE 'COLUMN' END, relation, '.' || quote_ident(attname), description)
    FROM pg_description LEFT JOIN pg_attribute ON (attrelid, attnum) = (objoid, objsubid) WHERE objoid = relation AND classoid = 'pg_class'::regclass);
BEGIN
  PERFORM sys.release_relation(relation::text), sys.outdate(n.nspname, c.relname) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = relation;
  EXECUTE format('DROP VIEW %s', relation);
  RETURN back;
END $$;
CREATE FUNCTION put_back(statements text[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE item text;
BEGIN
  FOREACH item IN ARRAY statements LOOP
    BEGIN
      EXECUTE item;
    EXCEPTION WHEN undefined_column THEN NULL; -- it goes with its column
    END;
  END LOOP;
END $$;
CREATE OR REPLACE FUNCTION replace_view(target text, definition text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE back text[];
BEGIN
  EXECUTE 'CREATE OR REPLACE VIEW ' || definition;
EXCEPTION WHEN invalid_table_definition THEN -- its columns change
  back := sys.lift_view(target::regclass);
  EXECUTE 'CREATE VIEW ' || definition;
  PERFORM sys.put_back(back);
END $$;
-- definition: NULL where the front end has found the error
CREATE FUNCTION force_view(in_schema text, object text, definition text, replace boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE target text := format('%I.%I', in_schema, object);
BEGIN
  IF NOT replace AND to_regclass(target) IS NOT NULL THEN RAISE duplicate_table; END IF;
  IF definition IS NULL THEN RAISE undefined_table; END IF;
  PERFORM sys.replace_view(target, definition);
EXCEPTION WHEN undefined_table OR undefined_column OR undefined_function OR invalid_schema_name THEN
  PERFORM sys.empty_view(in_schema, object);
END $$;
-- whole: the type as it is written. The type that a column has is no change
CREATE OR REPLACE FUNCTION modify_type(target text, name text, kind text, first int, second int, whole text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE modifier int := CASE WHEN first IS NULL THEN -1 WHEN kind = 'numeric' THEN ((first << 16) | (second & 2047)) + 4 ELSE first + 4 END; triggers text[];
BEGIN
  PERFORM sys.require_modifiable(target, name, kind, first, second);
  IF NOT EXISTS (SELECT 1 FROM pg_attribute WHERE attrelid = target::regclass AND attname = name AND atttypid = kind::regtype AND atttypmod = modifier) THEN
    PERFORM sys.release_column(target, name);
    triggers := sys.lift_triggers(target::regclass, name);
    EXECUTE format('ALTER TABLE %s ALTER COLUMN %I TYPE %s', target, name, whole);
    PERFORM sys.put_back(triggers);
  END IF;
END $$;

-- A materialized view has its query as a text, so that it keeps its rows whatever happens to the objects that the query names.
CREATE FUNCTION rows_of(query text) RETURNS SETOF record LANGUAGE plpgsql SET search_path = sys, pg_catalog, pg_temp AS $$BEGIN RETURN QUERY EXECUTE query; END $$;
CREATE FUNCTION untied_query(draft regclass) RETURNS text LANGUAGE sql SET search_path = sys, pg_catalog, pg_temp AS $$
SELECT format('SELECT * FROM sys.rows_of(%L) AS q(%s)', format('SELECT %s FROM (%s) AS q', string_agg(format(CASE WHEN atttypid IN (1042, 1043) THEN 'pg_catalog.varchar(%I::text, %s, false)::%s' ELSE '%I::%3$s' END, attname, atttypmod, kind), ', ' ORDER BY attnum),
    pg_catalog.rtrim(pg_get_viewdef(draft), ';')), string_agg(format('%I %s', attname, kind), ', ' ORDER BY attnum))
  FROM pg_attribute, format_type(atttypid, atttypmod) AS kind WHERE attrelid = draft AND attnum > 0$$;
CREATE FUNCTION materialize(target text, query text, filled boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('CREATE MATERIALIZED VIEW %s AS %s WITH NO DATA', target, query);
  query := sys.untied_query(target::regclass);
  EXECUTE format('DROP MATERIALIZED VIEW %s', target);
  EXECUTE format('CREATE MATERIALIZED VIEW %s AS %s WITH %s DATA', target, query, CASE WHEN NOT filled THEN 'NO' END);
END $$;
