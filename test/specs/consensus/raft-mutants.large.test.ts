// Checks every Raft mutant, and records the cost of finding it.
import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { checkMutant, type MutantResult } from "../../../checker/check/mutants.ts";
import type { Result } from "../../../checker/result.ts";
import * as raft from "../../../specs/consensus/raft/raft.instances.ts";
import { expectGolden } from "../../golden.ts";
import { type AnyInstance, protocolOf } from "../protocol-of.ts";
import { costTable, withoutSeconds } from "./raft-costs.ts";

test("every Raft mutant is killed at the cost in the golden file", {
  timeout: 900_000,
}, async () => {
  const bases = new Map<AnyInstance, Result>();
  const results: MutantResult[] = [];
  for (const mutant of protocolOf(raft).mutants) {
    const base = bases.get(mutant.base) ?? (await check(mutant.base));
    bases.set(mutant.base, base);
    results.push(await checkMutant(mutant, { base }));
  }
  expect(results.filter(({ asPromised }) => !asPromised)).toEqual([]);
  expectGolden("raft-mutants", costTable(results), withoutSeconds);
});
