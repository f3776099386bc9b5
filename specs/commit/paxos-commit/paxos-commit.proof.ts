/**
 * Why Paxos Commit never lets one RM commit and another abort, for any number of RMs, acceptors, ballots and crashed acceptors.
 * The spec is the one of paxos-commit-faults.ts. Run it with `quorate prove paxos-commit`.
 *
 * Each RM has its own instance of Paxos. A leader proposes the latest vote that a majority reports, so no earlier ballot can
 * choose the other value, and each instance chooses at most one. A leader that hears of no vote proposes `aborted`, so
 * `prepared` is chosen only if the RM itself proposed it in ballot 0.
 *
 * Commit is sent only if every instance has chosen `prepared`, and Abort only if some instance has chosen `aborted`. So the two
 * exclude each other. An RM that aborts by itself has proposed `aborted` in ballot 0, which excludes Commit too.
 *
 * The refinement `transactionCommit` maps each RM to itself, and so adds validity and finality: an RM commits only if all have
 * prepared, and never changes its decision.
 *
 * A crash only stops an acceptor from answering, so no lemma mentions it.
 */
import type { AnySpec, Id, Instance, Premises, Read } from "../../language/index.ts";
import { instancesOf, majorities, range } from "../../language/index.ts";
import { type PaxosCommit, paxosCommit } from "./paxos-commit-faults.ts";

type Spec = ReturnType<typeof paxosCommit>;
type State = Read<Spec["state"]>;
type Vote = "prepared" | "aborted";

const listPromises = (s: State) => s.messages.where({ type: "phase1b" });
const listProposals = (s: State) => s.messages.where({ type: "phase2a" });
const wasSent = (s: State, type: "Commit" | "Abort") => s.messages.has({ type });
const wasProposed = (s: State, ins: Id<"rm">, bal: number, val: Vote) => s.messages.has({ type: "phase2a", ins, bal, val });
/** Ballot -1 with the value `none` stands for no vote. */
const hasVoted = (s: State, ins: Id<"rm">, acc: Id<"acceptor">, bal: number, val: Vote | "none") =>
  val === "none" ? bal === -1 : s.messages.has({ type: "phase2b", ins, acc, bal, val });

