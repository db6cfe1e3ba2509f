# Database Error Messages, release 19.

## a value error names its cause
declare v char(1); begin select 'ab' into v from dual; end;
--! ORA-06502: PL/SQL: numeric or value error: character string buffer too small
declare v number(3, 2); begin v := 10; end;
--! ORA-06502: PL/SQL: numeric or value error: number precision too large
declare v number; begin v := to_number('x'); exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-06502: PL/SQL: numeric or value error: character to number conversion error

## a handler hears the column and the sizes
create table t (a varchar2(2), b varchar2(3) not null)
begin insert into t values ('x', 'abcde'); exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-12899: value too large for column "ZZ_OWNER"."T"."B" (actual: 5, maximum: 3)
insert into t values ('x', 'y')
update t set a = a || b || b
--! ORA-12899: value too large for column "ZZ_OWNER"."T"."A" \(actual: 3, maximum: 2\)

## a handler hears the column that must not be NULL
create table t (a number not null)
begin insert into t values (null); exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-01400: cannot insert NULL into ("ZZ_OWNER"."T"."A")
begin insert into t values (1); update t set a = null; exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-01407: cannot update ("ZZ_OWNER"."T"."A") to NULL

## a handler hears the constraint
create table t (a number constraint pk primary key constraint ck check (a > 0), b number constraint fk references t)
insert into t select level, 1 from dual connect by level <= 2
begin insert into t values (1, 1); exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-00001: unique constraint (ZZ_OWNER.PK) violated
begin insert into t values (0, 1); exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-02290: check constraint (ZZ_OWNER.CK) violated
begin insert into t values (3, 9); exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-02291: integrity constraint (ZZ_OWNER.FK) violated - parent key not found
begin delete from t where a = 1; exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-02292: integrity constraint (ZZ_OWNER.FK) violated - child record found

## rows that are no table's cannot be locked
create table t (a number)
select a from t offset 1 rows for update skip locked
--! ORA-02014
select * from (select distinct a from t) for update
--! ORA-02014
select a from t group by a for update
--! ORA-01786
select a from t union select a from t for update
--! ORA-01786

## only PL/SQL ends with a semicolon
create table t (a number)
create index i on t (a);
--! ORA-0
create view v as select a from t;
--! ORA-009
grant select on t to zz_other;
--! ORA-009
commit;
--! ORA-02185
begin execute immediate 'truncate table t;'; end;
--! ORA-0
create type l as table of number;

## a function may not read the table that its statement changes
create table t (a number)
create table u (a number)
create function f return number is n number; begin select count(*) into n from t; return n; end;
create function g return number is begin return f; end;
insert into t values (f)
insert into u select f from t
delete from t where a < g
--! ORA-04091: table ZZ_OWNER.T is mutating
begin update t set a = f; end;
--! ORA-04091
declare n number := f; begin update t set a = n; n := f; end;

## a constraint that fails at the commit rolls back
create table t (a number constraint uq unique deferrable initially deferred)
insert into t select 1 from dual connect by level <= 2
commit
--! ORA-02091: transaction rolled back\nORA-00001

## sizes in a MERGE and an INSERT SELECT
create table t (a number, b char(2))
insert into t select 1, 'abcd' from dual
--! ORA-12899: value too large for column "ZZ_OWNER"."T"."B" \(actual: 4, maximum: 2\)
merge into t using dual on (a = 1) when not matched then insert values (1, 'abc')
--! ORA-12899: value too large for column "ZZ_OWNER"."T"."B" \(actual: 3, maximum: 2\)

## names in a handler of dynamic SQL
begin execute immediate 'select nope from dual'; exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-00904: "NOPE": invalid identifier
begin execute immediate 'delete from nope'; exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-00942: table or view does not exist

