import Fastify from "fastify";
import postgres from "postgres";

const sql = postgres(process.env.DATABASE_URL);
const lock = process.env.FIXED ? sql`for update` : sql``;

const app = Fastify();
app.post("/deposits", async ({ body }, reply) => {
  await sql.begin(async (tx) => {
    const [{ balance }] = await tx`select balance from accounts ${lock}`;
    await tx`update accounts set balance = ${balance + body.amount}`;
  });
  return reply.code(204).send();
});
await app.listen({ port: 3000, host: "0.0.0.0" });
