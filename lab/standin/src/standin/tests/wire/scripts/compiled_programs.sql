# PL/SQL Language Reference: "Subprogram Parameters", "Conditional Predicates", "%ROWTYPE Attribute", "Name Resolution".

## defaults stand anywhere among the parameters
create package p is procedure a(x number := 1, y out number, z number); function f(x number default 2, y number) return number; end;
create package body p is procedure a(x number := 1, y out number, z number) is begin y := x + z; end; function f(x number default 2, y number) return number is begin return x * y; end; end;
declare n number; begin p.a(y => n, z => 5); dbms_output.put_line(n); p.a(2, n, 5); dbms_output.put_line(n); end;
--= 6
--= 7
select p.f(y => 4), p.f(3, 4) from dual
--> [(8, 12)]

## a parameter without a default must be given
create procedure p(x number := 1, y number) is begin null; end;
begin p(1); end;
--! PLS-00306

## a local routine has defaults anywhere too
declare function f(x number := 1, y number) return number is begin return x + y; end; begin dbms_output.put_line(f(y => 2)); end;
--= 3

## a procedure has more than a hundred parameters
create package p is procedure a({130: f# number}, total out number); end;
create package body p is procedure a({130: f# number}, total out number) is begin total := f1 + f100 + f130; end; end;
declare n number; begin p.a({130: #}, n); dbms_output.put_line(n); p.a(total => n, {130: f# => 1}); dbms_output.put_line(n); end;
--= 231
--= 3

## a function has more than a hundred parameters with defaults
create function f({110: f# varchar2 default '#'}) return varchar2 is begin return f1 || f109 || f110; end;
select f(f110 => 'x'), f('y') from dual
--> [('1109x', 'y109110')]

## UPDATING asks for the SET clause, not for another value
create table t (a number, b number, log varchar2(9))
create trigger r before insert or update on t for each row begin :new.log := case when updating('a') then 'A' end || case when updating('B') then 'B' end; end;
insert into t values (1, 1, 'x')
select log from t
--> [(None,)]
update t set a = a
select log from t
--> [('A',)]
begin update t set a = 1; update t set b = 1; end;
select log from t
--> [('B',)]
merge into t using dual on (1 = 1) when matched then update set a = 2, b = 2
select log from t
--> [('AB',)]

## UPDATING works after the statement and with a computed name
create table t (a number, b number)
create trigger r after update on t declare c varchar2(9) := 'B'; begin if updating(c) then dbms_output.put_line('b'); else dbms_output.put_line('other'); end if; end;
update t set b = 1
--= b
update t set a = 1
--= other

## a collection holds the rows of a cursor with parameters
create table t as select level id, 'n' || level name, date '2026-01-01' d from dual connect by level <= 3
create procedure p(least_id number) is cursor c(m number) is select t.*, id * 2 twice from t where id between least_id and m order by id; type l is table of c%rowtype index by pls_integer; v l; begin open c(3); fetch c bulk collect into v; close c; forall i in 1 .. v.count update t set id = v(i).twice where name = v(i).name; dbms_output.put_line(v(1).name || to_char(v(2).d, 'YYYY')); end;
begin p(2); end;
--= n22026
select sum(id) from t
--> [(11,)]

## a package's cursor gives its row to a collection and a parameter
create package p is cursor c is select 1 a, 'x' b from dual; type l is table of c%rowtype; function f(r c%rowtype) return varchar2; end;
create package body p is function f(r c%rowtype) return varchar2 is begin return r.a || r.b; end; end;
declare v p.l := p.l(); begin for r in p.c loop v.extend; v(v.last) := r; end loop; dbms_output.put_line(p.f(v(1))); end;
--= 1x

## a cursor's record is filled by hand
declare cursor c is select 1 a, dummy from dual; r c%rowtype; begin r.a := 5; dbms_output.put_line(r.a || r.dummy); end;
--= 5

## HAVING stands before GROUP BY in a subquery
select * from (select dummy, count(*) n from dual having count(*) = 1 group by rollup (dummy)) order by 1
--> [('X', 1), (None, 1)]

## a wrong column is found in every kind of statement
create table t (a number)
create or replace procedure p(x number) is n number; begin if x = 1 then select a into n from t where b = x; end if; end;
--? ORA-00904: "B"
create or replace procedure p is begin insert into t (b) values (1); end;
--? ORA-00904: "B"
create or replace procedure p is begin null; exception when others then delete from t where t.b = 1; end;
--? ORA-00904
create or replace procedure p is cursor c is select b from t; begin null; end;
--? ORA-00904: "B"
create or replace procedure p is begin for r in (select a from t) loop update t set a = r.a where b = 1; end loop; end;
--? ORA-00904: "B"
create or replace procedure p(c out sys_refcursor) is begin open c for select b from t; end;
--? ORA-00904: "B"

## a program that is created before its table works afterwards
create function f return number is n number; begin select count(*) into n from t; return n; end;
--? ORA-00942
create table t (a number)
select f from dual
--> [(0,)]

## wrong names are found in bodies and triggers
create table t (a number)
create package p is procedure a; end;
create package body p is procedure a is begin update t set b = 1; end; end;
--? ORA-00904
create trigger r before insert on t for each row begin :new.b := 1; end;
--? PLS-00049
insert into t values (1)
--! ORA-04098

## a wrong variable, routine or field is found
create or replace procedure p is n number; begin n := m + 1; end;
--? PLS-00201
create or replace procedure p is begin nowhere(1); end;
--? PLS-00201
create or replace procedure p is begin for r in (select 1 a from dual) loop dbms_output.put_line(r.b); end loop; end;
--? PLS-00302

## compiling runs nothing and leaves dynamic SQL alone
create table t (a number)
create sequence s
create procedure p is n number := s.nextval; begin insert into t values (1 / 0); execute immediate 'delete from nowhere'; end;
select s.nextval, (select count(*) from t) from dual
--> [(1, 0)]

## a program that uses most of the language compiles and runs
create table t (id number primary key, name varchar2(9), d date)
create sequence s
create global temporary table g (id number)
create package p is e exception; top constant t.id%type := 3; procedure run(id in t.id%type, o out varchar2); end;
create package body p is type l is table of t%rowtype; function twice(n number, m out number) return number is begin m := n; return 2 * n; end; procedure run(id in t.id%type, o out varchar2) is v l; r t%rowtype; k r.id%type; n p.top%type; c sys_refcursor; cursor u is select * from t for update; procedure note(x varchar2) is begin o := o || x; end; begin <<outer>> for i in 1 .. top loop insert into t values (s.nextval, 'n' || outer.i, sysdate) returning t.id into k; end loop; select * bulk collect into v from t; forall i in 1 .. v.count insert into g values (v(i).id); for x in u loop update t set name = upper(x.name) where current of u; end loop; select * into r from t where t.id = run.id; note(r.name); n := twice(sql%rowcount, k); open c for select count(*) from g; fetch c into k; close c; case k when 3 then note(to_char(k + n)); else raise e; end case; merge into t using g on (t.id = g.id) when matched then update set name = r.name; exception when e then raise_application_error(-20001, sqlerrm); end; end;
declare o varchar2(20); begin p.run(2, o); dbms_output.put_line(o); end;
--= N25

## routines of one package have different types of one name
create package p is function a return number; function b return varchar2; end;
create package body p is function a return number is type r is record (x number); v r; begin v.x := 1; return v.x; end; function b return varchar2 is type r is record (y varchar2(5)); v r; begin v.y := 'y'; return v.y; end; end;
select p.a, p.b from dual
--> [(1, 'y')]

## a loop's record is passed and inserted
create table t as select 1 a, 'x' b from dual
create procedure p(r t%rowtype) is begin dbms_output.put_line(r.a || r.b); end;
begin for r in (select * from t) loop p(r); insert into t values r; end loop; end;
--= 1x

## an error names its line
create procedure p is\nbegin\n  null;\n  delete from nowhere;\nend;
--? 4: PL/SQL: ORA-00942
create or replace procedure p is\nbegin\n  null;\n  raise_application_error(-20001, 'no');\nend;
begin p; end;
--! ORA-06512: at "ZZ_OWNER.P", line 4

## a misspelt anchor is found
create table t (a number)
create or replace procedure p is v t.b%type; begin null; end;
--? PLS-
create or replace procedure p(v t.b%type) is begin null; end;
--? B
create or replace procedure p(v u%rowtype) is begin null; end;
--? PLS-00201

## a wrong %TYPE and a wrong named argument
create table t (a number)
create procedure q (a number) is begin null; end;
create procedure p is n t.b%type; begin null; end;
--? PLS-00302|PLS-00201
create or replace procedure p is begin q(b => 1); end;
--? PLS-00306

## after a nested update
create table t (a number, b number)
create table u (a number, b number)
insert into t select level, 1 from dual connect by level <= 2
insert into u values (1, 1)
create trigger gu before update on u for each row begin if updating('A') then dbms_output.put_line('wrong'); end if; end;
create trigger g before update on t for each row begin update u set b = 2; if updating('A') and not updating('B') then dbms_output.put_line('a'); end if; end;
update t set a = 5
--= a
--= a

## a query has as many columns as it has variables
create table t (a number, b number)
create procedure p is x number; begin select a, b into x from t; end;
--? ORA-00947
create or replace procedure p is x number; y number; begin select a into x, y from t; end;
--? ORA-00913
create or replace procedure p is r t%rowtype; x number; begin select * into r from t; select * into x, r.b from t for update; end;
alter table t add c number
begin p; end;
--! ORA-06550
create or replace procedure p is x number; begin insert into t values (1, 2, 3) returning a, b into x; end;
--? ORA-00947
create or replace procedure p is x number; cursor c(n number) is select a, b from t where a = n; begin fetch c into x; end;
--? PLS-00394
create or replace procedure p is begin select a from t; end;
--? PLS-00428

## an IN parameter is no variable
create procedure p(x number) is begin x := 1; end;
--? PLS-00363: expression 'X'
create or replace procedure p(x number) is begin select 1 into x from dual; end;
--? PLS-00363
create or replace procedure p(x number, y out number) is begin y := x; declare x number; begin x := 1; end; end;

## a block is compiled before any of it runs
create table t (a number)
begin insert into t values (1); if 1 = 2 then delete from nowhere; end if; end;
--! ORA-06550: line 1, column \d+:\nPL/SQL: ORA-00942
declare n number; begin select b into n from t; exception when others then null; end;
--! ORA-06550
select count(*) from t
--> [(0,)]

## a function is no procedure, and a literal takes no value
create function f return number is begin return 1; end;
create procedure p is begin f; end;
--? PLS-00221
create procedure q (n out number) is begin n := 1; end;
create procedure r is begin q(1); end;
--? PLS-00363
create procedure s is begin q; end;
--? PLS-00306

## EXECUTE IMMEDIATE stores a program that does not compile
create package k is procedure a; procedure b; end;
begin execute immediate 'create package body k is procedure a is begin null; end; end;'; exception when others then null; end;
select count(*) from user_errors where text like 'PLS-00323%'
--> [(1,)]

## a compound trigger keeps its variables for one statement, and is switched, replaced and dropped as one
create table t (a number)
create table log (s varchar2(30))
create trigger g for insert or delete on t compound trigger type l is table of number index by pls_integer; seen l; n number := 0; before each row is begin if inserting then :new.a := :new.a * 10; end if; end before each row; after each row is begin seen(seen.count + 1) := nvl(:new.a, :old.a); end after each row; after statement is begin select count(*) + n into n from t; insert into log values (n || ':' || seen(1) || ':' || 1); dbms_output.put_line(seen.count); end after statement; end g;
insert into t select level from dual connect by level <= 2
--= 2
delete from t where a = 20
--= 1
alter trigger g disable
insert into t values (3)
select trigger_name, trigger_type, status from user_triggers
--> [('G', 'COMPOUND', 'DISABLED')]
create or replace trigger g after insert on t begin insert into log values ('plain'); end;
insert into t values (4)
drop trigger g
insert into t values (5)
select (select sum(a) from t), s from log order by s
--> [(22, '1:20:1'), (22, '2:10:1'), (22, 'plain')]

## a package's function pipes its own records, and Oracle's lists are there
create package k is type r is record (n number, s varchar2(9)); type l is table of r; function f (given sys.odcinumberlist) return l pipelined; end;
create package body k is function f (given sys.odcinumberlist) return l pipelined is x r; begin for i in 1 .. given.count loop x.n := given(i); x.s := 'row ' || i; pipe row (x); end loop; return; end; end;
select n, s from table(k.f(sys.odcinumberlist(7, 8))) order by 1
--> [(7, 'row 1'), (8, 'row 2')]
select column_value from table(sys.odcivarchar2list('a', 'b')) order by 1
--> [('a',), ('b',)]

## SQL cannot call what only a package's body knows
create package k is procedure p; end;
create package body k is function own (n number) return number is begin return n; end; procedure p is n number; begin select own(1) into n from dual; end; end;
--? PLS-00231

## a column wins over a package's function of its name, and its type can index a table
create table t (ward varchar2(5), price number, note varchar2(5) invisible)
insert into t values ('ICU', 3)
create package k is function price (w varchar2) return number; end;
create package body k is function price (w varchar2) return number is type m is table of t%rowtype index by t.ward%type; v m; begin select * into v(w) from t where price > 0; return v(w).price; end; end;
select k.price('ICU') from dual
--> [(3,)]

## a program knows its name and line
create procedure p is begin\ndbms_output.put_line($$plsql_unit || $$plsql_line); end;
begin p; end;
--= P2

## nothing runs of a block that calls an invalid procedure; INSERT ALL runs in one
create table t (a number)
create procedure p is begin update t set b = 1; end;
--? ORA-00904
begin insert into t values (1); commit; p; exception when others then null; end;
--! PLS-00905
begin insert all into t values (n) into t values (n) select 1 as n from dual; dbms_output.put_line(sql%rowcount); end;
--= 2

## a package's constant cannot be changed, and DECODE is SQL's alone
create package k is c constant number := 1; end;
begin k.c := 2; end;
--! PLS-00363
declare n number := decode(1, 1, 2); begin null; end;
--! PLS-00204
