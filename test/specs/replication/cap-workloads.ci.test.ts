// The instances of `cap` have two clients with two operations each. Their verdicts must hold for
// every workload with one more operation, or one more client. CI takes a sample, and the long suite
// checks all in turn.
import fc from "fast-check";
import { expect, test } from "vitest";
import { instance } from "../../../specs/language/index.ts";
import { type Cap, cap } from "../../../specs/replication/cap.ts";
import { isLarge } from "../../large.ts";
import { checkQuickly } from "../../support/check-quickly.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";

type Workload = Cap["clients"];

const listPrograms = (length: number): Workload[number][] =>
  length === 0
    ? [[]]
    : listPrograms(length - 1).flatMap((start) => [
        [...start, "read" as const],
        [...start, "write" as const],
      ]);

/** Lists all workloads whose clients have these numbers of operations. */
const listWorkloads = ([length, ...others]: readonly number[]): Workload[] =>
  length === undefined
    ? [[]]
    : listPrograms(length).flatMap((program) =>
        listWorkloads(others).map((rest) => [program, ...rest]),
      );

// A run may stop anywhere, so these also cover the shorter workloads.
const all = [
  [3, 2],
  [2, 3],
  [2, 2, 1],
].flatMap(listWorkloads);
const workloads = isLarge ? sampleEvenly(all, 12) : fc.sample(fc.constantFrom(...all), 1);

test.each([
  { design: "leader only", promises: "linearizable", partitions: true },
  { design: "any replica", promises: "available", partitions: true },
  { design: "leader only", promises: "both", partitions: false },
  { design: "any replica", promises: "both", partitions: false },
] as const)(
  "$design is $promises for every workload (partitions: $partitions)",
  async (constants) => {
    const properties =
      constants.promises === "both" ? ["linearizable", "available"] : [constants.promises];
    for (const clients of workloads) {
      const target = instance(cap, { ...constants, clients, distinctWrites: true });
      const { verdict } = await checkQuickly(target, { properties });
      expect([clients, verdict]).toEqual([clients, "verified"]);
    }
  },
);
