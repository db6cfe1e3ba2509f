import assert from "node:assert/strict";

import { Kysely, sql } from "kysely";
import { OracleDialect } from "kysely-oracledb";
import oracledb from "oracledb";

import { account, report } from "./report.js";

oracledb.autoCommit = true;
const pool = await oracledb.createPool({ ...account, poolMin: 1, poolMax: 2 });
const database = new Kysely({ dialect: new OracleDialect({ pool }) });
const { schema } = database;

await report({
  "a table is made": async () => {
    const table = schema.createTable("ky_ward").addColumn("name", "varchar(40)", (column) => column.notNull());
    await table.addColumn("id", "integer", (column) => column.generatedByDefaultAsIdentity().primaryKey()).execute();
    await schema.createIndex("ky_ward_name").on("ky_ward").column("name").execute();
  },
  "rows are inserted, changed and read": async () => {
    for (const name of ["A", "B"]) await database.insertInto("ky_ward").values({ name }).execute();
    const changed = await database.updateTable("ky_ward").set({ name: "C" }).where("id", "=", 1).executeTakeFirst();
    assert.equal(changed.numUpdatedRows, 1n);
    const page = database.selectFrom("ky_ward").select(["id", "name"]).orderBy("id").offset(0).fetch(1);
    assert.deepEqual(await page.execute(), [{ id: 1, name: "C" }]);
    assert.deepEqual((await sql`select count(*) n from "ky_ward"`.execute(database)).rows, [{ N: 2 }]);
  },
  "the dictionary is read": async () => {
    const ward = (await database.introspection.getTables()).find((table) => table.name === "ky_ward");
    assert.deepEqual(ward.columns.map((column) => [column.name, column.isAutoIncrementing]), [["name", false], ["id", true]]);
  },
  "the table is dropped": async () => schema.dropTable("ky_ward").execute(),
});