## a trigger's error names the trigger
create table t (a number)
create trigger g before insert on t for each row begin raise_application_error(-20001, 'no'); end;
insert into t values (1)
--! (?s)ORA-20001: no.*ORA-06512: at "ZZ_OWNER.G", line 1.*ORA-04088: error during execution of trigger 'ZZ_OWNER.G'

## sequences and aggregates where they may not stand
create sequence s
select 1 from dual where s.nextval = 1
--! ORA-02287
select 1 from dual where count(*) = 1
--! ORA-00934
select s.nextval from dual order by 1
--! ORA-02287

## a sequence in a subquery and a union
create sequence s
create table t (a number)
insert into t values ((select s.nextval from dual))
--! ORA-02287
insert into t select s.nextval from dual union all select 1 from dual
--! ORA-02287
insert into t select s.nextval from (select 1 from dual order by 1)
delete from t where a = s.currval
--! ORA-02287

## a commit ends a locking cursor
create table t (a number)
insert into t select level from dual connect by level <= 3
declare cursor c is select a from t for update; n number; begin open c; loop fetch c into n; exit when c%notfound; commit; end loop; end;
--! ORA-01002
declare cursor c is select a from t; n number; begin open c; fetch c into n; close c; commit; fetch c into n; end;
--! ORA-01001

## a new rule that the rows break is named for what it is
create table t (a number, b number)
insert into t select 1, null from dual connect by level <= 2
alter table t add constraint u unique (a)
--! ORA-02299: cannot validate \(ZZ_OWNER.U\) - duplicate keys found
alter table t add constraint p primary key (a)
--! ORA-02437: cannot validate \(ZZ_OWNER.P\) - primary key violated
alter table t add c number not null
--! ORA-01758
alter table t add c number default 0 not null
delete from t where rownum = 1
alter table t add primary key (b)
--! ORA-01449

## what a trigger for each row calls may not see its table either
create table t (a number)
create table u (a number)
create function f return number is n number; begin select count(*) into n from t; return n; end;
create trigger g before insert or update on t for each row begin if :new.a = 0 then return; end if; :new.a := f; end;
create trigger h after delete on t for each row begin insert into u values (1); end;
create trigger i before insert on u for each row begin :new.a := f; end;
insert into t values (1)
update t set a = 1
--! ORA-04091: table ZZ_OWNER.T is mutating
delete from t
--! ORA-04091
begin update t set a = 0; dbms_output.put_line(f); end;
--= 1

## definitions and lists that PostgreSQL would take, or refuse in its own words
create table t (a varchar2)
--! ORA-00906
create table t (a number(39))
--! ORA-01727
create table t (a number(5, 200))
--! ORA-01728
create table t (a date check (a > sysdate))
--! ORA-02436
create table t (a number check (a > (select 1 from dual)))
--! ORA-02251
create table t (a number, b number default a)
--! ORA-00984
create table t as select null a from dual
--! ORA-01723
create view v (a) as select 1, 2 from dual
--! ORA-01730
create view v (a, b) as select * from dual
--! ORA-01730
create table p (a number, b number(5, -2), primary key (a, b))
create table t (a number references p)
--! ORA-02256
create table t (a date, b number, foreign key (a, b) references p)
--! ORA-02267
create index i on p (a, a)
--! ORA-00957
update p set a = 1, a = 2
--! ORA-00957
select a from p where (a, b) in (select a from p)
--! ORA-00947
select row_number() over () from p
--! ORA-30485

## GROUP BY knows no alias, and no key stands for its table's columns
create table t (a number primary key, b number)
select b + 1 c, count(*) from t group by c
--! ORA-00904: "C"
select a, b from t group by a
--! ORA-00979

## a cascading delete makes the parent mutate, a plain one does not
create table p (a number primary key)
create table c (a references p on delete cascade)
insert into p values (1)
insert into c select 1 from dual connect by level <= 2
create trigger g before delete on c for each row declare n number; begin select count(*) into n from p; end;
delete from c where rownum = 1
delete from p
--! ORA-04091: table ZZ_OWNER.P is mutating

