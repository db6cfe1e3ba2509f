import assert from "node:assert/strict";

import { DataSource, EntitySchema } from "typeorm";

import { account, report } from "./report.js";

const Ward = new EntitySchema({
  name: "Ward",
  tableName: "to_ward",
  columns: {
    id: { type: Number, primary: true, generated: "increment" },
    name: { type: String, length: 40, unique: true },
    rate: { type: "decimal", precision: 8, scale: 2, default: 1.5 },
    mark: { type: String, default: "x" },
    day: { type: "date", default: () => "SYSDATE" },
    made: { type: "timestamp", createDate: true },
    changed: { type: "timestamp", updateDate: true },
  },
  relations: { beds: { type: "one-to-many", target: "Bed", inverseSide: "ward" } },
});
const Bed = new EntitySchema({
  name: "Bed",
  tableName: "to_bed",
  columns: { id: { type: "varchar", primary: true, generated: "uuid" }, no: { type: Number } },
  indices: [{ columns: ["no"] }],
  checks: [{ expression: '"no" > 0' }],
  relations: { ward: { type: "many-to-one", target: "Ward", inverseSide: "beds", onDelete: "CASCADE" } },
});
const { user: username, password, connectString } = account;
const source = new DataSource({ type: "oracle", username, password, connectString, entities: [Ward, Bed] });

await report({
  "entities make their tables": async () => {
    await source.initialize();
    await source.synchronize();
  },
  "the next start finds nothing to alter": async () => {
    const { upQueries } = await source.driver.createSchemaBuilder().log();
    assert.deepEqual(upQueries.map((change) => change.query), []);
  },
  "rows are inserted, changed and read": async () => {
    const ward = await source.getRepository("Ward").save({ name: "A" });
    assert.deepEqual([ward.rate, ward.mark], [1.5, "x"]);
    await source.getRepository("Bed").save([{ no: 1, ward }, { no: 2, ward }]);
    await source.getRepository("Ward").save({ ...ward, rate: 3 });
    const [read] = await source.getRepository("Ward").find({ relations: { beds: true } });
    assert.deepEqual([read.rate, read.beds.length], [3, 2]);
  },
  "tables are dropped": async () => {
    const runner = source.createQueryRunner();
    for (const name of ["to_bed", "to_ward"]) await runner.dropTable(name);
    assert.ok(!(await runner.hasTable("to_ward")));
  },
});
