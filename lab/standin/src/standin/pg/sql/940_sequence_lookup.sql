-- A sequence is found by the index of its name. Replaces the function of 400_invalid.sql.
SET search_path TO sys, pg_catalog;
CREATE OR REPLACE FUNCTION require_object(kind text, in_schema text, object text) RETURNS void LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
BEGIN
  -- By the index: all$objects reads every relation, and an emergency server alters all its sequences against the clock.
  IF kind = 'SEQUENCE' AND EXISTS (SELECT FROM sys.relations$ WHERE nspname = in_schema AND relname = object AND relkind = 'S' AND relname !~ '\$seq$') THEN
    RETURN;
  END IF;
  IF EXISTS (SELECT 1 FROM sys.all$objects WHERE owner = sys.ora_name(in_schema) AND object_name = sys.ora_name(object) AND object_type = kind) THEN
    RETURN;
  END IF;
  CASE kind
    WHEN 'VIEW', 'TABLE' THEN PERFORM sys.fail('O0942', 'table or view does not exist');
    WHEN 'SEQUENCE' THEN PERFORM sys.fail('O2289', 'sequence does not exist');
    WHEN 'INDEX' THEN PERFORM sys.fail('O1418', 'specified index does not exist');
    WHEN 'TRIGGER' THEN PERFORM sys.fail('O4080', format('trigger ''%s'' does not exist', sys.ora_name(object)));
    WHEN 'SYNONYM' THEN PERFORM sys.fail('O1434', 'private synonym to be dropped does not exist');
    WHEN 'MATERIALIZED VIEW' THEN PERFORM sys.fail(sys.state_of(12003), format('materialized view "%s"."%s" does not exist', sys.ora_name(in_schema), sys.ora_name(object)));
    ELSE PERFORM sys.fail('O4043', format('object %s does not exist', sys.ora_name(object)));
  END CASE;
END $$;
