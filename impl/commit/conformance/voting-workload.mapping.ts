// The clients of Paxos Commit and three-phase commit in random runs, which vote at every site.

import { PROMPT_REPLIES } from "../../kit/conformance/calm.mapping.ts";
import type { ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId, Protocol } from "../../runtime/core.ts";
import type { Call } from "../../runtime/simulator/calm.ts";
import type { Simulation } from "../../runtime/simulator/simulation.ts";
import type { Chooser } from "../../runtime/simulator/tape.ts";

interface VoteCommand {
  readonly type: "prepare" | "abort";
  readonly transaction: string;
}

/**
 * Returns options for `kitSimulation`. Each transaction gets a vote at every site in turn, and then
 * a second vote at one of them. There are enough clients for two transactions at a time.
 */
export const createVotingWorkload = (nodes: readonly NodeId[]) => {
  const votesPerTransaction = nodes.length + 1;
  let turn = 0;
  return {
    clients: 2 * votesPerTransaction,
    next: (draw: Chooser, count: number): VoteCommand => ({
      type: draw.chance(0.2 / nodes.length) ? "abort" : "prepare",
      transaction: `t${Math.floor(count / votesPerTransaction)}`,
    }),
    to: (): NodeId => nodes[turn++ % nodes.length],
  };
};

/** The shortest time for which a site of any setup waits, less the time for a commit. */
const MAX_VOTE_SPREAD_MS = 50;
/** A site gives up on a missing vote within 5 s by default, and may then compete with others. */
const MAX_TERMINATION_MS = 20_000;

type Vote = Call<VoteCommand>;

/** Returns the option `calm`. A transaction commits promptly if all sites soon vote for it. */
export const createVotingCalm = (nodes: readonly NodeId[]) => {
  const listFirstVotes = ({ command }: Vote, history: readonly Vote[]): Vote[] =>
    nodes.flatMap(
      (site) =>
        history.find(
          (vote) => vote.node === site && vote.command.transaction === command.transaction,
        ) ?? [],
    );
  const lacksTimelyVote = (call: Vote, states: object, history: readonly Vote[]): boolean => {
    const times = listFirstVotes(call, history)
      .filter(({ isCalm }) => isCalm)
      .map(({ sentMs }) => sentMs);
    if (times.length < nodes.length || nodes.some((site) => !(site in states))) return true;
    return Math.max(...times) - Math.min(...times) > MAX_VOTE_SPREAD_MS;
  };
  return {
    ...PROMPT_REPLIES,
    failures: ["aborted", "refused"],
    mayWait: (call: Vote, _: object, history: readonly Vote[]): boolean =>
      listFirstVotes(call, history).length < nodes.length,
    extraTimeMs: (call: Vote, states: object, history: readonly Vote[]): number =>
      lacksTimelyVote(call, states, history) ? MAX_TERMINATION_MS : 0,
    mayFail: (call: Vote, states: object, history: readonly Vote[]): boolean =>
      lacksTimelyVote(call, states, history) ||
      listFirstVotes(call, history).some(({ command }) => command.type === "abort"),
  };
};

/** Every transaction begins with a client's vote. */
export const listRequestedTransactions = <P extends Protocol & { readonly command: VoteCommand }>(
  step: ClusterEvent<P>,
): readonly string[] => (step.action === "request" ? [step.args.command.transaction] : []);

/** Makes clients repeat a vote at the same site until they get the outcome. */
export const withRepeatedVotes = <P extends Protocol>(
  simulation: Simulation<P>,
): Simulation<P> => ({
  ...simulation,
  workload: { ...simulation.workload, impatient: "asks again", patience: 150 },
});

/** Returns the vote on a transaction that a client casts in this step, if any. */
export const findRequestedVote = <P extends Protocol & { readonly command: VoteCommand }>(
  step: ClusterEvent<P>,
  transaction: string,
): VoteCommand["type"] | undefined =>
  step.action === "request" && step.args.command.transaction === transaction
    ? step.args.command.type
    : undefined;
