/**
 * Sites commit a transaction together, or all abort it, and no minority that crashes can keep the others waiting. At each site a client
 * says whether its part is prepared, and is told the outcome. The transaction commits if every site is prepared.
 *
 * For each site there is an instance of Paxos, which chooses how that site has voted. The site proposes its vote in ballot 0, which
 * needs no first phase. Whoever waits for too long begins a greater ballot: there the votes that acceptors report are proposed again,
 * and `aborted` for sites of which they know nothing.
 *
 * Source:     Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 4.
 * Spec:       specs/commit/paxos-commit.ts, with the same names.
 * Simplified: Each node is a resource manager, an acceptor and a leader. A ballot after the first is for all instances of a transaction
 *             at once. Outcomes are kept for ever.
 */
import { z } from "zod";
import { type Ballot, ballot, isBefore, isSame, ZERO_BALLOT } from "../consensus/ballot.ts";
import { dictionary, interval, name } from "../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../kit/protocol.ts";
import { schema, type Union } from "../kit/schema.ts";

const transaction = name();
const vote = z.enum(["prepared", "aborted"]);
const outcome = z.enum(["committed", "aborted"]);
/** By resource manager. */
const values = z.record(z.string(), vote);
const reports = z.record(z.string(), z.object({ bal: ballot, val: vote }));
type Vote = z.infer<typeof vote>;

const paxosCommitSchema = schema({
  config: {
    patience: interval(3_000, 5_000).describe(
      "milliseconds after which a site that waits asks for a decision",
    ),
  },
  messages: {
    Phase1a: { transaction, bal: ballot },
    Phase1b: { transaction, bal: ballot, reports },
    Phase2a: { transaction, bal: ballot, values },
    Phase2b: { transaction, bal: ballot, values },
    /** To whoever still asks. */
    Decided: { transaction, outcome },
  },
  records: {
    /** This site's own vote. */
    Voted: { transaction, vote },
    Promised: { transaction, bal: ballot },
    Accepted: { transaction, bal: ballot, values },
    Decided: { transaction, outcome },
  },
  commands: { prepare: { transaction }, abort: { transaction } },
  results: { committed: {}, aborted: {} },
  timers: { patience: { transaction } },
});

interface Transaction {
  // On disk.
  vote: Vote | null;
  outcome: z.infer<typeof outcome> | null;
  /** An acceptor's: the greatest ballot that it has taken part in, and of each instance the latest vote. */
  mbal: Ballot;
  accepted: z.infer<typeof reports>;

  // Lost in a crash.
  waiting: RequestId[];
  /** Of each instance, which acceptors have accepted what in the latest ballot. */
  heard: Record<string, { readonly bal: Ballot; readonly val: Vote; readonly from: string[] }>;
  /** The ballot that this node leads, until it has proposed. */
  leads: {
    readonly bal: Ballot;
    readonly promises: Record<string, z.infer<typeof reports>>;
  } | null;
}

export type PaxosCommitState = Record<string, Transaction>;
type PaxosCommitNode = Node<typeof paxosCommitSchema, PaxosCommitState>;

