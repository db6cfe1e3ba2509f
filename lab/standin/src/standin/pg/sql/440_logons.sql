-- A user's sessions log on to PostgreSQL as that user; in databases of earlier versions they came as a superuser and became the user.
DO $$
DECLARE role name;
BEGIN
  FOR role IN SELECT r.rolname FROM sys.user$ u JOIN pg_roles r ON r.rolname = sys.ora_name(u.name) WHERE NOT r.rolcanlogin LOOP
    EXECUTE format('ALTER ROLE %I LOGIN', role);
  END LOOP;
END $$;
