-- Clients look for the row that begins with Oracle, and some for the number behind Release.
SET search_path TO sys, pg_catalog;
CREATE OR REPLACE VIEW "v$version" AS SELECT b::varchar(80) AS banner, (b || chr(10) || 'Version 19.3.0.0.0')::varchar(160) AS banner_full, b::varchar(80) AS banner_legacy, 0::numeric AS con_id
  FROM (SELECT 'Oracle Database 19c Stand-in Release 19.0.0.0.0 - PostgreSQL behind it'::text AS b) AS s;
CREATE OR REPLACE VIEW product_component_version AS SELECT 'Oracle Database 19c Stand-in'::varchar(80) AS product, '19.0.0.0.0'::varchar(80) AS version, '19.3.0.0.0'::varchar(80) AS version_full, 'Production'::varchar(80) AS status;
