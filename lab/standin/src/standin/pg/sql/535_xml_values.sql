-- Values into XML, written as Oracle writes them, and out of it. Source: SQL Language Reference, XMLELEMENT, EXTRACTVALUE and EXISTSNODE.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION xml_value(xml) RETURNS xml LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT $1$$;
CREATE FUNCTION xml_value(text) RETURNS text LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT $1$$;
CREATE FUNCTION xml_value(numeric) RETURNS text LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT sys.number_text($1)$$;
CREATE FUNCTION xml_value(oradate) RETURNS text LANGUAGE sql STABLE PARALLEL SAFE AS $$SELECT pg_catalog.to_char($1::timestamp, 'YYYY-MM-DD')$$;
CREATE FUNCTION xml_value(timestamp) RETURNS text LANGUAGE sql STABLE PARALLEL SAFE AS $$SELECT pg_catalog.to_char($1, 'YYYY-MM-DD"T"HH24:MI:SS.US')$$;
CREATE FUNCTION existsnode(document xml, path text) RETURNS numeric LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT xpath_exists($2, $1)::int::numeric$$;
CREATE FUNCTION extractvalue(document xml, path text) RETURNS varchar LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE nodes record;
BEGIN
  SELECT count(*) AS many, max(children) AS children, max(content) AS content INTO nodes FROM XMLTABLE(path PASSING document COLUMNS content text PATH 'string(.)', children int PATH 'count(*)');
  IF nodes.many > 1 THEN PERFORM sys.raise_ora(19025, 'EXTRACTVALUE returns value of only one node'); END IF;
  IF nodes.children > 0 THEN PERFORM sys.raise_ora(19026, 'EXTRACTVALUE can only retrieve value of leaf node'); END IF;
  RETURN nullif(nodes.content, '');
END $$;
CREATE FUNCTION extractvalue(xml, text, text) RETURNS varchar LANGUAGE sql AS $$SELECT sys.raise_ora(3001, 'unimplemented feature: EXTRACTVALUE with namespaces')::varchar$$;
CREATE FUNCTION existsnode(xml, text, text) RETURNS numeric LANGUAGE sql AS $$SELECT sys.raise_ora(3001, 'unimplemented feature: EXISTSNODE with namespaces')::text::numeric$$;
