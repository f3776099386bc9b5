/**
 * Why multi-paxos-on-disk.ts chooses one value in each slot, and executes only that one, for any number of nodes, ballots, slots
 * and values, with restarts and snapshots. Run it with `quorate prove multi-paxos-on-disk`.
 *
 * A slot is *open* until some node executes it. For an open slot, the argument is that of Paxos. Say that a ballot *can win* if
 * a majority has acknowledged its proposal, or still can. A later leader's quorum includes a node of that majority. That node
 * has promised the later ballot, so it had acknowledged the proposal, and it reports a vote of that ballot or a later one. All
 * such votes have the same value, so the later leader proposes it too.
 *
 * Once a slot is executed, a node may acknowledge it without voting, and may discard its vote. So a ghost variable records the
 * slot's *source*: the ballot from which it was first executed. The majority of that ballot really voted. A node that has
 * discarded its vote makes no promise to a leader that asks about the slot, so each later leader has either executed the slot,
 * or hears of such a vote. An earlier ballot that can still win had the same value when the slot was open.
 *
 * Below, `b` and `c` are ballots. Slots count from 1, and the position `k` from 0.
 */
import type { AnySpec, Id, Instance, Premises, Read, Write } from "../../language/index.ts";
import { ghost, instancesOf, mapOf, range, spec } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { addLogValidity, createValidityProof } from "../log-validity.ts";
import { type MultiPaxosOnDisk, multiPaxosOnDisk } from "./multi-paxos-on-disk.ts";

type NodeId = Id<"node">;

const multiPaxosWithSources = (constants: MultiPaxosOnDisk) => {
  const plain = multiPaxosOnDisk(constants);
  const { execute } = plain.actions;
  const state = { ...plain.state, proof: ghost({ source: mapOf(range(1, constants.slots), plain.state.ballot.keys) }) };
  const effect = (s: Write<typeof state>, args: { readonly n: NodeId; readonly b: number }): undefined => {
    if (s.node[args.n].executed.length === s.log.length) s.proof.source[s.log.length + 1] = args.b;
    execute.effect(s, args);
  };
  const withGhost = spec({
    name: "multi-paxos-on-disk",
    state,
    init: { ...initOf(plain), proof: { source: 1 } },
    actions: { ...plain.actions, execute: { ...execute, effect } },
  });
  return variantOf(plain, withGhost);
};

type Spec = ReturnType<typeof multiPaxosWithSources>;
type State = Read<Spec["state"]>;
type NodeState = State["node"][NodeId];

const lastSlot = (s: State, b: number) => s.ballot[b].start + s.ballot[b].proposals.length;
const proposalIn = (s: State, b: number, slot: number) =>
  slot <= s.ballot[b].start ? s.log[slot - 1] : s.ballot[b].proposals[slot - s.ballot[b].start - 1];
const proposes = (s: State, b: number, slot: number, value: number) =>
  slot <= lastSlot(s, b) && proposalIn(s, b, slot) === value;
const hasAcknowledged = (s: State, b: number, n: NodeId, slot: number) => s.ballot[b].accepted[n].has(slot);
const hasVoteSince = (votes: NodeState["votes"], k: number, b: number) => k < votes.length && votes[k].ballot >= b;
/** The ballot has a leader, whose next proposal is for this slot. With an equation, the prover would eliminate `slot`. */
const isNextSlot = (s: State, b: number, slot: number) =>
  s.ballot[b].quorum.length !== 0 && slot > lastSlot(s, b) && slot <= lastSlot(s, b) + 1;

