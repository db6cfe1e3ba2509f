import assert from "node:assert/strict";

import makeKnex from "knex";

import { account, report } from "./report.js";

const knex = makeKnex({ client: "oracledb", connection: account, pool: { min: 0, max: 2 } });

await report({
  "tables are made": async () => {
    await knex.schema.createTable("kx_ward", (table) => {
      table.increments("id");
      table.string("name", 40).notNullable().unique();
      table.decimal("rate", 8, 2);
      table.timestamps(true, true);
    });
    await knex.schema.createTable("kx_bed", (table) => {
      table.integer("no").primary();
      table.integer("ward_id").references("id").inTable("kx_ward").onDelete("CASCADE");
    });
    assert.ok(await knex.schema.hasColumn("kx_ward", "rate"));
  },
  "columnInfo describes the columns": async () => {
    const info = await knex("kx_ward").columnInfo();
    assert.deepEqual(Object.keys(info), ["id", "name", "rate", "created_at", "updated_at"]);
    assert.deepEqual(info.name, { type: "VARCHAR2", defaultValue: null, maxLength: 40, nullable: false });
    assert.equal(info.created_at.defaultValue, "CURRENT_TIMESTAMP");
    assert.equal((await knex("kx_ward").columnInfo("rate")).type, "NUMBER");
  },
  "rows are inserted, changed and read": async () => {
    assert.deepEqual(await knex("kx_ward").insert({ name: "A", rate: 1.5 }, ["id", "rate"]), [{ id: "1", rate: "1.5" }]);
    assert.deepEqual(await knex("kx_ward").where("id", 1).update({ rate: 9 }, ["rate"]), [{ rate: "9" }]);
    await knex("kx_ward").insert([{ name: "B" }, { name: "C" }]);
    await knex.batchInsert("kx_bed", [1, 2, 3].map((no) => ({ no, ward_id: 1 })), 2);
    const beds = knex("kx_bed").join("kx_ward", "kx_ward.id", "ward_id").groupBy("name");
    assert.deepEqual(await beds.select("name").count("* as n"), [{ name: "A", n: 3 }]);
    assert.deepEqual(await knex("kx_ward").orderBy("id").limit(1).offset(1).pluck("name"), ["B"]);
  },
  "a table is altered": async () => {
    await knex.schema.alterTable("kx_ward", (table) => {
      table.string("floor", 10);
      table.renameColumn("rate", "price");
    });
    assert.ok(await knex.schema.hasColumn("kx_ward", "price"));
  },
  "tables are dropped": async () => {
    await knex.schema.dropTable("kx_bed");
    await knex.schema.dropTableIfExists("kx_ward");
    await knex.schema.dropTableIfExists("kx_ward");
    assert.ok(!(await knex.schema.hasTable("kx_ward")));
  },
  "migrations go up and back": async () => {
    const migration = { up: (on) => on.schema.createTable("kx_new", (t) => t.increments()), down: (on) => on.schema.dropTable("kx_new") };
    const migrationSource = {
      getMigrations: async () => ["first"],
      getMigrationName: (name) => name,
      getMigration: async () => migration,
    };
    assert.deepEqual((await knex.migrate.latest({ migrationSource }))[1], ["first"]);
    assert.deepEqual((await knex.migrate.latest({ migrationSource }))[1], []);
    assert.deepEqual((await knex.migrate.rollback({ migrationSource }))[1], ["first"]);
    await knex.schema.dropTable("knex_migrations").dropTable("knex_migrations_lock");
  },
});
