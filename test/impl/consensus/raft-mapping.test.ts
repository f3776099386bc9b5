import { describe, expect, test } from "vitest";
import { conforms } from "../../../checker/conform/conforms.ts";
import { raftMapping } from "../../../impl/consensus/raft/raft.mapping.ts";
import { advanceCommitIndex } from "../../../impl/consensus/raft/replication.ts";
import type { RaftNode, RaftState } from "../../../impl/consensus/raft/state.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore, type RuntimeTypes } from "../../../impl/kit/create-core.ts";
import { lastIndex } from "../../../impl/kit/log/log.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import { createSystem } from "../../../impl/runtime/system/system.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { raft as spec } from "../../../specs/consensus/raft/raft.ts";
import { instance } from "../../../specs/language/index.ts";
import { isLarge } from "../../large.ts";
import { right } from "./raft.mutants.ts";

/** In coarse steps nothing that a leader said is on its way when it crashes. */
const isCrashOfLeader = (
  { nodes }: Cluster<RuntimeTypes<Schema, RaftState>>,
  { action, args }: ClusterEvent<RuntimeTypes<Schema, RaftState>>,
): boolean => action === "crash" && nodes[args.node].core?.state.role === "leader";

describe("Raft follows its spec, step by step", () => {
  const nodes = ["a", "b"];
  const targetOf = (crashes: number) => {
    const sizes = { servers: 2, terms: 1 + crashes, entries: 3, values: 2, inFlight: 0 };
    return instance(spec, { ...sizes, coarse: true, crashes: true });
  };
  const mapped = raftMapping(nodes, ["one"]);
  const put = { type: "put", key: "k", value: "x" };

  const systemOf = (protocol: typeof right, crashes: number) => {
    const whole = createSystem({
      core: createPureCore(protocol),
      nodes: Object.fromEntries(nodes.map((node) => [node, resolveConfig(protocol, { nodes })])),
      ...{ timers: 1, crashes, requests: [{ session: "one", seq: 1, to: "a", command: put }] },
    });
    type Whole = Parameters<typeof whole.successors>[0];
    return {
      ...whole,
      *successors(state: Whole) {
        for (const step of whole.successors(state)) if (!isCrashOfLeader(state, step)) yield step;
      },
    };
  };

  const sizes = [
    ["one election", 0],
    ["one election, and a follower that crashes", 1],
  ] as const;
  test.each(sizes.slice(0, isLarge ? 2 : 1))("%s", { timeout: 600_000 }, async (_, crashes) => {
    const { verdict, divergence } = await conforms(
      targetOf(crashes),
      systemOf(right, crashes),
      mapped(targetOf(crashes)),
    );
    expect(divergence).toBeUndefined();
    expect(verdict).toBe("conforms");
  });

  test("not if a leader commits what nobody else has", async () => {
    const Ask: typeof right.receive.Ask = (node, message, from) => {
      right.receive.Ask(node, message, from);
      const { state } = node as unknown as RaftNode;
      if (state.role === "leader")
        advanceCommitIndex(node as unknown as RaftNode, keyValue, lastIndex(state.log));
    };
    const wrong = systemOf(mutate(right, { receive: { Ask } }), 0);
    expect((await conforms(targetOf(0), wrong, mapped(targetOf(0)))).verdict).toBe("diverges");
  });
});
