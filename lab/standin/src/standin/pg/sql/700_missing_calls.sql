-- A call of a built-in that the stand-in lacks (sql/built_ins.py). Sequences count these, because no ROLLBACK and no handler undoes one.
-- Unlike nextval, setval gives the same number after a crash.
SET search_path TO sys, pg_catalog;
CREATE SEQUENCE missing_calls$ MINVALUE 0 START 0;
CREATE SEQUENCE last_missing_call$ MINVALUE 0 START 0;
CREATE FUNCTION missing_call(name text, number bigint) RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  IF NOT current_setting('transaction_read_only')::boolean THEN
    PERFORM setval('sys.last_missing_call$', number), setval('sys.missing_calls$', last_value + 1) FROM sys.missing_calls$;
  END IF;
  PERFORM sys.raise_ora(3001, 'unimplemented feature: ' || name);
  RETURN NULL;
END $$;
