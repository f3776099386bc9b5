// Explores and simulates the bully election, and checks its steps against the spec.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`. Once the faults stop,
//   `unsettled` must eventually report nothing.
// - `followed` compares all runs, or `walks` random ones, with the spec. `takes` lists the spec
//   actions that must occur. `allows` filters the steps.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect. `early` sends those
//   messages without waiting for the disk.
// A request is [node, command]. `timers` limits the timeouts in a run. Entries marked `large` run
// only in the long suite.

import {
  type BullyState,
  bullyElection,
} from "../../../../impl/consensus/leader-election/bully.ts";
import { bullyMapping } from "../../../../impl/consensus/leader-election/conformance/bully.mapping.ts";
import { asynchronousBully as spec } from "../../../../specs/consensus/leader-election/asynchronous-bully.ts";
import { recordByRecord } from "../../kit/record-by-record.ts";
import { recordedConformance } from "../../kit/recorded-conformance.ts";

const findViolation = (states: readonly BullyState[]): string | undefined => {
  const leading = states.filter(({ role }) => role === "leader");
  const terms = new Set(leading.map(({ term }) => term));
  return terms.size < leading.length
    ? `two leaders in a term: ${JSON.stringify(leading)}`
    : undefined;
};

const getLeader = { type: "leader" } as const;
const { receive, apply } = bullyElection;
/** The limits of one random run. `constants` configures the spec to match. */
const withFaults = {
  constants: { algorithm: "asynchronous-bully", nodes: 3, terms: 12 },
  nodes: 3,
  clients: [],
  timers: 12,
  crashes: 1,
  losses: 3,
  duplicates: 2,
  allows: recordByRecord,
} as const;

recordedConformance(
  "bully-election",
  {
    protocol: bullyElection,
    spec,
    mapping: (target, { nodes }) => bullyMapping(target, nodes),
    // The leader changes without requests, so the model accepts any reply. `findViolation` checks
    // safety, and a run ends only when all nodes follow the highest.
    model: {
      initial: null,
      apply: () => ({ state: null, result: getLeader }),
      open: ["leader"],
      partOf: () => "",
    },
    findViolation,
    unsettled: (states) =>
      states.every(({ leader }) => leader === "c") ? undefined : "the highest node does not lead",
    explored: { "2 nodes": { nodes: 2, timers: 3, states: 859, requests: [[0, getLeader]] } },
    followed: {
      "3 nodes": { ...withFaults, walks: 3, takes: ["claim", "follow", "lead"] },
      "3 nodes, many runs": { ...withFaults, walks: 300, takes: ["catchUp"], large: true },
    },
    simulated: { nodes: 3, seeds: 8, next: () => getLeader },
    mutants: {
      "a node says that it follows before that is on disk": {
        mistake: { early: ["Follows"] },
        foundBy: "followed",
      },
      "a node leads without a majority": {
        mistake: {
          receive: {
            Follows: (node, message) => {
              // Count one follower as if all nodes followed.
              for (const from of node.config.nodes) receive.Follows(node, message, from);
            },
          },
        },
        foundBy: "followed",
      },
      "a node follows several in a term": {
        mistake: {
          receive: {
            Follow: (node, message, from) => {
              if (message.term === node.state.term)
                node.send(from, { type: "Follows", term: message.term });
              else receive.Follow(node, message, from);
            },
          },
        },
        foundBy: "simulated",
        seed: 3,
      },
      "a node forgets whom it has followed": {
        mistake: {
          apply: { Followed: (state, record) => apply.Followed(state, { ...record, term: 1 }) },
        },
        foundBy: "simulated",
        seed: 2,
      },
    },
  },
  { turn: "bully-election" },
);
