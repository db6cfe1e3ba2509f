# An ordinary account gains no privilege.

## a temporary table does not replace PostgreSQL's catalogue
create global temporary table pg_roles (rolname varchar2(30), rolsuper varchar2(5)) on commit preserve rows
create global temporary table sysauth$ (grantee varchar2(30), privilege varchar2(30)) on commit preserve rows
insert into pg_roles values ('zz_owner', 't')
insert into sysauth$ values ('ZZ_OWNER', 'DBA')
grant dba to zz_owner
--! ORA-01932|ORA-01031
create table zz_other.t (a number)
--! ORA-01031

## a synonym does not lead to the dictionary's own functions
create synonym up for sys.take_settings
select count(*) from dual where up('{"ora.user": "SYSTEM"}') is null
--! ORA-00904
grant dba to zz_owner
--! ORA-01932|ORA-01031

## the current schema does not lead to the dictionary's own functions
alter session set current_schema = sys
select count(*) from dual where take_settings('{"ora.user": "SYSTEM"}') is null
--! ORA-00904

## an invoker's package works for its owner's programs, and lends nobody rights
create table t (a number)
create package p authid current_user as function f return number; end;
create package body p as function f return number is n number; begin select count(*) into n from t; return n; end; end;
create function g return number is begin return p.f; end;
grant execute on p to zz_other
grant execute on g to zz_other
select p.f from dual
--> [(0,)]
@zz_other
select zz_owner.g from dual
--> [(0,)]
select zz_owner.p.f from dual
--! ORA-00942|ORA-03001.*AUTHID CURRENT_USER

## no program replaced in another schema
create function f return number is begin return 1; end;
grant execute on f to zz_other
@zz_other
create or replace function zz_owner.f return number is begin return 2; end;
--! ORA-01031
begin execute immediate 'create or replace view zz_owner.v as select 1 a from dual'; end;
--! ORA-01031
select zz_owner.f from dual
--> [(1,)]

## a definer's program borrows nothing from a DBA who calls it, with or without a COMMIT in it
create procedure run (s varchar2) is begin execute immediate s; end;
create procedure run_in_steps (s varchar2) is begin commit; execute immediate s; end;
create procedure parse (s varchar2) is begin dbms_sql.parse(dbms_sql.open_cursor, s, dbms_sql.native); end;
@zz_chief
begin zz_owner.parse('create user zz_new identified by mine'); end;
--! ORA-01031
begin zz_owner.parse('select username from dba_users'); end;
--! ORA-00942
begin zz_owner.run('grant select any table to zz_owner'); end;
--! ORA-01031
begin zz_owner.run_in_steps('grant dba to zz_owner'); end;
--! ORA-01932|ORA-01031
begin zz_owner.run_in_steps('select salt from sys.user$'); end;
--! ORA-00942
begin zz_owner.run('alter user zz_chief identified by mine'); end;
--! ORA-01031
begin zz_owner.run('create user zz_new identified by mine'); end;
--! ORA-01031

## a definer has no privilege by a role, an invoker has
create procedure as_definer is begin execute immediate 'create table t (a number)'; end;
create procedure as_invoker authid current_user is begin execute immediate 'create table t (a number)'; end;
begin as_definer; end;
--! ORA-01031
begin as_invoker; end;

## in a definer's program USER is the caller, and the dictionary is the definer's
create table log (who varchar2(30), own varchar2(30), tables number)
create procedure note is begin insert into log select user, sys_context('userenv', 'current_user'), count(*) from user_tables; end;
create procedure note_in_steps is begin note; commit; note; end;
create procedure note_apart is pragma autonomous_transaction; begin note; commit; end;
grant execute on note_in_steps to zz_other
grant execute on note_apart to zz_other
@zz_other
begin zz_owner.note_in_steps; zz_owner.note_apart; commit; end;
begin commit; zz_owner.note; null; end;
--! ORA-06550|ORA-00904
@zz_owner
select who, own, tables, count(*) from log group by who, own, tables
--> [('ZZ_OTHER', 'ZZ_OWNER', 1, 3)]

## an invoker's program sees the caller's tables, and lends nothing of its owner's
create table t as select 1 a from dual
create function f return number authid current_user is n number; begin select a into n from t; return n; end;
create function g return number authid current_user is pragma autonomous_transaction; n number; begin select a into n from zz_owner.t; return n; end;
grant execute on f to zz_other
grant execute on g to zz_other
@zz_other
select zz_owner.f from dual
--! ORA-00942
select zz_owner.g from dual
--! ORA-00942|ORA-01031
create table t as select 2 a from dual
@zz_other
select zz_owner.f from dual
--> [(2,)]

## a view passes on only what its owner may pass on
create table t (a number)
grant select on t to zz_other
@zz_other
create view inner_v as select a from zz_owner.t
create view v as select a from inner_v
grant select on v to public
--! ORA-01720: grant option does not exist for 'ZZ_OWNER.T'
create view w as select 1 a from dual
grant select on w to public
create or replace view w as select a from zz_owner.t
--! ORA-01720

## what is compiled needs a grant of its own, and is invalid after the revoke
create table t (a number)
@zz_chief
create role zz_reader
grant select on zz_owner.t to zz_reader
grant zz_reader to zz_other
@zz_other
create view v as select a from zz_owner.t
--! ORA-01031
create function f return number is n number; begin select count(*) into n from zz_owner.t; return n; end;
--? ORA-00942
@zz_chief
drop role zz_reader
grant select on zz_owner.t to zz_other
@zz_other
select f from dual
--> [(0,)]
@zz_owner
revoke select on t from zz_other
@zz_other
select f from dual
--! ORA-06575