const lemmas = ({ state }: Spec, { slots, ballots }: MultiPaxosOnDisk) => {
  const Node = state.node.keys;
  const Ballot = state.ballot.keys;
  const Slot = range(1, slots);

  const isMajority = (holds: (n: NodeId) => boolean) => Node.count(holds) * 2 > Node.size;
  const isAccepted = (s: State, b: number, slot: number) => isMajority((n) => hasAcknowledged(s, b, n, slot));
  const canWin = (s: State, b: number, slot: number) =>
    isMajority((n) => s.node[n].promised <= b || hasAcknowledged(s, b, n, slot));
  /** The node has a vote of ballot `b` or later, and has reported one to each later ballot that asked about the slot. */
  const remembers = (s: State, b: number, n: NodeId, slot: number) =>
    s.node[n].promised >= b &&
    hasVoteSince(s.node[n].votes, slot - 1, b) &&
    Ballot.every((c) => {
      const { promisers, preparedAfter, reports } = s.ballot[c];
      return c <= b || !promisers.has(n) || slot <= preparedAfter || hasVoteSince(reports[n], slot - 1 - preparedAfter, b);
    });
  /** Each later leader that is about to fill the slot has heard of a vote of ballot `b` or later. */
  const isReported = (s: State, b: number, slot: number) =>
    Ballot.every((c) => {
      const { quorum, reports, preparedAfter } = s.ballot[c];
      const k = lastSlot(s, c) - preparedAfter;
      return (
        c <= b || !isNextSlot(s, c, slot) || (slot <= lastSlot(s, b) && quorum.some((n) => hasVoteSince(reports[n], k, b)))
      );
    });

  const eachNode = (holds: (s: State, me: NodeState, n: NodeId) => boolean) => (s: State) =>
    Node.every((n) => holds(s, s.node[n], n));
  const eachBallot = (holds: (s: State, ballot: State["ballot"][number], b: number) => boolean) => (s: State) =>
    Ballot.every((b) => holds(s, s.ballot[b], b));
  const eachOpenSlot = (holds: (s: State, slot: number, b: number) => boolean) => (s: State) =>
    Slot.every((slot) => slot <= s.log.length || Ballot.every((b) => holds(s, slot, b)));
  const eachExecutedSlot = (holds: (s: State, slot: number, source: number, value: number) => boolean) => (s: State) =>
    Slot.every((slot) => slot > s.log.length || holds(s, slot, s.proof.source[slot], s.log[slot - 1]));

  return {
    // What the variables mean.

    /** A node's snapshot, its saved progress, its executed slots and the log are each at most as long as the next. */
    nodeBounds: eachNode(
      (s, { snapshot, saved, executed }) => snapshot <= saved && saved <= executed.length && executed.length <= s.log.length,
    ),

    /** A leader starts after slots that are executed, and announces only slots that it has proposed. */
    ballotBounds: eachBallot(
      (s, { preparedAfter, start, chosen }, b) =>
        preparedAfter >= 0 && start <= s.log.length && start <= chosen && chosen <= lastSlot(s, b) && lastSlot(s, b) <= slots,
    ),

    /** A ballot has no proposals until it has a leader, and phase 1 has covered all slots after that leader's start. */
    unledIsEmpty: eachBallot((s, { quorum, preparedAfter, start }, b) =>
      quorum.length > 0 ? preparedAfter <= start : lastSlot(s, b) === 0,
    ),

    /** Every node of a leader's quorum has promised. */
    quorumPromised: eachBallot((_s, { quorum, promisers }) => quorum.every((n) => promisers.has(n))),

    /** A leader's quorum is a majority. */
    quorumIsMajority: eachBallot((_s, { quorum }) => quorum.length === 0 || quorum.length * 2 > Node.size),

    /** A node never goes back behind a ballot that it has promised. */
    promiseIsKept: eachBallot((s, { promisers }, b) => promisers.every((n) => s.node[n].promised >= b)),

    /** A node has promised its own ballot, and has executed the slots that it did not ask about. */
    leaderPrepared: eachNode(
      (s, { leading, executed }, n) =>
        leading === 0 || (s.ballot[leading].promisers.has(n) && s.ballot[leading].preparedAfter <= executed.length),
    ),

    /** Every node executes a prefix of the log. */
    executedIsLogged: eachNode((s, { executed }) => executed.every((value, k) => value === s.log[k])),

    /** Only proposals are acknowledged. */
    ackWasProposed: eachBallot((s, { accepted }, b) => Node.every((n) => accepted[n].every((slot) => slot <= lastSlot(s, b)))),

    /** A vote is for its ballot's proposal. */
    voteWasProposed: eachNode((s, { votes }) =>
      votes.every(({ ballot, value }, k) => ballot === 0 || proposes(s, ballot, k + 1, value)),
    ),

    /** So is a reported vote, which comes with a promise. */
    reportWasProposed: eachBallot((s, { reports, promisers, preparedAfter }) =>
      Node.every((n) =>
        reports[n].every(
          ({ ballot, value }, k) =>
            promisers.has(n) && ballot <= ballots && (ballot === 0 || proposes(s, ballot, preparedAfter + k + 1, value)),
        ),
      ),
    ),

    // Open slots.

    /** A leader announces an open slot only when a majority has acknowledged it. */
    chosenWasAccepted: eachOpenSlot((s, slot, b) => slot > s.ballot[b].chosen || isAccepted(s, b, slot)),

    /** A node remembers each open slot that it has acknowledged. */
    openIsRemembered: eachOpenSlot((s, slot, b) =>
      Node.every((n) => !hasAcknowledged(s, b, n, slot) || remembers(s, b, n, slot)),
    ),

    /** While a ballot can win, later ballots propose its value or nothing. This is the heart of the proof. */
    openIsSafe: eachOpenSlot(
      (s, slot, b) =>
        !canWin(s, b, slot) ||
        (slot > lastSlot(s, b)
          ? Ballot.every((c) => c <= b || slot > lastSlot(s, c))
          : Ballot.every((c) => c <= b || slot > lastSlot(s, c) || proposalIn(s, b, slot) === proposalIn(s, c, slot))),
    ),

    /** While a ballot can win, later leaders hear of a vote that is at least as recent. */
    openIsReported: eachOpenSlot((s, slot, b) => !canWin(s, b, slot) || isReported(s, b, slot)),

    /** All such votes are for that ballot's value. */
    reportsAgree: eachOpenSlot(
      (s, slot, b) =>
        !canWin(s, b, slot) ||
        Ballot.every((c) => {
          const { reports, preparedAfter } = s.ballot[c];
          const k = lastSlot(s, c) - preparedAfter;
          const agrees = (n: NodeId) => !hasVoteSince(reports[n], k, b) || proposes(s, b, slot, reports[n][k].value);
          return !isNextSlot(s, c, slot) || (k >= 0 && Node.every(agrees));
        }),
    ),

    /** An announced slot has won, so later ballots propose its value or nothing. */
    chosenIsSafe: eachOpenSlot(
      (s, slot, b) =>
        slot > s.ballot[b].chosen ||
        Ballot.every((c) => c <= b || slot > lastSlot(s, c) || proposalIn(s, b, slot) === proposalIn(s, c, slot)),
    ),

    // Executed slots.

    /** A majority has acknowledged the source's proposal. */
    sourceWasAccepted: eachExecutedSlot(
      (s, slot, source) => source >= 1 && source <= ballots && slot <= lastSlot(s, source) && isAccepted(s, source, slot),
    ),

    /** That proposal is the value in the log. */
    logWasAccepted: (s: State) =>
      s.log.every((value, k) => {
        const source = s.proof.source[k + 1];
        return source >= 1 && source <= ballots && proposes(s, source, k + 1, value) && isAccepted(s, source, k + 1);
      }),

    /** A majority remembers it. */
    sourceIsRemembered: eachExecutedSlot((s, slot, source) => isMajority((n) => remembers(s, source, n, slot))),

    /** So later leaders hear of a vote that is at least as recent. */
    sourceIsReported: eachExecutedSlot((s, slot, source) => isReported(s, source, slot)),

    /** From the source on, ballots propose the executed value or nothing. */
    laterAgree: eachExecutedSlot((s, slot, source, value) =>
      Ballot.every((b) => b < source || slot > lastSlot(s, b) || proposalIn(s, b, slot) === value),
    ),

    /** An earlier ballot can win only with the executed value. */
    earlierAgree: eachExecutedSlot((s, slot, source, value) =>
      Ballot.every((b) => b >= source || !canWin(s, b, slot) || proposes(s, b, slot, value)),
    ),

    /** So a leader announces no other value as chosen. */
    chosenAgrees: eachExecutedSlot((s, slot, _source, value) =>
      Ballot.every((b) => slot > s.ballot[b].chosen || proposalIn(s, b, slot) === value),
    ),
  };
};

