# Database Development Guide, "Understanding Schema Object Dependency"; SQL Language Reference, ALTER TABLE and CREATE VIEW.

## a specification with a routine more leaves only its body invalid
create package p is procedure a; end;
create package body p is procedure a is begin null; end; end;
create or replace package p is procedure a; function b return number; end;
select object_type, status from user_objects order by 1
--> [('PACKAGE', 'VALID'), ('PACKAGE BODY', 'INVALID')]
begin p.a; end;
--! ORA-04063
create or replace package body p is procedure a is begin null; end; function b return number is begin return 1; end; end;
select p.b from dual
--> [(1,)]

## a package that uses another's types outlives its replacement
create package a is type r is record (x number); type l is table of r index by pls_integer; end;
create package b is function f(i a.r) return number; function g return number; end;
create package body b is function f(i a.r) return number is begin return i.x; end; function g return number is v a.l; begin v(1).x := 4; return f(v(1)); end; end;
create function h(i a.r) return number is begin return i.x; end;
create or replace package a is type r is record (w date, x number); type l is table of r index by pls_integer; end;
declare v a.r; begin v.x := 1; dbms_output.put_line(b.g + h(v)); end;
--= 5

## a replaced routine keeps its grants, whatever its parameters become
create function f(a number) return number is begin return a; end;
grant execute on f to zz_other
create view v as select f(1) x from dual
create or replace function f(b number, c varchar2 default 'x') return varchar2 is begin return b || c; end;
select x from v
--> [('1x',)]
@zz_other
select zz_owner.f(2) from dual
--> [('2x',)]

## a whole script runs twice
create table t (id number, n number)
create or replace package p is cursor c is select * from t; procedure put(r t%rowtype); end;
create or replace package body p is procedure put(r t%rowtype) is begin insert into t values r; update t set row = r where id = r.id; end; end;
grant execute on p to zz_other
create or replace package p is cursor c is select * from t; procedure put(r t%rowtype); end;
declare r t%rowtype; begin r.id := 1; p.put(r); end;
create or replace package body p is procedure put(r t%rowtype) is begin insert into t values r; end; end;
select count(*) from user_objects where status <> 'VALID'
--> [(0,)]

## a replaced view may have other columns
create view v as select 1 a, 2 b from dual
create view w as select b from v
grant select on v to zz_other
create or replace view v as select 'x' b from dual
select * from w
--> [('x',)]
create or replace view v as select 3 c from dual
select * from w
--! ORA-04063
@zz_other
select c from zz_owner.v
--> [(3,)]

## columns are widened under views, triggers and materialized views
create table t (a number(3), b varchar2(2))
insert into t values (1, 'x')
create view v as select * from t
create view w as select a, b from v
create materialized view m as select a from t
create trigger r before update of b on t for each row when (new.a > 0) begin :new.a := 12345; end;
alter table t modify (a number(9), b varchar2(9))
update t set b = 'longer'
select w.*, m.a from w, m
--> [(12345, 'longer', 1)]
select data_precision from user_tab_columns where table_name = 'W' and column_name = 'A'
--> [(9,)]

## a view's trigger outlives a change of its table
create table t (a varchar2(2))
create view v as select a from t
create trigger r instead of insert on v begin insert into t values (upper(:new.a)); end;
alter table t modify a varchar2(9)
insert into v values ('longer')
select a from t
--> [('LONGER',)]

## only the views that name a dropped column become invalid
create table t (a number, b number)
create view va as select a from t
create view vb as select b from t
alter table t drop column b
select object_name, status from user_objects where object_type = 'VIEW' order by 1
--> [('VA', 'VALID'), ('VB', 'INVALID')]
select count(*) from vb where 1 = 0
--! ORA-04063
alter table t add b date
select count(*) from vb
--> [(0,)]

## a view follows the name of its table, not the table
create table t (a number)
insert into t values (1)
create view v as select a from t
rename t to t_old
select a from v
--! ORA-04063
create table t as select 2 a from dual
select a from v
--> [(2,)]
drop table t cascade constraints
insert into v values (1)
--! ORA-04063
alter table t_old rename to t
alter view v compile
select a from v
--> [(1,)]

## the star of a view means the columns that there were
create table t (a varchar2(1))
insert into t values ('x')
create view v as select * from t
alter table t add b number
alter table t modify a varchar2(5)
select * from v
--> [('x',)]
alter table t rename column a to c
select * from v
--! ORA-04063

## a forced view waits for its table and keeps its text
create force view v (x) as select  a from t
--? ORA-00942
create table t as select 1 a from dual
select x, text from v, user_views
--> [(1, 'select  a from t')]
drop view v
select count(*) from user_objects where object_name = 'V'
--> [(0,)]

## a change that fails leaves the views as they were
create table t (a varchar2(5))
insert into t values ('12345')
create view v as select a from t
alter table t modify a varchar2(2)
--! ORA-01441
select a from v
--> [('12345',)]

## dynamic DDL treats views alike
create table t (a varchar2(1), b number)
create view v as select a from t
create view w as select b from t
begin execute immediate 'alter table t modify a varchar2(5)'; execute immediate 'alter table t rename column b to c'; end;
insert into v values ('12345')
select * from w
--! ORA-04063

## a program becomes invalid with its column and valid with it
create table t (a number)
create procedure p is begin update t set a = 1; end;
alter table t rename column a to b
select status from user_objects where object_name = 'P'
--> [('INVALID',)]
begin p; end;
--! PLS-00905
alter table t add a number
begin p; end;
select status from user_objects where object_name = 'P'
--> [('VALID',)]

## a variable grows with the column whose type it has
create table t (a varchar2(2))
create function f return varchar2 is v t.a%type; begin select max(a) into v from t; return v; end;
select f from dual
alter table t modify a varchar2(9)
insert into t values ('longer')
select f from dual
--> [('longer',)]

