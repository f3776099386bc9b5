const app = require("fastify")({ logger: true });
const db = require("knex")({ client: "pg", connection: process.env.DATABASE_URL });

app.post("/deposits", async ({ body }, reply) => {
  await db.transaction(async (tx) => {
    const [{ balance }] = await (process.env.FIXED ? tx("accounts").forUpdate() : tx("accounts"));
    // Knex names the savepoint of a nested transaction from a global counter.
    await tx.transaction(async (inner) => {
      await inner("accounts").update({ balance: balance + body.amount });
    });
  });
  return reply.code(204).send();
});
if (require.main === module) app.listen({ port: 3000 });
