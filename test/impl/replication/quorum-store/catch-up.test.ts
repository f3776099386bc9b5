// A node of the quorum store catches up by sending List to get a peer's Versions, and then Pull to
// get the Copies that it lacks. A message's `after` field is the key at which the previous chunk
// ended.
//
// A `TestNode` is node a of a, b and c, driven by hand. Each input returns its effects as text.
// "append 2: …" writes log record 2, and "b after 2: …" sends to b once that record is on disk (0:
// at once). A copy is a value with its version: "x@3:a.1.2" has counter 3, and comes from a's
// operation 1.2, the second since its first start.
import { describe, expect, test } from "vitest";
import { listKeysAfter } from "../../../../impl/replication/quorum-store/copies.ts";
import { copy, op, parseVersion, put, TestNode } from "./test-node.ts";

const twoNodes = { nodes: ["a", "b"], catchUp: true };
const copyRecord = (key: string, value: string, version: string) =>
  ({ type: "Copy", key, copy: copy(value, version) }) as const;
const restartNode = (options = {}) =>
  new TestNode(
    { ...twoNodes, ...options },
    { lsn: 1, records: [copyRecord("k", "mine", "2:a.1.1")] },
  );
const version = (key: string, text: string) => ({ key, version: parseVersion(text) });

describe("a node that catches up", () => {
  test("requests the versions of each other node until it answers", () => {
    const node = new TestNode({ catchUp: true });
    expect(node.bootEffects).toEqual([
      "b after 0: List null",
      "c after 0: List null",
      "set catchUp 150-300",
    ]);
    expect(node.receive("b", { type: "Versions", after: null, versions: [], more: false })).toEqual(
      [],
    );
    expect(node.fireTimer({ type: "catchUp" })).toEqual([
      "c after 0: List null",
      "set catchUp 150-300",
    ]);
    expect(node.receive("c", { type: "Versions", after: null, versions: [], more: false })).toEqual(
      ["cancel catchUp"],
    );
    expect(node.fireTimer({ type: "catchUp" })).toEqual([]);
  });

  test("pulls only the copies that are newer than its own", () => {
    const node = restartNode();
    const versions = [version("j", "1:b.1.1"), version("k", "1:b.1.2")];
    expect(node.receive("b", { type: "Versions", after: null, versions, more: false })).toEqual([
      "b after 0: Pull j",
    ]);
    expect(
      node.receive("b", {
        type: "Copies",
        copies: [{ key: "j", copy: copy("theirs", "1:b.1.1") }],
      }),
    ).toEqual(["append 2: Copy j=theirs@1:b.1.1", "cancel catchUp"]);
  });

  test("does not overwrite a copy that became newer during the pull", () => {
    const node = restartNode();
    node.receive("b", {
      type: "Versions",
      after: null,
      versions: [version("k", "3:b.1.1")],
      more: false,
    });
    node.receive("b", { type: "Repair", key: "k", copy: copy("newest", "4:b.1.2") });
    expect(
      node.receive("b", { type: "Copies", copies: [{ key: "k", copy: copy("newer", "3:b.1.1") }] }),
    ).toEqual(["cancel catchUp"]);
  });

  test("proceeds in chunks, and retries the current chunk after a timeout", () => {
    const node = restartNode();
    expect(
      node.receive("b", {
        type: "Versions",
        after: null,
        versions: [version("k", "1:b.1.1")],
        more: true,
      }),
    ).toEqual(["b after 0: List k"]);
    expect(node.fireTimer({ type: "catchUp" })[0]).toBe("b after 0: List k");
    const versions = [version("l", "1:b.1.1"), version("m", "1:b.1.1")];
    expect(node.receive("b", { type: "Versions", after: "k", versions, more: false })).toEqual([
      "b after 0: Pull l m",
    ]);
    expect(node.fireTimer({ type: "catchUp" })[0]).toBe("b after 0: Pull l m");
    expect(
      node.receive("b", { type: "Copies", copies: [{ key: "l", copy: copy("x", "1:b.1.1") }] }),
    ).toEqual(["append 2: Copy l=x@1:b.1.1", "b after 0: Pull m"]);
    expect(node.receive("b", { type: "Copies", copies: [{ key: "m", copy: null }] })).toEqual([
      "cancel catchUp",
    ]);
  });

  test.each([
    [
      "a chunk that it does not expect",
      { type: "Versions", after: "z", versions: [], more: false },
    ],
    [
      "copies that it did not ask for",
      { type: "Copies", copies: [{ key: "j", copy: copy("x", "1:b.1.1") }] },
    ],
    ["an empty list of copies", { type: "Copies", copies: [] }],
  ] as const)("ignores %s", (_, message) => {
    expect(restartNode().receive("b", message)).toEqual([]);
  });
});

