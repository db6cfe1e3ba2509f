import assert from "node:assert/strict";

import { DataTypes, Sequelize } from "sequelize";

import { account, report } from "./report.js";

const { user: username, password, connectString } = account;
const database = new Sequelize({ dialect: "oracle", username, password, dialectOptions: { connectString }, logging: false });
const queries = database.getQueryInterface();
const Ward = database.define(
  "Ward",
  { name: { type: DataTypes.STRING(40), allowNull: false }, rate: DataTypes.DECIMAL(8, 2), kind: DataTypes.ENUM("a", "b"), more: DataTypes.JSON },
  { tableName: "sq_ward" },
);
const Bed = database.define("Bed", { no: { type: DataTypes.INTEGER, primaryKey: true } }, { tableName: "sq_bed" });
Ward.hasMany(Bed, { foreignKey: "ward_id" });

await report({
  "the version is Oracle's": async () => assert.equal(await database.databaseVersion(), "19.3.0"),
  "models make their tables": async () => database.sync({ force: true }),
  "rows are inserted, changed and read": async () => {
    const made = await Ward.create({ name: "A", rate: 1.25, kind: "a", more: { door: 1 } });
    await Bed.bulkCreate([1, 2].map((no) => ({ no, ward_id: made.id })));
    await Ward.upsert({ id: made.id, name: "B", rate: 7 });
    const [read] = await Ward.findAll({ include: Bed });
    assert.deepEqual([read.name, read.rate, read.Beds.length], ["B", "7", 2]);
  },
  "models alter their tables, at every start": async () => {
    for (let start = 0; start < 2; start += 1) await database.sync({ alter: true });
  },
  "tables are described": async () => {
    assert.equal((await queries.describeTable("sq_ward")).name.allowNull, false);
    const [reference] = await queries.getForeignKeyReferencesForTable("sq_bed");
    assert.equal(reference.referencedTableName, "sq_ward");
  },
  "tables are dropped": async () => {
    await database.drop();
    assert.ok(!(await queries.tableExists("sq_ward")));
  },
});
