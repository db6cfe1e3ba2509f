-- DBMS_XMLGEN: a row of a query as an element; a column that is NULL has none.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION xml_row(json) RETURNS text LANGUAGE sql STABLE PARALLEL SAFE AS $$
SELECT '<ROW>' || coalesce(string_agg(pg_catalog.format('<%1$s>%2$s</%1$s>', sys.ora_name(key), pg_catalog.replace(pg_catalog.replace(pg_catalog.replace(CASE json_typeof($1 -> key) WHEN 'number' THEN sys.number_text(value::numeric) ELSE value END, '&', '&amp;'), '<', '&lt;'), '>', '&gt;')), ''), '') || '</ROW>'
  FROM json_each_text($1) WHERE value IS NOT NULL$$;
