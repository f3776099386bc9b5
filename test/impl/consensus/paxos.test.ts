// Checks single-decree Paxos against a write-once register and against its spec.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`.
// - `followed` compares all runs with the spec. `takes` lists the spec actions that must occur.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command]. Entries marked `large` run only in the long suite.

import type { Model, Tagged } from "../../../checker/testing/protocol/histories.ts";
import { ZERO_BALLOT } from "../../../impl/consensus/ballot.ts";
import { paxosMapping } from "../../../impl/consensus/paxos.mapping.ts";
import { paxos } from "../../../impl/consensus/paxos.ts";
import { paxos as spec } from "../../../specs/consensus/paxos.ts";
import { recordedConformance } from "../kit/recorded-conformance.ts";

type Command = Tagged & { readonly name: string; readonly value?: string };

const writeOnceRegister: Model<string | null> = {
  initial: null,
  apply: (before, command) => {
    const value = before ?? (command as Command).value ?? null;
    return {
      state: value,
      result: value === null ? { type: "undecided" } : { type: "chosen", value },
    };
  },
  open: [],
  partOf: (command) => (command as Command).name,
};

const [proposeZero, proposeOne] = ["0", "1"].map(
  (value) => ({ type: "propose", name: "n", value }) as const,
);
const ignoreReportedVotes: typeof paxos.receive.Promise = (node, message, from) =>
  paxos.receive.Promise(node, { ...message, voted: ZERO_BALLOT, value: null }, from);
const race = [
  [0, proposeZero],
  [1, proposeOne],
] as const;

recordedConformance("paxos", {
  protocol: paxos,
  model: writeOnceRegister,
  explored: {
    "2 proposers": { nodes: 2, requests: race, states: 383 },
    "2 proposers, one crash": { nodes: 2, requests: race, crashes: 1, states: 2_770, large: true },
  },
  simulated: {
    nodes: 3,
    seeds: 5,
    next: (draw, count) => {
      const name = `n${Math.floor(count / 4)}`;
      return draw.chance(0.3)
        ? { type: "learn", name }
        : { type: "propose", name, value: `v${count}` };
    },
  },
  spec,
  mapping: (target, { nodes }) => paxosMapping(target, nodes),
  followed: {
    "two proposers, one crash": {
      constants: { acceptors: 2, values: 2, ballots: 4 },
      nodes: 2,
      clients: [[["a", proposeZero]], [["b", proposeOne]]],
      crashes: 1,
      takes: ["phase1a", "phase1b", "phase2a", "phase2b"],
      large: true,
    },
  },
  mutants: {
    "a proposer ignores the votes that are reported": {
      mistake: { receive: { Promise: ignoreReportedVotes } },
      foundBy: ["explored", "followed", "simulated"],
    },
    "an acceptor forgets what it promised": {
      mistake: { apply: { Promised: () => {} } },
      foundBy: "simulated",
      large: true,
    },
  },
});
