// The node of the quorum store that receives a request coordinates it. It sends Ask until R
// replicas Answer, and then Store until W have Stored.
//
// A `TestNode` is node a of a, b and c, driven by hand. Each input returns its effects as text.
// "append 2: …" writes log record 2, and "b after 2: …" sends to b once that record is on disk (0:
// at once). A copy is a value with its version: "x@3:a.1.2" has counter 3, and comes from a's
// operation 1.2, the second since its first start. "s#1" is request 1 of client session s, and
// "set …" starts a timer.
import { describe, expect, test } from "vitest";
import { copy, get, op, put, TestNode } from "./test-node.ts";

const first = copy("one", "1:b.1.1");
const second = copy("two", "2:c.1.5");
const answer = (number: number, replicaCopy: typeof first | null, start = 1) =>
  ({ type: "Answer", op: op(number, start), copy: replicaCopy }) as const;
const stored = (number: number, start = 1) => ({ type: "Stored", op: op(number, start) }) as const;
const createNodeWith = (replicaCopy: typeof first, options = {}) => {
  const node = new TestNode(options);
  node.receive("b", { type: "Repair", key: "k", copy: replicaCopy });
  node.syncTo(1);
  return node;
};

describe("a write", () => {
  test("increments the newest version, and succeeds once W replicas have it on disk", () => {
    const node = new TestNode();
    expect(node.request(1, put("x"))).toEqual([
      "append 1: Started 1",
      "b after 1: Ask 1.1 k",
      "c after 1: Ask 1.1 k",
      "set operation 1 150-300",
    ]);
    expect(node.syncTo(1)).toEqual([]); // The node's own answer now counts.
    expect(node.receive("c", answer(1, second))).toEqual([
      "append 2: Write s#1@3:a.1.1",
      "append 3: Copy k=x@3:a.1.1",
      "b after 2: Store 1.1 k=x@3:a.1.1",
      "c after 2: Store 1.1 k=x@3:a.1.1",
      "set operation 1 150-300",
    ]);
    expect(node.syncTo(2)).toEqual([]);
    expect(node.receive("c", stored(1))).toEqual([]);
    expect(node.syncTo(3)).toEqual(["cancel operation 1", "s#1 after 0: written 3:a.1.1"]);
  });

  test("gets a different version than a concurrent write at the same node", () => {
    const node = new TestNode();
    node.request(1, put("x"), "s");
    node.request(1, put("y"), "t");
    node.syncTo(1);
    const stores = [node.receive("b", answer(1, null)), node.receive("b", answer(2, null))].map(
      ([, , line]) => line,
    );
    expect(stores).toEqual([
      "b after 2: Store 1.1 k=x@1:a.1.1",
      "b after 4: Store 1.2 k=y@1:a.1.2",
    ]);
  });

  test("uses a new start number after a restart, and waits until that is on disk", () => {
    const node = new TestNode({}, { lsn: 4, records: [{ type: "Started", start: 3 }] });
    expect(node.request(1, put("x"))).toContain("append 5: Started 4");
    expect(node.request(2, put("x"))).toContain("b after 5: Ask 4.2 k");
  });

  test("uses the request's W and R instead of the configured ones", () => {
    const node = new TestNode();
    node.request(1, put("x", { r: 1, w: 3 }));
    expect(node.syncTo(1)).toContain("append 3: Copy k=x@1:a.1.1");
    node.syncTo(3);
    expect(node.receive("b", stored(1))).toEqual([]);
    expect(node.receive("c", stored(1))).toContain("s#1 after 0: written 1:a.1.1");
  });
});

describe("a read", () => {
  test("returns the newest copy once W replicas are known to have it", () => {
    const node = createNodeWith(first);
    node.request(1, get());
    expect(node.syncTo(2)).toEqual([]);
    expect(node.receive("b", answer(1, first))).toEqual([
      "cancel operation 1",
      "s#1 after 0: value one@1:b.1.1",
      "c after 0: Repair k=one@1:b.1.1",
    ]);
  });

  test("writes back only to the replicas that have not reported the newest copy", () => {
    const node = createNodeWith(first);
    node.request(1, get());
    node.syncTo(2);
    expect(node.receive("c", answer(1, second))).toEqual([
      "append 3: Copy k=two@2:c.1.5",
      "b after 2: Store 1.1 k=two@2:c.1.5",
      "set operation 1 150-300",
    ]);
    expect(node.syncTo(3)).toEqual(["cancel operation 1", "s#1 after 0: value two@2:c.1.5"]);
  });

  test("returns at once and sends repairs if write-back is off", () => {
    const node = createNodeWith(first);
    node.request(1, get({ writeBack: false }));
    node.syncTo(2);
    expect(node.receive("c", answer(1, second))).toEqual([
      "cancel operation 1",
      "s#1 after 0: value two@2:c.1.5",
      "b after 0: Repair k=two@2:c.1.5",
      "append 3: Copy k=two@2:c.1.5",
    ]);
  });

  test("sends nothing if write-back and read repair are off", () => {
    const node = createNodeWith(first, { writeBack: false, readRepair: false });
    node.request(1, get());
    node.syncTo(2);
    expect(node.receive("c", answer(1, second))).toEqual([
      "cancel operation 1",
      "s#1 after 0: value two@2:c.1.5",
    ]);
  });

  test("returns no value for a key that was never written", () => {
    const node = new TestNode();
    node.request(1, get());
    node.syncTo(1);
    expect(node.receive("c", answer(1, null))).toEqual([
      "cancel operation 1",
      "s#1 after 0: value none",
    ]);
  });

  test("does not count the local copy before it is on disk", () => {
    const node = new TestNode();
    node.request(1, get());
    node.syncTo(1);
    node.receive("c", answer(1, null));
    node.receive("b", { type: "Repair", key: "k", copy: first });
    node.request(2, get());
    expect(node.receive("c", answer(2, first))).toEqual([]);
    expect(node.syncTo(2)).toContain("s#2 after 0: value one@1:b.1.1");
  });

  test("returns the written value in a cluster of one node", () => {
    const node = new TestNode({ nodes: ["a"] });
    expect(node.request(1, put("x"))).toEqual(["append 1: Started 1", "set operation 1 150-300"]);
    const appended = [
      "append 2: Write s#1@1:a.1.1",
      "append 3: Copy k=x@1:a.1.1",
      "set operation 1 150-300",
    ];
    expect(node.syncTo(1)).toEqual(appended);
    expect(node.syncTo(3)).toEqual(["cancel operation 1", "s#1 after 0: written 1:a.1.1"]);
    expect(node.request(2, get())).toEqual([
      "set operation 2 150-300",
      "cancel operation 2",
      "s#2 after 0: value x@1:a.1.1",
    ]);
  });
});

