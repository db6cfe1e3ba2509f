## a package's variables and the lines of output outlive a failure, handled or not
create package k is n number := 0; procedure fail; end;
create package body k is procedure fail is begin n := n + 1; dbms_output.put_line('try ' || n); raise_application_error(-20001, 'no'); end; end;
begin k.fail; end;
--! ORA-20001
begin k.fail; exception when others then dbms_output.put_line(k.n); end;
--= try 1
--= try 2
--= 2

## a call that is run again in steps changes a package's variable once, and takes each number once
create table t (a number)
create sequence s
create package k is n number := 0; end;
create procedure p is begin for i in 1 .. 2 loop insert into t values (s.nextval); commit; end loop; end;
begin k.n := k.n + 1; dbms_output.put_line('once'); p; dbms_output.put_line(k.n); end;
--= once
--= 1
select a from t order by a
--> [(1,), (2,)]

## a package whose initialisation has failed tries it again
create table t (a number)
create package k is function f return number; end;
create package body k is n number; function f return number is begin return n; end; begin select a into n from t; end;
declare n number; begin n := k.f; end;
--! ORA-01403
insert into t values (7)
select k.f from dual
--> [(7,)]

## the changes of a failed call stay if its caller handles the error, and only then
create table t (a number primary key)
create procedure p (n number) is begin insert into t values (n); insert into t values (n); end;
create function f (n number) return number is begin p(n); return 0; exception when dup_val_on_index then return -1; end;
begin p(1); end;
--! ORA-00001
begin p(2); exception when dup_val_on_index then null; end;
begin dbms_output.put_line(f(3)); end;
--= -1
begin begin p(4); exception when others then raise; end; exception when others then null; end;
select a from t order by a
--> [(2,), (3,), (4,)]

## where they cannot be kept, that is said
create table t (a number primary key)
create table u (a number)
create procedure p is begin insert into t values (1); insert into t values (1); end;
create trigger g before insert on u begin p; exception when others then null; end;
insert into u values (1)
--! ORA-03001.*keeping the changes of a failed call

## a statement that fails takes its trigger's changes along
create table t (a number primary key)
create table u (a number)
create trigger g before insert on t for each row begin insert into u values (:new.a); end;
begin insert into t values (1); insert into t values (1); exception when dup_val_on_index then null; end;
select count(*) from u
--> [(1,)]

## an error that an inner handler does not want reaches the outer one
create table t (a number)
declare n number; begin insert into t values (1); begin n := 1 / 0; exception when no_data_found then null; end; n := 2; exception when zero_divide then dbms_output.put_line('outer'); end;
--= outer
select a from t
--> [(1,)]

## a handler can close the cursor of its block
declare cursor c is select 1 from dual; n number; begin open c; fetch c into n; raise no_data_found; exception when no_data_found then close c; end;

## FORALL … SAVE EXCEPTIONS keeps its good rows in a program that commits
create table t (a number primary key)
declare v sys.odcinumberlist := sys.odcinumberlist(1, 1, 2); begin commit; begin forall i in 1 .. v.count save exceptions insert into t values (v(i)); exception when others then dbms_output.put_line(sql%bulk_exceptions(1).error_index); end; commit; null; end;
--= 2
select a from t order by a
--> [(1,), (2,)]

## a function may commit and roll back wherever PL/SQL calls it, and nowhere in SQL
create table t (a number primary key)
create function f (n number) return number is begin insert into t values (n); commit; return n; exception when dup_val_on_index then rollback; return 0; end;
create function g (n number, said out varchar2) return number is begin said := 'got ' || f(n); commit; return -n; end;
declare s varchar2(9); n number := f(1) + f(1) + f(2); begin if n = 3 and f(3) = 3 or f(9) = 9 then n := g(4, s); end if; dbms_output.put_line(n || s); insert into t values (5); end;
--= -4got 4
rollback
select a from t order by a
--> [(1,), (2,), (3,), (4,)]
create function h return number is begin commit; return 1; end;
select h from dual
--! ORA-14552

## overloaded routines may commit
create table t (a number)
create package k is procedure p (n number); procedure p (n number, m number); function f (n number) return number; function f (d date) return number; end;
create package body k is procedure p (n number) is begin insert into t values (n); commit; null; end; procedure p (n number, m number) is begin p(n + m); end; function f (n number) return number is begin commit; return 1; end; function f (d date) return number is begin commit; return 2; end; end;
begin k.p(k.f(0), k.f(sysdate)); rollback; end;
select a from t
--> [(3,)]

## an autonomous call before a function that commits is made once
create table t (a number)
create function logged return number is pragma autonomous_transaction; begin insert into t values (1); commit; return 1; end;
create function f return number is n number := logged; begin commit; return n; end;
declare n number := logged + f; begin null; end;
select count(*) from t
--> [(2,)]

## EXECUTE IMMEDIATE takes transaction control, and blocks that have it
create table t (a number)
declare n number := 1; begin execute immediate 'begin insert into t values (:x); commit; :x := :x + 1; end;' using in out n; execute immediate 'savepoint s'; insert into t values (9); execute immediate 'rollback to s'; insert into t values (n); execute immediate 'commit'; insert into t values (3); end;
rollback
select a from t order by a
--> [(1,), (2,)]

