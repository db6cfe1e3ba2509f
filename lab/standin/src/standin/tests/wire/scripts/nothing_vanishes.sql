# PL/SQL Language Reference, "Predefined Exceptions"; SQL Language Reference, "Datetime Functions" and CREATE TABLE.

## a lookup that finds nothing is NULL in every row of a long result
create function f(i number) return number is n number; begin select 1 into n from dual where i <> 1300; return n; end;
select count(*), count(x) from (select f(level) x from dual connect by level <= 2000)
--> [(2000, 1999)]
declare n number; begin n := f(1300); end;
--! ORA-01403

## a package's lookup is NULL in changes, views and a program's queries
create package p is function f(i number) return number; end;
create package body p is function f(i number) return number is n number; begin select 7 into n from dual where i = 1; return n; end; end;
create table t (a number, b number)
insert into t values (2, p.f(2))
insert into t select 1, p.f(3) from dual
update t set b = p.f(a)
create view v as select a, b, p.f(a) c from t
select * from v order by a
--> [(1, 7, 7), (2, None, None)]
declare n number := 5; begin select p.f(2) into n from dual; dbms_output.put_line(nvl(n, -1)); end;
--= -1

## between functions NO_DATA_FOUND is still an exception
create function low return number is begin raise no_data_found; end;
create function careful return number is begin return low; exception when no_data_found then return -1; end;
create function careless return number is begin return nvl(low, 5); end;
select careful, careless, low from dual
--> [(-1, None, None)]

## a missing element, and a lookup in a declaration or a handler, are NULL too
create function f return number is type t is table of number index by pls_integer; l t; begin return l(1); end;
create function g return number is n number := f; begin return 1; end;
create function h return number is n number; begin return 1 / 0; exception when zero_divide then select 1 into n from dual where 1 = 0; return n; end;
select f, g, h from dual
--> [(None, None, None)]

## other errors of a function still fail the query
create function f return number is n number; begin select level into n from dual connect by level < 3; return n; end;
select f from dual
--! ORA-01422

## NO_DATA_FOUND in a trigger fails the change
create table t (a number)
create trigger r before insert on t for each row begin select 1 into :new.a from dual where 1 = 0; end;
begin insert into t values (1); exception when no_data_found then dbms_output.put_line('none'); end;
--= none

## a materialized view keeps its rows when its package is replaced or dropped
create package p is function f return number; end;
create package body p is function f return number is begin return 1; end; end;
create materialized view m as select p.f x from dual
create or replace package p is function f(i number default 2) return number; end;
select x from m
--> [(1,)]
create or replace package body p is function f(i number default 2) return number is begin return i; end; end;
begin dbms_mview.refresh('M'); end;
drop package p
select x from m
--> [(2,)]

## views on views keep their grants and comments when their function goes and comes back
create function f return number is begin return 1; end;
create view v as select f() x from dual
create view w as select x from v
grant select on w to zz_other
comment on table w is 'kept'
drop function f
select object_name, status from user_objects order by 1
--> [('V', 'INVALID'), ('W', 'INVALID')]
select * from w
--! ORA-04063
create function f return varchar2 is begin return 'one'; end;
grant execute on f to zz_other
select comments from user_tab_comments where table_name = 'W'
--> [('kept',)]
@zz_other
select x from zz_owner.w
--> [('one',)]

## a view outlives a function that does not compile
create function f return number is begin return 1; end;
create view v as select f() x from dual
create or replace function f return number is begin return 1 end;
--? PLS-00103
select x from v
--! ORA-04063
create or replace function f return number is begin return 2; end;
select x from v
--> [(2,)]

## a virtual column, which a new package would take with it, is refused
create package p is function f(i number) return number deterministic; end;
create package body p is function f(i number) return number deterministic is begin return i * 2; end; end;
create table t (a number, b number generated always as (p.f(a)) virtual)
--! ORA-03001.*virtual column

