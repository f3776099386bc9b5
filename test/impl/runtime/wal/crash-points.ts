// Injects a crash or an I/O error at every call that changes the disk. The log must then reopen
// with every record that it reported as durable, even if the recovery crashes too.
import assert from "node:assert/strict";
import { describe, expect, test } from "vitest";
import { seededRandom } from "../../../support/seeded-random.ts";
import { forEachChoiceSequence } from "./choices.ts";
import { type Choose, FakeDisk, type Fault, type Faults } from "./fake-disk.ts";
import { History, type Operation, openAndVerify, runOperations } from "./workload.ts";

const append = (...sizes: number[]): Operation => ({ kind: "append", sizes });
export const sync: Operation = { kind: "sync" };
const discard: Operation = { kind: "discard", keep: 1 };
const meet = (peer: string): Operation => ({ kind: "meet", peer });
export const preallocate: Operation = {
  kind: "reopen",
  options: { segmentBytes: 1_000, aheadBytes: 300 },
};

export const workloads: Record<string, readonly Operation[]> = {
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

export const faultAt =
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
export const expectRecovery = async (
  history: History,
  disk: FakeDisk,
  choose: Choose,
): Promise<void> => {
  assert.equal(await runOperations(history, disk, laterOperations), "done");
  await openAndVerify(history, disk.powerFailed(choose));
};

/**
 * Declares a test for each kind of fault and each of the named workloads. `maxOutcomes` limits how
 * many of the disks that a power failure can leave are tried at each call.
 */
export const testCrashPoints = (names: readonly string[], maxOutcomes: number): void => {
  const selected = names.map((name) => [name, workloads[name]] as const);

  describe("the log survives a power failure at any disk call", () => {
    for (const [name, operations] of selected)
      test(name, async () => {
        const calls = await countDiskCalls(operations);
        for (let call = 0; call < calls; call++)
          await forEachChoiceSequence(maxOutcomes, async (choose) => {
            const history = new History();
            const disk = new FakeDisk(faultAt(call, "die"));
            assert.equal(await runOperations(history, disk, operations), "died");
            await expectRecovery(history, disk.powerFailed(choose), choose);
          });
      });
  });

  describe("the log survives a second power failure at any disk call of its recovery", () => {
    for (const [name, operations] of selected)
      test(name, async () => {
        const calls = await countDiskCalls(operations);
        for (let call = 0; call < calls; call++)
          for (let second = 0, state = "died"; state === "died"; second++) {
            const choose = seededRandom(call * 100 + second);
            const history = new History();
            const disk = new FakeDisk(faultAt(call, "die"));
            assert.equal(await runOperations(history, disk, operations), "died");
            const recovering = disk.powerFailed(choose, faultAt(second, "die"));
            state = String(await runOperations(history, recovering, laterOperations));
            expect(state).toBe(state === "died" ? "died" : "done");
            await expectRecovery(history, recovering.powerFailed(choose), choose);
          }
      });
  });

  describe("the log survives a kill at any disk call, followed by a restart and a power failure", () => {
    for (const [name, operations] of selected)
      test(name, async () => {
        const calls = await countDiskCalls(operations);
        for (let call = 0; call < calls; call++)
          await forEachChoiceSequence(Math.min(20, maxOutcomes), async (choose) => {
            const history = new History();
            const disk = new FakeDisk(faultAt(call, "die"));
            assert.equal(await runOperations(history, disk, operations), "died");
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
      for (const [name, operations] of selected)
        test(name, async () => {
          const calls = await countDiskCalls(operations);
          for (let call = 0; call < calls; call++)
            await forEachChoiceSequence(Math.min(20, maxOutcomes), async (choose) => {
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
};
