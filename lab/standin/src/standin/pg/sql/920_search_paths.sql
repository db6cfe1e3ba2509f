-- PostgreSQL looks into pg_temp first unless the path names it. Functions with their owner's rights that an earlier version made get it at the end.
SET search_path TO sys, pg_catalog;
DO $$
DECLARE item record;
BEGIN
  FOR item IN SELECT oid::regprocedure AS routine, setting FROM pg_proc, unnest(proconfig) AS setting WHERE prosecdef AND setting LIKE 'search_path=%' AND setting NOT LIKE '%pg_temp' LOOP
    EXECUTE format('ALTER ROUTINE %s SET %s, pg_temp', item.routine, item.setting);
  END LOOP;
END $$;
