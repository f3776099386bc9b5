import express from "express";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const lock = process.env.FIXED ? "for update" : "";

const app = express().use(express.json());
app.post("/deposits", async ({ body }, response) => {
  const client = await pool.connect();
  await client.query("begin");
  const { rows } = await client.query(`select balance from accounts ${lock}`);
  await client.query("update accounts set balance = $1", [rows[0].balance + body.amount]);
  await client.query("commit");
  client.release();
  response.sendStatus(204);
});
app.listen(3000);