describe("a coordinator that collects a quorum", () => {
  const startReadPhase = () => {
    const node = new TestNode({ nodes: ["a", "b", "c", "d", "e"] });
    node.request(1, put("x"));
    node.syncTo(1);
    return node;
  };
  const startWritePhase = () => {
    const node = startReadPhase();
    node.receive("b", answer(1, null));
    expect(node.receive("c", answer(1, null))).toContain("append 3: Copy k=x@1:a.1.1");
    node.syncTo(3);
    node.receive("b", stored(1));
    return node;
  };

  test.each([
    [
      "a second answer of the same replica",
      startReadPhase,
      "b",
      [answer(1, null), answer(1, first)],
    ],
    ["an acknowledgment in the read phase", startReadPhase, "b", [stored(1), stored(1)]],
    [
      "an answer to an operation before the restart",
      startReadPhase,
      "b",
      [answer(1, null), answer(1, null, 0)],
    ],
    ["an answer to an unknown operation", startReadPhase, "b", [answer(2, null), answer(2, null)]],
    ["a second acknowledgment of the same replica", startWritePhase, "b", [stored(1), stored(1)]],
    ["an answer in the write phase", startWritePhase, "d", [answer(1, null), answer(1, second)]],
    [
      "an acknowledgment from before the restart",
      startWritePhase,
      "d",
      [stored(1, 0), stored(1, 2)],
    ],
  ] as const)("ignores %s", (_, createNode, from, messages) => {
    const node = createNode();
    expect(messages.map((message) => node.receive(from, message))).toEqual([[], []]);
  });

  test("counts an acknowledgment from another replica", () => {
    expect(startWritePhase().receive("d", stored(1))).toContain("s#1 after 0: written 1:a.1.1");
    expect(startWritePhase().receive("e", stored(1))).toContain("s#1 after 0: written 1:a.1.1");
  });

  test("rejects a reply from an unknown node", () => {
    expect(startReadPhase().receive("z", answer(1, null))).toEqual([
      'reject z: "z" is not one of the replicas',
    ]);
  });
});

describe("a timeout", () => {
  const oneRetry = { retry: { times: 1 } };

  test("resends Ask to the silent replicas, and finally reports unavailable", () => {
    const node = new TestNode(oneRetry);
    node.request(1, put("x", { r: 3 }));
    node.syncTo(1);
    node.receive("c", answer(1, null));
    expect(node.timeOutOperation(1)).toEqual(["b after 1: Ask 1.1 k", "set operation 1 150-300"]);
    expect(node.timeOutOperation(1)).toEqual([
      "cancel operation 1",
      "s#1 after 0: unavailable: 2 of the 3 replicas that are needed answered in time",
    ]);
    expect(node.receive("b", answer(1, null))).toEqual([]);
  });

  test("reports unknown if the copy has already been sent", () => {
    const node = new TestNode(oneRetry);
    node.request(1, put("x", { r: 1 }));
    node.syncTo(1);
    node.timeOutOperation(1);
    expect(node.timeOutOperation(1)).toEqual([
      "cancel operation 1",
      "s#1 after 0: unknown: 0 of the 2 replicas that are needed stored the copy in time",
    ]);
    expect(node.receive("b", stored(1))).toEqual([]);
  });

  test("has new retries in the second phase, and resends Store to the silent replicas", () => {
    const node = new TestNode({ ...oneRetry, write: 3 });
    node.request(1, put("x"));
    node.timeOutOperation(1);
    node.syncTo(1);
    node.receive("c", answer(1, null));
    node.syncTo(3);
    node.receive("b", stored(1));
    expect(node.timeOutOperation(1)).toEqual([
      "c after 2: Store 1.1 k=x@1:a.1.1",
      "set operation 1 150-300",
    ]);
  });

  test("reports unavailable during a read's write-back", () => {
    const node = new TestNode({ retry: { times: 0 } });
    node.request(1, get());
    node.syncTo(1);
    node.receive("c", answer(1, second));
    expect(node.timeOutOperation(1)[1]).toMatch(/^s#1 after 0: unavailable: 1 of the 2 replicas/);
  });

  test("does nothing if the operation has finished", () => {
    expect(new TestNode().timeOutOperation(1)).toEqual([]);
  });
});
