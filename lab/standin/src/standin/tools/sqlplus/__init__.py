"""SQL*Plus, as far as scripts and a DBA in trouble need it: what is missing is refused by its name.

Source: Oracle, "SQL*Plus User's Guide and Reference", 21c.
"""
