// A write that names a small `w` may be on no replica that a `cas` asks. These tests use three nodes
// with majority quorums. In `request("bc", …)`, node b coordinates and node a is cut off.
import { describe, expect, test } from "vitest";
import type { Cas } from "../../../../impl/replication/quorum-store/schema.ts";
import { TestCluster } from "./test-cluster.ts";
import { get, op, parseVersion, put, TestNode } from "./test-node.ts";

const cas = (expected: string | null, value: string, overrides: Partial<Cas> = {}): Cas => ({
  type: "cas",
  key: "k",
  expected,
  value,
  ...overrides,
});
const written = { type: "written", version: expect.anything() };

describe("on a key that a cas has used", () => {
  const createCluster = () => {
    const cluster = new TestCluster();
    expect(cluster.request("bc", cas(null, "red"))).toEqual(written);
    return cluster;
  };

  test.each([
    [put("blue", { w: 1 }), "blue"],
    [{ type: "delete", key: "k", w: 1 } as const, null],
  ])("%j is acknowledged only when every cas would see it", (command, value) => {
    const cluster = createCluster();
    // Node a has missed the earlier cas, and learns of it from b. Only a stores the write, so the
    // next cas misses it. The two must not both succeed.
    const early = cluster.request("ab", command, { loses: "Store" });
    const swap = cluster.request("bc", cas("red", "green"));
    expect([early?.type, swap?.type]).toEqual([undefined, "written"]);

    expect(cluster.request("ab", command)).toEqual(written);
    expect(cluster.request("cb", cas("green", "red"))).toEqual({ type: "different", value });
  });

  test("a write with r = 1 and w = 1 needs no other node, and names the r that sees it", () => {
    expect(createCluster().request("b", put("blue", { r: 1, w: 1 }))).toEqual({
      ...written,
      minRead: 3,
    });
  });

  test("a write that is retried after a restart waits for a second replica", () => {
    const node = new TestNode();
    node.request(1, put("blue", { w: 1 }));
    node.syncTo(1);
    node.receive("b", { type: "Answer", op: op(1), copy: null, promised: parseVersion("1:b.1.1") });
    const records = node.effects.flatMap((one) => (one.kind === "append" ? one.records : []));

    const restarted = new TestNode({}, { lsn: records.length, records });
    restarted.request(1, put("blue", { w: 1 }));
    expect(restarted.syncTo(restarted.state.lsn)).toEqual([]);
    expect(restarted.receive("b", { type: "Stored", op: op(1, 2) })).toContain(
      "s#1 after 0: written 2:a.1.1",
    );
  });
});

describe("on a key that no cas has used", () => {
  const createCluster = () => {
    const cluster = new TestCluster();
    const result = cluster.request("ab", put("blue", { w: 1 }), { loses: "Store" });
    expect(result).toEqual({ ...written, minRead: 3 });
    return cluster;
  };

  test("a cas that names the write's minRead sees it", () => {
    expect(createCluster().request("bca", cas(null, "green", { r: 3 }))).toEqual({
      type: "different",
      value: "blue",
    });
  });

  // Nodes b and c cannot tell this run from one without the write, in which they must go on.
  test("a cas that names less than minRead can erase the write, even if it fails", () => {
    const cluster = createCluster();
    expect(cluster.request("bc", cas("red", "green"))).toEqual({ type: "different", value: null });
    expect(cluster.request("abc", get({ r: 3 }))).toMatchObject({ value: null });
  });

  test("a retry of the write gets the same minRead", () => {
    const node = new TestNode();
    node.request(1, put("blue", { r: 1, w: 1 }));
    node.syncTo(1);
    node.syncTo(3);
    node.request(1, put("blue", { r: 1, w: 1 }));
    const results = node.effects.flatMap((one) => (one.kind === "reply" ? [one.result] : []));
    expect(results).toEqual([0, 1].map(() => ({ ...written, minRead: 3 })));
  });
});

test.each([{ write: 1 }, { read: 1, write: 3 }])(
  "on nodes with %j, every cas sees a write with w = 1, which has no minRead",
  (options) => {
    const cluster = new TestCluster(options);
    expect(cluster.request("a", put("blue", { r: 1, w: 1 }))).toEqual(written);
    const swap = cas(null, "green", { r: 1, w: 1 });
    expect(cluster.request("bc", swap)).toBeUndefined();
    expect(cluster.request("cba", swap)).toEqual({ type: "different", value: "blue" });
  },
);
