-- INSTRB. Source: SQL Language Reference, INSTR.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION instrb(subject text, part text, start numeric DEFAULT 1, nth numeric DEFAULT 1) RETURNS numeric LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE total int := sys.bytes$(subject); first_byte int := CASE WHEN start <= -1 THEN total + pg_catalog.trunc(start) + 1 ELSE pg_catalog.trunc(start) END;
  places int[] := '{}'; at int := 0; step int; passed int := 0;
BEGIN
  IF nth < 1 THEN PERFORM sys.raise_ora(1428, pg_catalog.format('argument ''%s'' is out of range', nth)); END IF;
  IF first_byte < 1 THEN RETURN 0; END IF;
  LOOP
    step := strpos(pg_catalog.substr(subject, at + 1), part);
    EXIT WHEN step = 0;
    passed := passed + sys.bytes$(pg_catalog.substr(subject, greatest(at, 1), step - CASE at WHEN 0 THEN 1 ELSE 0 END));
    at := at + step;
    IF start > 0 AND passed + 1 >= first_byte THEN
      places := places || passed + 1;
      EXIT WHEN cardinality(places) >= nth;
    ELSIF start < 0 AND passed + 1 <= first_byte THEN
      places := passed + 1 || places;
    END IF;
  END LOOP;
  RETURN coalesce(places[pg_catalog.trunc(nth)], 0);
END $$;
CREATE FUNCTION instrb(numeric, text, numeric DEFAULT 1, numeric DEFAULT 1) RETURNS numeric LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT sys.instrb(sys.number_text($1), $2, $3, $4)$$;
