-- What inspection scripts ask, and a DBA in trouble: space that adds up, who waits for whom, what was waited for, files, logs.
-- What PostgreSQL does not know is empty or NULL, never invented.
SET search_path TO sys, pg_catalog;
-- A file grows in steps of 10 MiB and has some room; tables and indexes + free space = file
CREATE VIEW spaces$ AS SELECT t.*, u.bytes AS used, CASE WHEN t.contents <> 'TEMPORARY' THEN (u.bytes / 10485760 + 1) * 10485760 END AS bytes
  FROM sys.tablespace$ t CROSS JOIN LATERAL (SELECT CASE t.name WHEN 'SYSTEM' THEN pg_database_size(current_database()) - coalesce((SELECT sum(bytes) FROM sys.segments$), 0)::int8 ELSE coalesce((SELECT sum(bytes) FROM sys.segments$ s WHERE s.tablespace_name = t.name), 0)::int8 END AS bytes) AS u;
SELECT define_view('dba_data_files', 'file_name:v513 file_id:n tablespace_name:v30 bytes:n blocks:n status:v9=AVAILABLE relative_fno:n autoextensible:v3 maxbytes:n=34359721984 maxblocks:n=4194302 increment_by:n=1280 user_bytes:n user_blocks:n online_status:v7 lost_write_protect:v7=OFF', $$
  SELECT file AS file_name, number AS file_id, number AS relative_fno, name AS tablespace_name, bytes, bytes AS user_bytes, bytes / 8192 AS blocks, bytes / 8192 AS user_blocks, CASE WHEN extensible THEN 'YES' ELSE 'NO' END AS autoextensible, CASE name WHEN 'SYSTEM' THEN 'SYSTEM' ELSE 'ONLINE' END AS online_status FROM sys.spaces$ WHERE contents <> 'TEMPORARY'$$);
SELECT define_view('dba_free_space', 'tablespace_name:v30 file_id:n block_id:n bytes:n blocks:n relative_fno:n', $$SELECT name AS tablespace_name, number AS file_id, number AS relative_fno, used / 8192 AS block_id, bytes - used AS bytes, (bytes - used) / 8192 AS blocks FROM sys.spaces$ WHERE contents <> 'TEMPORARY'$$);
SELECT define_view('user_free_space', 'tablespace_name:v30 file_id:n block_id:n bytes:n blocks:n relative_fno:n', 'SELECT * FROM sys.dba_free_space');
SELECT define_view('dba_tablespace_usage_metrics', 'tablespace_name:v30 used_space:n tablespace_size:n used_percent:n', $$SELECT tablespace_name, s.used / 8192 AS used_space, maxblocks AS tablespace_size, pg_catalog.round(100.0 * s.used / maxbytes, 2) AS used_percent FROM sys.dba_data_files f JOIN sys.spaces$ s ON s.name = f.tablespace_name$$);
SELECT define_view('dba_temp_free_space', 'tablespace_name:v30 tablespace_size:n allocated_space:n free_space:n shared:v13=SHARED inst_id:n?', 'SELECT tablespace_name, bytes AS tablespace_size, bytes AS allocated_space, bytes AS free_space FROM sys.dba_temp_files');
SELECT define_view('v$datafile', 'file#:n creation_time:d? ts#:n rfile#:n status:v7 enabled:v10=READ~WRITE checkpoint_change#:n bytes:n blocks:n create_bytes:n block_size:n=8192 name:v513 con_id:n=3', $$SELECT f.file_id AS "file#", f.file_id - 1 AS "ts#", f.relative_fno AS "rfile#", f.online_status AS status, d."checkpoint_change#", f.bytes, f.bytes AS create_bytes, f.blocks, f.file_name AS name FROM sys.dba_data_files f CROSS JOIN sys."v$database" d$$);
SELECT define_view('v$datafile_header', 'file#:n status:v7=ONLINE error:v18? format:n=10 recover:v3=NO fuzzy:v3=YES checkpoint_change#:n checkpoint_time:d tablespace_name:v30 ts#:n rfile#:n bytes:n blocks:n name:v513 con_id:n=3', $$SELECT v.*, sys.to_oradate(c.checkpoint_time) AS checkpoint_time, s.name AS tablespace_name FROM sys."v$datafile" v JOIN sys.tablespace$ s ON s.number = v."file#" CROSS JOIN pg_control_checkpoint() c$$);
SELECT define_view('v$filestat', 'file#:n phyrds:n phywrts:n phyblkrd:n phyblkwrt:n? readtim:n writetim:n con_id:n=3', $$SELECT 1 AS "file#", blks_read AS phyrds, blks_read AS phyblkrd, pg_catalog.round((blk_read_time / 10)::numeric) AS readtim, pg_catalog.round((blk_write_time / 10)::numeric) AS writetim, (SELECT buffers_checkpoint + buffers_clean + buffers_backend FROM pg_stat_bgwriter) AS phywrts FROM pg_stat_database WHERE datname = current_database()$$);
SELECT define_view('v$controlfile', 'status:v7? name:v513 is_recovery_dest_file:v3=NO block_size:n=16384 file_size_blks:n=1 con_id:n=0', $$SELECT value AS name FROM sys.parameters$ WHERE name = 'control_files'$$);

