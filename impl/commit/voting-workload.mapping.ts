// The clients of Paxos Commit and three-phase commit in random runs, which vote at every site.

import type { ClusterEvent } from "../runtime/cluster.ts";
import type { NodeId, Protocol } from "../runtime/core.ts";
import type { Simulation } from "../runtime/simulator/simulation.ts";
import type { Chooser } from "../runtime/simulator/tape.ts";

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
