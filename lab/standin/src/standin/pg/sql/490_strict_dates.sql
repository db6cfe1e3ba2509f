-- Widths of texts, and dates that take no liberties.
SET search_path TO sys, pg_catalog;
-- LPAD and RPAD count as a terminal shows: Chinese and other wide characters take two places; half of one is a blank
CREATE FUNCTION places(text) RETURNS int LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
SELECT char_length($1 || pg_catalog.regexp_replace($1, '[^\u1100-\u115F\u2E80-\u303E\u3041-\uA4CF\uAC00-\uD7A3\uF900-\uFAFF\uFE30-\uFE6F\uFF00-\uFF60\uFFE0-\uFFE6\U00020000-\U0003FFFD]', '', 'g'))$$;
CREATE FUNCTION fitting(given text, width int) RETURNS text LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE kept text := pg_catalog.left(given, width);
BEGIN
  WHILE sys.places(kept) > width LOOP kept := pg_catalog.left(kept, -greatest((sys.places(kept) - width) / 2, 1)); END LOOP;
  RETURN kept || repeat(' ', width - sys.places(kept));
END $$;
CREATE FUNCTION pad_wide(given text, width int, filling text, before boolean) RETURNS varchar LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE missing int := width - sys.places(given); added text;
BEGIN
  IF width <= 0 THEN RETURN NULL; END IF;
  IF missing <= 0 THEN RETURN sys.fitting(given, width); END IF;
  added := sys.fitting(repeat(filling, missing), missing);
  RETURN CASE WHEN before THEN added || given ELSE given || added END;
END $$;

-- months are added without another day: 31 January and a month is ORA-01839, ADD_MONTHS gives the last day
CREATE FUNCTION add_strictly(timestamp, intervalym) RETURNS timestamp LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE moved timestamp := $1 + $2::interval;
BEGIN
  IF extract(day FROM moved) <> extract(day FROM $1) THEN PERFORM sys.fail('O1839', 'date not valid for month specified'); END IF;
  RETURN moved;
END $$;
CREATE FUNCTION take_strictly(timestamp, intervalym) RETURNS timestamp LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT sys.add_strictly($1, (- $2::interval)::sys.intervalym)$$;
CREATE FUNCTION add_strictly(oradate, intervalym) RETURNS oradate LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT sys.to_oradate(sys.add_strictly($1::timestamp, $2))$$;
CREATE FUNCTION take_strictly(oradate, intervalym) RETURNS oradate LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$SELECT sys.to_oradate(sys.take_strictly($1::timestamp, $2))$$;
CREATE OPERATOR sys.+ (LEFTARG = timestamp, RIGHTARG = intervalym, FUNCTION = add_strictly);
CREATE OPERATOR sys.- (LEFTARG = timestamp, RIGHTARG = intervalym, FUNCTION = take_strictly);
CREATE OPERATOR sys.+ (LEFTARG = oradate, RIGHTARG = intervalym, FUNCTION = add_strictly);
CREATE OPERATOR sys.- (LEFTARG = oradate, RIGHTARG = intervalym, FUNCTION = take_strictly);

-- EXTRACT sees no time in a DATE
CREATE FUNCTION no_such_field() RETURNS numeric LANGUAGE plpgsql VOLATILE AS $$BEGIN PERFORM sys.raise_ora(30076, 'invalid extract field for extract source'); END$$;
CREATE FUNCTION extract_part(part text, day oradate) RETURNS numeric LANGUAGE sql STABLE PARALLEL SAFE AS $$
SELECT CASE WHEN $1 IN ('year', 'month', 'day') THEN sys.extract_part($1, $2::timestamp) ELSE sys.no_such_field() END$$;
