/**
 * The variant of multi-paxos.ts that a port follows. Every node is a proposer, an acceptor and a learner, and may take every
 * freedom that "Paxos Made Simple" leaves. For example, a leader may propose and learn in any order of slots.
 *
 * The state records who has promised and voted for what, and has no messages. It grows only with the ballots and slots that a
 * run uses, so ballots may have any numbers, and a step takes no longer at the end of a long log than at its start.
 *
 * Source:     Lamport, "Paxos Made Simple", 2001, sections 2 and 3.
 * Simplified: The nodes are fixed, no disk is lost, and there are no clients. A leader is identified by its ballot. A node may
 *             act on any promise, proposal or vote at any time, or never.
 */
import type { Id, Read, Write } from "../../language/index.ts";
import { ids, listOf, mapOf, optional, range, record, spec, subsets, when, wideRange } from "../../language/index.ts";
import { refinesLog } from "../log-refinement.ts";

export interface MultiPaxosNodes {
  readonly nodes: number;
  /** Commands are numbers from 0. A no-op is a command like any other. */
  readonly commands: number;
  readonly slots: number;
  readonly ballots: number;
  /** Also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
}

const NO_VOTE = { bal: -1, cmd: 0 };
const MAJORITIES = "Quorums other than majorities of fixed nodes are not supported.";

export const multiPaxosNodes = ({ nodes, commands, slots, ballots, refines = false }: MultiPaxosNodes) => {
  const Node = ids("node", nodes);
  const Command = range(0, commands - 1);
  const Slot = range(1, slots);
  const Length = range(0, slots);
  const Ballot = wideRange(0, ballots - 1);
  const BallotOrNone = wideRange(-1, ballots - 1);
  const Nodes = subsets(Node);

  const state = {
    node: mapOf(
      Node,
      record({
        promised: BallotOrNone,
        /** The node's highest vote in each slot, up to the last slot in which it has voted. */
        votes: listOf(record({ bal: BallotOrNone, cmd: Command }), { atMost: slots }),
        /** The number of slots that the node's state machine reflects. */
        applied: Length,
      }),
    ),
    /** The ballots that some node has promised, in ascending order. */
    promises: listOf(record({ bal: Ballot, promisers: Nodes }), { atMost: ballots }),
    /** The proposals in each slot, in ascending order of their ballots. */
    proposals: listOf(listOf(record({ bal: Ballot, cmd: Command, voters: Nodes }), { atMost: ballots }), { atMost: slots }),
    /** The command that some learner has found to be chosen in each slot. Any node may hear of it from that learner. */
    learned: listOf(optional(Command), { atMost: slots }),
  };
  type State = Read<typeof state>;
  type N = Id<"node">;
  type Proposal = { readonly bal: number; readonly slot: number; readonly cmd: number };
  type Vote = Proposal & { readonly n: N };

  const isMajority = (some: readonly N[]) => 2 * some.length > nodes;
  const including = (some: readonly N[], n: N) => Node.filter((other) => other === n || some.includes(other));
  /** Where a ballot belongs in a sorted list. The search starts at the end, where the current ballots are. */
  const positionOf = (list: readonly { readonly bal: number }[], bal: number) => list.findLastIndex((row) => row.bal < bal) + 1;

  const promisersOf = (s: State, bal: number) => {
    const row = s.promises[positionOf(s.promises, bal)];
    return row?.bal === bal ? row.promisers : [];
  };
  const proposalsIn = (s: State, slot: number) => s.proposals[slot - 1] ?? [];
  const findProposal = (s: State, { bal, slot, cmd }: Proposal) =>
    proposalsIn(s, slot).findLast((proposal) => proposal.bal === bal && proposal.cmd === cmd);
  const chosenIn = (s: State, slot: number) =>
    proposalsIn(s, slot).flatMap(({ cmd, voters }) => (isMajority(voters) ? [cmd] : []));

  /**
   * Whether a majority of the ballot's promisers has no vote below it, or has its highest such vote for the command. They cannot
   * vote below the ballot any more, so these are the votes that they reported.
   */
  const fitsLowerVotes = (s: State, { bal, slot, cmd }: Proposal) => {
    let quorum = promisersOf(s, bal);
    for (const lower of proposalsIn(s, slot).toReversed()) {
      if (lower.bal >= bal) continue;
      if (lower.cmd === cmd && quorum.some((n) => lower.voters.includes(n))) break;
      quorum = quorum.filter((n) => !lower.voters.includes(n));
    }
    return isMajority(quorum);
  };

  /** A node that answers a late prepare request may report a vote in a higher ballot, which is then the highest of all. */
  const fitsHigherVote = (s: State, { bal, slot, cmd }: Proposal) =>
    proposalsIn(s, slot).some(
      (higher) => higher.bal > bal && higher.cmd === cmd && promisersOf(s, bal).some((n) => higher.voters.includes(n)),
    );

  /** Names the highest vote that a proposal contradicts. */
  const explainUnsafe = (s: State, { bal, slot }: Proposal) => {
    const hasPromised = (n: N) => promisersOf(s, bal).includes(n);
    const vote = proposalsIn(s, slot).findLast((lower) => lower.bal < bal && lower.voters.some(hasPromised))!;
    const names = vote.voters.filter(hasPromised).map(Node.nameOf).join(" and ");
    return `In slot ${slot}, ${names} voted for command ${vote.cmd} in ballot ${vote.bal}, and then promised ballot ${bal}.`;
  };

  const voting = {
    params: { n: Node, bal: Ballot, slot: Slot, cmd: Command },
    by: "n",
    guard: {
      proposed: (s: State, vote: Vote) => findProposal(s, vote) !== undefined,
      keepsPromise: (s: State, { n, bal }: Vote) => bal >= s.node[n].promised,
    },
  } as const;

  const recordVote = (s: Write<typeof state>, { n, bal, slot, cmd }: Vote) => {
    s.proposals[slot - 1] = proposalsIn(s, slot).map((proposal) =>
      proposal.bal === bal && proposal.cmd === cmd ? { bal, cmd, voters: including(proposal.voters, n) } : proposal,
    );
    const { votes } = s.node[n];
    while (votes.length < slot) votes.push(NO_VOTE);
    if (bal > votes[slot - 1].bal) votes[slot - 1] = { bal, cmd };
  };

  const everyProposal = (s: State) => s.proposals.flatMap((inSlot, i) => inSlot.map((row) => ({ ...row, slot: i + 1 })));
  const learnedLog = (s: State) => {
    const gap = s.learned.indexOf(null);
    return s.learned.slice(0, gap < 0 ? undefined : gap).filter((cmd) => cmd !== null);
  };

  return spec({
    name: "multi-paxos",

    state,

    symmetric: [Node],

    init: { node: { promised: -1, votes: [], applied: 0 }, promises: [], proposals: [], learned: [] },

    actions: {
      /** With `nodes`: an acceptor answers a prepare request for all slots. It may always do so, but its promise never falls. */
      promise: {
        params: { n: Node, bal: Ballot },
        by: "n",
        effect: (s, { n, bal }) => {
          const promisers = promisersOf(s, bal);
          const row = { bal, promisers: including(promisers, n) };
          s.promises.splice(positionOf(s.promises, bal), promisers.length > 0 ? 1 : 0, row);
          s.node[n].promised = Math.max(s.node[n].promised, bal);
        },
      },

      /** With `nodes`: the leader of a ballot proposes a command in any slot. */
      propose: {
        params: { bal: Ballot, slot: Slot, cmd: Command },
        guard: {
          nothingProposed: (s, { bal, slot }) => proposalsIn(s, slot).every((proposal) => proposal.bal !== bal),
          promised: (s, { bal }) => isMajority(promisersOf(s, bal)),
          safe: (s, proposal) => fitsLowerVotes(s, proposal) || fitsHigherVote(s, proposal),
        },
        effect: (s, { bal, slot, cmd }) => {
          while (s.proposals.length < slot) s.proposals.push([]);
          const proposals = proposalsIn(s, slot);
          s.proposals[slot - 1] = proposals.toSpliced(positionOf(proposals, bal), 0, { bal, cmd, voters: [] });
        },
      },

      /** With `nodes`: an acceptor votes for a proposal, and raises its promise to that ballot. */
      accept: {
        ...voting,
        effect: (s, vote) => {
          recordVote(s, vote);
          s.node[vote.n].promised = vote.bal;
        },
      },

      /** With `nodes`: an acceptor votes and leaves its promise as it is. It remembers only its highest vote in the slot. */
      acceptWithoutPromise: { ...voting, effect: recordVote },

      /** With `nodes`: a learner has counted the votes of a majority for one proposal. */
      learn: {
        params: { bal: Ballot, slot: Slot, cmd: Command },
        guard: { chosen: (s, proposal) => isMajority(findProposal(s, proposal)?.voters ?? []) },
        effect: (s, { slot, cmd }) => {
          while (s.learned.length < slot) s.learned.push(null);
          s.learned[slot - 1] = cmd;
        },
      },

      /** With `nodes`: a node applies the command of its next slot. */
      apply: {
        params: { n: Node, slot: Slot, cmd: Command },
        by: "n",
        guard: {
          next: (s, { n, slot }) => slot === s.node[n].applied + 1,
          learned: (s, { slot, cmd }) => s.learned[slot - 1] === cmd,
        },
        effect: (s, { n, slot }) => {
          s.node[n].applied = slot;
        },
      },

      /** With `nodes`: a node comes back with its promise and its votes, and with some of the commands that it had applied. */
      restart: {
        role: "fault",
        environment: true,
        params: { n: Node, applied: Length },
        guard: { wasApplied: (s, { n, applied }) => applied <= s.node[n].applied },
        effect: (s, { n, applied }) => {
          s.node[n].applied = applied;
        },
      },
    },

    invariants: {
      /** At most one command is chosen in each slot. */
      logAgreement: (s) => s.proposals.every((_, i) => new Set(chosenIn(s, i + 1)).size <= 1),

      /** A learner learns only the command that was chosen for a slot. */
      learnedIsChosen: (s) => s.learned.every((cmd, i) => cmd === null || chosenIn(s, i + 1).includes(cmd)),

      /** An acceptor remembers its latest vote in each slot, because it must report it. */
      votesAreKept: (s) =>
        everyProposal(s).every(({ bal, slot, voters }) => voters.every((n) => bal <= s.node[n].votes[slot - 1].bal)),
    },

    witnesses: {
      everyoneExecutes: (s) => Node.every((n) => s.node[n].applied === slots),

      /** A command is learned before anything is proposed in an earlier slot. */
      outOfOrder: when(slots > 1, (s) => s.learned.length > 1 && proposalsIn(s, 1).length === 0),

      /** An acceptor has voted in a higher ballot than it has promised. */
      votedAbovePromise: (s) => Node.some((n) => s.node[n].votes.some(({ bal }) => bal > s.node[n].promised)),

      /** A leader proposes a command that only a vote in a higher ballot justifies. */
      followsHigherVote: when(ballots > 2, (s) => everyProposal(s).some((proposal) => !fitsLowerVotes(s, proposal))),
    },

    refines: {
      replicatedLog: refinesLog(refines, Node, { entries: slots, commands }, (s) => ({
        log: learnedLog(s),
        applied: (n) => learnedLog(s).slice(0, s.node[n].applied),
      })),
    },

    // A leader resends its proposals. The other steps that a duplicated message causes are enabled, and change nothing.
    repeatable: { propose: (s, proposal) => findProposal(s, proposal) !== undefined },

    reasons: {
      propose: {
        promised: `No majority has promised this ballot. Even the first ballot needs phase 1.\n${MAJORITIES}`,
        safe: explainUnsafe,
      },
      learn: { chosen: `No majority has voted for this command in this one ballot.\n${MAJORITIES}` },
      apply: { next: "This is not the node's next slot. Applying commands out of order is not supported." },
    },
  });
};
