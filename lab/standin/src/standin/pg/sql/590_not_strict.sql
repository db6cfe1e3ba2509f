-- STRICT, or a call of a volatile function, keeps PostgreSQL from inlining (245_inlining.sql).
SET search_path TO sys, pg_catalog;
-- These give NULL for NULL by themselves.
DO $$
DECLARE routine regprocedure;
BEGIN
  FOR routine IN SELECT p.oid FROM pg_proc p JOIN pg_language l ON l.oid = prolang AND lanname = 'sql' WHERE pronamespace = 'sys'::regnamespace AND proisstrict
      AND proname IN ('substr', 'length', 'lengthb', 'ltrim', 'rtrim', 'lpad', 'rpad', 'translate', 'mod', 'to_date') LOOP
    EXECUTE format('ALTER FUNCTION %s CALLED ON NULL INPUT', routine);
  END LOOP;
END $$;
ALTER FUNCTION to_char(numeric) CALLED ON NULL INPUT;
ALTER FUNCTION number_varchar(numeric) CALLED ON NULL INPUT;
ALTER FUNCTION trunc(oradate, text) CALLED ON NULL INPUT;
ALTER FUNCTION trunc(timestamp, text) CALLED ON NULL INPUT;
ALTER FUNCTION no_such_field() STABLE;