-- who waits for whom
CREATE FUNCTION lock_mode(number numeric) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT (ARRAY['None', 'Null', 'Row-S (SS)', 'Row-X (SX)', 'Share', 'S/Row-X (SSX)', 'Exclusive'])[number::int + 1]$$;
SELECT define_view('dba_locks', 'session_id:n lock_type:v26 mode_held:v40 mode_requested:v40 lock_id1:v40 lock_id2:v40 last_convert:n blocking_others:v40', $$
  SELECT sid AS session_id, CASE type WHEN 'TM' THEN 'DML' ELSE 'Transaction' END AS lock_type, sys.lock_mode(lmode) AS mode_held, sys.lock_mode(request) AS mode_requested, id1 AS lock_id1, id2 AS lock_id2, ctime AS last_convert, CASE block WHEN 0 THEN 'Not Blocking' ELSE 'Blocking' END AS blocking_others FROM sys."v$lock"$$);
SELECT define_view('dba_lock', 'session_id:n lock_type:v26 mode_held:v40 mode_requested:v40 lock_id1:v40 lock_id2:v40 last_convert:n blocking_others:v40', 'SELECT * FROM sys.dba_locks');
SELECT define_view('dba_waiters', 'waiting_session:n waiting_con_id:n=3 holding_session:n holding_con_id:n=3 lock_type:v26 mode_held:v40 mode_requested:v40 lock_id1:n lock_id2:n', $$
  SELECT w.sid AS waiting_session, h.sid AS holding_session, l.lock_type, 'Exclusive' AS mode_held, l.mode_requested, l.lock_id1, l.lock_id2 FROM sys.backends$ w JOIN sys.backends$ h ON h.pid = w.blocker JOIN sys.dba_locks l ON l.session_id = w.sid AND l.mode_requested <> 'None'$$);
SELECT define_view('dba_blockers', 'holding_session:n con_id:n=3', 'SELECT DISTINCT holding_session FROM sys.dba_waiters h WHERE NOT EXISTS (SELECT 1 FROM sys.dba_waiters w WHERE w.waiting_session = h.holding_session)');
SELECT define_view('v$session_blockers', 'sid:n sess_serial#:n wait_id:n=1 blocker_instance_id:n=1 blocker_sid:n blocker_sess_serial#:n con_id:n=3', $$SELECT w.waiting_session AS sid, s.serial AS "sess_serial#", w.holding_session AS blocker_sid, h.serial AS "blocker_sess_serial#" FROM sys.dba_waiters w JOIN sys.session$ s ON s.sid = w.waiting_session LEFT JOIN sys.session$ h ON h.sid = w.holding_session$$);
SELECT define_view('v$session_wait', 'sid:n seq#:n event:v64 p1text:v64 p1:n p1raw:r8? p2text:v64 p2:n p2raw:r8? p3text:v64 p3:n p3raw:r8? wait_class:v64 wait_time:n seconds_in_wait:n state:v19 con_id:n', $$
  SELECT s.*, CASE WHEN l.sid IS NULL THEN 'driver id' ELSE 'name|mode' END AS p1text, coalesce(l.request, 0) AS p1, CASE WHEN l.sid IS NULL THEN '#bytes' ELSE 'usn<<16 | slot' END AS p2text, coalesce(l.id1, 0) AS p2, CASE WHEN l.sid IS NOT NULL THEN 'sequence' END AS p3text, 0 AS p3 FROM sys."v$session" s LEFT JOIN sys."v$lock" l ON l.sid = s.sid AND l.request > 0$$);
