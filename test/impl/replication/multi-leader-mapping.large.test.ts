// Compares each step of multi-leader replication with its spec. The message Held carries a key's
// versions to another node.
//
// Each entry of a conformance table becomes a test:
// - `followed` compares all runs with the spec. `takes` lists the spec actions that must occur.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command]. `timers` limits the timeouts in a run.
import { multiLeaderMapping } from "../../../impl/replication/multi-leader.mapping.ts";
import { multiLeader } from "../../../impl/replication/multi-leader.ts";
import { multiLeader as spec } from "../../../specs/replication/multi-leader.ts";
import { recordedConformance } from "../kit/recorded-conformance.ts";

const put = (now: number) => ({ type: "put", key: "title", value: `v${now}`, now }) as const;

// Only version vectors are compared, because last-writer-wins violates the spec's `nothingIsLost`.
recordedConformance("multi-leader", {
  protocol: multiLeader,
  spec,
  mapping: (target, { nodes }) => multiLeaderMapping(target, nodes),
  followed: {
    "two writes and a crash": {
      constants: { rule: "version vectors", replicas: 2, writes: 2 },
      nodes: 2,
      clients: [
        [
          ["a", put(1)],
          ["b", put(2)],
        ],
      ],
      timers: 1,
      crashes: 1,
      takes: ["clientWrites", "replicaSends"],
    },
  },
  mutants: {
    "received versions replace the local ones": {
      mistake: { receive: { Held: (node, message) => node.append(message) } },
      foundBy: "followed",
    },
  },
});
