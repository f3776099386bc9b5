// `quorate/conformance`: all tests of a protocol that is declared with the kit, from one table. It needs vitest.
import { test } from "vitest";
import type { Schema } from "../../../impl/kit/schema.ts";
import type { AnySpec } from "../../../specs/language/index.ts";
import type { Table } from "./table.ts";
import { buildTableTests } from "./table-tests.ts";

export type { Model } from "./histories.ts";
export { alone } from "./histories.ts";
export type { Script, Scripted } from "./scripted.ts";
export type { Mutant, Scene, Table } from "./table.ts";

/** For what hangs. */
const TIMEOUT_MS = 3_600_000;

/**
 * Registers a test for each row of the table, and for each mutant. A large run takes the rows that are marked `large`, more seeds,
 * and each mutant against each mode; `CONFORMANCE=large` in the environment asks for one.
 */
export const conformance = <W extends Schema, S, State, C, D extends AnySpec>(
  table: Table<W, S, State, C, D>,
  { large = process.env.CONFORMANCE === "large" }: { readonly large?: boolean } = {},
): void => {
  for (const { name, run } of buildTableTests(table, large))
    test(name, { timeout: TIMEOUT_MS }, async ({ annotate }) => {
      const remark = await run();
      // Vitest has annotations from 3.2 on.
      if (remark !== undefined) await annotate?.(remark);
    });
};
