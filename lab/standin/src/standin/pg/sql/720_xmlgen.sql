-- DBMS_XMLGEN for a query. Source: PL/SQL Packages and Types Reference. A context is kept like a package's variable.
SET search_path TO sys, pg_catalog;
CREATE SCHEMA IF NOT EXISTS dbms_xmlgen;
GRANT USAGE ON SCHEMA dbms_xmlgen TO PUBLIC;
CREATE FUNCTION xmlgen_context(handle numeric) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE context jsonb := sys.state_get('sys.dbms_xmlgen.' || handle::text);
BEGIN
  IF context IS NULL THEN PERFORM sys.raise_ora(19201, 'Datatype not supported, or the context of DBMS_XMLGEN is not open'); END IF;
  RETURN context;
END $$;
CREATE FUNCTION xmlgen_set(handle numeric, changes jsonb) RETURNS void LANGUAGE sql AS $$SELECT sys.state_set('sys.dbms_xmlgen.' || $1::text, (sys.xmlgen_context($1) || $2)::text)$$;
CREATE FUNCTION xmlgen_open(source jsonb) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE handle numeric := coalesce(sys.state_get('sys.dbms_xmlgen.last')::numeric, 0) + 1;
BEGIN
  PERFORM sys.state_set('sys.dbms_xmlgen.last', handle::text), sys.state_set('sys.dbms_xmlgen.' || handle::text, (source || '{"row": "ROW", "rowset": "ROWSET", "nulls": 0, "rows": 0}')::text);
  RETURN handle;
