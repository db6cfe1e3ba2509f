"""What vendors' systems use every day, and built-ins that the stand-in lacks. The results are by Oracle's manuals."""

from __future__ import annotations

from .cases import Case

_LACKS = "ORA-03001: unimplemented feature: "
_LOG = "create table zz_log (line varchar2(200))"
_BILLS = (
    "create package zz_bills is function rounded(amount number) return number; procedure plan_night; end;",
    """create package body zz_bills is
      function rounded(amount number) return number is begin return round(amount, 1); end;
      procedure plan_night is job binary_integer; begin dbms_job.submit(job, 'NULL;', trunc(sysdate) + 1); end;
    end;""",
)
_EXPORT = """create procedure zz_export(wanted boolean) is
  file sys.utl_file.file_type; columns_ dbms_sql.desc_tab; mode_ number := 1;
  cursor encoded is select utl_encode.base64_encode(hextoraw('00')) as text, 1 as n from dual;
begin
  if wanted and not utl_file.is_open(file) then
    file := utl_file.fopen('OUT', 'a.csv', 'w');
    for line in encoded loop utl_file.put_line(file, line.text || columns_(line.n).col_name); end loop;
    for line in (select xmlserialize(content xmltype('<a/>')) as text from dual) loop null; end loop;
  end if;
exception when utl_file.invalid_path then null;
end;"""
_REQUEST = 'xmltype(\'<IN><CARD>卡07</CARD><ITEM n="1"><FEE>1.5</FEE></ITEM><ITEM n="2"><FEE>2</FEE></ITEM></IN>\')'
_TWO_ROWS = "'select level as id, decode(level, 1, ''a<b'') as 名称 from dual connect by level <= 2'"
_STATUS = "select min(status) into :out from user_objects where object_name like 'ZZ%';"
_ERROR = "select min(text) into :out from user_errors where name like 'ZZ%';"


def _value(expression: str, expected: str) -> Case:
    return Case(expression, f"begin select {expression} into :out from dual; end;", expected)


