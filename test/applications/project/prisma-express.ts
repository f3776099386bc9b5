import { PrismaPg } from "@prisma/adapter-pg";
import express from "express";
import { PrismaClient } from "./generated/client.ts";

const adapter = new PrismaPg({ connectionString: process.env.DATABASE_URL });
const db = new PrismaClient({ adapter });

const app = express().use(express.json());
app.post("/deposits", async ({ body }, response) => {
  await db.$transaction(async (tx) => {
    const account = await tx.accounts.findUniqueOrThrow({ where: { id: 1 } });
    const balance = process.env.FIXED ? { increment: body.amount } : account.balance + body.amount;
    await tx.accounts.update({ where: { id: 1 }, data: { balance } });
  });
  response.sendStatus(204);
});
app.listen(3000);
