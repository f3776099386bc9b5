// Checks that all sites of Paxos Commit reach the same outcome for a transaction.
//
// Each entry of a conformance table becomes a test:
// - `explored` tries every interleaving, and expects that number of `states`.
// - `simulated` makes random runs with faults, with commands from `next`.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command]. `timers` limits the timeouts in a run. Entries marked `large` run
// only in the long suite.
import {
  type PaxosCommitState,
  paxosCommit,
} from "../../../../impl/commit/paxos-commit/paxos-commit.ts";
import { conformance } from "../../kit/conformance.ts";

/** All sites must reach the same outcome, and may commit only if all are prepared. */
const findViolation = (states: readonly PaxosCommitState[]): string | undefined => {
  for (const name of new Set(states.flatMap((state) => Object.keys(state)))) {
    const outcomes = states.map((state) => state[name]?.outcome);
    if (!outcomes.includes("committed")) continue;
    if (outcomes.includes("aborted")) return `${name} is committed and aborted`;
    if (states.some((state) => state[name]?.vote !== "prepared"))
      return `${name} is committed, but not all sites are prepared`;
  }
  return undefined;
};

const transaction = "t";
const prepare = { type: "prepare", transaction } as const;
const abort = { type: "abort", transaction } as const;
const { receive } = paxosCommit;

conformance(
  paxosCommit,
  {
    config: { patience: [500, 1_000] },
    // An outcome depends on later votes, so no sequential model predicts it. Only the invariant is checked.
    model: {
      initial: null,
      apply: () => ({ state: null, result: prepare }),
      open: ["committed", "aborted"],
      partOf: () => "",
    },
    findViolation,
    explored: {
      "2 sites, one aborts": {
        nodes: 2,
        states: 869,
        requests: [
          [0, prepare],
          [1, abort],
        ],
      },
      "2 sites, one times out": {
        nodes: 2,
        timers: 1,
        states: 27_192,
        large: true,
        requests: [
          [0, prepare],
          [1, prepare],
        ],
      },
    },
    simulated: {
      nodes: 3,
      seeds: 10,
      next: (draw, count) => {
        // Nine commands in a row concern the same transaction. One command in ten is an abort.
        const transaction = `t${Math.floor(count / 9)}`;
        return { type: draw.choose(10) === 0 ? "abort" : "prepare", transaction };
      },
    },
    mutants: {
      "a leader ignores the votes that the acceptors report": {
        mistake: {
          receive: {
            Phase1b: (node, message, from) =>
              receive.Phase1b(node, { ...message, reports: {} }, from),
          },
        },
        foundBy: "simulated",
        seed: 347,
      },
      "an acceptor forgets its promise": {
        mistake: { apply: { Promised: () => {} } },
        foundBy: "simulated",
        seed: 26,
      },
      "one site's vote is enough": {
        mistake: {
          receive: {
            Phase2b: (node, message, from) => {
              const [firstVote] = Object.values(message.values);
              const values = Object.fromEntries(node.config.nodes.map((site) => [site, firstVote]));
              receive.Phase2b(node, { ...message, values }, from);
            },
          },
        },
        foundBy: "2 sites, one aborts",
      },
    },
  },
  { turn: "paxos-commit" },
);
