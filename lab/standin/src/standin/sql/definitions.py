"""Definitions as trees: what Oracle's DDL says and nothing of PostgreSQL. Names have Oracle's spelling."""

from __future__ import annotations

from dataclasses import field
from typing import TypeGuard

from standin.sql.tree import Keys, Node, Path, Query, Type

Options = tuple[tuple[str, int | None], ...]  # of a sequence: MAXVALUE 9, NOCYCLE …


class Definition(Node):
    """verb: CREATE, ALTER, DROP, GRANT … kind: of the object, as in USER_OBJECTS. path: its name, if there is one."""

    verb: str
    kind: str
    path: Path

    @property
    def stored_kind(self) -> str:
        """As sys.source$ has it: an object type's methods are a package of its name."""
        return self.kind.replace("TYPE", "PACKAGE")


class Action(Definition):
    """What is done to an object as a whole. options: what else is said. argument: what is behind TO, FOR, AS or IS."""

    options: tuple[str, ...] = ()
    argument: Path = ()


PROGRAMS = ("FUNCTION", "PACKAGE BODY", "PACKAGE", "PROCEDURE", "TRIGGER", "TYPE BODY")


def is_program(node: Definition) -> TypeGuard[Action]:
    """Whether it makes a stored program, of which the tree has no more than the head."""
    return node.verb == "CREATE" and node.kind in PROGRAMS


def has_source(node: Definition) -> bool:
    """Whether its text is kept, and compiled again when what it uses changes."""
    return is_program(node) or isinstance(node, View) or (isinstance(node, CreatedType) and node.has_methods)


# ---- tables
class Constraint(Node):
    rule: str  # PRIMARY KEY, UNIQUE, CHECK, FOREIGN KEY or, of a column, NOT NULL
    columns: Path
    name: str = ""
    condition: Node | None = None
    target: Path = ()  # the table that a foreign key refers to
    target_columns: Path = ()
    deletion: str = ""  # CASCADE or SET NULL
    states: tuple[str, ...] = ()  # DISABLE, NOVALIDATE, INITIALLY DEFERRED …


class Identity(Node):
    always: bool
    options: Options


class ColumnDefinition(Node):
    """New, or what MODIFY says of one. written: the default's text. on_null: the default takes the place of NULL, too.
    required, visible: None where nothing is said."""

    name: str
    type: Type | None = None
    default: Node | None = None
    written: str = ""
    on_null: bool = False
    virtual: Node | None = None
    identity: Identity | None = None
    required: bool | None = None
    visible: bool | None = None
    constraints: tuple[Constraint, ...] = ()


class CreateTable(Definition):
    """temporary: what happens to its rows ON COMMIT, PRESERVE or DELETE; empty for a lasting table."""

    elements: tuple[ColumnDefinition | Constraint, ...]
    query: Query | None = None
    temporary: str = ""


class Modified(Node):
    column: ColumnDefinition


class Dropped(Node):
    columns: Path
    cascade: bool


class Renamed(Node):
    kind: str  # COLUMN, CONSTRAINT or, for the table, empty
    old: str
    new: str


class Switched(Node):
    """A constraint, known by its name, or as the key of these columns, or as the primary key."""

    action: str  # ENABLE, DISABLE or DROP
    name: str
    columns: Path
    cascade: bool = False
    validated: bool = True


# a text is a state of the whole table: READ ONLY, DISABLE ALL TRIGGERS …
Change = ColumnDefinition | Constraint | Modified | Dropped | Renamed | Switched | str


class Altered(Definition):
    """ALTER TABLE"""

    changes: tuple[Change, ...]


# ---- other objects of a schema
class Index(Definition):
    table: Path
    keys: Keys
    unique: bool


class View(Definition):
    """restriction: CHECK OPTION or READ ONLY. options: OR REPLACE, FORCE; of a materialized one BUILD DEFERRED …"""

    columns: Path
    query: Query
    restriction: str = ""
    options: tuple[str, ...] = ()
    query_at: int = field(default=0, compare=False)  # the offset of the text behind AS


class Sequence(Definition):
    options: Options


class CreatedType(Action):
    """An object type with its attributes, or a collection of elements. limit: of a VARRAY."""

    attributes: tuple[tuple[str, Type], ...] = ()
    element: Type | None = None
    limit: int | None = None
    forced: bool = False
    has_methods: bool = False


# ---- the database and its accounts
class Tablespace(Definition):
    contents: str  # PERMANENT, TEMPORARY or UNDO
    file: str
    extends: bool


class Profile(Definition):
    limits: tuple[tuple[str, str], ...]


class User(Definition):
    """None: it is left as it is. old_password: what REPLACE said. quotas: tablespace and bytes, -1 for no limit. proxy:
    a user that may (True) or may no longer log on as this one with its own password."""

    password: str | None = None
    old_password: str | None = None
    locked: bool | None = None
    expired: bool = False
    proxy: tuple[str, bool] | None = None
    default_tablespace: str | None = None
    temporary_tablespace: str | None = None
    profile: str | None = None
    quotas: tuple[tuple[str, int], ...] = ()


class Grant(Definition):
    """GRANT or REVOKE. privileges: with the columns to which they are limited; without a path, of the system, or
    roles. option: it may be passed on; of a REVOKE, foreign keys go with it."""

    privileges: tuple[tuple[str, Path], ...]
    grantees: Path
    option: bool