## another user's temporary table does not hide a table
@zz_other
create global temporary table t (a number) on commit preserve rows
grant select, insert on t to zz_owner
@zz_owner
create table t (a number)
@zz_owner
insert into t values (1)
insert into zz_other.t values (2)
commit
select (select sum(a) from t), (select sum(a) from zz_other.t) from dual
--> [(1, 2)]
@zz_owner
select (select sum(a) from t), (select sum(a) from zz_other.t) from dual
--> [(1, None)]

## temporary tables of one name and two owners are two tables
@zz_other
create global temporary table t (a number)
create function f return number is n number; begin select count(*) into n from t; return n; end;
grant execute on f to zz_owner
@zz_owner
create global temporary table t (b number)
insert into t values (1)
select zz_other.f, count(b) from t
--> [(0, 1)]

## a caller's temporary table does not replace the table of a program
@zz_other
create table allowed (name varchar2(30))
create function f return number is n number; begin select count(*) into n from allowed; return n; end;
grant execute on f to zz_owner
@zz_owner
create global temporary table allowed (name varchar2(30))
grant select on allowed to public
insert into allowed values ('me')
select zz_other.f from dual
--> [(0,)]

## every clock stands still during a statement
create table t (a timestamp default systimestamp, b timestamp, c timestamp)
insert into t (b, c) select localtimestamp, current_timestamp from dual connect by level <= 300
select count(distinct a), count(distinct b), count(distinct c) from t
--> [(1, 1, 1)]
update t set b = systimestamp, c = systimestamp
select count(distinct b), count(*) from t where b = c
--> [(1, 300)]

## the clock moves between the statements of a program
create table t (a timestamp, b timestamp default systimestamp)
begin for i in 1 .. 3 loop insert into t (a) select systimestamp from dual connect by level <= 50; dbms_session.sleep(0.01); end loop; end;
select count(distinct a), count(distinct b) from t
--> [(3, 3)]
declare a timestamp := systimestamp; b timestamp; begin dbms_session.sleep(0.01); b := systimestamp; if b > a then dbms_output.put_line('later'); end if; end;
--= later

## a rule does not go with one of its columns
create table p (a number constraint pk primary key, b number, c number, constraint u unique (b, c))
create table t (a number references p)
create table x (a number references t)
--! ORA-02268
drop index pk
--! ORA-02429
alter table p rename column a to b
--! ORA-00957
alter table p drop column a
--! ORA-12992
alter table p drop column b
--! ORA-12991
alter table t drop column a
--! ORA-12983
alter table p drop column b cascade constraints
select constraint_name from user_constraints where table_name = 'P'
--> [('PK',)]

## a cursor keeps its rows across COMMIT and ROLLBACK, in every call
create table t as select level a, date '2026-01-01' + level d, '"x' || level s from dual connect by level <= 3
create procedure p is cursor c is select * from t order by a; r t%rowtype; begin open c; loop fetch c into r; exit when c%notfound; if r.a = 1 then rollback; else commit; end if; dbms_output.put_line(to_char(r.d, 'dd') || r.s); exit when r.a = 3; end loop; end;
begin p; p; end;
--= 02"x1
--= 03"x2
--= 04"x3
--= 02"x1
--= 03"x2
--= 04"x3

## rejected rows land in the error log, and stay there after a rollback
create table t (a number primary key, s varchar2(2) not null, d date)
begin dbms_errlog.create_error_log('t'); end;
insert into t select mod(level, 4), decode(level, 2, null, 3, 'long', 'ok'), sysdate from dual connect by level <= 5 log errors ('load') reject limit unlimited
select a from t order by a
--> [(0,), (1,)]
rollback
insert into t (a, s) values (7, null) log errors
--! ORA-01400
select ora_err_number$, ora_err_tag$, a from err$_t order by 1, 3
--> [(1, 'load', '1'), (1400, 'load', '2'), (1400, None, '7'), (12899, 'load', '3')]

