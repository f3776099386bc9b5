// Checks every Raft mutant, and records the cost of finding it.
//
// A mutant is the spec with a deliberate bug. It is killed `asPromised` if it violates exactly the
// properties that it declares. Its `base` is the instance without the bug.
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
