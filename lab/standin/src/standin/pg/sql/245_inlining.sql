-- The commonest functions, in a form that PostgreSQL writes into the calling query: one expression without FROM, and not STRICT if it has CASE or NULLIF.
-- A function in SQL that is not inlined plans each such function that it calls anew for every row. standin/tests/wire/expression_speed.py measures them.
SET search_path TO sys, pg_catalog;
CREATE OR REPLACE FUNCTION substr(text, numeric) RETURNS varchar LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT nullif(CASE WHEN $2 > -1 THEN pg_catalog.substr($1, greatest(pg_catalog.trunc($2)::int, 1)) WHEN -pg_catalog.trunc($2)::int <= char_length($1) THEN pg_catalog.right($1, -pg_catalog.trunc($2)::int) END, '')::varchar$$;
CREATE OR REPLACE FUNCTION substr(text, numeric, numeric) RETURNS varchar LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT nullif(pg_catalog.left(sys.substr($1, $2), greatest(pg_catalog.trunc($3)::int, 0)), '')::varchar$$;
CREATE OR REPLACE FUNCTION add_months(timestamp, numeric) RETURNS oradate LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT sys.to_oradate(CASE date_part('day', $1 + interval '24 hours') WHEN 1 THEN $1 + interval '24 hours' + make_interval(0, pg_catalog.trunc($2)::int, 0, -1) ELSE $1 + make_interval(0, pg_catalog.trunc($2)::int) END)$$;
CREATE OR REPLACE FUNCTION months_between(timestamp, timestamp) RETURNS numeric LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT trim_scale(((date_part('year', $1) - date_part('year', $2)) * 12 + date_part('month', $1) - date_part('month', $2))::int::numeric +
  CASE WHEN date_part('day', $1) = date_part('day', $2) OR date_part('day', $1 + interval '24 hours') = 1 AND date_part('day', $2 + interval '24 hours') = 1 THEN 0
  ELSE date_part('epoch', ($1 - date_trunc('month', $1)) - ($2 - date_trunc('month', $2)))::int::numeric / 2678400.00000000000000000000 END)$$;
CREATE OR REPLACE FUNCTION extract_part(part text, moment timestamp) RETURNS numeric LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT trim_scale(pg_catalog.extract(CASE WHEN $1 IN ('year', 'month', 'day', 'hour', 'minute') THEN $1 ELSE 'second' END, $2))$$;
CREATE OR REPLACE FUNCTION to_char(timestamp, text) RETURNS varchar LANGUAGE sql STABLE PARALLEL SAFE AS $$
SELECT nullif(CASE WHEN sys.plain_date_model($2) THEN pg_catalog.to_char($1, $2) WHEN num_nulls($1, $2) = 0 THEN sys.format_date($1, $2, NULL, NULL, '') END, '')::varchar$$;
CREATE OR REPLACE FUNCTION to_char(oradate, text) RETURNS varchar LANGUAGE sql STABLE PARALLEL SAFE AS $$
SELECT nullif(CASE WHEN sys.plain_date_model($2) AND $2 NOT LIKE '%FF%' THEN pg_catalog.to_char($1::timestamp, $2) WHEN num_nulls($1, $2) = 0 THEN sys.format_date($1::timestamp, sys.date_model($2), NULL, NULL, '') END, '')::varchar$$;
CREATE OR REPLACE FUNCTION to_moment(given text, model text, parameters text) RETURNS timestamp LANGUAGE sql STABLE PARALLEL SAFE AS $$
SELECT CASE WHEN sys.plain_date($1, $2) THEN $1::timestamp WHEN num_nulls($1, $2, $3) = 0 THEN (sys.parse_date($1, $2, $3)).moment END$$;
CREATE OR REPLACE FUNCTION number_text(numeric) RETURNS text LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT CASE WHEN scale($1) = 0 AND abs($1) < 1e38 THEN $1::text ELSE sys.fraction_text($1) END$$;
-- These two read a setting and cannot be inlined, so they are in PL/pgSQL, which keeps its plans.
CREATE OR REPLACE FUNCTION fraction_text(numeric) RETURNS text LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE COST 2 AS $$
BEGIN
  RETURN CASE WHEN char_length(trim_scale($1)::text) > 40 OR current_setting('ora.nls_numeric_characters', true) NOT IN ('', '.,') THEN sys.long_number_text($1)
    WHEN abs($1) < 1 THEN pg_catalog.replace(trim_scale($1)::text, '0.', '.') ELSE trim_scale($1)::text END;
