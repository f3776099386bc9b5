// Restates the conditions of raft-disk's guards that the solver cannot use as they are.
import type { Read } from "../../../language/index.ts";
import { holds, termAt } from "../log.ts";
import type { Constants, raftDisk } from "../raft-disk.ts";
import type { Log, ServerId, Variables } from "./state.ts";

/**
 * Whether a majority of the voters *before* an entry has acknowledged it. The spec lets such a majority commit only if it is the
 * sole voter, but the argument is the same for any.
 */
export const createPriorMajorityTest = ({ server }: Variables, { voters, changesOnApply = false }: Constants) => {
  const founders = server.keys.values.slice(0, voters);
  return (s: Pick<Read<Variables>, "server" | "sent">, i: ServerId, index: number) => {
    if (changesOnApply) return false;
    const { log, currentTerm } = s.server[i];
    const prior = index > 1 ? log[index - 2].voters : founders;
    let margin = 0;
    for (const j of server.keys) if (prior.includes(j)) margin += s.sent[currentTerm].acknowledged[j] >= index ? 1 : -1;
    return margin > 0;
  };
};

/**
 * The solver cannot use these six conditions in the form that the spec has. Each of the forms here holds whenever the spec's
 * does, so the proof covers all of its steps. test/specs/proofs/raft-guards.test.ts compares them on arbitrary states.
 */
export const restateGuards = (
  { state, actions }: ReturnType<typeof raftDisk>,
  constants: Constants,
): ReturnType<typeof raftDisk>["actions"] => {
  type State = Omit<Read<Variables>, "history">;
  type Args = { readonly i: ServerId; readonly index: number; readonly read: number };
  const { changesOnApply = false } = constants;
  const Server = state.server.keys;
  const founders = Server.values.slice(0, constants.voters);
  const votersAt = (log: Log, index: number) => (index > 0 ? log[index - 1].voters : founders);
  const areSame = (one: readonly ServerId[], other: readonly ServerId[]) =>
    Server.every((j) => one.includes(j) === other.includes(j));
  const sentInTerm = (s: State, i: ServerId) => s.sent[s.server[i].currentTerm];

  /** The position of the first entry after `index` that names other voters, or the length of the log. */
  const findChange = (log: Log, index: number) => {
    for (let k = index; k < log.length; k++) if (!areSame(log[k].voters, votersAt(log, index))) return k;
    return log.length;
  };
  /** The spec counts changes between neighbouring entries, from which this follows only by an induction along the log. */
  const hasNoChangeAfter = (log: Log, index: number) => {
    for (let k = index; k < log.length; k++) if (!areSame(log[k].voters, votersAt(log, index))) return false;
    return true;
  };
  /** Counts the votes for minus those against. In this form the prover sees that majorities of near voters overlap. */
  const isQuorum = (s: State, i: ServerId, isFor: (j: ServerId) => boolean) => {
    const { log, appliedIndex } = s.server[i];
    const voters = votersAt(log, changesOnApply ? appliedIndex : log.length);
    let margin = 0;
    for (const j of Server) if (voters.includes(j)) margin += isFor(j) ? 1 : -1;
    return margin > 0;
  };
  const isStoredEverywhere = (s: State, i: ServerId, index: number) =>
    termAt(s.server[i].log, index) < s.server[i].currentTerm &&
    Server.every((j) => j === i || sentInTerm(s, i).acknowledged[j] >= index);
  const hasPriorMajority = createPriorMajorityTest(state, constants);

  const restate = <Action extends { guard?: object }>(
    action: Action,
    conditions: Record<string, (s: State, args: Args) => boolean>,
  ): Action => ({ ...action, guard: { ...action.guard, ...conditions } });

  return {
    ...actions,
    timeout: restate(actions.timeout, {
      votersAreRecent: (s, { i }) =>
        !changesOnApply || hasNoChangeAfter(s.server[i].log, findChange(s.server[i].log, s.server[i].appliedIndex) + 1),
    }),
    becomeLeader: restate(actions.becomeLeader, {
      elected: (s, { i }) => isQuorum(s, i, (j) => sentInTerm(s, i).candidate[i].votes.has(j)),
    }),
    advanceCommitIndex: restate(actions.advanceCommitIndex, {
      acknowledged: (s, { i, index }) =>
        isQuorum(s, i, (j) => sentInTerm(s, i).acknowledged[j] >= index) ||
        isStoredEverywhere(s, i, index) ||
        hasPriorMajority(s, i, index),
    }),
    learnCommitIndex: restate(actions.learnCommitIndex, {
      /** The spec asks only the latest term that has committed the index. */
      committed: (s, { i, index }) => {
        const entryTerm = termAt(s.server[i].log, index);
        return state.sent.keys.some(
          (t) => t <= s.server[i].currentTerm && s.sent[t].commitIndex >= index && holds(s.sent[t].log, index, entryTerm),
        );
      },
    }),
    changeVoters: restate(actions.changeVoters, {
      noPendingChange: (s, { i }) => {
        const { log, appliedIndex, commitIndex } = s.server[i];
        return hasNoChangeAfter(log, changesOnApply ? appliedIndex : commitIndex);
      },
    }),
    answerRead: restate(actions.answerRead, {
      confirmed: (s, { i, read }) => isQuorum(s, i, (j) => j === i || sentInTerm(s, i).confirmed[j] >= read),
    }),
  };
};
