"""Alembic makes tables from their description, finds nothing more to change, alters them and drops them."""

import sys

import sqlalchemy as sa
from alembic.autogenerate import compare_metadata, produce_migrations
from alembic.migration import MigrationContext
from alembic.operations import Operations

host, _, service = sys.argv[1].partition("/")
engine = sa.create_engine(f"oracle+oracledb://his:secret@{host}/?service_name={service}")
wanted = sa.MetaData()
sa.Table(
    "al_ward",
    wanted,
    sa.Column("id", sa.Integer, sa.Identity(), primary_key=True),
    sa.Column("name", sa.String(40), nullable=False, comment="as on the door"),
    sa.Column("made", sa.DateTime, server_default=sa.func.current_timestamp()),
    sa.UniqueConstraint("name", name="al_ward_name"),
)
sa.Table(
    "al_bed",
    wanted,
    sa.Column("no", sa.Integer, primary_key=True, autoincrement=False),
    sa.Column("ward_id", sa.ForeignKey("al_ward.id", name="al_bed_ward", ondelete="CASCADE")),
    sa.Index("al_bed_ward_id", "ward_id"),
)


def ours(item, name, kind, reflected, other):
    return kind != "table" or name.startswith("al_")


with engine.connect() as connection:
    options = {"compare_type": True, "compare_server_default": True, "include_object": ours}
    context = MigrationContext.configure(connection, opts=options)
    op = Operations(context)
    for change in produce_migrations(context, wanted).upgrade_ops.ops:
        for step in getattr(change, "ops", [change]):
            op.invoke(step)
    assert compare_metadata(context, wanted) == []
    op.add_column("al_ward", sa.Column("floor", sa.String(10)))
    op.alter_column("al_ward", "floor", new_column_name="storey", existing_type=sa.String(10))
    op.alter_column("al_ward", "storey", type_=sa.String(20), nullable=False, server_default="x")
    assert [change[0] for change in compare_metadata(context, wanted)] == ["remove_column"]
    op.drop_constraint("al_bed_ward", "al_bed")
    op.rename_table("al_bed", "al_bunk")
    for name in ("al_bunk", "al_ward"):
        op.drop_table(name)
