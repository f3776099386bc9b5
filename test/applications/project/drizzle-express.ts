import "dotenv/config";
import { drizzle } from "drizzle-orm/node-postgres";
import { integer, pgTable } from "drizzle-orm/pg-core";
import express from "express";

const accounts = pgTable("accounts", { id: integer(), balance: integer().notNull() });
const db = drizzle(process.env.DATABASE_URL!);
await db.execute("select 1");

const app = express().use(express.json());
app.post("/deposits", async ({ body }, response) => {
  await db.transaction(async (tx) => {
    const read = tx.select().from(accounts);
    const [{ balance }] = await (process.env.FIXED ? read.for("update") : read);
    await tx.update(accounts).set({ balance: balance + body.amount });
  });
  response.sendStatus(204);
});
app.listen(3000);
