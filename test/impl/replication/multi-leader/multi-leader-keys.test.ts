import { expect, test } from "vitest";
import { getLeafPath } from "../../../../impl/replication/merkle-tree.ts";
import { multiLeader } from "../../../../impl/replication/multi-leader/multi-leader.ts";
import { encodePayload } from "../../../../impl/runtime/tcp/payload.ts";
import type { Untyped } from "../../kit/machine/logs.ts";

test("anti-entropy can encode its messages about the key __proto__", () => {
  const key = "__proto__";
  const { initial, apply, receive }: Untyped = multiLeader;
  const config = { nodes: ["a", "b"] };
  const state = initial(config, "a");
  const versions = [{ node: "a", count: 1, time: 1, value: "v" }];
  apply.Held(state, { key, seen: { a: 1 }, versions });
  const sent: object[] = [];
  const node = {
    self: "a",
    config,
    state,
    send: (_: string, message: object) => sent.push(message),
  };

  // The peer has no keys, and either node may be the one that reaches the leaf.
  receive.Digests(node, { path: getLeafPath(key).slice(0, -1), digests: {} }, "b");
  receive.Seen(node, { path: getLeafPath(key), keys: {} }, "b");
  expect(sent).toMatchObject([{ type: "Seen" }, { type: "Held", key }]);
  expect(() => encodePayload(sent)).not.toThrow();
});
