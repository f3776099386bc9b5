// Crashes the log at every disk call of a fixed workload, and at random calls of random workloads. The
// write-ahead log must then reopen with every record that it had reported as durable, which
// `History` tracks and `expectRecovery` asserts. The operation "meet" stores a peer's identity.
import fc from "fast-check";
import { expect, test } from "vitest";
import { isLarge, seedCount } from "../../../large.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { seededRandom } from "../../../support/seeded-random.ts";
import {
  expectRecovery,
  faultAt,
  preallocate,
  sync,
  testCrashPoints,
  workloads,
} from "./crash-points.ts";
import { FakeDisk, type Fault } from "./fake-disk.ts";
import { History, type Operation, runOperations } from "./workload.ts";

// Declares a test for one fixed workload and each fault: power failures, kills and disk errors.
if (isLarge) testCrashPoints(sampleEvenly(Object.keys(workloads), 1), 100);

const operation: fc.Arbitrary<Operation> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("append"),
      sizes: fc.array(fc.nat(250), { minLength: 1, maxLength: 4 }),
    }),
  },
  { weight: 3, arbitrary: fc.constant(sync) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("discard"), keep: fc.nat(5) }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant("meet"), peer: fc.constantFrom("a", "c", "d") }),
  },
  { weight: 1, arbitrary: fc.constantFrom<Operation>({ kind: "reopen" }, preallocate) },
);

/** One run of a process: its operations, and the fault that ends it. */
const lifetime = fc.record({
  operations: fc.array(operation, { maxLength: 12 }),
  call: fc.nat(60),
  fault: fc.constantFrom<NonNullable<Fault>>("die", { error: "EIO" }, { error: "ENOSPC" }),
  power: fc.boolean(),
});

test("the log survives random sequences of operations, faults and restarts", async () => {
  const numRuns = isLarge ? seedCount(600) : 150;
  const ends = { done: 0, died: 0, failed: 0 };
  await fc.assert(
    fc.asyncProperty(
      fc.array(lifetime, { minLength: 1, maxLength: 6 }),
      fc.nat(),
      async (lifetimes, seed) => {
        const choose = seededRandom(seed);
        const history = new History();
        let disk = new FakeDisk();
        for (const { operations, call, fault, power } of lifetimes) {
          const faults = faultAt(call, fault);
          disk = power ? disk.powerFailed(choose, faults) : disk.restarted(faults);
          const end = await runOperations(history, disk, operations);
          ends[typeof end === "string" ? end : "failed"]++;
        }
        await expectRecovery(history, disk.powerFailed(choose), choose);
      },
    ),
    { numRuns },
  );
  for (const count of Object.values(ends)) expect(count).toBeGreaterThan(numRuns / 6);
});
