import { conformance } from "../../../checker/testing/protocol/conformance.ts";
import { hashRing } from "../../../impl/partitioning/consistent-hashing.ts";
import { sloppyQuorumMapping } from "../../../impl/replication/sloppy-quorum/sloppy-quorum.mapping.ts";
import { sloppyQuorum } from "../../../impl/replication/sloppy-quorum/sloppy-quorum.ts";
import { sloppyQuorum as spec } from "../../../specs/replication/sloppy-quorum.ts";

const key = [..."klmnopqrstuvwxyz"].find(
  (one) => !hashRing(["a", "b", "c"]).replicasOf(one, 2).includes("c"),
) as string;

conformance({
  protocol: sloppyQuorum,
  spec,
  mapping: (target, { nodes }) => sloppyQuorumMapping(target, nodes),
  followed: {
    "a node stands in for one of two replicas": {
      constants: { replicas: 2, fallbacks: 1, write: 2, writes: 1 },
      nodes: 3,
      config: { copies: 2 },
      clients: [[["a", { type: "put", key, value: "v", level: "quorum" }]]],
      timers: 2,
      crashes: 1,
      takes: ["replicaStores", "fallbackStores", "fallbackHandsOff", "clientIsAcknowledged"],
    },
  },
  mutants: {
    "a copy is confirmed before it is on disk": {
      mistake: { early: ["Stored"] },
      foundBy: "followed",
    },
  },
});