## a caller becomes invalid when a parameter is added
create procedure a(x number) is begin null; end;
create procedure b is begin a(1); end;
create or replace procedure a(x number, y number) is begin null; end;
alter procedure b compile
--? PLS-00306
drop procedure b
drop procedure a
drop package a
--! ORA-04043
select count(*) from user_source
--> [(0,)]

## a table is dropped and created again under its programs
create table t (a number)
create function f(r t%rowtype) return number is begin return r.a; end;
create package p is v t.a%type; function g return number; end;
create package body p is function g return number is r t%rowtype; begin r.a := 3; return f(r); end; end;
grant execute on f to zz_other
grant execute on p to zz_other
drop table t
select count(*) from user_objects where status = 'INVALID'
--> [(3,)]
create table t (b date, a number)
select count(*) from user_tab_privs
--> [(2,)]
@zz_other
select zz_owner.p.g from dual
--> [(3,)]

## another user's view follows a table through a synonym
create table t (a varchar2(1))
grant select on t to zz_other
@zz_other
create synonym s for zz_owner.t
create view v as select a from s
@zz_owner
alter table t modify a varchar2(5)
alter table t rename column a to b
@zz_other
select * from v
--! ORA-04063
@zz_owner
alter table t rename column b to a
@zz_other
select count(*) from v
--> [(0,)]

## a disabled trigger stays disabled, and follows its table
create table t (a number)
create trigger r before insert on t for each row begin :new.a := 9; end;
alter trigger r disable
alter table t add b number
rename t to u
insert into u (a) values (1)
alter trigger r enable
insert into u (a) values (1)
select sum(a) from u
--> [(10,)]
alter table u rename column a to c
insert into u (c) values (1)
--! ORA-04098

## a package without its body compiles into views and fails when it is called
create package p is function f return number; end;
create view v as select p.f x from dual
create package body p is function f return number is begin return 1; end; end;
drop package body p
select x from v
--! ORA-04067
begin execute immediate 'create package body p is function f return number is begin return 2; end; end;'; end;
select x from v
--> [(2,)]

## types and a pipelined function twice
create or replace type n is table of number;
create or replace function f return n pipelined is begin pipe row (1); return; end;
create or replace view v as select column_value c from table(f())
create or replace type n is table of number;
create or replace function f return n pipelined is begin pipe row (2); return; end;
select c from v
--> [(2,)]

## an object type under a package twice
create or replace type o as object (a number);
create or replace package p as function f return o; end;
create or replace package body p as function f return o is begin return o(1); end; end;
create or replace type o as object (a number);
create or replace package p as function f return o; end;
create or replace package body p as function f return o is begin return o(2); end; end;
declare x o := p.f; begin dbms_output.put_line(x.a); end;
--= 2

## a type that a table uses stays, and so do the programs that use it
create type n is table of number;
create function f return n is begin return n(1); end;
create table t (a n) nested table a store as s
create or replace type n is table of date;
--! ORA-02303
select column_value from table(f())
--> [(1,)]
grant execute on f to zz_other
drop table t
drop type n
select status from user_objects where object_name = 'F'
--> [('INVALID',)]
create type n is table of number;
@zz_other
select column_value from table(zz_owner.f())
--> [(1,)]
create or replace type zz_owner.n is table of date;
--! ORA-01031

## the columns of a dropped primary key take NULL again
create table t (a number, b number not null, c number, constraint k primary key (a, b))
alter table t rename column a to d
alter table t drop primary key
alter table t add primary key (c)
alter table t drop primary key
insert into t values (null, 1, null)
insert into t values (1, null, 1)
--! ORA-01400

## what is there already has its error
create table t (a number constraint k primary key)
create sequence s
create index i on t (a, 1)
create sequence s
--! ORA-00955
alter table t add a number
--! ORA-01430
alter table t add constraint k primary key (a)
--! ORA-02260
create procedure t is begin null; end;
--! ORA-00955

## swapped names are followed, and a trigger breaks
create table t (a number, b number)
insert into t values (1, 2)
create view v as select a from t
create trigger g before insert on t for each row begin :new.b := 0; end;
alter table t rename column a to c
alter table t rename column b to a
select a from v
--> [(2,)]
insert into t values (1, 1)
--! ORA-04098

## the rows of functions without parentheses follow their type
create type tt as table of number
create function f return tt pipelined is begin pipe row(1); return; end;
create view v as select a.column_value c from table(f) a, table(f) b
create or replace type tt as table of varchar2(9)
select * from v
--> [('1',)]

## a new body begins with new variables
create package k as function n return number; end;
create package body k as c number := 0; function n return number is begin c := c + 1; return c; end; end;
select k.n from dual
--> [(1,)]
create or replace package body k as c number := 10; function n return number is begin c := c + 1; return c; end; end;
select k.n from dual
--> [(11,)]

## a synonym outlives its table, and no view replaces a table
create table t (a number)
create synonym s for t
create or replace view t as select 1 a from dual
--! ORA-00955
drop table t
select * from s
--! ORA-00980

## a DATE with values becomes a TIMESTAMP
create table t as select date '2026-01-02' d from dual
alter table t modify (d timestamp(3))
select to_char(d, 'yyyy-mm-dd ff3') from t
--> [('2026-01-02 000',)]

## a view keeps its trigger when its table changes, and loses it when it is replaced
create table t (a number)
create view v as select a + 1 b from t
create trigger g instead of insert on v begin insert into t (a) values (:new.b); end;
alter table t add (c number)
insert into v values (1)
create or replace view v as select a + 2 b from t
select count(*) from user_triggers
--> [(0,)]
