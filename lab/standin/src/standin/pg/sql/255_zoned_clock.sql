-- SYSTIMESTAMP; see 025_clocks.sql.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION systimestamp(instant timestamptz) RETURNS timestampz LANGUAGE plpgsql STABLE AS $$
DECLARE utc timestamp := instant AT TIME ZONE 'UTC';
BEGIN
  RETURN sys.z_make(utc, 0, (date_part('epoch', (instant AT TIME ZONE sys.system_zone()) - utc) / 60)::int);
END $$;
CREATE OR REPLACE FUNCTION systimestamp() RETURNS timestampz LANGUAGE sql STABLE AS $$SELECT sys.systimestamp(sys.moment())$$;