## a definition in a block commits at once, and what it touches is compiled at once
create table t (a number)
create function f return number is n number; begin select count(*) into n from t where a > 0; return n; end;
begin insert into t values (1); execute immediate 'alter table t rename column a to b'; begin execute immediate 'alter function f compile'; exception when others then dbms_output.put_line(sqlcode); end; execute immediate 'insert into t values (2)'; end;
--= -24344
rollback
select b from t
--> [(1,)]

## a block may drop a user whose table its transaction has read
@zz_chief
create user zz_gone identified by secret quota unlimited on users
create table zz_gone.t (a number)
insert into zz_gone.t values (1)
begin execute immediate 'drop user zz_gone cascade'; end;

## a package's cursor is the session's: it outlives commits and failures, and all programs count together
create package k is cursor c is select level n from dual connect by level <= 5; procedure next; function first return number; end;
create package body k is procedure next is n number; begin fetch c into n; end; function first return number is begin for r in c loop return r.n; end loop; end; end;
begin dbms_output.put_line(k.first + k.first); end;
--= 2
begin open k.c; k.next; raise no_data_found; end;
--! ORA-01403
commit
begin k.next; end;
rollback
declare n number; begin fetch k.c into n; dbms_output.put_line(n || '/' || k.c%rowcount); close k.c; end;
--= 3/3

## WHERE CURRENT OF works in a program that commits, up to its first COMMIT
create table t (a number)
insert into t select level from dual connect by level <= 2
declare cursor c is select a from t for update; begin commit; for r in c loop update t set a = a * 10 where current of c; savepoint s; end loop; for r in c loop commit; end loop; end;
--! ORA-01002
select a from t order by a
--> [(10,), (20,)]

## a routine that commits can name its parameter by its own name
create table t (a number)
insert into t select level from dual connect by level <= 2
create procedure p (a number) is begin delete from t where t.a = p.a; commit; null; end;
begin p(1); end;
select a from t
--> [(2,)]

## what a handler calls sees its SQLCODE, and nothing else does
create procedure said is begin dbms_output.put_line(sqlcode); end;
create procedure logged is pragma autonomous_transaction; begin said; end;
begin begin raise zero_divide; exception when others then said; logged; end; said; end;
--= -1476
--= -1476
--= 0
begin begin raise no_data_found; exception when others then rollback; said; end; said; end;
--= 100
--= 0

## a temporary table may have triggers and views
create global temporary table t (a number) on commit preserve rows
insert into t values (1)
create trigger g before insert on t for each row begin :new.a := :new.a * 10; end;
create view v as select a from t
insert into t values (2)
select a from v order by a
--> [(1,), (20,)]
@zz_owner
select count(*) from v
--> [(0,)]

## what a local procedure has assigned before it failed stays assigned
declare n number := 0; procedure p is begin n := n + 1; raise no_data_found; end; begin p; exception when no_data_found then dbms_output.put_line(n); end;
--= 1

## no row is fetched twice or skipped when an attempt is undone
create table t (a number)
create function f (n number) return number is begin insert into t values (n); commit; return n; end;
create package k is cursor c is select level + 2 from dual connect by level <= 2; end;
declare cursor c is select level from dual connect by level <= 2; n number; begin commit; open c; loop fetch c into n; exit when c%notfound; n := f(n); end loop; open k.c; end;
declare n number; begin fetch k.c into n; n := f(n); end;
select a from t order by a
--> [(1,), (2,), (3,)]

## a statement that is run again for its function sees variables and sequences as it did at first
create sequence s
create package k is g number := 0; end;
create function f (n number) return number is begin k.g := k.g + 1; commit; return n; end;
declare n number; begin n := case when k.g = 0 then f(s.nextval) end; dbms_output.put_line((n - s.currval) || k.g); end;
--= 01
begin execute immediate 'create table x' || f(k.g) || ' (a number)'; end;
select table_name from user_tables
--> [('X1',)]

## an autonomous program is called once, failing or not, and with the number that its caller keeps
create table t (a number)
create table logged (a number)
create sequence s
create procedure log (n number) is pragma autonomous_transaction; begin insert into logged values (n); commit; raise no_data_found; end;
create procedure p (n number) is begin insert into t values (n); raise no_data_found; end;
declare n number := s.nextval; begin begin log(n); exception when others then null; end; p(n); exception when others then null; end;
begin begin log(0); exception when others then null; end; p(0); exception when others then null; end;
select count(*), count(t.a) from logged l left join t on t.a = l.a
--> [(2, 2)]

## a dynamic block that fails is undone, in steps too
create table t (a number)
begin execute immediate 'begin commit; insert into t values (1); raise no_data_found; end;'; exception when others then null; end;
select count(*) from t
--> [(0,)]

## a row that would fail does not stop a COMMIT
create package k is cursor c is select 1 / (2 - level) from dual connect by level <= 2; end;
begin open k.c; end;
commit
rollback