const lemmas = ({ state }: Spec, { ballots }: PaxosCommit) => {
  const RM = state.rm.keys;
  const Acceptor = state.acceptor.keys;
  const Ballot = range(0, ballots - 1);
  const Quorum = majorities(Acceptor);
  const isChosen = (s: State, ins: Id<"rm">, val: Vote) =>
    Ballot.some((bal) => Quorum.some((quorum) => quorum.every((acc) => hasVoted(s, ins, acc, bal, val))));
  /** Every quorum has an acceptor that has left the ballot without voting for the value. */
  const isRuledOut = (s: State, ins: Id<"rm">, bal: number, val: Vote) =>
    Quorum.every((quorum) =>
      quorum.some((acc) => s.acceptor[acc].instance[ins].mbal > bal && !hasVoted(s, ins, acc, bal, val)),
    );

  return {
    /** A ballot of an instance has at most one proposal. */
    oneProposal: (s: State) =>
      RM.every((ins) => Ballot.every((bal) => !wasProposed(s, ins, bal, "prepared") || !wasProposed(s, ins, bal, "aborted"))),

    /** An RM that is still working has not used its ballot 0. */
    workingIsSilent: (s: State) => listProposals(s).every((m) => m.bal > 0 || s.rm[m.ins].state !== "working"),

    /** A vote is for a proposal, and its acceptor remembers it or a later one. */
    voteWasProposed: (s: State) =>
      s.messages
        .where({ type: "phase2b" })
        .every((m) => wasProposed(s, m.ins, m.bal, m.val) && m.bal <= s.acceptor[m.acc].instance[m.ins].bal),

    /** The vote that an acceptor remembers was cast, and is not ahead of its promise. */
    latestVoteWasCast: (s: State) =>
      Acceptor.every((acc) =>
        RM.every((ins) => {
          const { mbal, bal, val } = s.acceptor[acc].instance[ins];
          return bal <= mbal && hasVoted(s, ins, acc, bal, val);
        }),
      ),

    /** A promise is kept, and reports a real vote of an earlier ballot. */
    promiseIsTrue: (s: State) =>
      listPromises(s).every(
        (m) => m.bal < m.mbal && m.mbal <= s.acceptor[m.acc].instance[m.ins].mbal && hasVoted(s, m.ins, m.acc, m.bal, m.val),
      ),

    /** The acceptor has no vote between the reported one and the promised ballot. */
    noVoteIsHidden: (s: State) =>
      listPromises(s).every((m) =>
        s.messages.where({ type: "phase2b", ins: m.ins, acc: m.acc }).every(({ bal }) => bal <= m.bal || bal >= m.mbal),
      ),

    /** A leader proposes `prepared` only if the RM has. */
    preparedCameFromRm: (s: State) =>
      listProposals(s).every((m) => m.val !== "prepared" || wasProposed(s, m.ins, 0, "prepared")),

    /** No ballot before a proposal can choose the other value. This is the heart of the proof. */
    proposalIsSafe: (s: State) =>
      listProposals(s).every((m) =>
        Ballot.every((bal) => bal >= m.bal || isRuledOut(s, m.ins, bal, m.val === "prepared" ? "aborted" : "prepared")),
      ),

    /** An instance chooses at most one value. */
    oneChoice: (s: State) => RM.every((ins) => !isChosen(s, ins, "prepared") || !isChosen(s, ins, "aborted")),

    /** Commit means that every instance has chosen `prepared`. */
    commitWasChosen: (s: State) => !wasSent(s, "Commit") || RM.every((ins) => isChosen(s, ins, "prepared")),

    /** Abort means that some instance has chosen `aborted`. */
    abortWasChosen: (s: State) => !wasSent(s, "Abort") || RM.some((ins) => isChosen(s, ins, "aborted")),

    /** Commit excludes Abort, and means that every RM has prepared. */
    commitIsAlone: (s: State) =>
      !wasSent(s, "Commit") || (!wasSent(s, "Abort") && RM.every((ins) => wasProposed(s, ins, 0, "prepared"))),

    /** An RM decides as it was told, unless it has voted to abort. */
    outcomeHasCause: (s: State) =>
      RM.every(
        (ins) =>
          (s.rm[ins].state !== "committed" || wasSent(s, "Commit")) &&
          (s.rm[ins].state !== "aborted" || wasSent(s, "Abort") || wasProposed(s, ins, 0, "aborted")),
      ),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas> | "transactionCommit"> = {
  oneProposal: ["workingIsSilent"],
  workingIsSilent: [],
  voteWasProposed: ["latestVoteWasCast"],
  latestVoteWasCast: [],
  promiseIsTrue: ["latestVoteWasCast"],
  noVoteIsHidden: ["promiseIsTrue", "voteWasProposed"],
  preparedCameFromRm: ["promiseIsTrue", "voteWasProposed"],
  proposalIsSafe: { uses: [], actions: { phase2a: ["promiseIsTrue", "noVoteIsHidden", "voteWasProposed", "oneProposal"] } },
  oneChoice: { followsFrom: ["proposalIsSafe", "voteWasProposed", "oneProposal"] },
  commitWasChosen: [],
  abortWasChosen: [],
  commitIsAlone: { followsFrom: ["commitWasChosen", "abortWasChosen", "oneChoice", "voteWasProposed", "preparedCameFromRm"] },
  outcomeHasCause: [],
  transactionCommit: ["commitIsAlone", "outcomeHasCause", "workingIsSilent", "oneProposal"],
};

// A theorem covers the value 0 of a constant only if the instance has that value.
export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    paxosCommit,
    { resourceManagers: 1, acceptors: 2, ballots: 2, faults: 0, maxMessages: 200 },
    { name: "proof", proof: { properties: ["consistent", "transactionCommit"], lemmas, premises } },
  ),
];
