// Injects a crash or an I/O error at every call that changes the disk. The log must then reopen
// with every record that it reported as durable, even if the recovery crashes too.
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { seededRandom } from "../../../support/seeded-random.ts";
import { forEachChoiceSequence } from "./choices.ts";
import { type Choose, FakeDisk, type Fault, type Faults } from "./fake-disk.ts";
import { History, type Operation, openAndVerify, runOperations } from "./workload.ts";

const append = (...sizes: number[]): Operation => ({ kind: "append", sizes });
const sync: Operation = { kind: "sync" };
const discard: Operation = { kind: "discard", keep: 1 };
const meet = (peer: string): Operation => ({ kind: "meet", peer });
const preallocate: Operation = {
  kind: "reopen",
  options: { segmentBytes: 1_000, aheadBytes: 300 },
};

const workloads: Record<string, readonly Operation[]> = {
  "batches of several records": [append(1, 20, 3), sync, append(60), append(2), sync, append(5)],
  "segments that roll": [append(200), sync, append(150), sync, append(300), sync, append(10), sync],
  "discards of whole segments": [
    append(300),
    sync,
    append(300),
    sync,
    append(300),
    sync,
    discard,
    append(9),
  ],
  "peers and reopening": [meet("a"), append(30), { kind: "reopen" }, append(4), sync, meet("c")],
  "zeros written ahead": [
    preallocate,
    ...[1, 170, 15, 2, 700, 200, 3].flatMap((size) => [append(size), sync]),
    preallocate,
  ],
};

const faultAt =
  (faultyCall: number, fault: Fault): Faults =>
  (call) =>
    call === faultyCall ? fault : undefined;

/** The number of disk calls that the operations make without faults. */
const countDiskCalls = async (operations: readonly Operation[]): Promise<number> => {
  const disk = new FakeDisk();
  expect(await runOperations(new History(), disk, operations)).toBe("done");
  expect(disk.calls.length).toBeGreaterThan(15);
  return disk.calls.length;
};

const laterOperations = [append(7, 8), sync, append(9)];

/** Reopens the log, writes more, and checks it after another power failure. */
const expectRecovery = async (history: History, disk: FakeDisk, choose: Choose): Promise<void> => {
  expect(await runOperations(history, disk, laterOperations)).toBe("done");
  await openAndVerify(history, disk.powerFailed(choose));
};

describe("the log survives a power failure at any disk call", () => {
  for (const [name, operations] of Object.entries(workloads))
    test(name, async () => {
      const calls = await countDiskCalls(operations);
      for (let call = 0; call < calls; call++)
        await forEachChoiceSequence(100, async (choose) => {
          const history = new History();
          const disk = new FakeDisk(faultAt(call, "die"));
          expect(await runOperations(history, disk, operations)).toBe("died");
          await expectRecovery(history, disk.powerFailed(choose), choose);
        });
    });
});

describe("the log survives a second power failure at any disk call of its recovery", () => {
  for (const [name, operations] of Object.entries(workloads))
    test(name, async () => {
      const calls = await countDiskCalls(operations);
      for (let call = 0; call < calls; call++)
        for (let second = 0, state = "died"; state === "died"; second++) {
          const choose = seededRandom(call * 100 + second);
          const history = new History();
          const disk = new FakeDisk(faultAt(call, "die"));
          expect(await runOperations(history, disk, operations)).toBe("died");
          const recovering = disk.powerFailed(choose, faultAt(second, "die"));
          state = String(await runOperations(history, recovering, laterOperations));
          expect(state).toBe(state === "died" ? "died" : "done");
          await expectRecovery(history, recovering.powerFailed(choose), choose);
        }
    });
});

describe("the log survives a kill at any disk call, followed by a restart and a power failure", () => {
  for (const [name, operations] of Object.entries(workloads))
    test(name, async () => {
      const calls = await countDiskCalls(operations);
      for (let call = 0; call < calls; call++)
        await forEachChoiceSequence(20, async (choose) => {
          const history = new History();
          const disk = new FakeDisk(faultAt(call, "die"));
          expect(await runOperations(history, disk, operations)).toBe("died");
          const next = disk.restarted();
          await openAndVerify(history, next);
          await expectRecovery(history, next.powerFailed(choose), choose);
        });
    });
});

// After a failed fdatasync, the next process can still read the data from the page cache. If
// recovery reports that data as durable, it must really be on disk.
for (const [error, code] of [
  ["EIO", "input-output"],
  ["ENOSPC", "disk-full"],
])
  describe(`${error} at any disk call fails the log, and the records recovered afterwards are durable`, () => {
    for (const [name, operations] of Object.entries(workloads))
      test(name, async () => {
        const calls = await countDiskCalls(operations);
        for (let call = 0; call < calls; call++)
          await forEachChoiceSequence(20, async (choose) => {
            const history = new History();
            const disk = new FakeDisk(faultAt(call, { error }), choose);
            expect(await runOperations(history, disk, operations)).toMatchObject({
              name: "LogError",
              code,
            });
            expect(disk.calls.length, "nothing is tried after the error").toBe(call + 1);
            const next = disk.restarted();
            await openAndVerify(history, next);
            await expectRecovery(history, next.powerFailed(choose), choose);
          });
      });
  });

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
    { numRuns: 1500 },
  );
  for (const count of Object.values(ends)) expect(count).toBeGreaterThan(100);
});
