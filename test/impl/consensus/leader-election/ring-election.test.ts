// Explores and simulates the ring election, and checks its steps against the spec.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`.
// - `followed` compares all runs with the spec. `takes` lists the spec actions that must occur.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command].

import { ringMapping } from "../../../../impl/consensus/leader-election/conformance/ring.mapping.ts";
import { type RingState, ringElection } from "../../../../impl/consensus/leader-election/ring.ts";
import { ringElection as spec } from "../../../../specs/consensus/leader-election/ring.ts";
import { recordedConformance } from "../../kit/recorded-conformance.ts";

const findViolation = (states: readonly RingState[]): string | undefined => {
  const leaders = new Set(states.flatMap(({ leader }) => leader ?? []));
  return leaders.size > 1 ? `${[...leaders].join(" and ")} lead` : undefined;
};

const elect = { type: "elect" } as const;
const { receive } = ringElection;
/** Every node starts an election. The spec numbers the nodes from 1, in the order of the ring. */
const allNodesElect = (nodes: readonly string[]) => ({
  constants: { algorithm: "ring", order: nodes.map((_, i) => i + 1) } as const,
  nodes: nodes.length,
  clients: nodes.map((node) => [[node, elect] as const]),
  takes: ["start", "forward", "replace", "drop", "win", "learn"],
});

recordedConformance(
  "ring-election",
  {
    protocol: ringElection,
    spec,
    mapping: (target, { nodes }) => ringMapping(target, nodes),
    // Every election among a, b and c must return the highest name.
    model: {
      initial: null,
      apply: () => ({ state: null, result: { type: "leader", node: "c" } }),
      open: [],
      partOf: () => "",
    },
    findViolation,
    explored: {
      "3 nodes, all ask": {
        nodes: 3,
        states: 406,
        requests: [
          [0, elect],
          [1, elect],
          [2, elect],
        ],
      },
    },
    followed: {
      "3 nodes": allNodesElect([..."abc"]),
      "4 nodes, one loss": { ...allNodesElect([..."abcd"]), losses: 1 },
    },
    simulated: { nodes: 3, seeds: 10, next: () => elect },
    mutants: {
      "a node sends its own name again for every lower one": {
        mistake: {
          receive: {
            Election: (node, message, from) => {
              if (message.highest < node.self && node.state.leader === null)
                node.state.passedOn = null;
              receive.Election(node, message, from);
            },
          },
        },
        foundBy: "followed",
      },
      "a node that is asked itself takes its own name for the highest": {
        mistake: {
          receive: {
            Election: (node, message, from) => {
              const hasWaitingClient = node.state.waiting.length > 0;
              const highest = hasWaitingClient ? node.self : message.highest;
              receive.Election(node, { ...message, highest }, from);
            },
          },
        },
        foundBy: "3 nodes, all ask",
      },
    },
  },
  { turn: "ring-election" },
);
