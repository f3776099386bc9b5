// Three nodes, of which any one may stop for good, and mutants that keep them from choosing a value.
import { instancesOf, mutant } from "../../language/index.ts";
import { type PaxosProgress, paxosProgress } from "./paxos-progress.ts";

export { paxosProgress };

const instanceOf = instancesOf(import.meta.url);

const instance = (name: string, constants: PaxosProgress) =>
  instanceOf(paxosProgress, constants, {
    name,
    engine: "merged",
    bounds: ({ faultyBallots }) => ({
      faultsWithin: (s) => Object.values(s.proposer).every(({ bal }) => bal < faultyBallots),
      deadlockAllowed: "the liveness property finds proposers that are stuck",
    }),
  });

/** Only the first ballot meets faults. */
export const oneBallot = instance("one-ballot", { nodes: 3, proposers: 2, faultyBallots: 1 });
/** Faults go on through one ballot of each proposer. */
export const oneStops = instance("one-stops", { nodes: 3, proposers: 2, faultyBallots: 2 });
/** One proposer has a second ballot under faults. */
export const threeBallots = instance("three-ballots", { nodes: 3, proposers: 2, faultyBallots: 3 });
/** Every node proposes, and faults go on through one ballot of each. */
export const allPropose = instance("all-propose", { nodes: 3, proposers: 3, faultyBallots: 3 });

const { actions } = oneStops.spec;

export const sameBallot = mutant(oneStops, "a proposer tries its first ballot again", {
  actions: {
    timeout: {
      effect: (s, { p }) => {
        s.proposer[p].bal = -1;
        actions.timeout.effect(s, { p });
      },
    },
  },
  breaks: "chosen",
});

export const waitsForAll = mutant(oneBallot, "a proposer waits for the promises of all acceptors", {
  actions: { propose: { guard: { promised: (s, { p }) => s.proposer[p].promised.size === 3 } } },
  breaks: "chosen",
});

export const noSuccessor = mutant(oneStops, "only the first proposer ever starts a ballot", {
  actions: { timeout: { guard: { undecided: (_s, { p }) => p === 0 } } },
  breaks: "chosen",
});

export const noTimerForPromises = mutant(oneStops, "a proposer waits for promises without a timeout", {
  actions: { timeout: { guard: { undecided: (s, { p }) => s.proposer[p].phase !== "asking" } } },
  breaks: "chosen",
});

export const votesAbove = mutant(oneStops, "an acceptor votes only above its promise", {
  actions: { vote: { guard: (s, { acc, m }) => m.bal > s.acceptor[acc].maxBal } },
  breaks: "chosenWithoutOne",
  also: ["chosen"],
});