export const paxosCommit = protocol(
  { name: "paxos-commit", version: 1, schema: paxosCommitSchema },
  {
    initial: (): PaxosCommitState => dictionary(),
    start: (node) => {
      for (const [transaction, { outcome }] of Object.entries(node.state))
        if (outcome === null)
          node.expireIn({ type: "patience", transaction }, node.config.patience);
    },

    apply: {
      Voted: (state, { transaction, vote }) => {
        ensureTransaction(state, transaction).vote = vote;
      },
      Promised: (state, { transaction, bal }) => {
        ensureTransaction(state, transaction).mbal = bal;
      },
      Accepted: (state, { transaction, bal, values }) => {
        const one = ensureTransaction(state, transaction);
        // The votes of a checkpoint may be older than the last promise.
        if (isBefore(one.mbal, bal)) one.mbal = bal;
        for (const [rm, val] of Object.entries(values)) one.accepted[rm] = { bal, val };
      },
      Decided: (state, { transaction, outcome }) => {
        const { vote, waiting } = ensureTransaction(state, transaction);
        state[transaction] = { ...createTransaction(), vote, outcome, waiting };
      },
    },
    ...inParts<PaxosCommitState, Union<(typeof paxosCommitSchema)["records"]>>({
      first: () => [],
      names: Object.keys,
      *part(state, transaction) {
        const { vote, outcome, mbal, accepted } = state[transaction];
        if (vote !== null) yield { type: "Voted", transaction, vote };
        for (const [rm, { bal, val }] of Object.entries(accepted))
          yield { type: "Accepted", transaction, bal, values: { [rm]: val } };
        if (outcome === null) yield { type: "Promised", transaction, bal: mbal };
        else yield { type: "Decided", transaction, outcome };
      },
    }),

    serve: {
      prepare: (node, { transaction }, request) =>
        proposeVote(node, transaction, "prepared", request),
      abort: (node, { transaction }, request) => proposeVote(node, transaction, "aborted", request),
    },

    receive: {
      // Acceptors.
      Phase1a: (node, { transaction, bal }, from) => {
        const { mbal, accepted, outcome } = ensureTransaction(node.state, transaction);
        if (outcome !== null) return node.send(from, { type: "Decided", transaction, outcome });
        if (isBefore(bal, mbal)) return;
        if (!isSame(bal, mbal)) node.append({ type: "Promised", transaction, bal });
        node.send(from, { type: "Phase1b", transaction, bal, reports: accepted });
      },
      Phase2a: (node, { transaction, bal, values }, from) => {
        const { mbal, outcome } = ensureTransaction(node.state, transaction);
        if (outcome !== null) return node.send(from, { type: "Decided", transaction, outcome });
        if (isBefore(bal, mbal)) return;
        node.append({ type: "Accepted", transaction, bal, values });
        node.sendAll(node.config.nodes, { type: "Phase2b", transaction, bal, values });
      },

      // The leader of a greater ballot.
      Phase1b: (node, { transaction, bal, reports }, from) => {
        const one = ensureTransaction(node.state, transaction);
        if (one.leads === null || !isSame(one.leads.bal, bal)) return;
        one.leads.promises[from] = reports;
        const promises = Object.values(one.leads.promises);
        if (promises.length <= node.config.nodes.length / 2) return;
        one.leads = null;
        const values = Object.fromEntries(
          node.config.nodes.map((rm) => [rm, pickSafeVote(rm, promises)]),
        );
        node.sendAll(node.config.nodes, { type: "Phase2a", transaction, bal, values });
      },

      // Everyone learns the outcome.
      Phase2b: (node, { transaction, bal, values }, from) => {
        const { heard, outcome } = ensureTransaction(node.state, transaction);
        if (outcome !== null) return;
        for (const [rm, val] of Object.entries(values)) {
          if (heard[rm] === undefined || isBefore(heard[rm].bal, bal))
            heard[rm] = { bal, val, from: [] };
          if (isSame(heard[rm].bal, bal) && !heard[rm].from.includes(from))
            heard[rm].from.push(from);
        }
        const { nodes } = node.config;
        const chosen = nodes.map((rm) =>
          heard[rm]?.from.length > nodes.length / 2 ? heard[rm].val : null,
        );
        if (chosen.includes("aborted")) decide(node, transaction, "aborted");
        else if (chosen.every((val) => val === "prepared")) decide(node, transaction, "committed");
      },
      Decided: (node, { transaction, outcome }) => {
        if (ensureTransaction(node.state, transaction).outcome === null)
          decide(node, transaction, outcome);
      },
    },

    expire: {
      /** Phase 1 of a greater ballot. */
      patience: (node, { transaction }) => {
        const one = ensureTransaction(node.state, transaction);
        if (one.outcome !== null) return;
        const bal = { round: one.mbal.round + 1, leader: node.self };
        // On disk before anybody hears of it: after a crash this node must not lead the same ballot again.
        node.append({ type: "Promised", transaction, bal });
        one.leads = { bal, promises: {} };
        node.sendAll(node.config.nodes, { type: "Phase1a", transaction, bal });
        node.expireIn({ type: "patience", transaction }, node.config.patience);
      },
    },
    standing: (state) => {
      const all = Object.values(state);
      return {
        role: "site",
        also: {
          transactions: all.length,
          open: all.filter(({ outcome }) => outcome === null).length,
        },
      };
    },
  },
);

const createTransaction = (): Transaction => ({
  ...{
    vote: null,
    outcome: null,
    mbal: ZERO_BALLOT,
    accepted: {},
    waiting: [],
    heard: {},
    leads: null,
  },
});

const ensureTransaction = (state: PaxosCommitState, transaction: string): Transaction => {
  state[transaction] ??= createTransaction();
  return state[transaction];
};

/** The site's vote, in ballot 0. The first one counts. */
const proposeVote = (
  node: PaxosCommitNode,
  transaction: string,
  vote: Vote,
  request: RequestId,
): void => {
  const one = ensureTransaction(node.state, transaction);
  if (one.outcome !== null) return node.reply(request, { type: one.outcome });
  one.waiting.push(request);
  if (one.vote !== null) return;
  node.append({ type: "Voted", transaction, vote });
  node.expireIn({ type: "patience", transaction }, node.config.patience);
  node.sendAll(node.config.nodes, {
    type: "Phase2a",
    transaction,
    bal: ZERO_BALLOT,
    values: { [node.self]: vote },
  });
};

/** What may have been chosen for a site: the latest vote that is reported. If there is none, nothing has. */
const pickSafeVote = (rm: string, promises: readonly z.infer<typeof reports>[]): Vote => {
  const votes = promises.flatMap((each) => (each[rm] === undefined ? [] : [each[rm]]));
  return (
    votes.reduce((latest, one) => (isBefore(latest.bal, one.bal) ? one : latest), votes[0])?.val ??
    "aborted"
  );
};

const decide = (
  node: PaxosCommitNode,
  transaction: string,
  outcome: "committed" | "aborted",
): void => {
  node.append({ type: "Decided", transaction, outcome });
  node.cancel({ type: "patience", transaction });
  for (const request of node.state[transaction].waiting) node.reply(request, { type: outcome });
  node.state[transaction].waiting = [];
};
