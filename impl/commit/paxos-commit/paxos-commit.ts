/**
 * Paxos Commit: atomic commit that does not block when a minority of the sites crashes. At each
 * site a client votes with `prepare` or `abort` and receives the outcome. The transaction commits
 * if every site is prepared.
 *
 * One instance of Paxos per site chooses that site's vote. The site proposes its vote in ballot 0,
 * which needs no phase 1. A site that times out starts a higher ballot. In it, the site proposes
 * the votes that the acceptors report, and `aborted` for each site without a reported vote.
 *
 * Source:     Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 4.
 * Spec:       specs/commit/paxos-commit/paxos-commit.ts, with the same names.
 * Simplified: Each node is a resource manager, an acceptor and a leader. A ballot after the first
 *             covers all instances of a transaction at once. Outcomes are never deleted.
 */
import { z } from "zod";
import { type Ballot, ballot, isBefore, isSame, ZERO_BALLOT } from "../../consensus/ballot.ts";
import { dictionary, interval, name } from "../../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema, type Union } from "../../kit/schema.ts";

const transaction = name().describe("name of the transaction, the same at all nodes");
const vote = z.enum(["prepared", "aborted"]);
const outcome = z.enum(["committed", "aborted"]);
/** The votes, keyed by resource manager (`rm`). */
const values = z.record(z.string(), vote);
/** The latest ballot and vote that an acceptor has accepted, keyed by resource manager. */
const reports = z.record(z.string(), z.object({ bal: ballot, val: vote }));
type Vote = z.infer<typeof vote>;

const paxosCommitSchema = schema({
  config: {
    patience: interval(3_000, 5_000).describe(
      "milliseconds a site waits for the outcome before it starts a new ballot",
    ),
  },
  messages: {
    Phase1a: { transaction, bal: ballot },
    Phase1b: { transaction, bal: ballot, reports },
    Phase2a: { transaction, bal: ballot, values },
    Phase2b: { transaction, bal: ballot, values },
    /** Sent in reply to a phase 1a or 2a message about a transaction that is already decided. */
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
  // Durable.
  vote: Vote | null;
  outcome: z.infer<typeof outcome> | null;
  /** The highest ballot that this acceptor has taken part in. */
  mbal: Ballot;
  accepted: z.infer<typeof reports>;

  // Volatile.
  waiting: RequestId[];
  /** Whether this site runs the timer `patience` for another site's sake, as it has not voted. */
  isHelping: boolean;
  /** For each instance, the latest ballot seen, its value, and the acceptors that accepted it. */
  heard: Record<string, { readonly bal: Ballot; readonly val: Vote; readonly from: string[] }>;
  /** The ballot that this node leads, while it collects promises in phase 1. */
  leads: {
    readonly bal: Ballot;
    readonly promises: Record<string, z.infer<typeof reports>>;
  } | null;
}

export type PaxosCommitState = Record<string, Transaction>;
type PaxosCommitNode = Node<typeof paxosCommitSchema, PaxosCommitState>;

/** Paxos Commit: atomic commit across sites that continues while a majority of them is up. */
export const paxosCommit = protocol(
  { name: "paxos-commit", version: 1, schema: paxosCommitSchema },
  {
    initial: (): PaxosCommitState => dictionary(),
    start: (node) => {
      for (const [transaction, { outcome }] of Object.entries(node.state))
        if (outcome === null)
          node.expireIn({ type: "patience", transaction }, node.config.patience);
    },

    isRedundant: () => true,

    apply: {
      Voted: (state, { transaction, vote }) => {
        ensureTransaction(state, transaction).vote = vote;
      },
      Promised: (state, { transaction, bal }) => {
        ensureTransaction(state, transaction).mbal = bal;
      },
      Accepted: (state, { transaction, bal, values }) => {
        const txn = ensureTransaction(state, transaction);
        // A vote replayed from a checkpoint may be older than the last promise.
        if (isBefore(txn.mbal, bal)) txn.mbal = bal;
        for (const [rm, val] of Object.entries(values)) txn.accepted[rm] = { bal, val };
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
        if (isBefore(bal, mbal)) return helpOutbidLeader(node, transaction);
        // The ballot has reached phase 2, so its leader needs no more promises.
        if (Object.values(accepted).some((vote) => isSame(vote.bal, bal))) return;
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

      // The leader of a higher ballot.
      Phase1b: (node, { transaction, bal, reports }, from) => {
        const txn = ensureTransaction(node.state, transaction);
        if (txn.leads === null || !isSame(txn.leads.bal, bal)) return;
        txn.leads.promises[from] = reports;
        const promises = Object.values(txn.leads.promises);
        if (promises.length <= node.config.nodes.length / 2) return;
        txn.leads = null;
        const values = Object.fromEntries(
          node.config.nodes.map((rm) => [rm, pickSafeVote(rm, promises)]),
        );
        node.sendAll(node.config.nodes, { type: "Phase2a", transaction, bal, values });
      },

      // Every site learns the outcome.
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
      /** Starts phase 1 of a higher ballot. */
      patience: (node, { transaction }) => {
        const txn = ensureTransaction(node.state, transaction);
        if (txn.outcome !== null) return;
        const bal = { round: txn.mbal.round + 1, leader: node.self };
        // Log the ballot before sending it, so that this node cannot reuse it after a crash.
        node.append({ type: "Promised", transaction, bal });
        txn.leads = { bal, promises: {} };
        node.sendAll(node.config.nodes, { type: "Phase1a", transaction, bal });
        node.expireIn({ type: "patience", transaction }, node.config.patience);
      },
    },
    status: (state) => {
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
  vote: null,
  outcome: null,
  mbal: ZERO_BALLOT,
  accepted: {},
  waiting: [],
  isHelping: false,
  heard: {},
  leads: null,
});

const ensureTransaction = (state: PaxosCommitState, transaction: string): Transaction => {
  state[transaction] ??= createTransaction();
  return state[transaction];
};

/** Proposes this site's vote in ballot 0. Only the site's first vote counts. */
const proposeVote = (
  node: PaxosCommitNode,
  transaction: string,
  vote: Vote,
  request: RequestId,
): void => {
  const txn = ensureTransaction(node.state, transaction);
  if (txn.outcome !== null) return node.reply(request, { type: txn.outcome });
  txn.waiting.push(request);
  if (txn.vote !== null) return;
  node.append({ type: "Voted", transaction, vote });
  node.expireIn({ type: "patience", transaction }, node.config.patience);
  node.sendAll(node.config.nodes, {
    type: "Phase2a",
    transaction,
    bal: ZERO_BALLOT,
    values: { [node.self]: vote },
  });
};

/**
 * A site that hears no replies may keep starting ballots, ahead of a leader that does not hear of
 * them. An acceptor knows both, so it can outbid that site. One that has voted will do so anyway.
 */
const helpOutbidLeader = (node: PaxosCommitNode, transaction: string): void => {
  const txn = node.state[transaction];
  if (txn.vote !== null || txn.isHelping) return;
  txn.isHelping = true;
  node.expireIn({ type: "patience", transaction }, node.config.patience);
};

/**
 * Returns the vote to propose for a site: the latest reported one, which may have been chosen. If
 * none was reported, nothing has been chosen, and it is safe to abort.
 */
const pickSafeVote = (rm: string, promises: readonly z.infer<typeof reports>[]): Vote => {
  const votes = promises.flatMap((promise) => (promise[rm] === undefined ? [] : [promise[rm]]));
  return (
    votes.reduce((latest, next) => (isBefore(latest.bal, next.bal) ? next : latest), votes[0])
      ?.val ?? "aborted"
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
