/**
 * Paxos with explicit roles: proposers suggest values, acceptors choose one, and learners find out which.
 *
 * The `paxos` spec says which messages may be sent. Here, proposers and learners act only on the messages they have received.
 * With n proposers, each owns every nth ballot. A proposer collects promises from a majority, and then proposes the most recent
 * value they report, or its own if they report none. A crash erases the promises, so the proposer must start a new ballot. A
 * learner counts the votes in the highest ballot it has seen.
 *
 * Source:     Lamport, "Paxos Made Simple", 2001, section 2.
 * Simplified: As in `paxos`, messages are never lost, but may never be received. Each proposer has one client, which asks
 *             for one value when the proposer starts its first ballot. Acceptors keep all their state on disk, and proposers
 *             their ballot.
 */
import {
  type Id,
  ids,
  instance,
  mapOf,
  oneOf,
  optional,
  type Read,
  range,
  record,
  refinement,
  restarts,
  sentMessages,
  setOf,
  spec,
} from "../../language/index.ts";
import { consensusWithRequests } from "../consensus.ts";
import { plainPaxos } from "./paxos.ts";

export interface PaxosRoles {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  readonly ballots: number;
  /** Proposers crash and restart. */
  readonly crashes?: boolean;
  /** The most messages that are ever sent. Needed if more than 512 are possible. */
  readonly maxMessages?: number;
}