/** Together these say that a leader's quorum is a majority that has left all earlier ballots. */
const QUORUM = ["unledIsEmpty", "quorumPromised", "quorumIsMajority", "promiseIsKept"] as const;

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number]> = {
  "*": ["nodeBounds", "ballotBounds"],
  logAgreement: { followsFrom: ["openIsSafe", "laterAgree", "earlierAgree", "ackWasProposed"] },
  executedIsChosen: { followsFrom: ["executedIsLogged", "logWasAccepted"] },
  logWasAccepted: { followsFrom: ["sourceWasAccepted", "laterAgree"] },
  nodeBounds: [],
  ballotBounds: ["unledIsEmpty"],
  unledIsEmpty: ["leaderPrepared", "quorumPromised"],
  quorumPromised: [],
  quorumIsMajority: [],
  promiseIsKept: [],
  leaderPrepared: [],
  executedIsLogged: ["chosenAgrees"],
  ackWasProposed: ["unledIsEmpty"],
  voteWasProposed: ["unledIsEmpty"],
  reportWasProposed: ["unledIsEmpty", "voteWasProposed"],
  chosenWasAccepted: [],
  openIsRemembered: ["promiseIsKept"],
  openIsSafe: { uses: ["unledIsEmpty"], actions: { propose: ["unledIsEmpty", "reportsAgree", "openIsReported"] } },
  reportsAgree: { followsFrom: ["unledIsEmpty", "reportWasProposed", "openIsSafe"] },
  openIsReported: { followsFrom: [...QUORUM, "openIsRemembered", "ackWasProposed"] },
  chosenIsSafe: { followsFrom: ["chosenWasAccepted", "openIsSafe"] },
  sourceWasAccepted: ["unledIsEmpty", "chosenWasAccepted"],
  sourceIsRemembered: { uses: [], actions: { execute: ["chosenWasAccepted", "openIsRemembered"] } },
  laterAgree: {
    uses: ["unledIsEmpty"],
    actions: {
      propose: ["unledIsEmpty", "reportWasProposed", "sourceIsReported", "sourceWasAccepted"],
      execute: ["chosenIsSafe"],
    },
  },
  sourceIsReported: { followsFrom: [...QUORUM, "sourceWasAccepted", "sourceIsRemembered"] },
  earlierAgree: { uses: ["unledIsEmpty"], actions: { execute: ["openIsSafe"] } },
  chosenAgrees: { uses: [], actions: { choose: ["laterAgree", "earlierAgree"], execute: ["chosenIsSafe"] } },
  replicatedLog: ["executedIsLogged"],
  savedIsExecuted: { followsFrom: [] },
  "no errors": ["unledIsEmpty", "ackWasProposed"],
};

