// A replica of the quorum store replies to Ask with an Answer, and to Store with Stored.
//
// A `TestNode` is node a of a, b and c, driven by hand. Each input returns its effects as text.
// "append 2: …" writes log record 2, and "b after 2: …" sends to b once that record is on disk (0:
// at once). A copy is a value with its version: "x@3:a.1.2" has counter 3, and comes from a's
// operation 1.2, the second since its first start.
import { expect, test } from "vitest";
import { copy, op, TestNode } from "./test-node.ts";

const older = copy("old", "1:b.1.1");
const newer = copy("new", "2:b.1.2");
const store = (number: number, sent: typeof older) =>
  ({ type: "Store", op: op(number), key: "k", copy: sent }) as const;
const ask = { type: "Ask", op: op(9), key: "k" } as const;

test("a replica acknowledges a copy once it is on disk", () => {
  expect(new TestNode().receive("b", store(1, older))).toEqual([
    "append 1: Copy k=old@1:b.1.1",
    "b after 1: Stored 1.1",
  ]);
});

test("a replica acknowledges an older copy, but keeps the newer one", () => {
  const node = new TestNode();
  node.receive("b", store(1, newer));
  expect(node.receive("b", store(2, older))).toEqual(["b after 1: Stored 1.2"]);
  expect(node.receive("b", ask)).toEqual(["b after 1: Answer 1.9 new@2:b.1.2"]);
});

test("a replica acknowledges a duplicated copy without writing it again", () => {
  const node = new TestNode();
  node.receive("b", store(1, older));
  expect(node.receive("b", store(1, older))).toEqual(["b after 1: Stored 1.1"]);
});

test("a replica breaks a tie between counters by the writer's name", () => {
  const node = new TestNode();
  node.receive("c", store(1, copy("c's", "1:c.1.1")));
  node.receive("b", store(1, copy("b's", "1:b.7.7")));
  expect(node.receive("b", ask)).toEqual(["b after 1: Answer 1.9 c's@1:c.1.1"]);
});

test("a replica answers a read with its newest copy once that is on disk", () => {
  const node = new TestNode();
  expect(node.receive("b", ask)).toEqual(["b after 0: Answer 1.9 nothing"]);
  node.receive("b", store(1, older));
  node.syncTo(1);
  node.receive("b", store(2, newer));
  expect(node.receive("b", ask)).toEqual(["b after 2: Answer 1.9 new@2:b.1.2"]);
});

test("a replica stores a newer repair, and sends no reply", () => {
  const node = new TestNode();
  expect(node.receive("b", { type: "Repair", key: "k", copy: newer })).toEqual([
    "append 1: Copy k=new@2:b.1.2",
  ]);
  expect(node.receive("b", { type: "Repair", key: "k", copy: older })).toEqual([]);
});

test("a replica orders versions by counter, writer, start and operation", () => {
  const versions = ["1:a.2.1", "1:b.1.1", "1:b.1.2", "1:b.2.1", "1:b.3.1", "2:a.1.1"];
  const node = new TestNode();
  for (const [i, version] of versions.entries()) {
    const sent = copy(`of ${version}`, version);
    expect(node.receive("b", { type: "Repair", key: "k", copy: sent })).toHaveLength(1);
    for (const older of versions.slice(0, i + 1)) {
      expect(node.receive("b", { type: "Repair", key: "k", copy: copy("again", older) })).toEqual(
        [],
      );
    }
  }
});

test("a replica treats keys such as __proto__ like any other", () => {
  const node = new TestNode();
  for (const key of ["__proto__", "constructor", "7"]) {
    expect(node.receive("b", { ...ask, key })).toEqual(["b after 0: Answer 1.9 nothing"]);
    node.receive("b", { type: "Repair", key, copy: copy(`of ${key}`, "1:b.1.1") });
  }
  expect(node.receive("b", { ...ask, key: "__proto__" })).toEqual([
    "b after 1: Answer 1.9 of __proto__@1:b.1.1",
  ]);
  expect(node.receive("b", { ...ask, key: "constructor" })).toEqual([
    "b after 2: Answer 1.9 of constructor@1:b.1.1",
  ]);
});
