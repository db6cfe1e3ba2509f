-- Views and programs depend on names, as in Oracle. DDL marks the texts that have its object's name as stale, and the server compiles them again
-- (standin/pg/revalidation.py). What does not compile is INVALID: it keeps its text and grants, and fails when it is used.
SET search_path TO sys, pg_catalog;
DROP FUNCTION IF EXISTS store_source, store_invalid, drop_invalid, end_package;
-- specifications: those of packages too
CREATE FUNCTION outdate(in_schema text, object text, specifications boolean DEFAULT true) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  WITH RECURSIVE known(owner, name) AS (SELECT in_schema COLLATE "default", object COLLATE "default" UNION SELECT y.owner, y.name FROM sys.synonym$ y JOIN known k ON (y.target_owner, y.target) = (k.owner, k.name))
  UPDATE sys.source$ s SET stale = true FROM known k WHERE s.names @> ARRAY[k.name] AND (k.owner IN (s.owner, 'PUBLIC') OR k.owner = ANY (s.names)) AND NOT s.stale
    AND ((s.owner, s.name) <> (in_schema, object) OR s.type IN ('PACKAGE BODY', 'TRIGGER')) AND (specifications OR s.type <> 'PACKAGE');
  UPDATE sys.source$ s SET stale = true FROM pg_trigger g -- the text of a renamed table's trigger has the old name
    WHERE g.tgrelid = to_regclass(format('%I.%I', in_schema, object)) AND (s.owner, s.name, s.type) = (in_schema, g.tgname::text, 'TRIGGER') AND NOT s.stale;
END $$;
CREATE FUNCTION outdate_itself(in_schema text, object text, kind text) RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
UPDATE sys.source$ SET stale = true WHERE owner = in_schema AND name = object AND type LIKE kind || '%' AND type <> 'MATERIALIZED VIEW'$$;
CREATE FUNCTION routines_of(in_schema text, object text, kind text) RETURNS SETOF oid LANGUAGE plpgsql STABLE AS $$
DECLARE own name := CASE kind WHEN 'TRIGGER' THEN 'trg$' || object ELSE object END;
BEGIN
  RETURN QUERY SELECT oid FROM pg_proc WHERE pronamespace = to_regnamespace(quote_ident(in_schema))
    AND (kind NOT LIKE 'PACKAGE%' AND proname = own OR kind LIKE 'PACKAGE%' AND proname > (object || '.')::name AND proname < (object || '/')::name);
END $$;
-- what is to be compiled, in this order. Earlier versions kept the texts of dropped routines
CREATE VIEW stale$ AS SELECT owner, name, type, text, CASE type WHEN 'PACKAGE' THEN 1 WHEN 'VIEW' THEN 2 ELSE 3 END AS turn,
    (SELECT ARRAY[n.nspname, c.relname] FROM pg_trigger g JOIN pg_class c ON c.oid = g.tgrelid JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE s.type = 'TRIGGER' AND c.relpersistence <> 't' AND g.tgfoid = (SELECT sys.routines_of(s.owner, s.name, s.type) LIMIT 1) LIMIT 1) AS fires_on
  FROM sys.source$ s WHERE coalesce(stale, type LIKE 'PACKAGE%' OR EXISTS (SELECT sys.routines_of(owner, name, type)));
-- before a text is compiled again: another session may have replaced it meanwhile
CREATE FUNCTION claim_source(in_schema text, object text, kind text, source text) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  PERFORM FROM sys.source$ WHERE owner = in_schema AND name = object AND type = kind AND text = source FOR UPDATE;
  IF NOT FOUND THEN RAISE lock_not_available; END IF;
END $$;
CREATE FUNCTION store_source(in_schema text, object text, kind text, source text, names text[], facts jsonb) RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
INSERT INTO sys.source$ VALUES (in_schema, object, kind, source, names, false, facts) ON CONFLICT (owner, name, type) DO UPDATE SET text = excluded.text, names = excluded.names, stale = false, facts = coalesce(excluded.facts, source$.facts)$$;
CREATE FUNCTION forget_source(in_schema text, object text, kind text) RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DELETE FROM sys.source$ WHERE owner = in_schema AND name = object AND type LIKE kind || '%';
DELETE FROM sys.package$ WHERE owner = in_schema AND name = object AND kind = 'PACKAGE'$$;
CREATE FUNCTION rename_source(in_schema text, object text, new_name text) RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DELETE FROM sys.error$ WHERE owner = in_schema AND name = object AND type = 'VIEW';
UPDATE sys.source$ SET name = new_name, stale = type = 'VIEW' WHERE owner = in_schema AND name = object AND type LIKE '%VIEW';
UPDATE sys.temporary$ SET name = new_name WHERE owner = in_schema AND name = object$$;

