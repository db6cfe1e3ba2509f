-- An object type with an ORDER method gets its own operators, sort order, MIN and MAX. They are in schema sys, where every user finds them: elsewhere,
-- PostgreSQL would silently compare the attributes. They call the function TYPE.$order by its name, so that the type's body can be replaced.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION order_type(kind regtype) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $do$
DECLARE place record; item record; own text := 'order$' || kind::oid;
BEGIN
  SELECT nspname, typname INTO STRICT place FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace JOIN pg_class c ON c.oid = typrelid WHERE t.oid = kind AND relkind = 'c';
  PERFORM sys.require_schema(place.nspname);
  IF EXISTS (SELECT FROM pg_opclass WHERE opcintype = kind) THEN RETURN; END IF;
  EXECUTE format('CREATE FUNCTION sys.%I(%2$s, %2$s) RETURNS int LANGUAGE plpgsql STABLE STRICT AS %L', own, kind,
    format('BEGIN RETURN pg_catalog.sign(%I.%I($1, $2)); END', place.nspname, place.typname || '.$order'));
  FOR item IN SELECT * FROM unnest('{<,<=,=,>=,>,<>}'::text[]) AS sign LOOP
    EXECUTE format('CREATE FUNCTION sys.%I(%2$s, %2$s) RETURNS boolean LANGUAGE sql STABLE STRICT AS %L', own || item.sign, kind, format('SELECT sys.%I($1, $2) %s 0', own, item.sign));
    EXECUTE format('CREATE OPERATOR sys.%s (LEFTARG = %2$s, RIGHTARG = %2$s, FUNCTION = sys.%I)', item.sign, kind, own || item.sign);
  END LOOP;
  EXECUTE format('CREATE OPERATOR CLASS sys.%1$I DEFAULT FOR TYPE %2$s USING btree AS OPERATOR 1 <, OPERATOR 2 <=, OPERATOR 3 =, OPERATOR 4 >=, OPERATOR 5 >, FUNCTION 1 sys.%1$I(%2$s, %2$s)', own, kind);
  FOR item IN SELECT * FROM (VALUES ('min', '>'), ('max', '<')) AS v(name, sign) LOOP
    EXECUTE format('CREATE FUNCTION sys.%I(%2$s, %2$s) RETURNS %2$s LANGUAGE sql STABLE STRICT AS %L', own || item.name, kind, format('SELECT CASE WHEN sys.%I($1, $2) %s 0 THEN $2 ELSE $1 END', own, item.sign));
    EXECUTE format('CREATE AGGREGATE sys.%I(%2$s) (SFUNC = sys.%I, STYPE = %2$s)', item.name, kind, own || item.name);
  END LOOP;
  -- ANALYZE would sort a sample by the user's method. It skips a column whose type's function answers false, as this one does wherever ANALYZE runs.
  UPDATE pg_type SET typanalyze = 'pg_is_in_recovery'::regproc WHERE oid = kind;
END $do$;
-- before the type goes; the views that compare its objects are compiled again
CREATE FUNCTION forget_order(kind regtype) RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = sys, pg_catalog, pg_temp AS $$
DECLARE own text := 'order$' || kind::oid; routine regprocedure;
BEGIN
  IF NOT EXISTS (SELECT FROM pg_opclass WHERE opcintype = kind AND opcname = own) THEN RETURN; END IF;
  PERFORM sys.require_schema(nspname) FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace WHERE t.oid = kind;
  PERFORM sys.detach_views('pg_operator', oid) FROM pg_operator WHERE oprleft = kind;
  PERFORM sys.detach_views('pg_proc', oid) FROM pg_proc WHERE prokind = 'a' AND proargtypes[0] = kind;
  EXECUTE format('DROP OPERATOR FAMILY sys.%I USING btree', own);
  EXECUTE (SELECT 'DROP OPERATOR ' || string_agg(oid::regoperator::text, ', ') FROM pg_operator WHERE oprleft = kind);
  FOR routine IN SELECT oid FROM pg_proc WHERE pronamespace = 'sys'::regnamespace AND proargtypes[0] = kind ORDER BY prokind LOOP
    EXECUTE format('DROP ROUTINE %s', routine);
  END LOOP;
END $$;
ALTER FUNCTION drop_type RENAME TO drop_unordered_type;
CREATE FUNCTION drop_type(target text, forced boolean DEFAULT false) RETURNS void LANGUAGE sql AS $$SELECT sys.forget_order(to_regtype($1)); SELECT sys.drop_unordered_type($1, $2)$$;