END $$;
CREATE FUNCTION comma_number(text) RETURNS numeric LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE COST 2 AS $$
BEGIN -- in one line, as sys.in_statement expects
  RETURN CASE WHEN strpos($1, '.') > 0 THEN sys.bad_number() ELSE pg_catalog.replace($1, pg_catalog.left(current_setting('ora.nls_numeric_characters'), 1), '.')::numeric END;
END $$;
-- current_setting for a function that has to be IMMUTABLE, to be indexed. Its argument must depend on the row, or a plan would keep the answer.
CREATE FUNCTION row_setting(text, boolean) RETURNS text LANGUAGE internal IMMUTABLE STRICT PARALLEL SAFE AS 'show_config_by_name_missing_ok';
CREATE OR REPLACE FUNCTION to_number(text) RETURNS numeric LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT CASE WHEN ascii(sys.row_setting(CASE WHEN $1 IS NOT NULL THEN 'ora.nls_numeric_characters' END, true)) NOT IN (0, ascii('.')) THEN sys.comma_number($1) ELSE $1::numeric END$$;
CREATE OR REPLACE FUNCTION truncated(t timestamp, unit text) RETURNS timestamp LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT CASE WHEN unit IS NULL THEN NULL WHEN unit IN ('DDD', 'DD', 'J') THEN date_trunc('day', t) WHEN unit IN ('MONTH', 'MON', 'MM', 'RM') THEN date_trunc('month', t) WHEN unit IN ('SYYYY', 'YYYY', 'YEAR', 'SYEAR', 'YYY', 'YY', 'Y') THEN date_trunc('year', t)
  WHEN unit = 'Q' THEN date_trunc('quarter', t) WHEN unit IN ('HH', 'HH12', 'HH24') THEN date_trunc('hour', t) WHEN unit = 'MI' THEN date_trunc('minute', t) WHEN unit = 'IW' THEN date_trunc('week', t)
  WHEN unit IN ('D', 'DAY', 'DY') THEN date_trunc('day', t) - extract(dow FROM t)::int * interval '1 day' WHEN unit = 'WW' THEN date_trunc('day', t) - (extract(doy FROM t)::int - 1) % 7 * interval '1 day'
  WHEN unit = 'W' THEN date_trunc('day', t) - (extract(day FROM t)::int - 1) % 7 * interval '1 day' WHEN unit IN ('CC', 'SCC') THEN date_trunc('century', t)
  WHEN unit IN ('IYYY', 'IYY', 'IY', 'I') THEN date_trunc('week', make_timestamp(extract(isoyear FROM t)::int, 1, 4, 0, 0, 0)) ELSE sys.bad_unit(unit) END$$;
CREATE OR REPLACE FUNCTION bad_unit(unit text) RETURNS timestamp LANGUAGE plpgsql IMMUTABLE AS $$BEGIN RAISE EXCEPTION USING ERRCODE = 'O1898', MESSAGE = 'too many precision specifiers'; END$$;
-- Constants of a plan, in which PostgreSQL looks things up by hashing: most dates are spared the slow pattern below.
DO $$
DECLARE constant_list text := 'CREATE FUNCTION %s() RETURNS text[] LANGUAGE sql IMMUTABLE PARALLEL SAFE RETURN %L::text[]';
BEGIN
  EXECUTE format(constant_list, 'plain_years', ARRAY(SELECT generate_series(1900, 2099)));
  EXECUTE format(constant_list, 'plain_days', ARRAY(SELECT pg_catalog.to_char(timestamp '2001-01-01' + make_interval(days => n), '-MM-DD') FROM generate_series(0, 364) AS n));
END $$;
-- whether PostgreSQL's own input can read it: a valid day, but not 29 February, in one of the commonest models
CREATE OR REPLACE FUNCTION plain_date(given text, model text) RETURNS boolean LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
SELECT pg_catalog.upper($2) = 'YYYY-MM-DD' AND pg_catalog.substr($1, 5) = ANY (sys.plain_days()) AND pg_catalog.left($1, 4) = ANY (sys.plain_years())
  OR $1 ~ (pg_catalog.replace('^[12][0-9]{3}/(?:(?:0[1-9]|1[0-2])/(?:0[1-9]|1[0-9]|2[0-8])|(?:0[13-9]|1[0-2])/(?:29|30)|(?:0[13578]|1[02])/31)', '/', CASE pg_catalog.upper($2) WHEN 'YYYYMMDD' THEN '' ELSE '-' END)
  || CASE pg_catalog.upper($2) WHEN 'YYYY-MM-DD' THEN '$' WHEN 'YYYYMMDD' THEN '$' WHEN 'YYYY-MM-DD HH24:MI:SS' THEN ' (?:[01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]$' END)$$;
