-- What migration scripts use: DBMS_UTILITY, and LOG ERRORS with its table.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION dbms_utility.exec_ddl_statement(parse_string text) RETURNS void LANGUAGE sql AS $$SELECT sys.dynamic_run(sys.dynamic(parse_string, 0))$$;
-- nothing is left to do: whatever a definition touches is compiled before the next statement (550_dependents.sql)
CREATE FUNCTION dbms_utility.compile_schema(schema text, compile_all boolean DEFAULT true, reuse_settings boolean DEFAULT false) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM sys.raise_ora(20000, 'You have insufficient privileges for an object in this schema.') WHERE pg_catalog.upper(schema) <> sys.ora_user() AND NOT sys.may(sys.ora_user(), 'ALTER ANY PROCEDURE');
END $$;

CREATE SCHEMA dbms_errlog;
GRANT USAGE ON SCHEMA dbms_errlog TO PUBLIC;
CREATE FUNCTION dbms_errlog.create_error_log(dml_table_name text, err_log_table_name text DEFAULT NULL, err_log_table_owner text DEFAULT NULL, err_log_table_space text DEFAULT NULL, skip_unsupported boolean DEFAULT false)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE target regclass := dml_table_name::regclass; lobs regtype[] := '{sys.clob,sys.nclob,sys.blob,sys.long,sys.longraw}';
BEGIN
  PERFORM sys.raise_ora(20069, 'Unsupported column type(s) found: ' || sys.ora_name(attname)) FROM pg_attribute WHERE attrelid = target AND atttypid = ANY (lobs::oid[]) AND NOT skip_unsupported;
  PERFORM dbms_utility.exec_ddl_statement(format('CREATE TABLE %s%s (ORA_ERR_NUMBER$ NUMBER, ORA_ERR_MESG$ VARCHAR2(2000), ORA_ERR_ROWID$ UROWID, ORA_ERR_OPTYP$ VARCHAR2(2), ORA_ERR_TAG$ VARCHAR2(2000), %s)',
    err_log_table_owner::text OPERATOR(pg_catalog.||) '.', coalesce(err_log_table_name, (SELECT format('"ERR$_%s"', left(sys.ora_name(relname), 25)) FROM pg_class WHERE oid = target)),
    (SELECT string_agg(format('"%s" VARCHAR2(4000)', sys.ora_name(attname)), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = target AND attnum > 0 AND NOT attisdropped AND atttypid <> ALL (lobs::oid[]))));
END $$;
-- INSERT … LOG ERRORS, row by row; how many went in. template: the INSERT, with %s for the values. given: for each row its values as literals, then each as a text.
-- The log is written in a transaction of its own, so it outlives a rollback. most: NULL for any number of errors
CREATE FUNCTION insert_logged(template text, columns text[], given jsonb, log regclass, tag text, most numeric) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE item jsonb; f sys.failure; done bigint := 0; rejected bigint := 0; entry jsonb;
BEGIN
  FOR item IN SELECT jsonb_array_elements(given) LOOP
    BEGIN
      EXECUTE format(template, item ->> 0);
      done := done + 1;
    EXCEPTION WHEN OTHERS THEN
      GET STACKED DIAGNOSTICS f.state = RETURNED_SQLSTATE, f.message = MESSAGE_TEXT, f.context = PG_EXCEPTION_CONTEXT, f.constraint_name = CONSTRAINT_NAME, f.table_name = TABLE_NAME, f.schema_name = SCHEMA_NAME, f.column_name = COLUMN_NAME;
      IF f.state !~ '^(22|23|E2|Q|O1[4-8])' THEN RAISE; END IF; -- no fault of the row's
      f := sys.caught(f);
      entry := jsonb_object(columns, ARRAY(SELECT jsonb_array_elements_text(item - 0))) || jsonb_build_object('ora_err_number$', - f.code, 'ora_err_mesg$', left(sys.text_of(f), 2000), 'ora_err_optyp$', 'I', 'ora_err_tag$', tag);
      PERFORM sys.ask(format('INSERT INTO %1$s SELECT * FROM jsonb_populate_record(NULL::%1$s, %2$L)', (pg_identify_object('pg_class'::regclass, log, 0)).identity, entry), jsonb_build_object('aside', current_user));
      rejected := rejected + 1;
      IF rejected > most THEN RAISE; END IF;
    END;
  END LOOP;
  RETURN done;
END $$;

-- ON DELETE CASCADE or SET NULL: to the triggers of the child, its parent is mutating too. A trigger's tables are one word of ora.changing, with commas between them.
CREATE FUNCTION cascading_from(child oid) RETURNS text LANGUAGE plpgsql AS $$
DECLARE context text;
BEGIN
  GET DIAGNOSTICS context = PG_CONTEXT;
  context := substring(context FROM '\nSQL statement "((?:DELETE FROM|UPDATE) ONLY [^\n]*)');
  RETURN (SELECT string_agg(',' || confrelid::text, '') FROM pg_constraint JOIN pg_attribute ON (attrelid, attnum) = (conrelid, conkey[1])
    WHERE conrelid = child AND confdeltype IN ('c', 'n') AND strpos(context, format('.=) "%s"', attname)) > 0);
END $$;
CREATE OR REPLACE FUNCTION before_row(mutating oid, event text, moment text) RETURNS text LANGUAGE sql AS $$
SELECT set_config('ora.changing', pg_catalog.concat(current_setting('ora.changing', true), ' ', CASE WHEN $2 <> 'INSERT' OR $3 <> 'BEFORE' THEN $1 END, CASE WHEN $2 <> 'INSERT' AND pg_trigger_depth() > 1 THEN sys.cascading_from($1) END), true)$$;
CREATE OR REPLACE FUNCTION after_row() RETURNS text LANGUAGE sql AS $$SELECT set_config('ora.changing', pg_catalog.regexp_replace(current_setting('ora.changing'), ' [\d,]*$', ''), true)$$;
CREATE OR REPLACE FUNCTION refuse_changing(target text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF to_regclass(target)::oid::text = ANY (regexp_split_to_array(current_setting('ora.changing'), '[ ,]')) THEN
    PERFORM sys.fail('O4091', format('table %s is mutating, trigger/function may not see it', sys.ora_name(pg_catalog.replace(relnamespace::regnamespace::text, '"', '') || '.' || relname))) FROM pg_class WHERE oid = target::regclass;
  END IF;
END $$;

-- The definition of a temporary table cannot change while the session's copy has rows.
CREATE FUNCTION require_unused(copy text, altering boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE used boolean;
BEGIN
  IF to_regclass(copy) IS NOT NULL THEN EXECUTE format('SELECT EXISTS (SELECT FROM %s)', copy) INTO used; END IF;
  PERFORM CASE WHEN altering THEN sys.raise_ora(14450, 'attempt to access a transactional temp table already in use') ELSE sys.raise_ora(14452, 'attempt to create, alter or drop an index on temporary table already in use') END WHERE used;
END $$;
-- A new column without a type has that of the column which it refers to. key: NULL for the primary key
CREATE FUNCTION take_type(target text, name text, parent regclass, key text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE kind text := (SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = parent
  AND (attname = key OR key IS NULL AND attnum = (SELECT conkey[1] FROM pg_constraint WHERE conrelid = parent AND contype = 'p')));
BEGIN
  IF kind IS NOT NULL THEN EXECUTE format('ALTER TABLE %1$s ALTER COLUMN %2$I TYPE %3$s USING %2$I::%3$s', target, name, kind); END IF;
END $$;

-- A definition commits, which no statement of SQL may do.
CREATE FUNCTION require_commit_allowed() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM sys.raise_ora(4092, 'cannot COMMIT in a trigger') WHERE pg_trigger_depth() > 0;
  PERFORM sys.raise_ora(14552, 'cannot perform a DDL, commit or rollback inside a query or DML') WHERE current_setting('ora.asking', true) <> '';
END $$;
-- A compound trigger is one trigger BEFORE STATEMENT with its name, and hidden ones for the other timing points.
CREATE FUNCTION drop_timing_points(in_schema text, object text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE item record;
BEGIN
  FOR item IN SELECT tgname, tgrelid::regclass AS target FROM pg_trigger WHERE tgfoid IN (SELECT sys.routines_of(in_schema, object, 'TRIGGER')) AND starts_with(tgname, '$') LOOP
    EXECUTE format('DROP TRIGGER %I ON %s', item.tgname, item.target);
  END LOOP;
END $$;
-- CREATE OR REPLACE VIEW takes the view's triggers with it
CREATE FUNCTION drop_triggers_of(in_schema text, object text) RETURNS void LANGUAGE sql AS $$
SELECT sys.drop_program(in_schema, tgname, 'TRIGGER') FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE c.oid = to_regclass(format('%I.%I', in_schema, object)) AND relkind = 'v'$$;
CREATE OR REPLACE FUNCTION commit_later() RETURNS void LANGUAGE sql VOLATILE AS $$SELECT sys.require_commit_allowed(); SELECT set_config('ora.commit_later', 'on', true)$$;
