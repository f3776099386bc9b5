// The readiness tracker watches a starting node's connection attempts, and reports that it is ready
// or why its peers refuse it. The refusal "incarnation" means that the peer knew this node with
// another disk.
import { expect, test } from "vitest";
import { createReadinessTracker } from "../../../impl/cli/serve.ts";

const createTracker = (peers: readonly string[]) => {
  const lines: string[] = [];
  return {
    lines,
    node: createReadinessTracker(peers, {
      ready: () => lines.push("ready"),
      refused: (reason) => lines.push(reason),
    }),
  };
};
// A failed attempt with the reason "no". Without a code, the peer is simply down.
const unreachable = (peer: string, code?: "incarnation" | "busy") =>
  ({
    kind: "unreachable",
    peer,
    address: "127.0.0.1:9",
    why: "no",
    attempt: 1,
    ...(code && { refusal: { code, why: "no" } }),
  }) as const;

test("a node that all peers refuse is not ready until one accepts it", () => {
  const { lines, node } = createTracker(["b", "c"]);
  for (const peer of ["b", "b", "c", "c"]) node.event(unreachable(peer, "incarnation"));
  expect(lines).toEqual(["no"]);
  node.event({ kind: "connected", peer: "b", address: "127.0.0.1:9" });
  expect(lines).toEqual(["no", "ready"]);
});

test("a node is ready if a peer is merely down or busy, or if it has no peers", () => {
  for (const code of [undefined, "busy"] as const) {
    const { lines, node } = createTracker(["b", "c"]);
    node.event(unreachable("b", "incarnation"));
    node.event(unreachable("c", code));
    expect(lines).toEqual(["ready"]);
  }
  const { lines, node } = createTracker([]);
  node.listening(0);
  expect(lines).toEqual(["ready"]);
});
