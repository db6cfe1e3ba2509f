-- A number that is stored where text belongs has no zeros of its column's scale.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION number_varchar(numeric) RETURNS varchar LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT sys.number_text($1)::varchar';
CREATE CAST (numeric AS varchar) WITH FUNCTION sys.number_varchar(numeric) AS ASSIGNMENT;