-- ADDR is a text, as V$SESSION.TADDR is that scripts join it to: an operator for text and RAW would catch every literal
SELECT define_view('v$transaction', 'addr:v16 xidusn:n=1 xidslot:n=0 xidsqn:n status:v16=ACTIVE start_time:v20 start_date:d ses_addr:r8 used_ublk:n=1 used_urec:n=1 con_id:n=3', $$
  SELECT lpad(to_hex(pid), 16, '0') AS addr, backend_xid::text::int8 AS xidsqn, to_char(xact_start, 'MM/DD/YY HH24:MI:SS') AS start_time, sys.to_oradate(xact_start) AS start_date, decode(lpad(to_hex(sid::int8), 16, '0'), 'hex') AS ses_addr FROM sys.backends$ WHERE backend_xid IS NOT NULL$$);

-- what was waited for since the start, as far as PostgreSQL counts it; row locks: those that are waited for now
CREATE VIEW events$ AS SELECT e.event, e.wait_class, e.waits, e.centiseconds FROM pg_stat_database d CROSS JOIN pg_stat_wal w CROSS JOIN LATERAL (VALUES ('db file sequential read', 'User I/O', d.blks_read, d.blk_read_time / 10),
  ('log file parallel write', 'System I/O', w.wal_write, w.wal_write_time / 10), ('log file sync', 'Commit', w.wal_sync, w.wal_sync_time / 10), ('enq: TX - row lock contention', 'Application', (SELECT count(*) FROM sys.backends$ WHERE blocker IS NOT NULL), (SELECT coalesce(sum(extract(epoch FROM now() - query_start)), 0)::float8 * 100 FROM sys.backends$ WHERE blocker IS NOT NULL)),
  ('SQL*Net message from client', 'Idle', (SELECT coalesce(sum((figures ->> 'user calls')::int8), 0)::int8 FROM sys.session$), 0)) AS e(event, wait_class, waits, centiseconds) WHERE d.datname = current_database();
SELECT define_view('v$system_event', 'event:v64 total_waits:n total_timeouts:n=0 time_waited:n average_wait:n time_waited_micro:n wait_class:v64 con_id:n=0', 'SELECT event, wait_class, waits AS total_waits, pg_catalog.round(centiseconds::numeric) AS time_waited, pg_catalog.round((centiseconds / greatest(waits, 1))::numeric, 2) AS average_wait, pg_catalog.round((centiseconds * 10000)::numeric) AS time_waited_micro FROM sys.events$');
SELECT define_view('v$system_wait_class', 'wait_class:v64 total_waits:n time_waited:n con_id:n=0', 'SELECT wait_class, sum(total_waits) AS total_waits, sum(time_waited) AS time_waited FROM sys."v$system_event" GROUP BY wait_class');
SELECT define_view('v$session_event', 'sid:n event:v64 total_waits:n total_timeouts:n=0 time_waited:n average_wait:n wait_class:v64 con_id:n=3', $$SELECT s.sid, 'SQL*Net message from client' AS event, 'Idle' AS wait_class, (s.figures ->> 'user calls')::int8 AS total_waits, s.idle * 100 AS time_waited, 0 AS average_wait FROM sys.session$ s
  UNION ALL SELECT w.sid, w.event, w.wait_class, 1, w.seconds_in_wait * 100, w.seconds_in_wait * 100 FROM sys."v$session_wait" w WHERE w.wait_class <> 'Idle'$$);