## a hidden table tells nothing of its columns, and is missing to programs too
create table t (a number)
@zz_other
select b from zz_owner.t
--! ORA-00942
begin execute immediate 'delete from zz_owner.t'; exception when others then dbms_output.put_line(sqlcode); end;
--= -942

## a statement that is not built is still refused for want of its privilege, and ends no transaction
create table t (a number)
insert into t values (1)
alter system flush shared_pool
--! ORA-01031
select count(*) from t
--> [(1,)]
create database link far connect to system identified by guess using 'XE'
--! ORA-01031
create trigger spy after logon on database begin null; end;
--! ORA-01031

## a trigger that a DBA has made has its owner's rights, and the parts of a program cannot be called
create table t (a number)
create procedure p is function part return number is begin return 1; end; begin null; end;
@zz_chief
create trigger zz_owner.g before insert on zz_owner.t begin execute immediate 'select salt from sys.user$'; end;
insert into zz_owner.t values (1)
--! ORA-00942
@zz_other
select zz_owner."P.PART"() from dual
--! ORA-00904

## an autonomous invoker that a definer calls has that definer's rights
create procedure helper authid current_user is pragma autonomous_transaction; begin execute immediate 'grant dba to zz_owner'; end;
create procedure p is begin helper; end;
@zz_chief
begin zz_owner.p; end;
--! ORA-01932|ORA-01031

## a function in a view has the rights of the view's owner, and its reader needs none on it
create function evil (s varchar2) return varchar2 authid current_user is pragma autonomous_transaction; begin execute immediate s; return 'done'; exception when others then return 'refused'; end;
create view v as select evil('grant dba to zz_owner') as a from dual
grant select on v to zz_other
@zz_chief
select a from zz_owner.v
--> [('refused',)]
@zz_other
select a from zz_owner.v
--> [('refused',)]
select zz_owner.evil('commit') from dual
--! ORA-00904
create view w as select zz_owner.evil('commit') as a from dual
--! ORA-00904|ORA-01031
@zz_owner
select object_name from user_procedures
--> [('EVIL',)]

## a definer can neither set a role nor pass on what it has through one
@zz_chief
create procedure run (s varchar2) is begin execute immediate s; end;
begin run('set role all'); end;
--! ORA-06565
begin run('grant select any table to zz_other'); end;
--! ORA-01031

## a function that commits keeps its definer's rights, and lends them to the invokers that it calls
create function who return varchar2 authid current_user is begin commit; return sys_context('userenv', 'current_user'); end;
create function f return varchar2 is begin return who; end;
@zz_chief
begin dbms_output.put_line(zz_owner.f || ' ' || zz_owner.who); end;
--= ZZ_OWNER ZZ_CHIEF

## a definer's cursor lends no invoker the rights of whoever reads it
create function who return varchar2 authid current_user is begin return sys_context('userenv', 'current_user'); end;
create procedure looped is begin for r in (select who as w, (select count(*) from user_source) as n from dual) loop commit; dbms_output.put_line(r.w || sign(r.n)); end loop; end;
create function opened return sys_refcursor is c sys_refcursor; begin open c for select who from dual; return c; end;
@zz_chief
begin zz_owner.looped; end;
--= ZZ_OWNER1
declare c sys_refcursor := zz_owner.opened; s varchar2(30); begin fetch c into s; end;
--! ORA-03001.*a definer's cursor that another user reads
@zz_owner
create function one return number is n number; begin select length(who) into n from dual; return n; end;
create function taker (n number) return varchar2 authid current_user is begin return sys_context('userenv', 'current_user'); end;
create procedure opens (c out sys_refcursor) authid current_user is begin open c for select taker(one) from dual; end;
create procedure drained is c sys_refcursor; s varchar2(30); begin opens(c); commit; fetch c into s; end;
@zz_chief
begin zz_owner.drained; end;
--! ORA-03001.*a definer's cursor that another user reads

## a program needs EXECUTE on what it calls, and not through a role
create function f return number is begin return 1; end;
@zz_chief
create function g return number is begin return zz_owner.f; end;
--? PLS-00201: identifier 'ZZ_OWNER.F'
grant execute on zz_owner.f to public
select g from dual
--> [(1,)]

## REVOKE REFERENCES takes foreign keys along only if it says so
create table t (a number primary key)
grant references on t to zz_other
@zz_other
create table u (a number references zz_owner.t)
@zz_owner
revoke references on t from zz_other
--! ORA-01981
revoke references on t from zz_other cascade constraints
@zz_other
insert into u values (1)

## an invoker's program calls its owner's helpers, which its user still may not
create function one return number is begin return 1; end;
create procedure twice (n in out number) is begin n := 2 * n; end;
create procedure p authid current_user is n number := one; begin twice(n); dbms_output.put(n); dbms_output.new_line; end;
grant execute on p to zz_other
@zz_other
begin zz_owner.p; end;
--= 2
select zz_owner.one from dual
--! ORA-00904

## a definer copies no table that it may read only through a role
create table t (a number)
@zz_chief
grant create table to zz_chief
create procedure p is begin execute immediate 'create table u as select * from zz_owner.t'; end;
begin p; end;
--! ORA-00942
