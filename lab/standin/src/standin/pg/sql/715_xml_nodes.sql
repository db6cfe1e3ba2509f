-- Parts of an XMLTYPE. Source: SQL Language Reference, EXTRACT (XML), XMLSEQUENCE and APPENDCHILDXML.
SET search_path TO sys, pg_catalog;
-- PostgreSQL searches only a document, so a fragment gets a root.
CREATE FUNCTION xml_rooted(xml) RETURNS xml LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT CASE WHEN $1 IS DOCUMENT THEN $1 ELSE xmlelement(name fragment, $1) END$$;
CREATE FUNCTION xml_path(xml, text) RETURNS text LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
SELECT CASE WHEN $1 IS DOCUMENT THEN $2 WHEN starts_with($2, '/') THEN '/fragment' || $2 ELSE '/fragment/' || $2 END$$;
CREATE FUNCTION xml_extract(xml, text) RETURNS xml LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT xmlagg(node) FROM unnest(xpath(sys.xml_path($1, $2), sys.xml_rooted($1))) AS node$$;
CREATE FUNCTION xml_extract(xml, text, text) RETURNS xml LANGUAGE sql AS $$SELECT sys.raise_ora(3001, 'unimplemented feature: EXTRACT with namespaces')::text::xml$$;
CREATE FUNCTION xmlsequence(xml) RETURNS xml[] LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT xpath(sys.xml_path($1, '/*'), sys.xml_rooted($1))$$;
CREATE FUNCTION xml_root_name(xml) RETURNS varchar LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT CASE WHEN $1 IS DOCUMENT THEN (xpath('local-name(/*)', $1))[1]::text END$$;
ALTER FUNCTION extractvalue(xml, text) RENAME TO extractvalue_of_document;
CREATE FUNCTION extractvalue(xml, text) RETURNS varchar LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT sys.extractvalue_of_document(sys.xml_rooted($1), sys.xml_path($1, $2))$$;
CREATE OR REPLACE FUNCTION existsnode(document xml, path text) RETURNS numeric LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT xpath_exists(sys.xml_path($1, $2), sys.xml_rooted($1))::int::numeric$$;

-- PostgreSQL cannot edit a document. The parents are therefore found by their numbers in the order of the start tags.
CREATE FUNCTION appendchildxml(document xml, path text, child xml) RETURNS xml LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
DECLARE parents int[]; piece text; pieces text[] := '{}'; unclosed int[] := '{}'; number int := 0;
  added text := pg_catalog.regexp_replace(child::text, '^<\?xml [^>]*\?>\s*', '');
BEGIN
  IF document IS NULL OR child IS NULL THEN RETURN document; END IF;
  parents := ARRAY(SELECT before + 1 FROM XMLTABLE(sys.xml_path(document, path) PASSING (sys.xml_rooted(document)) COLUMNS before int PATH 'count(preceding::*) + count(ancestor::*)'));
  number := CASE WHEN document IS DOCUMENT THEN 0 ELSE 1 END;
  FOR piece IN SELECT m[1] FROM regexp_matches(document::text, '<!\[CDATA\[(?:(?!\]\]>).)*\]\]>|<!--(?:(?!-->).)*-->|<\?(?:(?!\?>).)*\?>|<[^!?](?:[^>"'']|"[^"]*"|''[^'']*'')*>|[^<]+|<', 'g') AS m LOOP
    IF starts_with(piece, '</') THEN
      IF unclosed[cardinality(unclosed)] = ANY (parents) THEN piece := added || piece; END IF;
      unclosed := trim_array(unclosed, 1);
    ELSIF piece ~ '^<[^!?]' THEN
      number := number + 1;
      IF piece NOT LIKE '%/>' THEN
        unclosed := unclosed || number;
      ELSIF number = ANY (parents) THEN
        piece := pg_catalog.format('%s>%s</%s>', pg_catalog.left(piece, -2), added, substring(piece FROM '^<([^\s/]+)'));
      END IF;
    END IF;
    pieces := pieces || piece;
  END LOOP;
  RETURN array_to_string(pieces, '')::xml;
END $$;
