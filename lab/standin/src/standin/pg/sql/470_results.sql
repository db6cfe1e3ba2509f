-- The results of DECODE, NVL2 and their like have the type of the first one: $1 is a NULL of that type.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION alike(anycompatible, anycompatible) RETURNS anycompatible LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT $2$$;
CREATE FUNCTION alike(text, text) RETURNS varchar LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT $2::varchar$$;
CREATE FUNCTION alike(clob, text) RETURNS clob LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT $2::sys.clob$$;
CREATE FUNCTION alike(text, numeric) RETURNS varchar LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT sys.to_char($2)$$;
CREATE FUNCTION alike(text, oradate) RETURNS varchar LANGUAGE sql STABLE PARALLEL SAFE AS $$SELECT sys.to_char($2)$$;
CREATE FUNCTION alike(text, timestamp) RETURNS varchar LANGUAGE sql STABLE PARALLEL SAFE AS $$SELECT sys.to_char($2)$$;
CREATE FUNCTION alike(text, timestamptz) RETURNS varchar LANGUAGE sql STABLE PARALLEL SAFE AS $$SELECT sys.to_char($2)$$;
-- not worked out before it is wanted: DECODE(x, 1, 5, 'a') fails only where x is not 1
CREATE FUNCTION alike(numeric, text) RETURNS numeric LANGUAGE plpgsql STABLE PARALLEL SAFE AS $$BEGIN RETURN sys.to_number($2); END$$;
CREATE FUNCTION alike(numeric, numeric) RETURNS numeric LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT $2$$;
CREATE FUNCTION alike(oradate, text) RETURNS oradate LANGUAGE plpgsql STABLE PARALLEL SAFE AS $$BEGIN RETURN sys.to_oradate($2); END$$;
CREATE FUNCTION alike(oradate, timestamp) RETURNS oradate LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT sys.to_oradate($2)$$;
CREATE FUNCTION alike(oradate, timestamptz) RETURNS oradate LANGUAGE sql STABLE PARALLEL SAFE AS $$SELECT sys.to_oradate($2)$$;
CREATE FUNCTION alike(oradate, oradate) RETURNS oradate LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT $2$$;
-- a text with a number's model is converted first: a date as text is ORA-01722
CREATE FUNCTION to_char(text, text) RETURNS varchar LANGUAGE sql STABLE STRICT PARALLEL SAFE AS $$SELECT sys.to_char(sys.to_number($1), $2)$$;

-- LOBs and LONGs are neither ordered nor told apart (ORA-00932): classes without operators hide those of text and bytea
DO $$
DECLARE name text; base text;
BEGIN
  FOR name, base IN VALUES ('clob', 'text'), ('nclob', 'text'), ('long', 'text'), ('blob', 'bytea'), ('longraw', 'bytea') LOOP
    EXECUTE format('CREATE OPERATOR CLASS sys.%I DEFAULT FOR TYPE sys.%I USING btree AS FUNCTION 1 %s(%s, %s)', name || '_order', name, CASE base WHEN 'text' THEN 'bttextcmp' ELSE 'byteacmp' END, base, base);
    EXECUTE format('CREATE OPERATOR CLASS sys.%I DEFAULT FOR TYPE sys.%I USING hash AS FUNCTION 1 %s', name || '_hash', name, CASE base WHEN 'text' THEN 'hashtext(text)' ELSE 'sys.raw_hash(sys.raw)' END);
  END LOOP;
END $$;
CREATE FUNCTION next_lob(clob, clob) RETURNS clob LANGUAGE sql IMMUTABLE AS $$SELECT $2$$;
CREATE FUNCTION no_extreme(clob) RETURNS clob LANGUAGE plpgsql STABLE AS $$BEGIN PERFORM sys.fail('O0932', 'inconsistent datatypes: expected - got CLOB'); END$$;
CREATE AGGREGATE max(clob) (SFUNC = next_lob, STYPE = clob, FINALFUNC = no_extreme);
CREATE AGGREGATE min(clob) (SFUNC = next_lob, STYPE = clob, FINALFUNC = no_extreme);

-- functions of texts take a NUMBER and a DATE, as the text that it is without a model
DO $$
DECLARE f record; given regtype; others text;
BEGIN
  FOR f IN SELECT proname, proargtypes::oid[] AS kinds, prorettype::regtype AS result, pronargs - pronargdefaults AS fewest, pronargs AS most, proisstrict FROM pg_proc
      WHERE pronamespace = 'sys'::regnamespace AND proargtypes[0] = 'text'::regtype AND proname IN ('substr', 'substrb', 'instr', 'length', 'lengthb', 'upper', 'lower', 'initcap', 'lpad', 'rpad', 'ltrim', 'rtrim', 'replace', 'translate', 'regexp_replace', 'regexp_substr') LOOP
    FOREACH given IN ARRAY ARRAY['numeric', 'sys.oradate', 'timestamp']::regtype[] LOOP
      FOR n IN f.fewest .. f.most LOOP
        CONTINUE WHEN EXISTS (SELECT 1 FROM pg_proc p WHERE p.pronamespace = 'sys'::regnamespace AND p.proname = f.proname AND p.proargtypes[0] = given AND n BETWEEN p.pronargs - p.pronargdefaults AND p.pronargs);
        EXECUTE format('CREATE FUNCTION sys.%I(%s) RETURNS %s LANGUAGE sql STABLE %s PARALLEL SAFE AS %L', f.proname, (SELECT string_agg(CASE place WHEN 1 THEN given ELSE kind::regtype END::text, ', ' ORDER BY place) FROM unnest(f.kinds) WITH ORDINALITY AS k(kind, place) WHERE place <= n),
          f.result, CASE WHEN f.proisstrict THEN 'STRICT' ELSE '' END, format('SELECT sys.%I(sys.to_char($1)::text%s)', f.proname, (SELECT string_agg(', $' || place, '' ORDER BY place) FROM generate_series(2, n) AS place)));
      END LOOP;
    END LOOP;
  END LOOP;
END $$;
CREATE FUNCTION like_text(oradate, text) RETURNS boolean LANGUAGE sql STABLE STRICT PARALLEL SAFE AS $$SELECT sys.to_char($1)::text ~~ $2$$;
CREATE FUNCTION unlike_text(oradate, text) RETURNS boolean LANGUAGE sql STABLE STRICT PARALLEL SAFE AS $$SELECT sys.to_char($1)::text !~~ $2$$;
CREATE OPERATOR sys.~~ (LEFTARG = oradate, RIGHTARG = text, FUNCTION = like_text);
CREATE OPERATOR sys.!~~ (LEFTARG = oradate, RIGHTARG = text, FUNCTION = unlike_text);

CREATE FUNCTION refuse_lobs(target text, names text[]) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
  IF EXISTS (SELECT 1 FROM pg_attribute WHERE attrelid = target::regclass AND attname::text = ANY (names) AND atttypid IN ('sys.clob'::regtype, 'sys.nclob'::regtype, 'sys.blob'::regtype)) THEN
    PERFORM sys.fail('O2327', 'cannot create index on expression with datatype LOB');
  END IF;
END $$;
