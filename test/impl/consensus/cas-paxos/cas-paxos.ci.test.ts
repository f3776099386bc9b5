// Checks that CASPaxos behaves like a linearizable register, in memory and as real processes, and
// that the seeded bugs of cas-paxos.mutants.ts are detected.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `toured` expects to cover `steps: [n, total]` transitions of the spec.
// - `simulated` makes random runs with faults, with commands from `next`.
// A request is [node, command]. Entries marked `large` run only in the long suite.

import { casPaxosMapping } from "../../../../impl/consensus/cas-paxos/conformance/cas-paxos.mapping.ts";
import { casPaxos as spec } from "../../../../specs/consensus/cas-paxos/cas-paxos.ts";
import { testTable } from "../../kit/conformance.ts";
import { register, registerCommand } from "../../kit/register.ts";
import { casPaxos, mutants } from "./cas-paxos.mutants.ts";

// Two puts would not be enough, because a lost put looks like an overwritten one.
const requests = [
  [0, { type: "put", key: "k", value: "a" }],
  [1, { type: "cas", key: "k", expected: null, value: "b" }],
] as const;
/** Tells the mapping to the spec which client writes which value. */
const plan = requests.map(([, { value }], i) => ({ session: `client${i}`, value }));
/** The two requests race on `nodes` nodes. `constants` describes the same race to the spec. */
const race = (nodes: number) =>
  ({
    nodes,
    requests,
    constants: { nodes, clients: [["put"], ["cas"]], ballots: [1, 2] },
  }) as const;
const module = new URL("./cas-paxos.mutants.ts", import.meta.url);

testTable(
  {
    protocol: casPaxos,
    spec,
    mapping: (target, { nodes }) => casPaxosMapping(nodes, ["a", "b"], plan)(target),
    model: register,
    findViolation: (states) => {
      const valueByBallot = new Map<string, unknown>();
      for (const { registers } of states) {
        for (const [key, { accepted, value }] of Object.entries(registers)) {
          const ballot = `${key} ${accepted.round} ${accepted.proposer}`;
          if (valueByBallot.has(ballot) && valueByBallot.get(ballot) !== value)
            return "two values were accepted in one ballot";
          valueByBallot.set(ballot, value);
        }
      }
      return undefined;
    },
    explored: {
      "2 nodes": { ...race(2), states: 598 },
      "2 nodes, one crash": { ...race(2), crashes: 1, states: 4_340 },
    },
    toured: {
      "2 nodes": { ...race(2), steps: [161, 174] },
      // This row finds the seeded bugs that need a crash much sooner than the next one.
      "2 nodes, one crash": { ...race(2), crashes: 1, large: true },
      "3 nodes, one crash": { ...race(3), crashes: 1, steps: [6_139, 10_337], large: true },
    },
    simulated: {
      nodes: 3,
      seeds: 25,
      // Move on to a fresh key after every six commands.
      next: (draw, count) => registerCommand(draw, count, `k${Math.floor(count / 6)}`),
    },
    // Real processes load the protocol from `module`. Their commands cycle through eight keys.
    processes: {
      module,
      nodes: 3,
      next: (draw, count) => registerCommand(draw, count, `k${count % 8}`),
      large: true,
    },
    mutants,
  },
  { turn: "cas-paxos" },
);
