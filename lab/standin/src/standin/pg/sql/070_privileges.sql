-- System privileges and the roles that hold them; grants survive CREATE OR REPLACE; nobody may execute without a grant.
SET search_path TO sys, pg_catalog;
CREATE FUNCTION require(what text) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
  IF NOT sys.may(sys.ora_user(), what) THEN
    IF what = 'CREATE SESSION' THEN
      RAISE EXCEPTION USING ERRCODE = 'O1045', MESSAGE = 'user ' || sys.ora_user() || ' lacks CREATE SESSION privilege; logon denied';
    END IF;
    RAISE EXCEPTION USING ERRCODE = 'O1031', MESSAGE = 'insufficient privileges';
  END IF;
END $$;
-- has the session any right on a table or view of this name (then a refused one is ORA-01031, else it is invisible)
CREATE FUNCTION sees(object text) RETURNS boolean LANGUAGE sql STABLE AS $$
SELECT coalesce(bool_or(has_table_privilege(session_user, oid, 'SELECT, INSERT, UPDATE, DELETE, REFERENCES')), false) FROM pg_class WHERE relname = object AND relkind IN ('r', 'v', 'p', 'm')$$;

CREATE FUNCTION settle_routine(in_schema text, object text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE routine text; kept record; owner name;
BEGIN
  SELECT p.oid::regprocedure::text, r.rolname INTO STRICT routine, owner FROM pg_proc p JOIN pg_roles r ON r.oid = p.proowner WHERE p.proname = object AND p.pronamespace = in_schema::regnamespace;
  IF owner <> in_schema AND EXISTS (SELECT 1 FROM pg_roles WHERE rolname = in_schema) THEN
    EXECUTE format('ALTER ROUTINE %s OWNER TO %I', routine, in_schema);
  END IF;
  EXECUTE format('REVOKE ALL ON ROUTINE %s FROM PUBLIC', routine);
  FOR kept IN SELECT a.grantee, a.is_grantable, r.rolname FROM aclexplode(nullif(current_setting('ora.kept_grants', true), '')::aclitem[]) AS a
    LEFT JOIN pg_roles r ON r.oid = a.grantee WHERE a.grantee <> (SELECT oid FROM pg_roles WHERE rolname = in_schema) LOOP
    EXECUTE format('GRANT EXECUTE ON ROUTINE %s TO %s%s', routine, CASE WHEN kept.grantee = 0 THEN 'PUBLIC' ELSE quote_ident(kept.rolname) END,
      CASE WHEN kept.is_grantable THEN ' WITH GRANT OPTION' ELSE '' END);
  END LOOP;
END $$;