## what an autonomous trigger has written outlives the rollback
create table t (a number, d date)
create table log (what varchar2(30))
create trigger note before insert or delete on t for each row declare pragma autonomous_transaction; begin insert into log values (user || :old.a || '>' || :new.a); commit; if inserting then :new.a := :new.a + 1; end if; end;
insert into t values (1, sysdate)
delete from t
rollback
select what from log order by 1
--> [('ZZ_OWNER2>',), ('ZZ_OWNER>1',)]

## a temporary table that has rows is not dropped
create global temporary table t (a number) on commit preserve rows
insert into t values (1)
drop table t
--! ORA-14452
truncate table t
drop table t

## a definition in a block commits what went before it, and nothing is done twice
create table t (a number primary key)
create table log (a number)
create procedure note is pragma autonomous_transaction; begin insert into log values (1); commit; end;
begin note; insert into t values (1); execute immediate 'create table u (a number)'; insert into t values (2); insert into t values (2); end;
--! ORA-00001
rollback
select (select sum(a) from t), (select count(*) from u), (select count(*) from log) from dual
--> [(1, 0, 1)]
create trigger g after insert on t begin execute immediate 'truncate table log'; end;
insert into t values (3)
--! ORA-04092

## a loop that commits every second row counts its rows, and handles a commit that fails
create table p (a number primary key)
create table c (a references p deferrable initially deferred)
insert into p select level from dual connect by level <= 2
declare cursor k is select level n from dual connect by level <= 4; begin for r in k loop insert into c values (r.n); if mod(k%rowcount, 2) = 0 then commit; end if; end loop; exception when others then dbms_output.put_line(sqlcode); end;
--= -2091
select count(*) from c
--> [(2,)]

## no text is cut to fit an element, a field or a package's variable
create table t (s varchar2(3))
create type o as object (s varchar2(3))
create type l as table of varchar2(3)
create package k is g varchar2(3); h t.s%type; type i is table of t.s%type index by pls_integer; type n is table of varchar2(3); type r is table of t%rowtype; end;
begin k.g := 'long'; end;
--! ORA-06502
begin k.h := 'long'; end;
--! ORA-06502
declare v k.i; begin v(1) := 'long'; end;
--! ORA-06502
declare v k.n := k.n('long'); begin null; end;
--! ORA-06502
declare v l := l('a'); begin v(1) := 'long'; end;
--! ORA-06502
declare v o := o('long'); begin null; end;
--! ORA-06502
declare v k.n; begin select 'long' bulk collect into v from dual; end;
--! ORA-06502|ORA-12899
declare v k.r; begin select 'long' bulk collect into v from dual; end;
--! ORA-06502
declare v k.r; begin k.h := 123; select k.h bulk collect into v from dual; dbms_output.put_line(v(1).s); end;
--= 123

## a loop may go back to a savepoint after it has committed
create table t (a number)
begin for r in (select level n from dual connect by level <= 4) loop savepoint s; insert into t values (r.n); if mod(r.n, 2) = 0 then rollback to s; else commit; end if; end loop; end;
select a from t order by a
--> [(1,), (3,)]

## a cursor keeps its moment while the program runs other statements
declare cursor c is select systimestamp as at from dual connect by level <= 99; a timestamp with time zone; b a%type; n number; begin open c; fetch c into a; select 1 into n from dual; fetch c into b; close c; if a <> b then raise value_error; end if; a := null; for r in c loop a := nvl(a, r.at); select 1 into n from dual; if a <> r.at then raise zero_divide; end if; end loop; end;

## a handler hears that a change through a join is missing here, and that a read-only view refuses one
create table t (a number primary key, b number)
create view j as select t.b from t join t u on u.a = t.a
create view r as select b from t with read only
begin update j set b = 1; exception when others then dbms_output.put_line(sqlcode); begin update r set b = 1; exception when others then dbms_output.put_line(sqlcode); end; end;
--= -3001
--= -42399
