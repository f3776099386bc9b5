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
