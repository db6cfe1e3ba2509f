"""SQL/XML: values taken out of messages, and messages made of rows."""

from __future__ import annotations

from typing import Any

MESSAGE = """xmltype('<in><p id="7">Li &amp; 王</p><fee>1</fee><fee>2</fee><none/></in>')"""
TWO = "(select level id, 'D' || level drug from dual connect by level <= 2)"
_VALUES = {
    f"extractvalue({MESSAGE}, '/in/p')": "Li & 王",
    f"extractvalue({MESSAGE}, '/in/p/text()')": "Li & 王",
    f"extractvalue({MESSAGE}, '//p/@id') + 1": 8,
    f"extractvalue({MESSAGE}, 'in/fee[2]')": "2",
    f"nvl(extractvalue({MESSAGE}, '/in/none'), '-') || nvl(extractvalue({MESSAGE}, '/out'), '-')": "--",
    f"""existsnode({MESSAGE}, '/in/p[@id="7"]') || existsnode({MESSAGE}, '/in/p[@id="8"]')""": "10",
    "xmlelement(a, null).getstringval()": "<A></A>",
    "xmlelement(a, xmlattributes(dummy, null as b, 1 c), 'x<y').getstringval()": '<A DUMMY="X" C="1">x&lt;y</A>',
    "xmlelement(a, cast(12.5 as number(9, 2)), to_clob('c'), cast('d' as char(1))).getstringval()": "<A>12.5cd</A>",
    """xmlforest(dummy, null as b, date '2026-02-03' "on").getstringval()""": "<DUMMY>X</DUMMY><on>2026-02-03</on>",
    "xmlforest(timestamp '2026-02-03 04:05:06' as t).getstringval()": "<T>2026-02-03T04:05:06.000000</T>",
    f"(select xmlagg(xmlforest(drug d) order by id desc).getstringval() from {TWO})": "<D>D2</D><D>D1</D>",
    f"(select xmlelement(a, xmlagg(xmlelement(b))).getstringval() from {TWO} where id = 3)": "<A></A>",
}
_ERRORS = {
    f"extractvalue({MESSAGE}, '/in/fee')": "ORA-19025: EXTRACTVALUE returns value of only one node",
    f"extractvalue({MESSAGE}, '/in')": "ORA-19026: EXTRACTVALUE can only retrieve value of leaf node",
    f"extractvalue({MESSAGE}, '/in', 'xmlns=x')": "ORA-03001: unimplemented feature: EXTRACTVALUE with namespaces",
    "xmlforest(1 + 1)": "ORA-19208",
}
XML: list[tuple[str, list[Any], Any]] = [
    *((f"select {text} from dual", [], [(value,)]) for text, value in _VALUES.items()),
    *((f"select {text} from dual", [], error) for text, error in _ERRORS.items()),
]