const properties = ["logAgreement", "executedIsChosen", "savedIsExecuted", "replicatedLog"];

// Validity.

export const addValidity = (plain: ReturnType<typeof multiPaxosOnDisk>): AnySpec => {
  const [Node, Ballot] = [plain.state.node.keys, plain.state.ballot.keys];
  return addLogValidity(plain, {
    everyCommand: (s, test) => {
      const passes = (votes: NodeState["votes"]) => votes.every(({ ballot, value }) => ballot === 0 || test(value));
      return (
        s.log.every(test) &&
        Node.every((n) => s.node[n].executed.every(test) && passes(s.node[n].votes)) &&
        Ballot.every((b) => s.ballot[b].proposals.every(test) && Node.every((n) => passes(s.ballot[b].reports[n])))
      );
    },
    proposals: ["propose"],
    isLogged: (s, { n, value }: { n: NodeId; value: number }) => s.ballot[s.node[n].leading].proposals.at(-1) === value,
    isCommitted: (s, command) => Node.some((n) => s.node[n].executed.includes(command)),
  });
};

const validityProof = createValidityProof({
  lemmas: (model) => {
    const { node, ballot } = (model as Spec).state;
    return {
      /** Every slot that a node can accept or execute has a value. */
      slotsAreFilled: (s: State) =>
        node.keys.every((n) => s.node[n].executed.length <= s.log.length) &&
        ballot.keys.every((b) => s.ballot[b].start <= s.log.length && s.ballot[b].chosen <= lastSlot(s, b)),
    };
  },
  premises: { validity: ["slotsAreFilled"], slotsAreFilled: [] },
});

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    multiPaxosWithSources,
    { nodes: 2, ballots: 1, slots: 1, values: 1, restarts: true, snapshots: true, refines: true },
    { name: "proof", proof: { properties, lemmas, premises } },
  ),
  instancesOf(import.meta.url)(
    (constants: MultiPaxosOnDisk) => addValidity(multiPaxosOnDisk(constants)),
    { nodes: 2, ballots: 1, slots: 1, values: 1, restarts: true, snapshots: true, requests: true },
    { name: "proof-validity", proof: validityProof },
  ),
];