SELECT define_view('v$active_session_history', 'sample_id:n? sample_time:t? session_id:n? session_serial#:n? sql_id:v13? event:v64? wait_class:v64? blocking_session:n? con_id:n?', 'SELECT 1 WHERE false');

-- counters
SELECT define_view('v$sysstat', 'statistic#:n name:v64 class:n value:n con_id:n=0', $$SELECT n.*, coalesce((SELECT sum(value) FROM sys."v$sesstat" s WHERE s."statistic#" = n."statistic#"), 0) AS value FROM sys."v$statname" n
  UNION ALL SELECT e.* FROM pg_stat_database d CROSS JOIN pg_stat_wal w CROSS JOIN pg_stat_bgwriter b CROSS JOIN LATERAL (VALUES (14, 'session logical reads', 1, d.blks_hit + d.blks_read), (132, 'db block gets', 8, 0), (139, 'consistent gets', 8, d.blks_hit + d.blks_read), (140, 'physical reads', 8, d.blks_read), (145, 'physical writes', 8, b.buffers_checkpoint + b.buffers_clean + b.buffers_backend),
    (290, 'redo writes', 2, w.wal_write), (294, 'redo size', 2, w.wal_bytes), (33, 'enqueue deadlocks', 4, d.deadlocks), (1200, 'sorts (disk)', 64, d.temp_files)) AS e(number, name, class, value) WHERE d.datname = current_database()$$);