CREATE FUNCTION has_errors(in_schema text, object text, kind text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE shown text := sys.ora_name(in_schema) || '.' || sys.ora_name(object);
BEGIN
  PERFORM CASE WHEN kind = 'TRIGGER' THEN sys.fail('O4098', format('trigger ''%s'' is invalid and failed re-validation', shown))
    WHEN kind IN ('FUNCTION', 'PROCEDURE') THEN sys.fail('O6550', format(E'line 1, column 7:\nPLS-00905: object %s is invalid', shown))
    ELSE sys.fail('O4063', format('%s "%s" has errors', pg_catalog.lower(kind), shown)) END;
END $$;
CREATE FUNCTION make_valid(in_schema text, object text, kind text) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  DELETE FROM sys.error$ WHERE owner = in_schema AND name = object AND type = kind;
  PERFORM sys.outdate(in_schema, object) WHERE FOUND AND kind NOT IN ('PACKAGE BODY', 'TRIGGER');
END $$;
CREATE FUNCTION make_invalid(in_schema text, object text, kind text, at_line int, at_position int, why text) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  PERFORM sys.require_schema(in_schema);
  DELETE FROM sys.error$ WHERE owner = in_schema AND name = object AND type = kind;
  PERFORM sys.outdate(in_schema, object) WHERE NOT FOUND AND kind NOT IN ('PACKAGE BODY', 'TRIGGER');
  INSERT INTO sys.error$ VALUES (in_schema, object, kind, at_line, at_position, why);
  IF kind = 'VIEW' THEN
    PERFORM sys.empty_view(in_schema, object);
  ELSE
    UPDATE pg_proc SET prosrc = format('BEGIN PERFORM sys.has_errors(%L, %L, %L); END', in_schema, object, kind) WHERE oid IN (SELECT sys.routines_of(in_schema, object, kind));
  END IF;
END $$;
-- a program's name must be free, or with OR REPLACE that of a program of the same kind
CREATE FUNCTION require_name(in_schema text, object text, kind text, replace boolean) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  IF EXISTS (SELECT FROM sys.source$ WHERE owner = in_schema AND name = object AND stale IS NOT NULL AND CASE WHEN type = kind THEN NOT replace ELSE NOT ARRAY[type, kind] && '{PACKAGE BODY,TRIGGER}' END) THEN
    PERFORM CASE kind WHEN 'TRIGGER' THEN sys.fail('O4081', format('trigger ''%s'' already exists', sys.ora_name(object))) ELSE sys.fail('O0955', 'name is already used by an existing object') END;
  END IF;
END $$;

CREATE FUNCTION drop_routine(routine regprocedure) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM sys.detach_views('pg_proc', routine);
  EXECUTE format('DROP ROUTINE %s', routine);
END $$;
-- the users' routines, records and domains that are made of a type
CREATE FUNCTION users_of_type(used regtype) RETURNS TABLE (owner name, program text, routine oid, type oid) LANGUAGE sql STABLE AS $$
SELECT n.nspname, split_part(coalesce(p.proname, c.relname, y.typname), '.', 1), p.oid, coalesce(c.reltype, y.oid) FROM pg_depend d
  LEFT JOIN pg_proc p ON (d.classid, d.objid) = (p.tableoid, p.oid) LEFT JOIN pg_class c ON (d.classid, d.objid) = (c.tableoid, c.oid) AND c.relkind = 'c' LEFT JOIN pg_type y ON (d.classid, d.objid) = (y.tableoid, y.oid)
  JOIN pg_namespace n ON n.oid = coalesce(p.pronamespace, c.relnamespace, y.typnamespace) WHERE d.refclassid = 'pg_type'::regclass AND d.refobjid = used AND d.deptype = 'n'$$;
-- A type of a program goes. What is made of it goes too, and comes back when its own program is compiled again.
CREATE FUNCTION release_type(used regtype) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE item record;
BEGIN
  PERFORM sys.forget_compiled(used), sys.detach_views('pg_type', used);
  LOOP
    SELECT * INTO item FROM sys.users_of_type(used) LIMIT 1;
    EXIT WHEN NOT FOUND;
    UPDATE sys.source$ SET stale = true, facts = coalesce(facts, '{}') || jsonb_strip_nulls(jsonb_build_object('grants', (SELECT proacl::text FROM pg_proc WHERE oid = item.routine AND proname = item.program)))
      WHERE owner = item.owner AND name = item.program;
    PERFORM CASE WHEN item.routine IS NULL THEN sys.drop_program_type(item.type) ELSE sys.drop_routine(item.routine) END;
  END LOOP;
END $$;
CREATE FUNCTION drop_program_type(gone regtype) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF EXISTS (SELECT FROM pg_type WHERE oid = gone) THEN
    PERFORM sys.release_type(gone);
    EXECUTE format('DROP TYPE %s', gone);
  END IF;
END $$;
-- of a routine that went with a type; none if a grantee has gone since
CREATE FUNCTION kept_grants(in_schema text, object text) RETURNS text LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  RETURN coalesce((SELECT (facts ->> 'grants')::aclitem[]::text FROM sys.source$ WHERE owner = in_schema AND name = object AND facts ? 'grants' LIMIT 1), '');
EXCEPTION WHEN undefined_object THEN
  RETURN '';
END $$;
CREATE OR REPLACE FUNCTION make_room(in_schema text, object text, replace boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE found record;
BEGIN
  IF EXISTS (SELECT 1 FROM pg_class WHERE relname = object AND relnamespace = in_schema::regnamespace AND relkind IN ('r', 'v', 'm', 'S')) OR EXISTS (SELECT 1 FROM sys.synonym$ WHERE owner = in_schema AND name = object) THEN
    RAISE EXCEPTION USING ERRCODE = 'O0955', MESSAGE = 'name is already used by an existing object';
  END IF;
  PERFORM set_config('ora.kept_grants', sys.kept_grants(in_schema, object), false);
  PERFORM sys.outdate(in_schema, object) WHERE NOT EXISTS (SELECT sys.routines_of(in_schema, object, 'FUNCTION')); -- it went with a type, and its views were compiled without it
  FOR found IN SELECT oid::regprocedure AS routine, proacl FROM pg_proc WHERE proname = object AND pronamespace = in_schema::regnamespace LOOP
    IF NOT replace THEN
      RAISE EXCEPTION USING ERRCODE = 'O0955', MESSAGE = 'name is already used by an existing object';
    END IF;
    PERFORM set_config('ora.kept_grants', coalesce(found.proacl::text, ''), false);
    PERFORM sys.drop_routine(found.routine);
  END LOOP;
END $$;
CREATE OR REPLACE FUNCTION begin_package(in_schema text, package text, replace boolean, description jsonb) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  IF NOT replace AND EXISTS (SELECT 1 FROM sys.package$ WHERE owner = in_schema AND name = package) THEN
    RAISE EXCEPTION USING ERRCODE = 'O0955', MESSAGE = 'name is already used by an existing object';
  END IF;
  PERFORM sys.require_schema(in_schema);
  PERFORM sys.outdate(in_schema, package, NOT EXISTS (SELECT FROM sys.package$ p WHERE owner = in_schema AND name = package AND p.description = begin_package.description));
  INSERT INTO sys.package$ (owner, name, description) VALUES (in_schema, package, description) ON CONFLICT (owner, name) DO UPDATE SET description = excluded.description;
END $$;
-- The routines, types and this session's variables PROGRAM.NAME go, but for the types of the names that are kept.
CREATE OR REPLACE FUNCTION clear_package(in_schema text, package text, kept text[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('ora.state', (SELECT coalesce(jsonb_object_agg(key, value), '{}')::text FROM jsonb_each(nullif(current_setting('ora.state', true), '')::jsonb)
    WHERE NOT starts_with(key, in_schema || '.' || package || '.')), false);
  PERFORM sys.drop_routine(r) FROM sys.routines_of(in_schema, package, 'PACKAGE') AS r;
  PERFORM sys.drop_program_type(t) FROM unnest(ARRAY(SELECT oid FROM pg_type WHERE typnamespace = to_regnamespace(quote_ident(in_schema)) AND typtype IN ('c', 'd')
    AND typname > (package || '.')::name AND typname < (package || '/')::name AND split_part(typname, '.', 2) <> ALL (kept))) AS t;
END $$;
CREATE FUNCTION drop_program(in_schema text, object text, kind text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF NOT pg_has_role(in_schema, 'USAGE') THEN RAISE insufficient_privilege; END IF;
  IF kind = 'TRIGGER' THEN
    PERFORM sys.drop_trigger(object, in_schema) FROM pg_trigger g JOIN pg_class c ON c.oid = g.tgrelid WHERE g.tgname = object AND c.relnamespace = to_regnamespace(quote_ident(in_schema));
  ELSIF kind = 'PACKAGE BODY' THEN
    PERFORM sys.outdate_itself(in_schema, object, 'PACKAGE');
  ELSE
    PERFORM sys.drop_routine(r) FROM sys.routines_of(in_schema, object, kind) AS r;
    PERFORM sys.clear_package(in_schema, object, '{}');
  END IF;
  PERFORM sys.forget_source(in_schema, object, kind);
END $$;
