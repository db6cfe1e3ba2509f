-- Where LONG and RAW may stand, and the width of Chinese months.
SET search_path TO sys, pg_catalog;
-- after CREATE TABLE … AS
CREATE FUNCTION refuse_long(target regclass) RETURNS void LANGUAGE sql AS $$
SELECT sys.fail('O0997', 'illegal use of LONG datatype') FROM pg_attribute WHERE attrelid = target AND atttypid IN ('sys.long'::regtype, 'sys.longraw'::regtype)$$;
CREATE FUNCTION lower(raw) RETURNS varchar LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT encode($1::bytea, 'hex')::varchar$$;
CREATE FUNCTION upper(raw) RETURNS varchar LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT sys.rawtohex($1::bytea)$$;
UPDATE languages$ SET short_months = ARRAY(SELECT pg_catalog.rpad(month, 3) FROM unnest(short_months) AS month) WHERE short_months[1] = '1月';
