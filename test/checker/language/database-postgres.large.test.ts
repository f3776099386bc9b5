// The `database` part models SQL transactions for specs. Each test runs a script on a real
// PostgreSQL, in many orders and at three isolation levels. Every real outcome must be one that the
// model has, and the model's outcomes at the serializable level must be serializable.
//
// In a script, "|" separates transactions, and a statement is a letter and a key: r selects, l
// selects for update, u updates, w upserts, i inserts and d deletes. The rows x and y exist at the
// start, and z and q do not.
import { test } from "vitest";
import { seedCount } from "../../large.ts";
import { generateScripts, usePostgresComparison } from "./postgres-outcomes.ts";

const compareWithPostgres = usePostgresComparison();

test.each([
  ...generateScripts({ transactions: 2, statements: 3, count: seedCount(100), seed: 2 }),
  ...generateScripts({ transactions: 3, statements: 2, count: seedCount(10), seed: 3 }),
])(
  "the database part has PostgreSQL's outcomes for %s",
  (script) => compareWithPostgres(script),
  120_000,
);