CASES = [
    Case(
        "an argument is converted to its parameter's kind of timestamp",
        "begin :out := zz_years(systimestamp, b => current_timestamp, c => sysdate) + zz_years(null, null, null); end;",
        "3",
        (
            "create function zz_years(a timestamp, b timestamp with time zone, c timestamp with local time zone) "
            "return number is begin return case when a is not null and b is not null and c is not null then 3 "
            "else 0 end; end;",
        ),
    ),
    # ---- a missing built-in costs one call
    Case("the rest of its package works", "begin :out := zz_bills.rounded(1.26); end;", "1.3", _BILLS),
    Case("the call raises", "begin zz_bills.plan_night; :out := 1; end;", f"{_LACKS}DBMS_JOB.SUBMIT", _BILLS),
    Case("its types, cursors and exceptions", f"begin zz_export(false); {_STATUS} end;", "VALID", (_EXPORT,)),
    Case(
        "a condition raises when it is reached",
        """begin
          if 1 = 1 then :out := 'first'; elsif dbms_lock.request(1) = 0 then null; end if;
          begin if dbms_lock.request(1) = 0 then null; end if; exception when others then :out := :out || sqlcode; end;
        end;""",
        "first-3001",
    ),
    Case(
        "a cursor raises",
        "begin for r in (select utl_url.escape(dummy) as text from dual) loop :out := r.text; end loop; end;",
        f"{_LACKS}UTL_URL.ESCAPE",
    ),
    Case(
        "in a program that commits",
        "begin insert into zz_log values ('a'); commit; :out := utl_inaddr.get_host_name; commit; end;",
        f"{_LACKS}UTL_INADDR.GET_HOST_NAME",
        (_LOG,),
    ),
    Case(
        "a default that is not used",
        "begin :out := zz_lock(2); end;",
        "2",
        ("create function zz_lock(kind number := dbms_lock.x_mode) return number is begin return kind; end;",),
    ),
    Case("a mistyped member is refused", "begin if false then dbms_job.submitt(:out); end if; end;", _LACKS),
    Case(
        "its arguments must exist",
        f"begin {_ERROR} end;",
        "PLS-00201: identifier 'NOWHERE' must be declared",
        ("create procedure zz_wrong is begin dbms_job.run(nowhere); end;",),
    ),
    # ---- messages
    Case("a type has its name", "declare x dbms_lob.no_such; begin :out := 1; end;", f"{_LACKS}type DBMS_LOB.NO_SUCH"),
    Case(
        "a missing table has its name",
        f"begin {_ERROR} end;",
        "PL/SQL: ORA-00942: table or view does not exist (床位历史)",
        ("create procedure zz_empty is begin delete from 床位历史; end;",),
    ),
    # ---- XML
    Case(
        "XMLSEQUENCE with VALUE",
        f"""declare request xmltype := {_REQUEST}; begin
          select extractvalue(value(r), 'IN/CARD') into :out from table(xmlsequence(extract(request, 'IN'))) r;
          for item in (select extractvalue(column_value, '/ITEM/FEE') as fee, extractvalue(value(i), 'ITEM/@n') as n
                       from table(xmlsequence(request.extract('/IN/ITEM'))) i) loop
            :out := :out || ' ' || item.n || ':' || item.fee;
          end loop;
        end;""",
        "卡07 1:1.5 2:2",
    ),
    Case(
        "methods of a variable",
        f"""declare request xmltype := {_REQUEST}; begin
          :out := request.extract('/IN/CARD/text()').getstringval() || request.existsnode('/IN/NONE')
            || request.getrootelement() || request.extract('//ITEM').extract('/ITEM[2]/FEE').getclobval;
        end;""",
        "卡070IN<FEE>2</FEE>",
    ),
    _value(f"nvl2(extract({_REQUEST}, '/IN/NONE'), 'some', 'none')", "none"),
    _value(f"(select count(*) from table(xmlsequence(extract({_REQUEST}, '/NONE'))))", "0"),
    _value("xmlconcat(xmltype.createxml('<a>1</a>'), null, xmlelement(b, 2)).getstringval()", "<a>1</a><B>2</B>"),
    _value(
        """appendchildxml(xmltype('<o><l k=">"/><!-- <l> --><l><l>1</l></l></o>'), '/o/l', xmltype('<n>王</n>'))"""
        ".getstringval()",
        '<o><l k=">"><n>王</n></l><!-- <l> --><l><l>1</l><n>王</n></l></o>',
    ),
    Case(
        "DBMS_XMLGEN with a context",
        f"""declare context dbms_xmlgen.ctxhandle := dbms_xmlgen.newcontext({_TWO_ROWS}); begin
          dbms_xmlgen.setrowsettag(context, 'LIST'); dbms_xmlgen.setrowtag(context, 'ITEM');
          dbms_xmlgen.setnullhandling(context, dbms_xmlgen.empty_tag);
          :out := dbms_xmlgen.getxml(context);
          :out := :out || dbms_xmlgen.getnumrowsprocessed(context) || nvl(dbms_xmlgen.getxml(context), 'end');
          dbms_xmlgen.closecontext(context);
        end;""",
        '<?xml version="1.0"?>\n<LIST>\n <ITEM>\n  <ID>1</ID>\n  <名称>a&lt;b</名称>\n </ITEM>\n'
        " <ITEM>\n  <ID>2</ID>\n  <名称/>\n </ITEM>\n</LIST>\n2end",
    ),
    Case(
        "DBMS_XMLGEN for a text, in a stored function",
        "begin insert into zz_log values ('x'); :out := zz_rows('select line from zz_log').extract('//LINE')"
        ".getstringval(); end;",
        "<LINE>x</LINE>",
        (
            _LOG,
            "create function zz_rows(query varchar2) return xmltype is "
            "begin return dbms_xmlgen.getxmltype(query); end;",
        ),
    ),
    Case(
        "DBMS_XMLGEN for a cursor",
        """declare rows_ sys_refcursor; begin
          open rows_ for select date '2026-02-03' as day, count(*) from dual;
          :out := dbms_xmlgen.getxml(dbms_xmlgen.newcontext(rows_));
        end;""",
        '<?xml version="1.0"?>\n<ROWSET>\n <ROW>\n  <DAY>03-FEB-26</DAY>\n  <COUNT_x0028__x002A__x0029_>1'
        "</COUNT_x0028__x002A__x0029_>\n </ROW>\n</ROWSET>\n",
    ),
    # ---- local routines
    Case(
        "a local autonomous procedure outlives a rollback, and shares variables",
        "begin zz_refund(:out); rollback; select :out || min(line) || count(*) into :out from zz_log; end;",
        "2start 71",
        (
            _LOG,
            """create procedure zz_refund(result out varchar2) is
              bill number := 7; calls number := 1;
              procedure note(text varchar2) is pragma autonomous_transaction;
              begin insert into zz_log values (text || bill); calls := calls + 1; commit; end;
            begin insert into zz_log values ('own'); note('start '); result := calls; end;""",
        ),
    ),
    Case(
        "a local autonomous function in a package",
        "begin :out := zz_numbers.next_one; rollback; select :out || count(*) into :out from zz_log; end;",
        "11",
        (
            _LOG,
            "create package zz_numbers is function next_one return number; end;",
            """create package body zz_numbers is function next_one return number is
              function drawn return number is pragma autonomous_transaction;
              begin insert into zz_log values ('n'); commit; return 1; end;
            begin return drawn; end; end;""",
        ),
    ),
    # ---- syntax
    Case("INTEGER with a precision", "declare n integer(1) := 9.4; begin :out := n; n := 10; end;", "ORA-06502"),
    Case(
        "LOCK TABLE, RESTRICT_REFERENCES, and a record called SESSION",
        """begin
          lock table zz_log in exclusive mode nowait;
          for session in (select zz_pure.one as n from dual) loop :out := session.n; end loop;
        end;""",
        "1",
        (
            _LOG,
            "create package zz_pure is function one return number; pragma restrict_references(one, wnds); end;",
            "create package body zz_pure is function one return number is begin return 1; end; end;",
        ),
    ),
    _value("instrb('门诊,急诊,', ',') || instrb('门诊,急诊,', ',', 8) || instrb('门诊,急诊,', ',', -1, 2)", "7147"),
    _value("instrb('aaa', 'aa', 1, 2) || instrb('a', 'b') || instrb('a', 'a', 0) || instrb('a', null)", "200"),
    _value("instr4('门诊,', ',') || length4('门诊') || substr4('门诊', 2)", "32诊"),
    _value("(select count(*) || sum(n) from (select -null as n from dual union all select 1 from dual))", "21"),
    Case(
        "a foreign key to a deferrable key",
        """begin
          insert into zz_wards values (1); insert into zz_wards values (1); delete from zz_wards where rownum = 1;
          insert into zz_rooms values (1);
          begin insert into zz_rooms values (2); exception when others then :out := sqlcode; end;
        end;""",
        "-2291",
        (
            "create table zz_wards (id number(4), constraint zz_pk primary key (id) deferrable initially deferred)",
            "create table zz_rooms (ward number(4))",
            "alter table zz_rooms add constraint zz_fk foreign key (ward) references zz_wards (id)",
        ),
    ),
    Case(
        "2,000 rows with UNION ALL",
        "begin insert into zz_codes "
        + " union all ".join(f"select {n}, {'-null' if n < 9 else n}, 'c{n}', null from dual" for n in range(2000))
        + "; select count(parent) || max(code) || count(day) into :out from zz_codes; end;",
        "1991c9990",
        ("create table zz_codes (id number, parent number, code varchar2(9), day date)",),
    ),
]
