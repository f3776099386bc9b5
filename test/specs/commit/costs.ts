// Measures a failure-free commit in each protocol, from the prepare requests to the participants'
// acknowledgements.
import { paxosCommit } from "../../../specs/commit/paxos-commit/paxos-commit-faults.ts";
import { threePhaseCommit } from "../../../specs/commit/three-phase-commit/non-blocking.ts";
import { type Costs, costsOf } from "../costs.ts";
import { costRow } from "./two-phase-commit/two-phase-commit-recovery-costs.ts";

export type CommitCosts = Omit<Costs, "roundTrips">;

const answer = { messages: 1, forced: 1 };

export const twoPhaseCosts = async (participants: number): Promise<CommitCosts> => {
  const { messages, forced, coordinatorForced } = await costRow({
    presumed: "nothing",
    outcome: "commit",
    participants,
  });
  return { messages, forced: forced + coordinatorForced };
};

export const threePhaseCosts = (participants: number): Promise<CommitCosts> => {
  const protocol = threePhaseCommit({ participants });
  const { keys: Site } = protocol.state.site;
  const toAll = { messages: participants, forced: 1 };
  return costsOf(protocol, {
    isOver: (s) => Site.every((site) => s.site[site].state === "committed"),
    prices: {
      canCommit: () => ({ messages: participants }),
      voteYes: () => answer,
      preCommit: () => toAll,
      receivePreCommit: (s, { site }) => s.site[site].state === "uncertain" && answer,
      commit: () => toAll,
      receiveCommit: () => answer,
    },
  });
};

/**
 * The leader is where the first acceptor is. An acceptor has one record and one message for all instances, when it has accepted in
 * each. The spec leaves out the requests to prepare, which are counted with the votes, and the acknowledgements.
 */
export const paxosCosts = (resourceManagers: number, faults: number): Promise<CommitCosts> => {
  const acceptors = 2 * faults + 1;
  const protocol = paxosCommit({ resourceManagers, acceptors, ballots: 1 });
  const { keys: RM } = protocol.state.rm;
  const { keys: Acceptor } = protocol.state.acceptor;
  const [leader] = Acceptor.values;
  return costsOf(protocol, {
    isOver: (s) =>
      RM.every((rm) => s.rm[rm].state === "committed") &&
      Acceptor.every((acc) => RM.every((rm) => s.acceptor[acc].instance[rm].bal === 0)),
    prices: {
      rmPrepare: () => ({ messages: 1 + acceptors, forced: 1 }),
      phase2b: (s, { acc, m }) => {
        const isMissing = (rm: typeof m.ins) => s.acceptor[acc].instance[rm].bal < 0;
        if (!isMissing(m.ins)) return false;
        if (RM.count(isMissing) > 1) return {};
        return { messages: acc === leader ? 0 : 1, forced: 1 };
      },
      decideCommit: (s) => !s.messages.has({ type: "Commit" }) && { messages: resourceManagers },
      rmReceiveCommit: (s, { rm }) => s.rm[rm].state === "prepared" && answer,
    },
  });
};
