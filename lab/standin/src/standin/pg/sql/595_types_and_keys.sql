-- Replacing a type that programs use, and dropping a primary key.
SET search_path TO sys, pg_catalog;
DROP FUNCTION IF EXISTS drop_type;
-- Programs and views that use it are compiled again; only tables and other types of the schema keep it.
CREATE FUNCTION drop_type(target text, forced boolean DEFAULT false) RETURNS void LANGUAGE plpgsql AS $$
DECLARE gone regtype := to_regtype(target);
BEGIN
  IF NOT pg_has_role((SELECT typowner FROM pg_type WHERE oid = gone), 'USAGE') THEN RAISE insufficient_privilege; END IF;
  PERFORM sys.forget_compiled(gone);
  IF EXISTS (SELECT FROM sys.users_of_type(gone) u JOIN pg_type t ON t.oid = u.type AND t.typname = u.program) THEN RAISE dependent_objects_still_exist; END IF;
  PERFORM sys.drop_program_type(gone);
EXCEPTION WHEN dependent_objects_still_exist THEN
  PERFORM CASE WHEN forced THEN sys.fail('O3001', 'unimplemented feature: FORCE for a type with type or table dependents') ELSE sys.fail('O2303', 'cannot drop or replace a type with type or table dependents') END;
END $$;
-- A primary key's comment has the numbers of the columns that are NOT NULL through it alone.
CREATE FUNCTION note_key_columns(target regclass, names text[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE (SELECT format('COMMENT ON CONSTRAINT %I ON %s IS %L', conname, target, ARRAY(SELECT attnum FROM pg_attribute WHERE attrelid = target AND attname = ANY (names))) FROM pg_constraint WHERE conrelid = target AND contype = 'p');
END $$;
CREATE OR REPLACE FUNCTION drop_constraint(target text, in_name text, cascading boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE of_table oid := target::regclass; freed text;
BEGIN
  IF EXISTS (SELECT 1 FROM sys.disabled$ WHERE tab = of_table AND name = in_name) THEN
    PERFORM sys.note_disabled(of_table, in_name, NULL, NULL, NULL);
    RETURN;
  END IF;
  SELECT string_agg(format(', ALTER %I DROP NOT NULL', attname), '') INTO freed FROM pg_constraint k JOIN pg_attribute ON attrelid = conrelid
    WHERE conrelid = of_table AND conname = in_name AND contype = 'p' AND attnum = ANY (obj_description(k.oid, 'pg_constraint')::int2[]);
  EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I%s%s', target, in_name, CASE WHEN cascading THEN ' CASCADE' END, freed);
EXCEPTION
  WHEN undefined_object THEN PERFORM sys.fail('O2443', 'Cannot drop constraint  - nonexistent constraint');
  WHEN dependent_objects_still_exist THEN PERFORM sys.fail('O2273', 'this unique/primary key is referenced by some foreign keys');
END $$;
