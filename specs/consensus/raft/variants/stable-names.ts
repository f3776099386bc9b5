// Gives every instance of Raft the same names in the same order, whichever variants it has. The order of the actions decides
// which shortest counterexample is shown, and which run a seed gives. Mutants and options refer to the names.
import { type AnySpec, when } from "../../../language/index.ts";

const words = (text: string) => text.trim().split(/\s+/);

const ACTIONS = words(`
  timeout requestVote grantVote refuseVote handleRequestVoteResponse becomeLeader
  appendEntries heartbeat rejectAppendEntriesRequest returnToFollowerState acceptAppendEntriesRequest
  handleAppendEntriesResponse handleAppendEntriesRefusal updateTerm dropStaleResponse clientRequest advanceCommitIndex
  elect replicate streamEntries acknowledgeCommitted
  silence askForPreVotes requestPreVote grantPreVote refusePreVote handlePreVoteResponse dropStalePreVote standForElection
  takeSnapshot restoreSnapshot sendSnapshot installSnapshot acknowledgeSnapshot dropStaleSnapshot
  changeMembers beginChange completeChange leaveOffice
  beginRead confirmLeadership serveRead tick requestLease promise readByLease
  restart dropMessage duplicateMessage`);

const INVARIANTS = words(`
  electionSafety logMatching leaderCompleteness stateMachineSafety readsLinearizable
  votesWereCast leaderWasElected matchIndexIsAccurate committedIsOnMajority`);

const STEPS = words(`
  leaderAppendOnly committedNeverChanges termAndVoteAreKept staleMessagesAreIgnored commitIndexIsKept
  newTermCouldBeWon heardLeaderStays`);

const WITNESSES = words(`
  snapshotInstalled couldWin preVoteRefused read membershipChanged leaderInTerm2 committed leaderReplaced allCommit
  olderTermCommitted truncation leaderStepsDown`);

/** Puts the listed properties first. One of a variant that the instance lacks is switched off. */
const arrangeProperties = (names: readonly string[], properties: object | undefined) => ({
  ...Object.fromEntries(names.map((name) => [name, when(false, () => true)])),
  ...properties,
});

export const keepStableNames = (raft: AnySpec): AnySpec => {
  const listed = ACTIONS.filter((name) => name in raft.actions).map((name) => [name, raft.actions[name]]);
  const actions = { ...Object.fromEntries(listed), ...raft.actions };
  const accept = actions.acceptAppendEntriesRequest;
  if (accept?.guard.isKnown !== undefined) {
    // The conditions that follow read the log, so a server first asks whether its snapshot has replaced that part.
    const { sameTerm, follower, isKnown, ...others } = accept.guard;
    actions.acceptAppendEntriesRequest = { ...accept, guard: { sameTerm, follower, isKnown, ...others } };
  }
  const invariants = arrangeProperties(INVARIANTS, raft.invariants);
  const steps = arrangeProperties(STEPS, raft.steps);
  const witnesses = arrangeProperties(WITNESSES, raft.witnesses);
  const properties = [invariants, steps, witnesses, raft.refines ?? {}].flatMap(Object.keys);
  return { ...raft, actions, invariants, steps, witnesses, properties };
};