END $$;
-- A row as JSON, with its dates in the session's format. to_json follows a type's cast, which elsewhere must give what it gave without one.
CREATE FUNCTION date_as_json(oradate) RETURNS json LANGUAGE sql STABLE STRICT AS $$
SELECT to_json(CASE current_setting('ora.in_xmlgen', true) WHEN 'on' THEN sys.to_char($1)::text ELSE pg_catalog.format('%s', $1) END)$$;
CREATE CAST (oradate AS json) WITH FUNCTION date_as_json(oradate);
CREATE FUNCTION xmlgen_json(item record) RETURNS json LANGUAGE plpgsql STABLE SET ora.in_xmlgen = 'on' AS $$BEGIN RETURN to_json(item); END $$;
-- One row's lines. A name that XML does not allow has its signs as _xHHHH_.
CREATE FUNCTION xmlgen_row(content json, indent text, nulls int) RETURNS text LANGUAGE sql STABLE AS $$
SELECT string_agg(indent || CASE WHEN value IS NOT NULL THEN pg_catalog.format('<%1$s>%2$s</%1$s>', tag, pg_catalog.replace(pg_catalog.replace(pg_catalog.replace(pg_catalog.replace(pg_catalog.replace(
    CASE json_typeof(content -> key) WHEN 'number' THEN sys.number_text(value::numeric) ELSE value END, '&', '&amp;'), '<', '&lt;'), '>', '&gt;'), '"', '&quot;'), '''', '&apos;'))
  WHEN nulls = 1 THEN pg_catalog.format('<%s xsi:nil = "true"/>', tag) WHEN nulls = 2 THEN pg_catalog.format('<%s/>', tag) END || E'\n', '' ORDER BY place)
FROM json_each_text(content) WITH ORDINALITY AS item(key, value, place),
  LATERAL (SELECT string_agg(CASE WHEN sign ~ '[A-Za-z_]|[^\x01-\x7f]' OR (n > 1 AND sign ~ '[0-9.-]') THEN sign ELSE '_x' || pg_catalog.lpad(pg_catalog.upper(to_hex(pg_catalog.ascii(sign))), 4, '0') || '_' END, '' ORDER BY n) AS tag
    FROM unnest(string_to_array(sys.ora_name(key), NULL)) WITH ORDINALITY AS s(sign, n)) AS name$$;

CREATE FUNCTION dbms_xmlgen.newcontext(querystring text) RETURNS numeric LANGUAGE sql AS $$SELECT sys.xmlgen_open(jsonb_build_object('query', $1))$$;
CREATE FUNCTION dbms_xmlgen.newcontext(querystring refcursor) RETURNS numeric LANGUAGE sql AS $$SELECT sys.xmlgen_open(jsonb_build_object('cursor', $1::text))$$;
CREATE FUNCTION dbms_xmlgen.closecontext(ctx numeric) RETURNS void LANGUAGE sql AS $$SELECT sys.state_set('sys.dbms_xmlgen.' || $1::text, NULL)$$;
CREATE FUNCTION dbms_xmlgen.setrowtag(ctx numeric, rowtagname text) RETURNS void LANGUAGE sql AS $$SELECT sys.xmlgen_set($1, jsonb_build_object('row', $2))$$;
CREATE FUNCTION dbms_xmlgen.setrowsettag(ctx numeric, rowsettagname text) RETURNS void LANGUAGE sql AS $$SELECT sys.xmlgen_set($1, jsonb_build_object('rowset', $2))$$;
CREATE FUNCTION dbms_xmlgen.setnullhandling(ctx numeric, flag numeric) RETURNS void LANGUAGE sql AS $$SELECT sys.xmlgen_set($1, jsonb_build_object('nulls', $2::int))$$;
CREATE FUNCTION dbms_xmlgen.getnumrowsprocessed(ctx numeric) RETURNS numeric LANGUAGE sql AS $$SELECT (sys.xmlgen_context($1) ->> 'rows')::numeric$$;
CREATE FUNCTION dbms_xmlgen.none() RETURNS numeric LANGUAGE sql IMMUTABLE AS $$SELECT 0::numeric$$;
CREATE FUNCTION dbms_xmlgen.drop_nulls() RETURNS numeric LANGUAGE sql IMMUTABLE AS $$SELECT 0::numeric$$;
CREATE FUNCTION dbms_xmlgen.null_attr() RETURNS numeric LANGUAGE sql IMMUTABLE AS $$SELECT 1::numeric$$;
CREATE FUNCTION dbms_xmlgen.empty_tag() RETURNS numeric LANGUAGE sql IMMUTABLE AS $$SELECT 2::numeric$$;
-- NULL if there are no rows, and so also at the second call for one context.
CREATE FUNCTION dbms_xmlgen.getxml(ctx numeric, dtdorschema numeric DEFAULT 0) RETURNS sys.clob LANGUAGE plpgsql AS $$
DECLARE context jsonb := sys.xmlgen_context(ctx); source refcursor := context ->> 'cursor'; item record; lines text[] := '{}';
  outer_indent text := CASE WHEN context ->> 'rowset' IS NULL THEN '' ELSE ' ' END; indent text := outer_indent || CASE WHEN context ->> 'row' IS NULL THEN '' ELSE ' ' END;
BEGIN
  IF dtdorschema <> 0 THEN PERFORM sys.raise_ora(3001, 'unimplemented feature: DBMS_XMLGEN with a DTD or a schema'); END IF;
  IF NOT context ? 'read' THEN
    IF source IS NULL THEN OPEN source FOR EXECUTE sys.dynamic(context ->> 'query', 0, '{}'::text[], '') ->> 'text'; END IF;
    LOOP
      FETCH source INTO item;
      EXIT WHEN NOT FOUND;
      lines := lines || pg_catalog.concat(outer_indent || '<' || (context ->> 'row') || E'>\n', sys.xmlgen_row(sys.xmlgen_json(item), indent, (context ->> 'nulls')::int), outer_indent || '</' || (context ->> 'row') || E'>\n');
    END LOOP;
    IF context ? 'query' THEN CLOSE source; END IF;
  END IF;
  PERFORM sys.xmlgen_set(ctx, jsonb_build_object('read', true, 'rows', cardinality(lines)));
  IF cardinality(lines) = 0 THEN RETURN NULL; END IF;
  RETURN pg_catalog.concat(E'<?xml version="1.0"?>\n', '<' || (context ->> 'rowset') || CASE context ->> 'nulls' WHEN '1' THEN ' xmlns:xsi = "http://www.w3.org/2001/XMLSchema-instance"' ELSE '' END || E'>\n',
    array_to_string(lines, ''), '</' || (context ->> 'rowset') || E'>\n');
END $$;
CREATE FUNCTION dbms_xmlgen.getxml(sqlquery text, dtdorschema numeric DEFAULT 0) RETURNS sys.clob LANGUAGE plpgsql AS $$
DECLARE handle numeric := dbms_xmlgen.newcontext(sqlquery); result sys.clob := dbms_xmlgen.getxml(handle, dtdorschema);
BEGIN
  PERFORM dbms_xmlgen.closecontext(handle);
  RETURN result;
END $$;
CREATE FUNCTION dbms_xmlgen.getxmltype(ctx numeric, dtdorschema numeric DEFAULT 0) RETURNS xml LANGUAGE sql AS $$SELECT substring(dbms_xmlgen.getxml($1, $2)::text FROM '\n(.*)$')::xml$$;
CREATE FUNCTION dbms_xmlgen.getxmltype(sqlquery text, dtdorschema numeric DEFAULT 0) RETURNS xml LANGUAGE sql AS $$SELECT substring(dbms_xmlgen.getxml($1, $2)::text FROM '\n(.*)$')::xml$$;