describe("a node that lost its disk", () => {
  const disk = { lsn: 1, records: [{ type: "Joining", start: 7 }] } as const;
  const lastChunk = (joining = {}) =>
    ({ type: "Versions", after: null, versions: [], more: false, ...joining }) as const;

  /** Returns a replacement whose loss of data both other nodes have confirmed. */
  const createAnnouncedNode = (): TestNode => {
    const node = new TestNode({}, disk);
    for (const from of ["b", "c"]) node.receive(from, lastChunk({ after: "" }));
    return node;
  };

  test("lists keys only after all others know of the loss, and ignores their earlier replies", () => {
    const node = new TestNode({}, disk);
    expect(node.receive("b", lastChunk({ after: "" }))).toEqual([]);
    expect(node.receive("a", { type: "Missed", node: "c" })).toEqual([]);
    expect(node.receive("c", lastChunk({ after: "" }))).toEqual([
      "b after 0: List null",
      "c after 0: List null",
      "set catchUp 150-300",
    ]);
    for (const from of ["b", "c"]) expect(node.receive(from, lastChunk({ after: "" }))).toEqual([]);
  });

  test("stores copies, but answers nothing until it has caught up with all others", () => {
    const node = createAnnouncedNode();
    expect(node.receive("b", { type: "Ask", op: op(1), key: "k" })).toEqual([]);
    expect(
      node.receive("b", { type: "Store", op: op(1), key: "k", copy: copy("x", "1:b.1.1") }),
    ).toEqual(["append 2: Copy k=x@1:b.1.1"]);
    node.receive("b", lastChunk());
    expect(node.receive("b", { type: "Ask", op: op(1), key: "k" })).toEqual([]);
    expect(node.receive("c", lastChunk())).toEqual(["append 3: Joined", "cancel catchUp"]);
    expect(node.receive("b", { type: "Ask", op: op(1), key: "k" })).toEqual([
      "b after 2: Answer 1.1 x@1:b.1.1",
    ]);
  });

  test("keeps asking another replacement node until that has joined", () => {
    const node = createAnnouncedNode();
    node.receive("b", lastChunk());
    expect(node.receive("c", lastChunk({ joining: true }))).toEqual([]);
    expect(node.fireTimer({ type: "catchUp" })).toEqual([
      "c after 0: List null",
      "set catchUp 150-300",
    ]);
    expect(node.receive("c", lastChunk())).toEqual(["append 2: Joined", "cancel catchUp"]);
  });

  test("does not join again after a restart, and uses a new start number", () => {
    const joined = { lsn: 2, records: [...disk.records, { type: "Joined" }] } as const;
    const node = new TestNode({}, joined);
    expect(node.bootEffects).toEqual([]);
    expect(node.request(1, put("x"))).toContain("append 3: Started 8");
  });
});

describe("a node that serves a catch-up", () => {
  const createNodeWithKeys = (options = {}) => {
    const records = ["k1", "k2", "k3"].map((key, i) =>
      copyRecord(key, "x".repeat(i + 1), `${i + 1}:b.1.1`),
    );
    return new TestNode({ ...twoNodes, catchUp: false, ...options }, { lsn: 3, records });
  };

  test("lists its versions in chunks", () => {
    const node = createNodeWithKeys({ limits: { chunk: { keys: 2, units: 100 } } });
    const [first, second, third] = listKeysAfter(node.state.copies, null, 3);
    const formatEntry = (key: string) => `${key}=${key.slice(1)}:b.1.1`;
    expect(node.receive("b", { type: "List", after: null })).toEqual([
      `b after 0: Versions null: ${formatEntry(first)} ${formatEntry(second)} ...`,
    ]);
    expect(node.receive("b", { type: "List", after: second })).toEqual([
      `b after 0: Versions ${second}: ${formatEntry(third)}`,
    ]);
    expect(node.receive("b", { type: "List", after: third })).toEqual([
      `b after 0: Versions ${third}: `,
    ]);
  });

  test("sends as many copies as fit into a chunk, and at least one", () => {
    const node = createNodeWithKeys({ limits: { chunk: { keys: 9, units: 3 } } });
    const pull = (...keys: string[]) => node.receive("b", { type: "Pull", keys });
    expect(pull("k1", "k2", "k3")).toEqual(["b after 0: Copies k1=x@1:b.1.1 k2=xx@2:b.1.1"]);
    expect(pull("k3", "k0")).toEqual(["b after 0: Copies k3=xxx@3:b.1.1 k0=nothing"]);
    expect(pull("k2", "k3")).toEqual(["b after 0: Copies k2=xx@2:b.1.1"]);
  });

  test("sends a chunk only once all its copies are on disk", () => {
    const node = createNodeWithKeys();
    node.receive("b", { type: "Repair", key: "k1", copy: copy("new", "5:b.1.1") });
    const both = ["k1=new@5:b.1.1", "k2=xx@2:b.1.1"];
    expect(node.receive("b", { type: "Pull", keys: ["k1", "k2"] })).toEqual([
      `b after 4: Copies ${both.join(" ")}`,
    ]);
    expect(node.receive("b", { type: "Pull", keys: ["k2", "k1"] })).toEqual([
      `b after 4: Copies ${both.reverse().join(" ")}`,
    ]);
  });
});
