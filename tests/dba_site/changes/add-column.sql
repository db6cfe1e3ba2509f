ALTER TABLE ghjl ADD (zs VARCHAR2(10));
CREATE INDEX ix_ghjl_zs ON ghjl (zs) ONLINE;
