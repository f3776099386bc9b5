/**
 * Why the learners of paxos-roles.ts agree on a requested value, for any number of proposers, acceptors, learners and ballots,
 * with crashes. Run it with `quorate prove paxos-roles`.
 *
 * A ballot has one owner, who keeps it on disk and proposes in it once. So all votes of a ballot are for one value.
 *
 * A proposer has the promises of a majority, which will vote in no earlier ballot. They have cast no vote between the latest
 * one that they report and the proposer's ballot, so nothing can be chosen in those ballots. The proposer takes the value of
 * that latest vote. By the same argument for the ballot of that vote, no other value can be chosen before it. So no ballot can
 * choose a value that differs from a later proposal, and at most one value is chosen.
 *
 * A learner counts only real votes of one ballot, so what it learns is chosen. A proposer proposes its own client's value or
 * one that was proposed before, so every value was requested.
 */
import type { AnySpec, Id, Instance, Premises, Read } from "../../language/index.ts";
import { ids, instancesOf, range } from "../../language/index.ts";
import { type PaxosRoles, paxosRoles } from "./paxos-roles.ts";

type Spec = ReturnType<typeof paxosRoles>;
type State = Read<Spec["state"]>;
type AcceptorId = Id<"acceptor">;

const listProposals = (s: State) => s.messages.where({ type: "2a" });
const listVotes = (s: State) => s.messages.where({ type: "2b" });
const hasVoted = (s: State, acc: AcceptorId, bal: number, val: Id<"value">) => s.messages.has({ type: "2b", acc, bal, val });
/** Ballot -1 with the value null stands for no vote. */
const wasProposed = (s: State, bal: number, val: Id<"value"> | null) =>
  val === null ? bal === -1 : s.messages.has({ type: "2a", bal, val });
/** The acceptor has not voted after `latest` and before `bal`, and never will. */
const skipsBetween = (s: State, acc: AcceptorId, latest: number, bal: number) =>
  bal <= s.acceptor[acc].maxBal && listVotes(s).every((vote) => vote.acc !== acc || vote.bal <= latest || vote.bal >= bal);

const lemmas = ({ state }: Spec, { ballots, proposers, acceptors }: PaxosRoles) => {
  const Proposer = state.proposer.keys;
  const Acceptor = state.acceptor.keys;
  const Learner = state.learner.keys;
  const Ballot = range(0, ballots - 1);
  const Value = ids("value", proposers);
  const isMajority = (holds: (acc: AcceptorId) => boolean) => 2 * Acceptor.count(holds) > acceptors;
  const canBeChosen = (s: State, bal: number, val: Id<"value">) =>
    isMajority((acc) => s.acceptor[acc].maxBal <= bal || hasVoted(s, acc, bal, val));
  const isChosen = (s: State, val: Id<"value">) =>
    s.messages.where({ type: "2b", val }).some(({ bal }) => isMajority((acc) => hasVoted(s, acc, bal, val)));
  const eachAsking = (holds: (s: State, me: State["proposer"][number], p: number) => boolean) => (s: State) =>
    Proposer.every((p) => s.proposer[p].phase !== "asking" || holds(s, s.proposer[p], p));

  return {
    /** A proposer asks for promises only in a ballot of its own. */
    ownsBallot: eachAsking((_s, { bal }, p) => bal >= 0 && bal % proposers === p),

    /** After proposing, the owner of a ballot never asks in it again. */
    proposalIsPast: (s: State) =>
      listProposals(s).every((m) =>
        Proposer.every((p) => {
          const { bal, phase } = s.proposer[p];
          return m.bal % proposers !== p || m.bal < bal || (m.bal === bal && phase !== "asking");
        }),
      ),

    /** A ballot has at most one proposal. */
    oneProposal: (s: State) =>
      listProposals(s).every((one) => listProposals(s).every((other) => one.bal !== other.bal || one.val === other.val)),

    /** A vote is for a proposal, and its acceptor remembers it or a later one. */
    voteIsKept: (s: State) => listVotes(s).every((m) => wasProposed(s, m.bal, m.val) && m.bal <= s.acceptor[m.acc].maxVBal),

    /** An acceptor's latest vote is for a proposal, and is not ahead of its promise. */
    acceptorIsTrue: (s: State) =>
      Acceptor.every((acc) => {
        const { maxBal, maxVBal, maxVal } = s.acceptor[acc];
        return maxVBal <= maxBal && wasProposed(s, maxVBal, maxVal);
      }),

    /** A promise reports a proposal, and hides no later vote. */
    promiseIsTrue: (s: State) =>
      s.messages.where({ type: "1b" }).every((m) => wasProposed(s, m.mbal, m.mval) && skipsBetween(s, m.acc, m.mbal, m.bal)),

    /** The same holds for what a proposer has gathered from its promises. */
    proposerIsTrue: eachAsking(
      (s, me) => wasProposed(s, me.latest, me.value) && me.promised.every((acc) => skipsBetween(s, acc, me.latest, me.bal)),
    ),

    /** No ballot before a proposal can choose another value. This is the heart of the proof. */
    proposalIsSafe: (s: State) =>
      listProposals(s).every((m) =>
        Ballot.every((bal) => Value.every((val) => bal >= m.bal || val === m.val || !canBeChosen(s, bal, val))),
      ),

    /** The acceptors that a learner counts have voted in its ballot. */
    votersVoted: (s: State) =>
      Learner.every((l) => s.learner[l].voters.every((acc) => Value.some((val) => hasVoted(s, acc, s.learner[l].bal, val)))),

    /** They have voted for the same value as everyone else in that ballot. */
    votersAgree: (s: State) =>
      Learner.every((l) =>
        listVotes(s).every(
          (m) => m.bal !== s.learner[l].bal || s.learner[l].voters.every((acc) => hasVoted(s, acc, m.bal, m.val)),
        ),
      ),

    /** From the ballot that chooses a value on, all votes are for that value. */
    oneChoice: (s: State) =>
      listVotes(s).every(({ bal, val }) =>
        listVotes(s).every((other) => val === other.val || bal > other.bal || !isMajority((acc) => hasVoted(s, acc, bal, val))),
      ),

    /** At most one value is chosen. */
    oneChosen: (s: State) => Value.every((v) => Value.every((w) => v === w || !isChosen(s, v) || !isChosen(s, w))),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number]> = {
  validity: ["proposerIsTrue", "ownsBallot"],
  learnedIsChosen: ["votersAgree"],
  sameLearned: { followsFrom: ["learnedIsChosen", "oneChoice"] },
  learnedStays: ["learnedIsChosen", "oneChoice", "votersAgree"],
  proposalIsSafe: { uses: [], actions: { propose: ["proposerIsTrue", "oneProposal", "voteIsKept"] } },
  votersVoted: [],
  votersAgree: ["votersVoted", "oneProposal", "voteIsKept"],
  oneChoice: { followsFrom: ["proposalIsSafe", "oneProposal", "voteIsKept"] },
  oneChosen: { followsFrom: ["oneChoice"] },
  consensus: ["validity", "oneChosen"],
};

const properties = ["validity", "learnedIsChosen", "sameLearned", "learnedStays", "consensus"];

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    paxosRoles,
    { proposers: 2, acceptors: 2, learners: 1, ballots: 2, crashes: true, maxMessages: 100 },
    { name: "proof", proof: { properties, lemmas, premises } },
  ),
];