export const paxosRoles = ({ proposers, acceptors, learners, ballots, crashes = false, maxMessages }: PaxosRoles) => {
  const Proposer = range(0, proposers - 1);
  const Acceptor = ids("acceptor", acceptors);
  const Learner = ids("learner", learners);
  const Value = ids("value", proposers);
  const Ballot = range(0, ballots - 1);
  const BallotOrNone = range(-1, ballots - 1);
  const isMajority = (some: { readonly size: number }) => 2 * some.size > acceptors;

  const messages = sentMessages(
    {
      "1a": { bal: Ballot },
      "1b": { bal: Ballot, acc: Acceptor, mbal: BallotOrNone, mval: optional(Value) },
      "2a": { bal: Ballot, val: Value },
      "2b": { bal: Ballot, acc: Acceptor, val: Value },
    },
    maxMessages === undefined ? {} : { atMost: maxMessages },
  );

  const proposer = mapOf(
    Proposer,
    record({
      /** The proposer's latest ballot, which is stored on disk. */
      bal: BallotOrNone,
      phase: oneOf("idle", "asking", "proposed"),
      promised: setOf(Acceptor),
      /** The ballot and value of the latest vote reported in the promises. */
      latest: BallotOrNone,
      value: optional(Value),
    }),
  );

  const state = {
    proposer,
    acceptor: mapOf(Acceptor, record({ maxBal: BallotOrNone, maxVBal: BallotOrNone, maxVal: optional(Value) })),
    learner: mapOf(Learner, record({ bal: BallotOrNone, voters: setOf(Acceptor), learned: optional(Value) })),
    messages,
  };
  type State = Read<typeof state>;

  /** The values that clients have asked for. A proposer starts its first ballot when its client asks. */
  const requested = (s: State) => Proposer.filter((p) => s.proposer[p].bal >= 0).map((p) => Value.values[p]);

  /** A majority has voted for the value in one ballot. */
  const isChosen = (s: State, val: Id<"value">) => {
    const votes = s.messages.where({ type: "2b", val });
    return votes.some(({ bal }) => 2 * Acceptor.count((acc) => s.messages.has({ type: "2b", bal, acc, val })) > acceptors);
  };

  return spec({
    name: "paxos-roles",

    state,

    init: {
      proposer: { bal: -1, phase: "idle", promised: [], latest: -1, value: null },
      acceptor: { maxBal: -1, maxVBal: -1, maxVal: null },
      learner: { bal: -1, voters: [], learned: null },
      messages: [],
    },

    actions: {
      ask: {
        params: { p: Proposer, bal: Ballot },
        by: "p",
        guard: { own: (_s, { p, bal }) => bal % proposers === p, later: (s, { p, bal }) => bal > s.proposer[p].bal },
        effect: (s, { p, bal }) => {
          s.proposer[p].bal = bal;
          s.proposer[p].phase = "asking";
          s.proposer[p].promised.clear();
          s.proposer[p].latest = -1;
          s.proposer[p].value = null;
          s.messages.add({ type: "1a", bal });
        },
      },

      promise: {
        params: { acc: Acceptor, m: messages.any("1a") },
        by: "acc",
        guard: (s, { acc, m }) => m.bal > s.acceptor[acc].maxBal,
        effect: (s, { acc, m }) => {
          const { maxVBal, maxVal } = s.acceptor[acc];
          s.acceptor[acc].maxBal = m.bal;
          s.messages.add({ type: "1b", bal: m.bal, acc, mbal: maxVBal, mval: maxVal });
        },
      },

      receivePromise: {
        params: { p: Proposer, m: messages.any("1b") },
        by: "p",
        guard: {
          asking: (s, { p }) => s.proposer[p].phase === "asking",
          current: (s, { p, m }) => m.bal === s.proposer[p].bal,
        },
        effect: (s, { p, m }) => {
          s.proposer[p].promised.add(m.acc);
          if (m.mbal <= s.proposer[p].latest) return;
          s.proposer[p].latest = m.mbal;
          s.proposer[p].value = m.mval;
        },
      },

      propose: {
        params: { p: Proposer },
        by: "p",
        guard: {
          asking: (s, { p }) => s.proposer[p].phase === "asking",
          promised: (s, { p }) => isMajority(s.proposer[p].promised),
        },
        effect: (s, { p }) => {
          s.proposer[p].phase = "proposed";
          s.messages.add({ type: "2a", bal: s.proposer[p].bal, val: s.proposer[p].value ?? Value.values[p] });
        },
      },

      vote: {
        params: { acc: Acceptor, m: messages.any("2a") },
        by: "acc",
        guard: (s, { acc, m }) => m.bal >= s.acceptor[acc].maxBal,
        effect: (s, { acc, m }) => {
          s.acceptor[acc].maxBal = m.bal;
          s.acceptor[acc].maxVBal = m.bal;
          s.acceptor[acc].maxVal = m.val;
          s.messages.add({ type: "2b", bal: m.bal, acc, val: m.val });
        },
      },

      learn: {
        params: { l: Learner, m: messages.any("2b") },
        by: "l",
        guard: (s, { l, m }) => m.bal >= s.learner[l].bal,
        effect: (s, { l, m }) => {
          const learner = s.learner[l];
          if (m.bal > learner.bal) learner.voters.clear();
          learner.bal = m.bal;
          learner.voters.add(m.acc);
          if (isMajority(learner.voters)) learner.learned = m.val;
        },
      },

      // The environment.

      restart: { ...restarts(proposer, { phase: "idle", promised: [], latest: -1, value: null }), when: crashes },
    },

    invariants: {
      /** Only a value that a client has asked for is proposed or voted for, so no other value can be chosen. */
      validity: (s) => {
        const values = requested(s);
        const isRequested = ({ val }: { readonly val: Id<"value"> }) => values.includes(val);
        return s.messages.where({ type: "2a" }).every(isRequested) && s.messages.where({ type: "2b" }).every(isRequested);
      },

      /** A learner learns only a value that has been chosen. */
      learnedIsChosen: (s) =>
        Learner.every((l) => {
          const { learned } = s.learner[l];
          return learned === null || isChosen(s, learned);
        }),

      /** No two learners learn different values. */
      sameLearned: (s) =>
        Learner.every((l) =>
          Learner.every((k) => {
            const [one, other] = [s.learner[l].learned, s.learner[k].learned];
            return one === null || other === null || one === other;
          }),
        ),
    },

    steps: {
      /** A learner never changes what it has learned. */
      learnedStays: (before, after) =>
        Learner.every((l) => before.learner[l].learned === null || after.learner[l].learned === before.learner[l].learned),
    },

    witnesses: {
      learned: (s) => Learner.every((l) => s.learner[l].learned !== null),
      /** A proposer adopts a value that may have been chosen, instead of its own. */
      adopted: (s) =>
        Proposer.some((p) => s.proposer[p].phase === "proposed" && ![null, Value.values[p]].includes(s.proposer[p].value)),
    },

    refines: {
      paxos: refinement(
        instance(plainPaxos, { acceptors, values: proposers, ballots, ...(maxMessages && { maxMessages }) }),
        (s) => ({
          acceptor: (acc) => s.acceptor[acc],
          messages: [...s.messages],
        }),
      ),

      /** `paxos` has no clients, so this refinement skips it to say which values were requested. */
      consensus: refinement(instance(consensusWithRequests, { values: proposers, requests: true }), (s) => ({
        chosen: Value.filter((val) => isChosen(s, val)),
        requested: requested(s),
      })),
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      ask: (s, { p, bal }) => s.proposer[p].bal === bal && s.proposer[p].phase !== "idle",
      promise: (s, { acc, m }) => s.acceptor[acc].maxBal === m.bal,
      propose: (s, { p }) => s.proposer[p].phase === "proposed",
    },

    terminal: () => true,
  });
};