## types that do not go together are named
create table t (n number, s varchar2(9), d date)
select case when n > 0 then s else n end from t
--! ORA-00932: inconsistent datatypes: expected CHAR got NUMBER
select case when n > 0 then s when n < 0 then n end from t
--! expected CHAR got NUMBER
insert into t (d) values (20260101)
--! expected DATE got NUMBER

## slips in definitions, formats and binds
create table t (a number not null default 0)
--! ORA-00907
create table t (a number, b number check (b > a))
--! ORA-02438
select to_date('2026-01-01 10:30', 'yyyy-mm-dd hh24:mm') from dual
--! ORA-01810
begin execute immediate 'select 1 from dual where 1 = :a' using 1, 2; end;
--! ORA-01006
begin execute immediate 'delete from :t' using 't'; end;
--! ORA-00903

## a handler hears of the rarer errors by their numbers too
create table p (a number primary key)
create table c (a references p)
insert into p values (1)
insert into c select 1 from dual connect by level <= 2
begin execute immediate 'truncate table p'; exception when others then dbms_output.put_line(sqlcode); end;
--= -2266
begin execute immediate 'create unique index i on c (a)'; exception when others then dbms_output.put_line(sqlcode); end;
--= -1452
declare type l is table of number; v l := l(1, 1, 1); begin v.delete(2); forall i in 1 .. 3 insert into c values (v(i)); end;
--! ORA-22160: element at index \[2\] does not exist

## what a trigger calls cannot commit either
create table t (a number)
create procedure p is begin commit; end;
create trigger g after insert on t begin p; end;
insert into t values (1)
--! ORA-04092

## a text that is too long for a view names the table's column
create table t (a number, surname varchar2(3))
create view v as select surname as name from t
insert into v values ('long')
--! ORA-12899: .*"T"."SURNAME" \(actual: 4
begin insert into v values ('long'); end;
--! ORA-12899: .*"T"."SURNAME" \(actual: 4

## a table is mutating behind a view too, and before the rows that a query inserts
create table t (a number)
create view v as select count(*) as n from t
create trigger g before insert or update on t for each row begin select n into :new.a from v; end;
insert into t values (1)
insert into t select 1 from dual
--! ORA-04091: table ZZ_OWNER.T is mutating
update t set a = 1
--! ORA-04091

## triggers that Oracle refuses
create table t (a number)
create table u (a number)
create trigger g before update on t for each row begin :old.a := 1; end;
--! ORA-04085
create trigger g before update on t begin dbms_output.put_line(:new.a); end;
--! ORA-04082
create trigger g before update on t begin null; end;
create or replace trigger g before update on u begin null; end;
--! ORA-04095

## a handler hears which rule the rows broke, and through which trigger an error came
create table t (a number)
insert into t values (-1)
create trigger g before delete on t begin raise_application_error(-20001, 'no'); end;
begin execute immediate 'alter table t add constraint c check (a > 0)'; exception when others then dbms_output.put_line(sqlerrm); end;
--= ORA-02293: cannot validate (ZZ_OWNER.C) - check constraint violated
begin delete from t; exception when others then dbms_output.put_line(regexp_substr(dbms_utility.format_error_stack, 'ORA-04088.*')); end;
--= ORA-04088: error during execution of trigger 'ZZ_OWNER.G'

## RAISE gives the number of its exception; SQL takes neither SQLERRM nor a text of more than 4,000 bytes
create table t (s varchar2(99))
declare e exception; pragma exception_init(e, -2292); begin begin raise e; exception when others then dbms_output.put_line(sqlcode); end; raise invalid_number; exception when others then dbms_output.put_line(sqlcode); end;
--= -2292
--= -1722
create procedure p is begin null; exception when others then insert into t values (sqlerrm); end;
--? ORA-00984
create function f return varchar2 is s varchar2(5000) := rpad('x', 4000); begin return s || 'x'; end;
select f from dual
--! ORA-06502
