// Runs the statements in a request on one connection, and answers with the rows, notifications and
// error codes that it saw. A statement with $1 gets the process's present `Date`.
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");
const { Client } = require("pg");

createServer(async (request, response) => {
  const seen = [];
  const noteError = ({ code = "closed" }) => void seen.push(code);
  const statements = await json(request);
  const client = new Client(process.env.DATABASE_URL)
    .on("error", () => {})
    .on("notification", ({ payload }) => seen.push(payload));
  const run = async () => {
    for (const sql of statements)
      await client
        .query(sql, sql.includes("$1") ? [new Date()] : [])
        .then(({ rows }) => seen.push(rows), noteError);
  };
  await client.connect().then(run, noteError);
  response.end(JSON.stringify(seen));
}).listen(3000);
