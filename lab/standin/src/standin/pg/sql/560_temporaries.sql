-- A global temporary table is a pattern, of which each session has a copy with the same grants. The copy's name has the owner's in it, so
-- that it hides no other table (standin/sql/names.py). Its comment tells which state of the pattern it was made from.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION copy_temporary(pattern regclass, copy_name text, kept boolean) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE
  copy text := format('pg_temp.%I', copy_name); made_from text := obj_description(to_regclass(copy), 'pg_class'); has_rows boolean;
  state text := pattern::oid::text || ' ' || ARRAY(SELECT xmin::text FROM pg_class WHERE oid = pattern UNION SELECT xmin::text FROM pg_attribute WHERE attrelid = pattern
    UNION SELECT objid::text FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = pattern ORDER BY 1)::text;
BEGIN
  IF pattern IS NULL OR made_from = state OR current_setting('transaction_read_only')::boolean THEN RETURN; END IF;
  IF made_from IS NOT NULL THEN
    EXECUTE format('SELECT EXISTS (SELECT FROM %s)', copy) INTO has_rows;
    IF has_rows AND split_part(made_from, ' ', 1) = pattern::oid::text THEN RETURN; END IF;
    EXECUTE format('DROP TABLE %s', copy);
  END IF;
  EXECUTE format('CREATE TABLE %s (LIKE %s INCLUDING ALL) ON COMMIT %s ROWS', copy, pattern, CASE WHEN kept THEN 'PRESERVE' ELSE 'DELETE' END);
  EXECUTE format('COMMENT ON TABLE %s IS %L', copy, state);
  PERFORM sys.put_back(ARRAY(SELECT sys.grants_of(pattern, copy)));
END $$;
