"""Oracle SQL and PL/SQL front end: text in, PostgreSQL text out; it never touches a database.

A statement passes through four rooms, each of which knows only those before it: `reading` makes a tree of it
(`tree.py`, `definitions.py`, `plsql.py`), `checking` knows what names mean and Oracle's rules, `rewriting` turns trees
into simpler ones, `writing` gives PostgreSQL's text, or of a program that PL/pgSQL cannot run its steps (`steps.py`).
The entries are `translate.py`, `define.py` and `compile.py`."""
