// A checkpoint appends the quorum store's current state to its log, so that older records can be
// discarded. The tests grow the log with Repair messages, each of which stores one copy.
//
// A `TestNode` is node a of a, b and c, driven by hand. Each input returns its effects as text.
// "append 2: …" writes log record 2, and "b after 2: …" sends to b once that record is on disk (0:
// at once). A copy is a value with its version: "x@3:a.1.2" has counter 3, and comes from a's
// operation 1.2, the second since its first start.
import { expect, test } from "vitest";
import { listKeysAfter } from "../../../../impl/replication/quorum-store/copies.ts";
import { copy, put, TestNode } from "./test-node.ts";

const repair = (counter: number, key = "k") =>
  ({ type: "Repair", key, copy: copy("x", `${counter}:b.1.1`) }) as const;

test("a node writes a checkpoint at limits.log, and discards older records once it is on disk", () => {
  const node = new TestNode(
    { limits: { log: 4 } },
    { lsn: 1, records: [{ type: "Started", start: 2 }] },
  );

  // Records 2 to 4 fit the limit. Record 5 exceeds it, so records 6 and 7 are a checkpoint.
  for (const counter of [1, 2, 3]) expect(node.receive("b", repair(counter))).toHaveLength(1);
  expect(node.receive("b", repair(4))).toEqual([
    "append 5: Copy k=x@4:b.1.1",
    "append 6: Started 2",
    "append 7: Copy k=x@4:b.1.1",
    "discard to 5 after 7",
  ]);

  // The checkpoint's two records and three new ones exceed the limit again.
  expect(node.receive("b", repair(5))).toEqual(["append 8: Copy k=x@5:b.1.1"]);
  expect(node.receive("b", repair(6))).toEqual(["append 9: Copy k=x@6:b.1.1"]);
  expect(node.receive("b", repair(7))).toContain("discard to 10 after 12");
});

test("a node delays a checkpoint until the log is twice its size", () => {
  const node = new TestNode({ limits: { log: 1 } });

  // With five keys, the log may have 2 × (5 + 1) = 12 records. These are records 1 to 5.
  const lines = [1, 2, 3, 4, 5].flatMap((i) => node.receive("b", repair(1, `k${i}`)));
  expect(lines.filter((line) => line.startsWith("discard"))).toEqual([]);

  // Records 6 to 10 overwrite each key, and cause no checkpoint either.
  node.receive("b", repair(2, "k1"));
  const later = [2, 3, 4, 5].flatMap((i) => node.receive("b", repair(2, `k${i}`)));
  expect(later.filter((line) => !line.includes(": Copy"))).toEqual([]);

  // Record 13 does, and the checkpoint takes records 14 to 18.
  expect([3, 4, 5].flatMap((i) => node.receive("b", repair(i, "k1")))).toContain(
    "discard to 13 after 18",
  );
});

test("a checkpoint is written one chunk per step, and keeps concurrent writes", () => {
  const node = new TestNode({ limits: { log: 5, chunk: { keys: 2, units: 100 } } });
  const keys = ["k1", "k2", "k3"];

  // The ninth record starts a checkpoint, whose first chunk holds two of the three keys.
  for (const counter of [1, 2, 3]) for (const key of keys) node.receive("b", repair(counter, key));
  const [first, second, third] = listKeysAfter(node.state.copies, null, 3);
  expect(node.state.checkpoint).toEqual({ upTo: 9, after: second });
  // The checkpoint already has the first key, which now gets a newer copy.
  expect(node.receive("b", repair(4, first))).toEqual([
    `append 12: Copy ${first}=x@4:b.1.1`,
    expect.stringMatching(`^append 13: Copy ${third}=x@`),
    "discard to 9 after 13",
  ]);
});

test("an acknowledgment waits only for its own record, and not for the checkpoint", () => {
  const node = new TestNode({ limits: { log: 1 } });
  for (const counter of [1, 2, 3, 4]) node.receive("b", repair(counter));

  // The fifth record causes a checkpoint, which is record 6.
  const lines = node.receive("b", {
    type: "Store",
    op: { start: 1, number: 1 },
    key: "k",
    copy: copy("x", "5:b.1.1"),
  });
  expect(lines).toEqual([
    "append 5: Copy k=x@5:b.1.1",
    "b after 5: Stored 1.1",
    "append 6: Copy k=x@5:b.1.1",
    "discard to 5 after 6",
  ]);
});

test("a checkpoint includes the remembered writes", () => {
  const node = new TestNode({ nodes: ["a"], limits: { log: 1, writes: 1 } });

  // A node remembers recent writes to recognize retries. "s#3" is the client's third request.
  const lines = [1, 2, 3, 4].flatMap((seq) => [
    ...node.request(seq, put("x")),
    ...node.syncTo(node.state.lsn),
    ...node.syncTo(node.state.lsn),
  ]);
  expect(lines).toEqual(
    expect.arrayContaining([
      "append 10: Started 1",
      "append 11: Write s#3@3:a.1.3",
      "append 12: Write s#4@4:a.1.4",
      "append 13: Copy k=x@4:a.1.4",
    ]),
  );
});
