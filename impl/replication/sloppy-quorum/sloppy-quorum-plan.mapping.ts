// The random runs in which the sloppy quorum store is compared with its spec, key by key.

import { instance } from "../../../specs/language/index.ts";
import { hintedHandoff } from "../../../specs/replication/hinted-handoff.ts";
import { resolveConfig } from "../../kit/config.ts";
import {
  type ConformancePlan,
  type ConformanceSetup,
  defineSetup,
  kitSimulation,
  nameNodes,
} from "../../kit/conformance-plan.mapping.ts";
import { recordOwnMessages } from "../../kit/own-messages.mapping.ts";
import type { Chooser } from "../../runtime/simulator/tape.ts";
import { MAX_VERSION } from "../version-numbers.mapping.ts";
import { createHandoffMapping } from "./handoff.mapping.ts";
import type { Types } from "./handoff-actions.mapping.ts";
import { sloppyQuorum } from "./sloppy-quorum.ts";

interface SetupOptions {
  readonly sloppy: boolean;
  readonly centres: 1 | 2;
  /** Returns the number of replicas in each data centre, for a number of nodes. */
  readonly copies: (nodes: number) => number;
}

const KEYS = ["k", "l"];
const LEVELS = ["quorum", "all", "one", "local-quorum"] as const;

/** The clocks are coarse and disagree, so timestamps often tie or go back. */
const drawCommand = (draw: Chooser, count: number): Types["command"] => {
  const key = KEYS[draw.choose(KEYS.length)];
  const level = LEVELS[draw.choose(LEVELS.length)];
  const now = Math.floor(count / 2) + draw.choose(4);
  const kind = draw.choose(6);
  if (kind < 3) return { type: "get", key, level };
  if (kind < 5) return { type: "put", key, value: `v${count}`, level, now };
  return { type: "delete", key, level, now };
};

const createSetup =
  (protocol: typeof sloppyQuorum, options: SetupOptions) =>
  (count: number): ConformanceSetup => {
    const { sloppy } = options;
    const nodes = nameNodes(count);
    const copies = options.copies(count);
    const centreOf = (index: number) => index % options.centres;
    const settings = {
      sloppy,
      copies,
      centres: nodes.map((node, index) => `${node}=centre${centreOf(index)}`).join(),
      patience: [60, 120],
      handoff: [200, 400],
    };
    const config = resolveConfig(protocol, { nodes, ...settings });
    const centres = Array.from({ length: Math.min(options.centres, count) }, (_, centre) =>
      Math.min(copies, nodes.filter((_, index) => centreOf(index) === centre).length),
    );
    const target = instance(hintedHandoff, {
      centres,
      fallbacks: count - centres.reduce((sum, size) => sum + size),
      sloppy,
      levels: LEVELS,
      operations: 1_000,
      versions: MAX_VERSION,
    });
    return defineSetup({
      instance: target,
      invariants: true,
      simulation: () =>
        kitSimulation(recordOwnMessages(protocol), {
          nodes,
          config: settings,
          next: drawCommand,
          seconds: 5,
        }),
      subjects: ({ action, args }) => (action === "request" ? [args.command.key] : []),
      mapping: (key) => createHandoffMapping(target, protocol, config, key),
    });
  };

const half = (nodes: number): number => Math.ceil(nodes / 2);

/** Returns the plan for the sloppy quorum store, with reads and writes at all levels. */
export const createSloppyQuorumPlan = (
  protocol: typeof sloppyQuorum = sloppyQuorum,
): ConformancePlan => ({
  name: "sloppy-quorum",
  swarm: true,
  setups: {
    sloppy: createSetup(protocol, { sloppy: true, centres: 1, copies: half }),
    strict: createSetup(protocol, { sloppy: false, centres: 1, copies: () => 3 }),
    "two data centres": createSetup(protocol, {
      sloppy: true,
      centres: 2,
      copies: (nodes) => half(half(nodes)),
    }),
  },
  notChecked: [
    "which nodes the hash ring picks",
    "a node's copies and hints in memory while their writes are pending",
    "whether a request had to fail with `unknown`",
    "retried requests, which clients never send, and the cache of replies",
    "invalid requests",
    "lost disks",
    "liveness",
  ].join("; "),
});