SELECT define_view('v$librarycache', 'namespace:v64=SQL~AREA gets:n gethits:n gethitratio:n=1 pins:n pinhits:n pinhitratio:n=1 reloads:n=0 invalidations:n=0 con_id:n=0', $$SELECT greatest(sum(value), 1) AS gets, greatest(sum(value), 1) AS gethits, greatest(sum(value), 1) AS pins, greatest(sum(value), 1) AS pinhits FROM sys."v$sysstat" WHERE name = 'execute count'$$);
SELECT define_view('v$rowcache', 'cache#:n=0 type:v11=PARENT parameter:v32=dc_objects count:n gets:n getmisses:n con_id:n=0', 'SELECT count(*) AS count, sum(heap_blks_hit + heap_blks_read) AS gets, sum(heap_blks_read) AS getmisses FROM pg_statio_sys_tables');
SELECT define_view('v$sgastat', 'pool:v14 name:v26 bytes:n con_id:n=0', $$SELECT CASE WHEN name IS DISTINCT FROM 'Buffer Blocks' THEN 'shared pool' END AS pool, CASE name WHEN 'Buffer Blocks' THEN 'buffer_cache' ELSE pg_catalog.left(pg_catalog.lower(coalesce(name, 'free memory')), 26) END AS name, allocated_size AS bytes FROM pg_shmem_allocations$$);
SELECT define_view('v$sga_dynamic_components', 'component:v64=DEFAULT~buffer~cache current_size:n min_size:n max_size:n user_specified_size:n oper_count:n=0 last_oper_type:v13=STATIC granule_size:n=8192 con_id:n=0', $$SELECT b AS current_size, b AS min_size, b AS max_size, b AS user_specified_size FROM pg_size_bytes(current_setting('shared_buffers')) AS b$$);
SELECT define_view('v$pgastat', 'name:v64 value:n unit:v12=bytes con_id:n=0', $$SELECT 'aggregate PGA target parameter' AS name, pg_size_bytes(current_setting('work_mem')) AS value$$);
SELECT define_view('v$latch', 'latch#:n? name:v64? gets:n? misses:n? sleeps:n? immediate_gets:n? immediate_misses:n? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('v$osstat', 'stat_name:v64? value:n? osstat_id:n? comments:v64? cumulative:v3? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('v$sysmetric', 'begin_time:d? end_time:d? group_id:n? metric_id:n? metric_name:v64? value:n? metric_unit:v64? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('v$sys_time_model', 'stat_id:n=3649082374 stat_name:v64=DB~time value:n con_id:n=0', 'SELECT pg_catalog.round((active_time * 1000)::numeric) AS value FROM pg_stat_database WHERE datname = current_database()');
SELECT define_view('v$bgprocess', 'paddr:r8 name:v5 description:v64 error:n=0 con_id:n=0', $$SELECT decode(lpad(to_hex(pid), 16, '0'), 'hex') AS paddr, CASE backend_type WHEN 'checkpointer' THEN 'CKPT' WHEN 'walwriter' THEN 'LGWR' WHEN 'background writer' THEN 'DBW0' WHEN 'autovacuum launcher' THEN 'SMON' ELSE 'PMON' END AS name, backend_type AS description FROM pg_stat_activity WHERE datname IS NULL$$);

-- statements and work areas
SELECT define_view('v$sqltext', 'address:r8? hash_value:n sql_id:v13 command_type:n piece:n sql_text:v64 con_id:n=3', $$SELECT s.hash_value, s.sql_id, s.command_type, p AS piece, substr(s.sql_fulltext::text, p * 64 + 1, 64) AS sql_text FROM sys."v$sql" s CROSS JOIN LATERAL generate_series(0, pg_catalog.length(s.sql_fulltext::text) / 64) AS p$$);
SELECT define_view('v$open_cursor', 'saddr:r8 sid:n user_name:v128 hash_value:n sql_id:v13 sql_text:v60 last_sql_active_time:d cursor_type:v64=OPEN con_id:n=3', $$SELECT s.saddr, s.sid, s.username AS user_name, abs(hashtext(b.query)::int8) AS hash_value, b.sql_id, pg_catalog.left(b.query, 60) AS sql_text, sys.to_oradate(b.query_start) AS last_sql_active_time FROM sys.backends$ b JOIN sys."v$session" s ON s.sid = b.sid WHERE b.query <> ''$$);
DO $$
DECLARE item text;
BEGIN -- PostgreSQL's temporary files, each named after its process
  FOREACH item IN ARRAY ARRAY['v$tempseg_usage', 'v$sort_usage'] LOOP
    PERFORM sys.define_view(item, 'username:v30 user:v30 session_addr:r8 session_num:n sql_id:v13 tablespace:v31=TEMP contents:v9=TEMPORARY segtype:v9=SORT extents:n=1 blocks:n con_id:n=3', $view$SELECT s.username, s.username AS "user", s.saddr AS session_addr, s."serial#" AS session_num, s.sql_id, t.size / 8192 AS blocks
      FROM pg_ls_tmpdir() t JOIN sys.backends$ b ON b.pid::text = substring(t.name FROM '^pgsql_tmp(\d+)') JOIN sys."v$session" s ON s.sid = b.sid$view$);
  END LOOP;
END $$;
SELECT define_view('v$rollname', 'usn:n=0 name:v30=SYSTEM con_id:n=3', 'SELECT 1');
SELECT define_view('v$rollstat', 'usn:n=0 extents:n=1 rssize:n=0 xacts:n gets:n=0 waits:n=0 status:v15=ONLINE con_id:n=3', 'SELECT count(*) AS xacts FROM sys."v$transaction"');
SELECT define_view('dba_rollback_segs', 'segment_name:v30=SYSTEM owner:v6=SYS tablespace_name:v30=SYSTEM segment_id:n=0 file_id:n=1 status:v16=ONLINE', 'SELECT 1');
SELECT define_view('dba_undo_extents', 'owner:v3? segment_name:v30? tablespace_name:v30? extent_id:n? file_id:n? block_id:n? bytes:n? blocks:n? status:v9?', 'SELECT 1 WHERE false');
SELECT define_view('v$undostat', 'begin_time:d end_time:d undotsn:n=2 undoblks:n? txncount:n maxquerylen:n maxconcurrency:n? ssolderrcnt:n=0 nospaceerrcnt:n=0 con_id:n=3', $$SELECT sys.to_oradate(pg_postmaster_start_time()) AS begin_time, sys.sysdate() AS end_time, (SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = current_database()) AS txncount, (SELECT coalesce(extract(epoch FROM max(now() - query_start)), 0)::int FROM sys.backends$ WHERE state = 'active') AS maxquerylen$$);

-- redo, archive and backups: this database archives nothing, and RMAN does not know it
SELECT define_view('v$log_history', 'recid:n? thread#:n? sequence#:n? first_change#:n? first_time:d? next_change#:n? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('v$archived_log', 'recid:n? name:v513? dest_id:n? thread#:n? sequence#:n? first_change#:n? first_time:d? next_change#:n? next_time:d? blocks:n? block_size:n? archived:v3? applied:v9? deleted:v3? status:v1? completion_time:d? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('v$archive_dest', 'dest_id:n=1 dest_name:v256=LOG_ARCHIVE_DEST_1 status:v9=INACTIVE binding:v9=OPTIONAL target:v16=PRIMARY destination:v256? error:v256? con_id:n=0', 'SELECT 1');
SELECT define_view('v$recovery_file_dest', 'name:v513? space_limit:n=0 space_used:n=0 space_reclaimable:n=0 number_of_files:n=0 con_id:n=0', 'SELECT 1');
SELECT define_view('v$recovery_area_usage', 'file_type:v20 percent_space_used:n=0 percent_space_reclaimable:n=0 number_of_files:n=0 con_id:n=0', $$SELECT unnest(ARRAY['CONTROL FILE', 'REDO LOG', 'ARCHIVED LOG', 'BACKUP PIECE', 'IMAGE COPY', 'FLASHBACK LOG', 'FOREIGN ARCHIVED LOG', 'AUXILIARY DATAFILE COPY']) AS file_type$$);
SELECT define_view('v$flash_recovery_area_usage', 'file_type:v20 percent_space_used:n percent_space_reclaimable:n number_of_files:n con_id:n', 'SELECT * FROM sys."v$recovery_area_usage"');
SELECT define_view('v$rman_backup_job_details', 'session_key:n? session_recid:n? start_time:d? end_time:d? input_bytes:n? output_bytes:n? status:v23? input_type:v13? elapsed_seconds:n? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('v$backup', 'file#:n status:v18=NOT~ACTIVE change#:n=0 time:d? con_id:n=3', 'SELECT "file#" FROM sys."v$datafile"');
SELECT define_view('v$recover_file', 'file#:n? online:v7? online_status:v7? error:v18? change#:n? time:d? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('v$database_block_corruption', 'file#:n? block#:n? blocks:n? corruption_change#:n? corruption_type:v9? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('dba_datapump_jobs', 'owner_name:v128? job_name:v128? operation:v30? job_mode:v30? state:v30? degree:n? attached_sessions:n? datapump_sessions:n?', 'SELECT 1 WHERE false');
SELECT define_view('dba_2pc_pending', 'local_tran_id:v22? global_tran_id:v169? state:v16? mixed:v3? fail_time:d? db_user:v128?', 'SELECT 1 WHERE false');

-- the alert log: what the database knows of itself; its programs' own words are in the server's journal
SELECT define_view('v$diag_info', 'name:v64 value:v512 con_id:n=0', $$SELECT * FROM (VALUES ('Diag Enabled', 'FALSE'), ('Active Problem Count', '0'), ('Active Incident Count', '0')) AS i(name, value)$$);
DO $$
DECLARE item text;
BEGIN
  FOREACH item IN ARRAY ARRAY['v$diag_alert_ext', 'x$dbgalertext'] LOOP
    PERFORM sys.define_view(item, 'originating_timestamp:z message_text:v2048 record_id:n component_id:v64=rdbms host_id:v64 message_type:n=5 message_level:n=16 con_id:n=0', $view$SELECT e.*, i.host_name AS host_id FROM sys."v$instance" i CROSS JOIN LATERAL (VALUES (1, pg_postmaster_start_time(), 'Starting the database'),
      (2, (SELECT max(backend_start) FROM pg_stat_activity WHERE backend_type = 'checkpointer'), 'Completed: ALTER DATABASE OPEN')) AS e(record_id, originating_timestamp, message_text)$view$);
  END LOOP;
END $$;
REVOKE ALL ON "x$dbgalertext" FROM PUBLIC;

-- jobs, patches, alerts, audit, services
SELECT define_view('dba_jobs_running', 'sid:n? job:n? failures:n? last_date:d? this_date:d? instance:n?', 'SELECT 1 WHERE false');
SELECT define_family('scheduler_job_run_details', 'owner', 'log_id:n? log_date:z? owner:v261? job_name:v261? status:v30? error#:n? req_start_date:z? actual_start_date:z? additional_info:v4000?', 'SELECT 1 WHERE false');
SELECT define_view('dba_autotask_client', 'client_name:v64 status:v8 consumer_group:v128? window_group:v128?', $$SELECT 'auto optimizer stats collection' AS client_name, CASE current_setting('autovacuum') WHEN 'on' THEN 'ENABLED' ELSE 'DISABLED' END AS status$$);
SELECT define_view('dba_server_registry', 'comp_id:v30 comp_name:v255 version:v30 status:v11 modified:v29 schema:v128', 'SELECT * FROM sys.dba_registry');
SELECT define_view('dba_registry_history', 'action_time:t? action:v30? namespace:v30? version:v30? id:n? comments:v255?', 'SELECT 1 WHERE false');
SELECT define_view('dba_registry_sqlpatch', 'patch_id:n? action:v15? status:v25? action_time:t? description:v100? source_version:v15? target_version:v15?', 'SELECT 1 WHERE false');
SELECT define_view('dba_hist_snapshot', 'snap_id:n? dbid:n? instance_number:n? begin_interval_time:t? end_interval_time:t? con_id:n?', 'SELECT 1 WHERE false');
SELECT define_view('dba_outstanding_alerts', 'sequence_id:n? reason_id:n? owner:v128? object_name:v513? object_type:v64? reason:v4000? time_suggested:z? creation_time:z? suggested_action:v4000? message_type:v12?', 'SELECT 1 WHERE false');
SELECT define_view('dba_alert_history', 'sequence_id:n? reason_id:n? owner:v128? object_name:v513? object_type:v64? reason:v4000? time_suggested:z? creation_time:z? suggested_action:v4000? message_type:v12? resolution:v7?', 'SELECT 1 WHERE false');
SELECT define_view('dba_audit_trail', 'os_username:v255? username:v128? userhost:v128? timestamp:d? owner:v128? obj_name:v128? action:n? action_name:v28? sessionid:n? returncode:n?', 'SELECT 1 WHERE false');
SELECT define_view('dba_audit_session', 'os_username:v255? username:v128? userhost:v128? timestamp:d? action_name:v28? logoff_time:d? sessionid:n? returncode:n?', 'SELECT 1 WHERE false');
SELECT define_view('unified_audit_trail', 'event_timestamp:t? dbusername:v128? os_username:v128? userhost:v128? action_name:v64? object_schema:v128? object_name:v128? return_code:n? sql_text:c?', 'SELECT 1 WHERE false');
REVOKE ALL ON unified_audit_trail FROM PUBLIC;
GRANT SELECT ON unified_audit_trail TO select_catalog_role;
SELECT define_view('dba_services', 'service_id:n name:v64 name_hash:n? network_name:v512 creation_date:d enabled:v3=NO pdb:v128 con_id#:n=3', 'SELECT s.*, s.con_name AS pdb FROM sys."v$services" s');
SELECT define_view('v$active_services', 'service_id:n name:v64 network_name:v512 creation_date:d con_name:v128 pdb:v128 con_id:n', 'SELECT s.*, s.con_name AS pdb FROM sys."v$services" s');
SELECT define_view('v$nls_valid_values', 'parameter:v64 value:v64 isdeprecated:v5=FALSE con_id:n=0', $$SELECT parameter, value FROM sys.nls$ AS n WHERE parameter IN ('NLS_LANGUAGE', 'NLS_TERRITORY', 'NLS_SORT', 'NLS_CHARACTERSET')$$);
