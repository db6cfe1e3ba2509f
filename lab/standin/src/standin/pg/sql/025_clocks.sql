-- The clocks stand still during a statement of SQL. A program sets ora.moment before each of its statements; its SET clause restores the caller's.
-- Outside SQL it gives these functions the running clock.
SET search_path TO sys, pg_catalog;
GRANT SET ON PARAMETER ora.moment TO PUBLIC;
CREATE FUNCTION moment() RETURNS timestamptz LANGUAGE sql STABLE AS $$SELECT coalesce(nullif(current_setting('ora.moment', true), '')::timestamptz, statement_timestamp())$$;
CREATE FUNCTION sysdate(timestamptz) RETURNS oradate LANGUAGE sql STABLE AS $$SELECT sys.to_oradate($1 AT TIME ZONE sys.system_zone())$$;
CREATE FUNCTION session_date(timestamptz) RETURNS oradate LANGUAGE sql STABLE AS $$SELECT sys.to_oradate($1)$$;
CREATE FUNCTION session_timestamp(timestamptz) RETURNS timestamptz LANGUAGE sql STABLE AS $$SELECT $1$$;
CREATE OR REPLACE FUNCTION sysdate() RETURNS oradate LANGUAGE plpgsql STABLE AS $$BEGIN RETURN sys.sysdate(sys.moment()); END $$;
CREATE OR REPLACE FUNCTION session_date() RETURNS oradate LANGUAGE sql STABLE AS $$SELECT sys.session_date(sys.moment())$$;
CREATE OR REPLACE FUNCTION session_timestamp() RETURNS timestamptz LANGUAGE sql STABLE AS $$SELECT sys.moment()$$;
