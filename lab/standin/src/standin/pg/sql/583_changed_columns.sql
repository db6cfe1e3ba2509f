-- What Oracle refuses of a column that is to go or be renamed. PostgreSQL would drop a rule of several columns with the first of them, without a word.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION require_droppable(target text, names text[], cascading boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE tab oid := target::regclass; gone int2[] := ARRAY(SELECT attnum FROM pg_attribute WHERE attrelid = tab AND attname = ANY (names));
BEGIN
  IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = tab AND attnum > 0 AND NOT attisdropped AND attnum <> ALL (gone)) THEN
    PERFORM sys.raise_ora(12983, 'cannot drop all columns in a table');
  ELSIF NOT cascading THEN
    PERFORM sys.raise_ora(12992, 'cannot drop parent key column') FROM pg_constraint WHERE confrelid = tab AND confkey && gone AND NOT (conrelid = tab AND conkey <@ gone);
    PERFORM sys.raise_ora(12991, 'column is referenced in a multi-column constraint') FROM pg_constraint WHERE conrelid = tab AND conkey && gone AND NOT conkey <@ gone;
  END IF;
END $$;
CREATE FUNCTION require_new_column(target text, name text) RETURNS SETOF void LANGUAGE sql AS $$
SELECT sys.raise_ora(957, 'duplicate column name') FROM pg_attribute WHERE attrelid = $1::regclass AND attname = $2$$;
